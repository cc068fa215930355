"""Timeouts of publishes, and jobs that outlast heartbeats. PythonClientIT of system-tests runs it."""

import asyncio
import logging
import math
import os
import sys
import time
from pathlib import Path
from unittest import TestCase, mock

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

raises = TestCase().assertRaisesRegex
URL = os.environ["SLUICE_URL"]
HEARTBEAT_MS = 1_500
sluice.SLOW_CLOSE_S = 60  # The long job is meant to hold up close.


async def timed_out_publishes_keep_order_and_do_not_pile_up():
    online = asyncio.Event()
    online.set()

    async def key():
        await online.wait()
        return sluice._parse_sluice_url(URL)[2]

    client = await sluice.connect(URL, key=key, on_error=lambda error: None)
    assert await client.publish("g/work", "first", timeout_ms=60_000) == 1
    online.clear()
    numbered = client.publish("g/work", "numbered", timeout_ms=1)
    client._lost("cut by the test")
    patient = client.publish("g/work", "patient")
    unsent = [client.publish("g/work", "unsent", timeout_ms=5) for _ in range(2_000)]
    with raises(asyncio.TimeoutError, ""):
        await asyncio.wait_for(client.publish("g/work", "cancelled"), 0.01)
    for error in await asyncio.gather(numbered, *unsent, return_exceptions=True):
        assert error.code == "TIMEOUT" and "outcome is unknown" in str(error), error
    assert len(client._producers["g"].waiting) == 1
    online.set()
    assert (await patient, await client.publish("g/work", "last")) == (3, 4)
    messages = await client.receive("g/work", max_messages=10, wait_ms=math.inf)
    assert [message.text for message in messages] == ["first", "numbered", "patient", "last"]
    await client.transaction(ack=messages)
    await client.close()


async def a_late_attempt_to_connect_spares_the_connection_that_won():
    states = asyncio.Queue()
    client = await sluice.connect(URL, on_state_change=states.put_nowait, on_error=lambda error: None)
    dial, dialing, won = sluice.websockets.connect, asyncio.Event(), asyncio.Event()

    async def dial_slowly(*arguments, **options):
        dialing.set()
        await won.wait()
        return await dial(*arguments, **options)

    with mock.patch.object(sluice.websockets, "connect", dial_slowly):
        late = asyncio.ensure_future(client._open())
        await dialing.wait()
    client._lost("cut by the test")
    assert [await states.get() for _ in range(3)] == ["connected", "reconnecting", "connected"]
    winner = client._socket
    won.set()
    await late
    await client.receive("g/work")
    assert client._socket is winner
    await client.close()


async def a_long_job_in_a_thread_is_done_once():
    calls, states = [], []
    begun, loop = asyncio.Event(), asyncio.get_running_loop()

    def block(message):
        calls.append(message.delivery_count)
        loop.call_soon_threadsafe(begun.set)
        time.sleep(3 * HEARTBEAT_MS / 1000)

    async with await sluice.connect(URL, heartbeat_ms=HEARTBEAT_MS, on_state_change=states.append) as client:
        assert client._heartbeat_s == HEARTBEAT_MS / 1000
        await client.consume("g/work", block)
        await client.publish("g/work", "job")
        await begun.wait()
    assert (calls, states) == ([1], ["connected", "closed"]), (calls, states)


def a_blocked_loop_gets_a_warning():
    async def blocks(message):
        time.sleep(1.5 * HEARTBEAT_MS / 1000)

    def warning():
        return next((line for line in logs.output if "event loop was blocked" in line), "")

    with TestCase().assertLogs("sluice", logging.WARNING) as logs:
        with sluice.connect_blocking(URL, heartbeat_ms=HEARTBEAT_MS) as client:
            client.consume("g/sink", blocks)
            client.publish("g/sink", "job")
            while not warning():
                time.sleep(0.01)
    assert "heartbeats" in warning() and "plain function" in warning(), logs.output


async def main():
    await timed_out_publishes_keep_order_and_do_not_pile_up()
    await a_late_attempt_to_connect_spares_the_connection_that_won()
    await asyncio.gather(a_long_job_in_a_thread_is_done_once(), asyncio.to_thread(a_blocked_loop_gets_a_warning))
    print("closed")


asyncio.run(main())
