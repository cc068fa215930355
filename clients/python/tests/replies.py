"""Request and reply. TransientIT of system-tests runs it."""

import asyncio
import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice


async def code_of(request):
    (error,) = await asyncio.gather(request, return_exceptions=True)
    return error.code


async def main():
    url, tenant, key = (os.environ[name] for name in ("SLUICE_URL", "SLUICE_TENANT", "SLUICE_KEY"))
    async with await sluice.connect(url, tenant=tenant, key=key) as client:
        assert await code_of(client.request("live/none", "x", timeout=60)) == "NOT_FOUND"
        assert await code_of(client.request("live/ping", "x", timeout=0.02)) == "TIMEOUT"
        assert await client.request_many("live/ping", "x", timeout=0.02) == []
        assert client.durability("live") == "memory"

        await client.consume("live/ping", lambda request: client.reply(request, request.text + "!", key="a"))
        await client.consume("live/ping", lambda request: client.reply(request, request.body + b"!", key="b"))
        assert (await client.request("live/ping", "one", timeout=60)).text == "one!"
        both = await client.request_many("live/ping", "two", count=2, timeout=60)
        assert sorted(reply.key + reply.text for reply in both) == ["atwo!", "btwo!"]
    print("closed")


asyncio.run(main())
