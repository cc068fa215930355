"""Refusals for a rate, by a server that this script plays. PythonClientIT of system-tests runs it."""

import asyncio
import json
import sys
from pathlib import Path
from unittest import TestCase

import websockets

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

CONNECTED = {"op": "connected", "resumeToken": "t", "maxTextBytes": 10_000, "heartbeatMs": 15_000}
AN_HOUR = {"op": "reject", "code": "THROTTLED", "message": "over the rate", "retryAfterMs": 3_600_000}


async def serve(socket, *_):
    """Refuses each producer's first publish. A group is named after what its tenant's limits ask for."""
    async for text in socket:
        request = json.loads(text)
        refusal = {**AN_HOUR, "overRate": "reject"} if "reject" in text else AN_HOUR
        outcome = refusal if request.get("seq") == 1 else {"op": "confirm"}
        answer = {
            "connect": CONNECTED,
            "openProducer": {"op": "producerOpened", "lastSeq": 0},
            "publish": outcome,
            "transaction": outcome,
            "close": {"op": "closed"},
        }.get(request["op"])
        if answer:
            await socket.send(json.dumps({**answer, "id": request.get("id", "")}))
        if request["op"] == "close":
            return


async def main():
    errors = []
    async with websockets.serve(serve, "127.0.0.1", 0, subprotocols=[sluice.SUBPROTOCOL]) as server:
        url = f"ws://127.0.0.1:{next(iter(server.sockets)).getsockname()[1]}"
        async with await sluice.connect(url, tenant="t", key="k", on_error=errors.append) as client:
            assert await client.publish("pace/q", "", timeout_ms=60_000) == 2
            with TestCase().assertRaisesRegex(sluice.SluiceError, "THROTTLED"):
                await client.publish("reject/q", "")
            assert await client.transaction(publish=[{"queue": "reject2/q", "body": ""}]) == 2
        async with await sluice.connect(url, tenant="t", key="k", retry_throttled=True) as client:
            assert await client.publish("reject/q", "") == 2
            with TestCase().assertRaisesRegex(sluice.SluiceError, "THROTTLED"):
                await client.publish("pace/q", "", over_rate="reject")
    assert not errors, errors
    print("closed")


asyncio.run(main())
