"""Every argument of every call with wrong values, and JSON bodies and keys. PythonClientIT of system-tests runs it."""

import asyncio
import dataclasses
import enum
import inspect
import math
import os
import sys
import uuid
from pathlib import Path
from unittest import TestCase

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

raises = TestCase().assertRaisesRegex
URL = os.environ["SLUICE_URL"]
HALF = "a\ud800"
CYCLE = []
CYCLE.append(CYCLE)

# For each kind of argument: values of a wrong type, and wrong values of the right type.
NO_TEXT = [True, 1.5, math.nan, -1, 10**5000, b"x", object(), ["x"]]
NO_NUMBER = [True, "1", b"1", HALF, object(), [1]]
TEXT = NO_TEXT, [HALF, "x" * 100_000]
QUEUE = [None, *NO_TEXT], ["", "work", "g/", "a/b/c", f"g/{HALF}", "g/" + "x" * 100_000]
WHOLE = NO_NUMBER, [1.5, math.nan, math.inf, -1, 10**5000]
COUNT = [None, *NO_NUMBER], WHOLE[1]
TIME = NO_NUMBER, [math.nan, -1, -(10**5000)]
FLAG = [1.5, math.nan, -1, 10**5000, "no", b"", HALF, object()], []
FUNCTION = [True, 1.5, -1, "print", b"x", object()], []
BODY = [None, True, 1.5, -1, object(), {1}, {"a": b"x"}, {(1,): 2}], [HALF, [HALF], [math.nan], CYCLE]
KEY = [True, 1.5, math.nan, b"x", object(), ["x"]], [HALF, "é" * 513, 10**5000]
HEADERS = (
    [True, 1.5, "x", b"x", object(), ["x"], {"a": 1}, {"a": None}, {"a": b"x"}, {None: "x"}],
    [{"": "x"}, {"a": HALF}, {HALF: "x"}, {"a": "x" * 16_376}, {f"h{i}": "" for i in range(65)}],
)
MESSAGE = {"body": BODY, "key": KEY, "headers": HEADERS, "ttl_ms": WHOLE, "delay_ms": WHOLE, "priority": WHOLE}
PUBLISH = {
    **MESSAGE,
    "queue": (QUEUE[0], [*QUEUE[1], "a b/c"]),
    "over_rate": (NO_TEXT, ["never", HALF]),
    "mandatory": FLAG,
    "timeout_ms": TIME,
}
REQUEST = {**PUBLISH, "timeout": (COUNT[0], [*WHOLE[1][1:], 0])}
SELECTION = {
    "queue": QUEUE,
    "subscription": TEXT,
    "filter": TEXT,
    "where": TEXT,
    "start": ([True, b"x", object()], [HALF, *WHOLE[1]]),
    "expire_after_ms": WHOLE,
    "mode": (TEXT[0], [*TEXT[1], "exclusive"]),
}
LOOP = {**SELECTION, "prefetch": COUNT, "durable": FLAG, "seek": FLAG, "exclusive": FLAG}
LOOP["on_active_change"] = FUNCTION
LOOP["auto_ack"] = [None, *FLAG[0]], []
CONSUME = {
    **LOOP,
    "handler": ([None, *FUNCTION[0]], []),
    "concurrency": (COUNT[0], [*COUNT[1], 0]),
    "priority": (COUNT[0], [1.5, math.nan, math.inf, 2**31, -(2**31) - 1]),
}
RECEIVE = {**SELECTION, "max_messages": COUNT, "wait_ms": (COUNT[0], TIME[1]), "lease_ms": COUNT}
CONNECT = {
    "url": ([None, True, 1.5, b"x", object(), [1]], [[], "", HALF]),
    "tenant": TEXT,
    "key": ([*NO_TEXT, lambda: 1], TEXT[1]),
    "name": TEXT,
    "producer": (NO_TEXT, [*TEXT[1], "Two Words"]),
    "max_in_flight": (COUNT[0], [*TIME[1], 0]),
    "on_error": FUNCTION,
    "on_throttled": FUNCTION,
    "on_state_change": FUNCTION,
    "ssl": (FUNCTION[0][1:], []),
    "heartbeat_ms": WHOLE,
}
NO_LIST = [True, 1.5, "x", b"x", object(), {"queue": "g/work"}, [None], [{}]], []


@dataclasses.dataclass
class Order:
    id: int
    lines: list


class Name(str, enum.Enum):
    WORK = "g/work"


async def outcome(call, **arguments):
    result = call(**arguments)
    return await result if inspect.isawaitable(result) else result


async def refuses(call, good, table, works):
    named = {name for name, it in inspect.signature(call).parameters.items() if it.kind != it.VAR_KEYWORD}
    assert named <= table.keys(), f"no wrong values for {named - table.keys()}"
    for name, kinds in table.items():
        for expected, values in zip((TypeError, ValueError), kinds):
            for index, value in enumerate(values):
                with TestCase().assertRaisesRegex(expected, name, msg=f"{call}: {name}, value {index}"):
                    await outcome(call, **{**good, name: value})
    with raises(TypeError, "unheard_of"):
        await outcome(call, **good, unheard_of=1)
    await works()


async def one_mistake_costs_one_call(client, is_blocking):
    sequence = await outcome(client.publish, queue="g/sink", body="first")

    async def works():
        nonlocal sequence
        sequence += 1
        assert await outcome(client.publish, queue="g/sink", body="good") == sequence

    message = {"queue": "g/work", "body": "wrong"}
    await refuses(client.publish, message, PUBLISH, works)
    if is_blocking:
        await refuses(lambda **given: client.publish_nowait(**given).result(), message, PUBLISH, works)
    await refuses(client.request, message, REQUEST, works)
    await refuses(client.request_many, message, {**REQUEST, "count": COUNT}, works)
    parts = {"ack": NO_LIST, "publish": NO_LIST, "mandatory": FLAG}
    await refuses(client.transaction, {"publish": [message]}, parts, works)
    await refuses(lambda **result: client.transaction(publish=[result]), message, {**MESSAGE, "queue": TEXT}, works)
    await refuses(client.consume, {"queue": "g/work", "handler": print}, CONSUME, works)
    await refuses(client.messages, {"queue": "g/work"}, LOOP, works)
    await refuses(client.receive, {"queue": "g/work"}, RECEIVE, works)
    await refuses(client.durability, {"group": "g"}, {"group": TEXT}, works)
    await refuses(client.close, {}, {"timeout": (NO_NUMBER, [math.nan])}, works)

    await outcome(client.publish, queue="g/work", body="request", headers={"reply-to": "nobody"})
    sequence += 1
    [received] = await outcome(client.receive, queue="g/work", wait_ms=math.inf)
    assert received.text == "request"
    reply = {"request": ([None, *NO_TEXT], []), "body": BODY, "key": KEY, "headers": HEADERS}
    await refuses(client.reply, {"request": received, "body": "x"}, reply, works)
    await refuses(received.nack, {}, {"delay_ms": WHOLE, "reason": (NO_TEXT, [])}, works)
    await refuses(received.extend, {"lease_ms": 1}, {"lease_ms": COUNT}, works)
    assert await outcome(received.release)
    loop = await outcome(client.messages, queue="g/work")
    loop = iter(loop) if is_blocking else loop.__aiter__()
    delivered = next(loop) if is_blocking else await loop.__anext__()
    await refuses(delivered.nack, {}, {"delay_ms": WHOLE, "reason": (NO_TEXT, [])}, works)
    with raises(TypeError, "body"):
        await outcome(client.transaction, ack=[delivered], publish=[{"queue": "g/sink", "body": None}])
    await outcome(client.transaction, ack=[delivered], publish=[{"queue": "g/sink", "body": "good"}])


async def take(client, count):
    messages = []
    while len(messages) < count:
        messages += await client.receive("g/work", max_messages=count, wait_ms=math.inf)
    await asyncio.gather(*[message.ack() for message in messages])
    return messages


async def values_are_encoded_at_the_call(client, blocking):
    key = uuid.uuid4()
    for publish in client.publish, lambda *given, **more: asyncio.wrap_future(blocking.publish_nowait(*given, **more)):
        body, data, headers = {"é": [1, None]}, bytearray(b"\xff"), {"a": "b"}
        confirms = [
            publish(Name.WORK, body, key=key, headers=headers),
            publish("g/work", data, key=-17, ttl_ms=6e5),
            publish("g/work", Order(1, [Order(2, [])]), headers={"Content-Type": "text/x-order"}),
        ]
        body["é"], data[0], headers["a"] = object(), 0, object()
        await asyncio.gather(*confirms)
        first, second, third = await take(client, 3)
        assert (first.text, first.key) == ('{"é":[1,null]}', str(key))
        assert first.headers == {"a": "b", "content-type": "application/json"}
        assert (second.body, second.key, second.headers) == (b"\xff", "-17", {})
        assert third.json() == {"id": 1, "lines": [{"id": 2, "lines": []}]}
        assert third.headers == {"Content-Type": "text/x-order"}

    await client.transaction(publish=[{"queue": "g/work", "body": [1], "key": 0}])
    [result] = await take(client, 1)
    assert (result.json(), result.key, result.headers) == ([1], "0", {"content-type": "application/json"})
    await client.consume("g/work", lambda request: client.reply(request, [request.json(), request.key], key=key))
    reply = await client.request("g/work", {"a": 1}, key=7, timeout=60)
    assert (reply.json(), reply.key, reply.headers["content-type"]) == ([{"a": 1}, "7"], str(key), "application/json")


async def main():
    errors = []
    client = await sluice.connect(URL, on_error=errors.append)
    for connect in sluice.connect, sluice.connect_blocking:
        await refuses(connect, {"url": URL}, CONNECT, client.ready)
    async with await sluice.connect(URL, on_error=errors.append) as other:
        await one_mistake_costs_one_call(other, is_blocking=False)
    with sluice.connect_blocking(URL, on_error=errors.append) as blocking:
        await one_mistake_costs_one_call(blocking, is_blocking=True)
        with raises(sluice.SluiceError, "TOO_LARGE.*split it"):
            await client.transaction(publish=[{"queue": "g/sink", "body": ""}] * 53_000)
        await values_are_encoded_at_the_call(client, blocking)
    await client.close()
    assert not errors, errors
    print("closed")


asyncio.run(main())
