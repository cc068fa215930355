"""Scheduled and prepared messages. DeferredMessagesIT of system-tests runs it, with the queues g/work and g/split."""

import asyncio
import os
import sys
from datetime import datetime, timedelta, timezone
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

URL = os.environ["SLUICE_URL"]
HOUR_MS = 3_600_000
ODD_ID = "a/b %2F ü?#"


async def refused(outcome, text):
    try:
        await outcome
    except (sluice.SluiceError, TypeError) as error:
        assert text in str(error), error
    else:
        raise AssertionError(f"no error with {text}")


async def take(client, queue, count):
    taken = []
    while batch := await client.receive(queue, max_messages=100, wait_ms=60_000 if len(taken) < count else 0):
        await asyncio.gather(*(message.ack() for message in batch))
        taken += batch
    assert len(taken) == count, [message.text for message in taken]
    return taken


async def cancelling(client):
    assert await client.schedule("g/work", {"n": 1}, after_ms=HOUR_MS, id=ODD_ID) == ODD_ID
    await refused(client.schedule("g/work", "", after_ms=1, id=ODD_ID), "ALREADY_EXISTS")
    [listed] = (await client.list_scheduled("g/work")).messages
    assert (listed.id, listed.json(), listed.due_ms - listed.stored_ms) == (ODD_ID, {"n": 1}, HOUR_MS)
    assert await client.cancel("g/work", ODD_ID) == "cancelled"
    due = await client.schedule("g/work", "due", at=datetime.now(timezone.utc) + timedelta(milliseconds=100))
    assert (await take(client, "g/work", 1))[0].text == "due"
    assert await client.cancel("g/work", due) == "too-late"
    assert await client.cancel("g/work", "none") == "unknown"


async def replacing_and_repeating(client):
    versions = [client.replace("g/work", f"v{n}", id="moved", after_ms=HOUR_MS) for n in (1, 2, 3)]
    assert await asyncio.gather(*versions) == ["scheduled", "replaced", "replaced"]
    assert await client.make_due("g/work", "moved") == "made-due"
    assert (await take(client, "g/work", 1))[0].text == "v3"
    start = datetime(2099, 1, 1, tzinfo=timezone.utc)
    await refused(client.repeat("g/work", "", id="daily", cron="30 9 * *"), "it has 4 fields")
    assert await client.repeat("g/work", "report", id="daily", every_ms=HOUR_MS, start=start) == "scheduled"
    [daily] = (await client.list_schedules("g/work")).schedules
    assert (daily.id, daily.text, daily.due_ms) == ("daily", "report", start.timestamp() * 1000)
    assert await client.pause_schedule("g/work", "daily") == "paused"
    assert await client.resume_schedule("g/work", "daily") == "resumed"
    assert await client.cancel("g/work", "daily") == "cancelled"


async def partitions(client):
    for key in "abcdef":
        await client.publish("g/split", "", key=key)
        await client.schedule("g/split", "", key=key, after_ms=0)
    assert len({(message.key, message.partition) for message in await take(client, "g/split", 12)}) == 6


async def lost_responses(client):
    flaky = await sluice.connect(URL, on_error=lambda error: None)
    lost, received = {"confirm", "decided", "deferredListed"}, flaky._received

    def cut(message):
        if message["op"] in lost:
            lost.remove(message["op"])
            flaky._lost("the test has cut the connection")
        else:
            received(message)

    tokens, send = [], flaky._send

    def note(message):
        if isinstance(message, dict) and message["op"] == "commit":
            tokens.append(message["token"])
        send(message)

    flaky._received, flaky._send = cut, note
    once = await flaky.prepare("g/work", "once", owner="nobody")
    assert [message.id for message in (await client.list_prepared("g/work")).messages] == [once]
    assert await flaky.commit("g/work", once) == "committed"
    assert len(tokens) > 1 and len(set(tokens)) == 1, tokens
    assert await client.roll_back("g/work", once) == "committed"
    await flaky.checker("g", "nobody", lambda message: "unknown")
    assert not lost
    await flaky.close()
    await refused(flaky.commit("g/work", once), "closed")
    await take(client, "g/work", 1)


async def checking(client, errors):
    async def verdict(message):
        if message.text == "raise":
            raise asyncio.CancelledError
        return message.text

    async with await sluice.connect(URL) as producer:
        for name in ("raise", "wrong", "unknown", "roll_back", "commit"):
            await producer.prepare("g/work", name, id=name, owner="shop", check_after_ms=0)
    checker = await client.checker("g", "shop", verdict)
    assert (await take(client, "g/work", 1))[0].text == "commit"
    assert [type(error) for error in errors] == [RuntimeError, TypeError]
    assert [each.id for each in (await client.list_prepared("g/work")).messages] == ["raise", "wrong", "unknown"]
    checker.close()


async def bad_input(client):
    await refused(client.schedule("g/work", ""), "either after_ms")
    await refused(client.schedule("g/work", "", at=1_800_000_000), "not seconds")
    await refused(client.schedule("g/work", "", at=datetime(2030, 1, 1)), "time zone")
    await refused(client.schedule("g/split", "", after_ms=1, partition=9), "NOT_FOUND")
    await refused(client.prepare("g/work", "", owner="shop", mandatory=True), "takes no mandatory")
    await refused(client.cancel("g/work", ""), "not empty")
    await refused(client.list_scheduled("g/work", after="x"), "cursor")
    await refused(client.checker("none", "shop", print), "NOT_FOUND")
    client._features = 4
    await refused(client.schedule("g/work", "", after_ms=1), "does not know scheduled")
    await refused(client.cancel("g/work", "a"), "does not know scheduled")


async def main():
    errors = []
    async with await sluice.connect(URL, on_error=errors.append) as client:
        await cancelling(client)
        await replacing_and_repeating(client)
        await partitions(client)
        await lost_responses(client)
        await checking(client, errors)
        await bad_input(client)
    assert len(errors) == 2, errors


asyncio.run(main())
with sluice.connect_blocking(URL) as blocking:
    assert blocking.cancel("g/work", blocking.schedule("g/work", "", after_ms=HOUR_MS)) == "cancelled"
    blocking.prepare("g/work", "late", owner="blocking", check_after_ms=0)
    blocking.checker("g", "blocking", lambda message: "commit")
    [late] = blocking.receive("g/work", wait_ms=60_000)
    assert late.text == "late" and late.ack()
print("closed")
