"""The reasons of nacks. PythonClientIT of system-tests runs it.

One failure makes a dead letter.
"""

import asyncio
import json
import logging
import os
import sys
from collections.abc import Callable
from pathlib import Path
from unittest import TestCase

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

URL = os.environ["SLUICE_URL"]
logging.getLogger("sluice").addHandler(logging.NullHandler())


async def dead_letter(client: sluice.Client) -> sluice.ReceivedMessage:
    [letter] = await client.receive("g/dead", wait_ms=60_000)
    await letter.ack()
    return letter


async def reason_of(client: sluice.Client, handler: Callable[[sluice.Message], object]) -> str | None:
    await client.publish("g/work", "job")
    consumer = await client.consume("g/work", handler)
    failure = (await dead_letter(client)).last_failure
    await consumer.close()
    return failure["reason"] if failure else None


async def main() -> None:
    client = await sluice.connect(URL, name="worker-1")
    parsed = await reason_of(client, lambda message: json.loads(message.text))
    assert parsed == "json.decoder.JSONDecodeError: Expecting value: line 1 column 1 (char 0)", parsed
    long = await reason_of(client, lambda message: message.nack(reason="two\nlines \ud800" + "é" * 100_000))
    assert long == "two lines ?" + "é" * 506, long
    assert await reason_of(client, lambda message: message.discard(reason="spam")) == "spam"

    discreet = await sluice.connect(URL, exception_reasons=False)
    assert await reason_of(discreet, lambda message: json.loads(message.text)) is None
    assert await reason_of(discreet, lambda message: message.nack(reason="told")) == "told"
    await discreet.close()

    await client.publish("g/work", "job")
    [received] = await client.receive("g/work", wait_ms=60_000)
    with TestCase().assertRaisesRegex(TypeError, "reason"):
        received.discard(reason=7)
    assert await received.nack(reason="by receipt")
    letter = await dead_letter(client)
    expected = {"reason": "by receipt", "timestampMs": letter.dead_letter["timestampMs"], "consumer": "worker-1"}
    assert letter.last_failure == expected, letter.last_failure
    await client.close()
    print("closed")


asyncio.run(main())
