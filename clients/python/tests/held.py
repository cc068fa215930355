"""Waits that a server holds back. This script plays the server. PythonClientIT of system-tests runs it."""

import asyncio
import json
import sys
from pathlib import Path
from unittest import TestCase

import websockets

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

raises = TestCase().assertRaisesRegex
LIMIT = "publish.messagesPerSecond"
HELD = json.dumps({"op": "held", "limit": LIMIT, "scope": "tenant"})
ANSWERS = {
    "connect": {"op": "connected", "resumeToken": "t", "maxTextBytes": 10_000, "heartbeatMs": 15_000},
    "openProducer": {"op": "producerOpened", "lastSeq": 0},
    "openReplies": {"op": "repliesOpened", "address": "a"},
    "receive": {"op": "received", "messages": [{"receipt": "r", "body": "job", "deliveryCount": 1, "timestampMs": 1}]},
    "heartbeat": {"op": "heartbeat"},
    "close": {"op": "closed"},
}
# What each client has sent and had confirmed, by its tenant.
seen = {}


async def hold(socket, request, log):
    """A body names the seconds for which it is held. A negative one never gets an outcome."""
    seconds = float(request.get("body", 1))
    for _ in range(round(abs(seconds) * 10)):
        await socket.send(HELD)
        await asyncio.sleep(0.1)
    if seconds > 0:
        await socket.send(json.dumps({"op": "confirm", "id": request["id"]}))
        log.append("confirmed")
        if "headers" in request:
            await socket.send(json.dumps({"op": "replied", "number": 1, "body": "answer"}))


async def serve(socket, *_):
    tasks = []
    async for text in socket:
        request = json.loads(text)
        if request["op"] == "connect":
            log, features = seen.setdefault(request["tenant"], []), request["holds"] << 26
        log.append(request.get("action", request["op"]))
        if "seq" in request:
            tasks.append(asyncio.create_task(hold(socket, request, log)))
        elif request["op"] in ANSWERS:
            await socket.send(json.dumps({**ANSWERS[request["op"]], "features": features, "id": request.get("id", "")}))
        if request["op"] == "close":
            break
    for task in tasks:
        task.cancel()


async def closing_waits_for_a_held_publish_but_not_for_ever(url):
    client = await sluice.connect(url, tenant="closing", key="k")
    held, lost = client.publish("g/q", "3"), client.publish("g/q", "-0.1")
    await client.close(sluice._Usual(1))
    assert await held == 1
    with raises(sluice.SluiceError, "UNAVAILABLE"):
        await lost


async def a_hung_worker_and_endless_publishing_do_not_keep_close(url):
    client = await sluice.connect(url, tenant="hung", key="k")
    received = asyncio.Event()
    in_hand, outcomes = [], []

    async def work():
        in_hand.append(await client.receive("g/q"))
        received.set()
        while True:
            outcomes.append(client.publish("g/q", "1"))
            await asyncio.sleep(0.2)

    worker = asyncio.create_task(work())
    await received.wait()
    client._warns_of_close = False
    await asyncio.wait_for(client.close(sluice._Usual(0.3)), 15)
    worker.cancel()
    results = await asyncio.gather(*outcomes, return_exceptions=True)
    assert results[:10] == list(range(1, 11)), results


async def the_end_of_a_program_waits_for_a_held_publish(url):
    program = f"import sluice; sluice.connect_blocking({url!r}, tenant='exit', key='k').publish_nowait('g/q', '4')"
    folder = Path(sluice.__file__).parent
    process = await asyncio.create_subprocess_exec(sys.executable, "-B", "-c", program, cwd=folder)
    assert await process.wait() == 0
    assert "confirmed" in seen["exit"], seen


async def the_usual_time_of_a_request_begins_when_it_is_stored(url):
    async with await sluice.connect(url, tenant="request", key="k") as client:
        assert (await client.request("g/q", "7")).text == "answer"


async def a_deadline_names_the_limit(url):
    async with await sluice.connect(url, tenant="deadline", key="k") as client:
        with raises(sluice.SluiceError, LIMIT):
            await client.publish("g/q", "3", timeout_ms=1_500)
        with raises(sluice.SluiceError, LIMIT):
            await client.request("g/q", "1", timeout=0.2)


async def a_transaction_that_waits_keeps_its_leases(url):
    async with await sluice.connect(url, tenant="pull", key="k") as client:
        await client.transaction(ack=await client.receive("g/q"))
    assert seen["pull"].index("keep") < seen["pull"].index("confirmed"), seen


async def main():
    async with websockets.serve(serve, "127.0.0.1", 0, subprotocols=[sluice.SUBPROTOCOL]) as server:
        url = f"ws://127.0.0.1:{next(iter(server.sockets)).getsockname()[1]}"
        await asyncio.gather(
            closing_waits_for_a_held_publish_but_not_for_ever(url),
            a_hung_worker_and_endless_publishing_do_not_keep_close(url),
            the_end_of_a_program_waits_for_a_held_publish(url),
            the_usual_time_of_a_request_begins_when_it_is_stored(url),
            a_deadline_names_the_limit(url),
            a_transaction_that_waits_keeps_its_leases(url),
        )
    print("closed")


asyncio.run(main())
