"""Direct publishing to partitions. ClientsIT of system-tests runs it, and adds partitions when it is asked to."""

import asyncio
import json
import os
import sys
import uuid
from pathlib import Path
from types import SimpleNamespace
from unittest import TestCase

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

raises = TestCase().assertRaisesRegex
URL = os.environ["SLUICE_URL"]


def same(frame):
    return frame


async def open_tapped(**options):
    """A client whose frames pass ``outgoing`` and ``incoming``. ``ways`` has the queues of its publishes."""
    client = await sluice.connect(URL, on_error=lambda error: None, **options)
    tap = SimpleNamespace(ways=[], outgoing=same, incoming=same)
    send, received = client._send, client._received

    def outgoing(message):
        frame = json.loads(message) if isinstance(message, str) else message
        if frame["op"] == "publish":
            tap.ways.append(frame["queue"])
        if frame := tap.outgoing(frame):
            send(frame)

    def incoming(frame):
        if frame := tap.incoming(frame):
            received(frame)

    client._send, client._received = outgoing, incoming
    return client, tap


def numbers(client, queue, first, count):
    return [client.publish(queue, str(number), key=number % 10) for number in range(first, first + count)]


async def take(client, queue, count):
    """Acks so many messages and returns them. No more may be there."""
    taken = []
    while batch := await client.receive(queue, max_messages=100, wait_ms=60_000 if len(taken) < count else 0):
        await asyncio.gather(*(message.ack() for message in batch))
        taken += batch
    assert len(taken) == count, (queue, [message.text for message in taken])
    return taken


async def take_in_order(client, queue, count):
    """Each number is there once, and in order within its key and partition."""
    messages = await take(client, queue, count)
    last = {}
    for message in messages:
        assert int(message.text) > last.get((message.key, message.partition), -1), f"{message.text} is late"
        last[message.key, message.partition] = int(message.text)
    assert len({message.text for message in messages}) == count


async def chooses_the_partitions_of_the_server():
    client, tap = await open_tapped()
    named = await sluice.connect(URL, producer="named")
    keys = [0, -7, 2**70, uuid.uuid4(), "größe", "鍵", "🔑🔑", *("ÿabcdefgh"[: n + 1] for n in range(9))]
    cases = {
        "g/keys": [{"key": key} for key in keys],
        "g/customers": [{"key": "same", "headers": {"customer": str(key)}} for key in [*keys, ""]],
        "g/ids": [{"key": "" if n % 2 else f"k{key}", "headers": {"id": str(key)}} for n, key in enumerate(keys)],
    }
    results = []
    for queue, every in cases.items():
        results += await asyncio.gather(*(client.publish(queue, str(n), **each) for n, each in enumerate(every)))
        direct = {message.text: message.partition for message in await take(client, queue, len(every))}
        assert len(set(direct.values())) > 2
        await asyncio.gather(*(named.publish(queue, str(n), **each) for n, each in enumerate(every)))
        # A repeat vanishes only in the partition of its first message.
        expected = {} if queue == "g/ids" else direct
        assert {message.text: message.partition for message in await take(client, queue, len(expected))} == expected
    assert results == list(range(1, len(results) + 1))
    await asyncio.gather(*(client.publish("g/keys", "any", key="keys") for _ in range(160)))
    assert len({message.partition for message in await take(client, "g/keys", 160)}) > 1
    with raises(sluice.SluiceError, "NO_ROUTE"):
        await client.publish("g/news", "x", key="k", mandatory=True)
    assert all("~" in queue for queue in tap.ways)
    await asyncio.gather(client.close(), named.close())


async def growth_between_send_and_resend(count):
    client, tap = await open_tapped()
    await asyncio.gather(*numbers(client, "g/grows", 0, 10))
    dropped = asyncio.Queue()
    tap.incoming = lambda frame: dropped.put_nowait(frame) if frame["op"] == "confirm" else frame
    outcomes = numbers(client, "g/grows", 10, 20)
    for _ in range(20):
        await dropped.get()
    told = asyncio.Event()
    tap.incoming = lambda frame: (frame["op"] == "partitions" and told.set()) or frame
    tap.outgoing = lambda frame: None
    outcomes += numbers(client, "g/grows", 30, 20)
    print("grow to", count, flush=True)
    await told.wait()
    tap.outgoing = same
    outcomes += numbers(client, "g/grows", 50, 20)
    assert len(tap.ways) == 50, "later messages wait for those that took the old way"
    client._lost("cut by the test")
    await asyncio.gather(*outcomes)
    assert len({queue for queue in tap.ways[-20:] if "~" in queue}) > count / 2
    await take_in_order(client, "g/grows", 70)
    await client.close()


async def transactions_keep_their_place():
    client, tap = await open_tapped()
    await asyncio.gather(*numbers(client, "g/keys", 0, 10))
    results = [{"queue": "g/keys", "body": str(20 + key), "key": key} for key in range(10)]
    before = numbers(client, "g/keys", 10, 10)
    await asyncio.gather(*before, client.transaction(publish=results), *numbers(client, "g/keys", 30, 10))
    assert tap.ways[20:] == ["g/keys"] * 10
    await take_in_order(client, "g/keys", 40)
    await client.close()


async def partitions_without_a_producer_are_forwarded(incoming, outgoing, most_ways):
    client, tap = await open_tapped()
    tap.incoming, tap.outgoing = incoming, outgoing
    await asyncio.gather(*numbers(client, "g/keys", 0, 50))
    assert "g/keys" in tap.ways and len(set(tap.ways)) <= most_ways, tap.ways
    await take_in_order(client, "g/keys", 50)
    await client.close()


async def a_server_that_tells_no_partitions_ends_the_direct_way():
    client, tap = await open_tapped()
    await asyncio.gather(*numbers(client, "g/keys", 0, 10))
    outcomes = numbers(client, "g/keys", 10, 10)
    client._asks_for_partitions = False
    for first in (20, 30):
        client._lost("cut by the test")
        await asyncio.gather(*outcomes, *numbers(client, "g/keys", first, 10))
    assert tap.ways[-10:] == ["g/keys"] * 10
    await take_in_order(client, "g/keys", 40)
    await client.close()


async def a_silent_partition_delays_only_its_keys():
    client, tap = await open_tapped()
    await client.publish("g/keys", "x", key=0)
    tap.outgoing = lambda frame: None if frame.get("queue") == tap.ways[0] else frame
    large = client.publish("g/keys", "x" * 300_000, key=0)
    with raises(sluice.SluiceError, "TIMEOUT"):
        await client.publish("g/keys", "never sent", key=0, timeout_ms=1)
    await asyncio.gather(*(client.publish("g/keys", "any") for _ in range(300)))
    behind = [client.publish("g/keys", "x", key=0)]
    await client.ready()
    behind.append(client.publish("g/keys", "x" * 1_000_000, key=0))
    with raises(asyncio.TimeoutError, ""):
        await asyncio.wait_for(client.ready(), 0.02)
    tap.outgoing = same
    client._lost("cut by the test")
    await client.close()
    await asyncio.gather(large, *behind)
    async with await sluice.connect(URL) as reader:
        await take(reader, "g/keys", 304)


async def without_direct_publishing_all_keys_share_one_window():
    client, tap = await open_tapped(direct=False, max_in_flight=1)
    assert [await each for each in asyncio.as_completed(numbers(client, "g/keys", 0, 10))] == [*range(1, 11)]
    assert tap.ways == ["g/keys"] * 10, tap.ways
    await take(client, "g/keys", 10)
    await client.close()


def to_unknown_partition(frame):
    return {**frame, "group": "g~99"} if frame["op"] == "openProducer" and frame["group"] != "g" else frame


async def main():
    await chooses_the_partitions_of_the_server()
    await growth_between_send_and_resend(2)
    await growth_between_send_and_resend(5)
    await transactions_keep_their_place()
    await without_direct_publishing_all_keys_share_one_window()
    await partitions_without_a_producer_are_forwarded(lambda frame: {**frame, "maxProducers": 4}, same, 3)
    await partitions_without_a_producer_are_forwarded(same, to_unknown_partition, 1)
    await a_server_that_tells_no_partitions_ends_the_direct_way()
    await a_silent_partition_delays_only_its_keys()
    print("closed")


asyncio.run(main())
