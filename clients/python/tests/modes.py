"""The modes of subscriptions. SubscriptionModesIT of system-tests runs it."""

import asyncio
import os
import sys
from pathlib import Path
from unittest import TestCase

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice


async def main() -> None:
    url, tenant, key = (os.environ[name] for name in ("SLUICE_URL", "SLUICE_TENANT", "SLUICE_KEY"))
    client = await sluice.connect(url, tenant=tenant, key=key)
    inbox = asyncio.Queue()

    single = {"subscription": "a", "durable": True, "mode": "single"}
    told_first, told_second = [], []
    first = await client.consume("g/log", inbox.put, on_active_change=told_first.append, **single)
    second = await client.consume("g/log", inbox.put, on_active_change=told_second.append, **single)
    with TestCase().assertRaisesRegex(sluice.SluiceError, "has mode single"):
        await client.consume("g/log", inbox.put, subscription="a", mode="keyed")
    await first.close()
    await client.publish("g/log", "for the successor")
    assert (await inbox.get()).text == "for the successor"
    assert (told_first, told_second) == ([True, False], [False, True]), (told_first, told_second)
    preferred = await client.consume("g/log", inbox.put, priority=1, **single)
    while len(told_second) < 3:
        await asyncio.sleep(0.01)
    assert told_second[2] is False
    await preferred.close()
    await second.close()

    with TestCase().assertRaisesRegex(ValueError, "shared or keyed"):
        await client.receive("g/log", subscription="a", mode="single")
    assert await client.receive("g/log", subscription="a", mode="keyed") == []
    await client.close()
    print("closed")


asyncio.run(main())
