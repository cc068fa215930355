"""What handlers raise, return and leave undone. PythonClientIT of system-tests runs it.

One failure makes a dead letter.
"""

import asyncio
import builtins
import logging
import math
import os
import sys
import threading
from pathlib import Path
from unittest import TestCase

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

raises = TestCase().assertRaisesRegex
URL = os.environ["SLUICE_URL"]
logging.getLogger("sluice").addHandler(logging.NullHandler())


class Unprintable(Exception):
    def __str__(self):
        raise SystemExit


class Callable:
    async def __call__(self, message):
        raise KeyError


def generator(message):
    yield


async def async_generator(message):
    yield


async def forgets_await(message):
    return asyncio.sleep(0)


async def awaits_cancelled(message):
    work = asyncio.ensure_future(asyncio.sleep(60))
    work.cancel()
    await work


async def cancels_itself(message):
    asyncio.current_task().cancel()
    await asyncio.sleep(60)


def raising(error):
    def plain(message):
        raise error

    async def in_task(message):
        raise error

    # A coroutine turns StopIteration into RuntimeError.
    return [(plain, type(error)), (in_task, RuntimeError if type(error) is StopIteration else type(error))]


ERRORS = [asyncio.CancelledError(), BaseException(), GeneratorExit(), StopIteration(), Unprintable()]
if hasattr(builtins, "BaseExceptionGroup"):
    ERRORS.append(builtins.BaseExceptionGroup("both", [KeyError(), SystemExit()]))
HANDLERS = [
    *[case for error in ERRORS for case in raising(error)],
    *[(handler, TypeError) for handler in (generator, async_generator, forgets_await)],
    *[(lambda message, result=result: result, TypeError) for result in (forgets_await, Callable())],
    (awaits_cancelled, asyncio.CancelledError),
    (cancels_itself, asyncio.CancelledError),
    (Callable(), KeyError),
]
EXITS = [*raising(SystemExit(3)), *raising(KeyboardInterrupt())]


def take(queue):
    [message] = checker.receive(queue, wait_ms=math.inf)
    assert message.ack()
    return message.text


def each_fault_is_one_failure():
    errors = []

    def on_error(error):
        errors.append(error)
        raise error

    def fails(_):
        raise SystemExit

    def swallows_failed_transaction(message):
        with raises(ValueError, "priority"):
            client.transaction(ack=[message], publish=[{"queue": "g/sink", "body": "", "priority": 10}])

    async def blocks_its_loop(message):
        client.publish("g/sink", "")

    own = [(swallows_failed_transaction, RuntimeError), (blocks_its_loop, RuntimeError)]
    own.append((lambda message: consumer.closed(), RuntimeError))
    with sluice.connect_blocking(URL, on_error=on_error, on_state_change=fails) as client:
        for number, (handler, expected) in enumerate([*HANDLERS, *EXITS, *own]):
            consumer = client.consume("g/work", handler)
            client.publish("g/work", str(number))
            assert take("g/dead") == str(number)
            consumer.close()
            assert [type(error) for error in errors] == [expected], (number, errors)
            errors.clear()


def an_exit_ends_a_program_with_asyncio_after_it_was_counted():
    async def work(handler):
        async with await sluice.connect(URL) as client:
            await (await client.consume("g/work", handler)).closed()

    for handler, expected in EXITS:
        checker.publish("g/work", "exit")
        with raises(expected, ""):
            asyncio.run(work(handler))
        assert take("g/dead") == "exit"


def the_program_settles_by_hand():
    for body in "acked", "discarded", "raised", "dropped":
        checker.publish("g/work", body, key="same")
    kept, through = [], threading.Event()

    def handle(message):
        if message.text == "raised":
            raise KeyError
        if message.text == "dropped":
            through.set()
        else:
            kept.append(message)

    with sluice.connect_blocking(URL) as client:
        client.consume("g/work", handle, auto_ack=False)
        through.wait()
        assert take("g/dead") == "raised"
        threading.Timer(0.1, lambda: (kept[0].ack(), kept[1].discard())).start()
    assert (take("g/dead"), take("g/work")) == ("discarded", "dropped")


async def a_loop_settles_by_hand():
    async with await sluice.connect(URL) as client:
        await asyncio.gather(*[client.publish("g/work", body) for body in ("released", "acked", "prefetched")])
        batch = []
        async for message in client.messages("g/work", auto_ack=False):
            batch.append(message)
            if len(batch) == 2:
                break
        await asyncio.sleep(0.05)
        batch[0].release()
        await asyncio.to_thread(batch[1].ack)
    assert {take("g/work"), take("g/work")} == {"released", "prefetched"}


with sluice.connect_blocking(URL) as checker:
    each_fault_is_one_failure()
    an_exit_ends_a_program_with_asyncio_after_it_was_counted()
    the_program_settles_by_hand()
    asyncio.run(a_loop_settles_by_hand())
print("closed")
