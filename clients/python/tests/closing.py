"""``close`` in every style of consuming. PythonClientIT of system-tests runs it. One failure makes a dead letter."""

import asyncio
import math
import os
import queue
import signal
import sys
import threading
import time
from decimal import Decimal
from pathlib import Path
from unittest import TestCase, mock

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

raises = TestCase().assertRaisesRegex
URL = os.environ["SLUICE_URL"]
done = []
sluice.SLOW_CLOSE_S = 60  # No warning on a slow machine.


def terminate():
    signal.pthread_kill(threading.main_thread().ident, signal.SIGTERM)


def job(client, message, stop):
    for _ in range(2):
        stop()
        while not client._client._closing:
            time.sleep(0.005)
        time.sleep(0.02)
    client.publish("g/sink", "result")
    done.append(message.text)


async def async_job(client, message, stop):
    for _ in range(2):
        await (stop() or asyncio.sleep(0))
        while not client._closing:
            await asyncio.sleep(0.005)
        await asyncio.sleep(0.02)
    await client.publish("g/sink", "result")
    done.append(message.text)


def handler(client, stop):
    client.consume("g/work", lambda message: job(client, message, stop)).closed()


def loop(client, stop):
    for message in client.messages("g/work"):
        job(client, message, stop)


def by_hand(client, stop):
    inbox = queue.SimpleQueue()
    client.consume("g/work", inbox.put, auto_ack=False, prefetch=1)
    message = inbox.get()
    job(client, message, stop)
    message.ack()


def pull(client, stop):
    with raises(sluice.SluiceError, "closed"):
        while True:
            for message in client.receive("g/work", wait_ms=math.inf):
                job(client, message, stop)
                assert message.ack()


async def async_handler(client, stop):
    async def handle(message):
        await async_job(client, message, stop)

    await (await client.consume("g/work", handle)).closed()


async def async_loop(client, stop):
    async for message in client.messages("g/work"):
        await async_job(client, message, stop)


async def async_pull(client, stop):
    with raises(sluice.SluiceError, "closed"):
        while True:
            for message in await client.receive("g/work", wait_ms=math.inf):
                await async_job(client, message, stop)
                assert await message.ack()


def run_blocking(style, by_signal):
    with sluice.connect_blocking(URL) as client:
        signal.signal(signal.SIGTERM, lambda *_: client.close())
        style(client, terminate if by_signal else client.close)


async def run_async(style, by_signal):
    async with await sluice.connect(URL) as client:
        asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, lambda: asyncio.ensure_future(client.close()))
        await style(client, terminate if by_signal else client.close)


def check(style, by_signal):
    for body in "in hand", "next":
        checker.publish("g/work", body)
    began = time.monotonic()
    if asyncio.iscoroutinefunction(style):
        asyncio.run(run_async(style, by_signal))
    else:
        run_blocking(style, by_signal)
    assert time.monotonic() - began < sluice.CLOSING_S, f"{style.__name__} ran into the timeout"
    [left] = checker.receive("g/work", max_messages=2, wait_ms=20_000)
    assert (done, left.text, left.ack()) == (["in hand"], "next", True), (style.__name__, done, left.text)
    done.clear()


async def a_handler_that_never_ends_costs_only_the_timeout(timeout):
    client = await sluice.connect(URL)
    begun = asyncio.Event()

    async def stuck(message):
        begun.set()
        await asyncio.Event().wait()

    await client.consume("g/work", stuck)
    await client.publish("g/work", "stuck")
    await begun.wait()
    await client.close(timeout)
    [again] = checker.receive("g/work", wait_ms=20_000)
    assert (again.text, again.ack()) == ("stuck", True)


async def a_task_that_a_handler_starts_waits_for_its_job():
    client = await sluice.connect(URL)
    closing = asyncio.Queue()

    async def handle(message):
        closing.put_nowait(asyncio.create_task(client.close()))
        while not logs.output:
            await asyncio.sleep(0.005)
        await asyncio.sleep(0.05)
        done.append(message.text)

    sluice.SLOW_CLOSE_S = sluice.CLOSE_TIMEOUT_S
    await client.publish("g/work", "long")
    with TestCase().assertLogs("sluice") as logs:
        await client.consume("g/work", handle)
        await (await closing.get())
    assert done == ["long"] and "call close() there directly" in logs.output[0], (done, logs.output)


async def an_exception_that_leaves_loop_and_client_fails_the_message():
    with raises(KeyError, "poison"):
        async with await sluice.connect(URL) as client:
            await client.publish("g/work", "poison")
            async for message in client.messages("g/work"):
                raise KeyError(message.text)
    [dead] = checker.receive("g/dead", wait_ms=20_000)
    assert (dead.text, dead.ack()) == ("poison", True)


async def a_close_with_a_timeout_does_not_warn():
    client = await sluice.connect(URL)
    closing = asyncio.Queue()

    async def handle(message):
        closing.put_nowait(asyncio.create_task(client.close(sluice.CLOSING_S)))
        await asyncio.sleep(0.05)

    sluice.SLOW_CLOSE_S = 0
    await client.publish("g/work", "long")
    with mock.patch.object(sluice.log, "warning") as warning:
        await client.consume("g/work", handle)
        await (await closing.get())
    sluice.SLOW_CLOSE_S = 60
    assert not [call for call in warning.call_args_list if "close()" in call.args[0]]


async def a_decision_may_be_awaited():
    errors, seen = [], asyncio.Queue()

    async def handle(message):
        await (message.release() if message.delivery_count == 1 else message.ack())
        await message.nack()  # The first decision counts.
        seen.put_nowait(message.delivery_count)

    async with await sluice.connect(URL, on_error=errors.append) as client:
        with raises(TypeError, "must take the message"):
            await client.consume("g/work", lambda: 1)
        with raises(TypeError, "holds a Decimal. Convert"):
            client.publish("g/work", {"price": Decimal(1)})
        with raises(sluice.WrongValue, "priority"):
            await client.publish("g/work", "", priority=10)
        await client.publish("g/work", "twice")
        await client.consume("g/work", handle)
        assert ([await seen.get(), await seen.get()], errors) == ([1, 2], [])


async def others_get_what_waits_while_a_job_goes_on(is_cut):
    client = await sluice.connect(URL, on_error=lambda _: None)
    finished = asyncio.Event()

    async def handle(message):
        await finished.wait()

    async def take():
        [message] = await asyncio.to_thread(checker.receive, "g/work", max_messages=3, wait_ms=60_000)
        assert message.ack()
        return message.text, message.delivery_count

    for body, key in ("job", "k"), ("same key", "k"), ("prefetched", None):
        await client.publish("g/work", body, key=key)
    consumer = await client.consume("g/work", handle)
    while len(consumer._buffer) < 2:
        await asyncio.sleep(0.005)
    if is_cut:
        client._lost("cut by the test")
    closed = asyncio.create_task(client.close(None))
    assert await take() == ("prefetched", 2)
    checker.publish("g/work", "new")
    assert await take() == ("new", 1)
    finished.set()
    await closed
    assert await take() == ("same key", 2)


async def an_option_leaves_received_messages_leased():
    client = await sluice.connect(URL, close_waits_for_received=False)
    await client.publish("g/sink", "leased")
    messages = await client.receive("g/sink", wait_ms=60_000, lease_ms=600_000)
    await asyncio.create_task(client.close(None))
    assert len(messages) == 1


with sluice.connect_blocking(URL) as checker:
    for is_cut in False, True:
        asyncio.run(others_get_what_waits_while_a_job_goes_on(is_cut))
    asyncio.run(a_close_with_a_timeout_does_not_warn())
    asyncio.run(a_decision_may_be_awaited())
    for style in handler, loop, by_hand, pull, async_handler, async_loop, async_pull:
        check(style, by_signal=True)
    for style in handler, loop, pull, async_handler, async_loop:
        check(style, by_signal=False)
    for timeout in 0.05, -1, -math.inf:
        asyncio.run(a_handler_that_never_ends_costs_only_the_timeout(timeout))
    asyncio.run(a_task_that_a_handler_starts_waits_for_its_job())
    asyncio.run(an_exception_that_leaves_loop_and_client_fails_the_message())
    asyncio.run(an_option_leaves_received_messages_leased())
print("closed")
