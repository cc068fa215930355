"""The blocking client. ClientsIT of system-tests runs it. One failure makes a dead letter."""

import math
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import TestCase

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

raises = TestCase().assertRaisesRegex
URL = os.environ["SLUICE_URL"]
# More than asyncio's pool of threads has.
HANDLERS = 40


def refusals_are_raised(client):
    doomed = client.messages("g/doomed")
    print("subscribed", flush=True)
    with raises(sluice.SluiceError, "NOT_FOUND"):
        list(doomed)
    with raises(TypeError, "delay"):
        client.publish("g/work", "later", delay=60_000)


def a_loop_fails_only_the_message_that_raised(client):
    for body in "good", "bad", "left":
        client.publish_nowait("g/work", body)
    with raises(AssertionError, "bad"):
        for message in client.messages("g/work"):
            assert message.text == "good", message.text
    [dead], [left] = (client.receive(queue, wait_ms=math.inf) for queue in ("g/dead", "g/work"))
    assert (dead.text, left.text) == ("bad", "left")
    client.transaction(ack=[left], publish=[{"queue": "g/log", "body": "left"}])
    assert (dead.ack(), left.ack()) == (True, False)


def handlers_run_at_once_and_use_the_client(client, pool):
    together = threading.Barrier(HANDLERS)

    def double(request):
        together.wait()
        client.reply(request, str(2 * request.json()))

    consumer = client.consume("g/work", double, concurrency=HANDLERS)
    replies = pool.map(lambda number: client.request("g/work", str(number), timeout=60).json(), range(HANDLERS))
    assert list(replies) == list(range(0, 2 * HANDLERS, 2))
    consumer.close()


with ThreadPoolExecutor(HANDLERS) as pool, sluice.connect_blocking(URL, on_error=lambda error: None) as client:
    refusals_are_raised(client)
    a_loop_fails_only_the_message_that_raised(client)
    handlers_run_at_once_and_use_the_client(client, pool)
    loop = pool.submit(list, client.messages("g/work"))
    receive = pool.submit(client.receive, "g/work", wait_ms=math.inf)
assert loop.result() == [] and receive.exception().code == "UNAVAILABLE"
with raises(sluice.SluiceError, "closed"):
    client.publish("g/work", "late")

# A program that ends without closing keeps its last ack.
client = sluice.connect_blocking(URL)
client.publish("g/work", "last")
for message in client.messages("g/work"):
    message.ack()
    break
print("closed")
