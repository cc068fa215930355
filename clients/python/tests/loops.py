"""Loops and pull receives. ClientsIT of system-tests runs it. One failure makes a dead letter."""

import asyncio
import math
import os
import sys
from pathlib import Path
from unittest import TestCase

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

raises = TestCase().assertRaisesRegex


async def take(client, queue, **options):
    return (await client.receive(queue, wait_ms=math.inf, **options))[0]


async def drain(messages):
    return [message async for message in messages]


async def a_loop_ends_with_its_consumer(client):
    doomed = await client.messages("g/doomed")
    print("subscribed", flush=True)
    for messages in client.messages("g/none"), doomed:
        with raises(sluice.SluiceError, "NOT_FOUND"):
            await drain(messages)


async def a_loop_fails_only_the_message_that_raised(client):
    await asyncio.gather(*[client.publish("g/work", body) for body in ("good", "bad", "last", "left")])
    consumer = await client.messages("g/work")
    with raises(AssertionError, "bad"):
        async for message in consumer:
            assert message.text == "good", message.text
    assert await consumer.closed() is None
    async for message in client.messages("g/work"):
        assert message.text == "last"
        message.ack()
        break
    dead, left = await take(client, "g/dead"), await take(client, "g/work")
    assert (dead.text, left.text) == ("bad", "left")
    await client.transaction(ack=[dead, left], publish=[{"queue": "g/log", "body": "both"}])
    assert not await left.ack()


async def a_receive_outlives_its_connection(client):
    assert await client.receive("g/work", wait_ms=20) == []
    assert (await take(client, "g/log", subscription="audit", start="earliest")).offset == 1
    waiting = asyncio.create_task(take(client, "g/work"))
    await asyncio.sleep(0)
    client._lost("cut by the test")
    await client.publish("g/work", "pulled")
    message = await waiting
    client._lost("cut by the test")
    assert await message.extend(60_000)
    # A receive that was cancelled must not keep the message.
    with raises(asyncio.TimeoutError, ""):
        await asyncio.wait_for(take(client, "g/work", lease_ms=600_000), 0.05)
    assert await message.release()
    assert await (await take(client, "g/work")).nack()


async def main():
    async with await sluice.connect(os.environ["SLUICE_URL"], on_error=lambda error: None) as client:
        await a_loop_ends_with_its_consumer(client)
        await a_loop_fails_only_the_message_that_raised(client)
        await a_receive_outlives_its_connection(client)
        waiting = asyncio.create_task(drain(await client.messages("g/work")))
        acked = (await take(client, "g/dead")).ack()
    assert await acked and await waiting == []
    print("closed")


asyncio.run(main())
