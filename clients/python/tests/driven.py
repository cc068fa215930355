"""Runs publishers and workers that SameAsPlainIT of system-tests drives. DrivenClients there describes the lines."""

import asyncio
import os
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

POLL_S = 0.05
SLOW_TURN_COUNT = 20
clients = {}
# For each worker with a message in hand, the future of the decision about it.
waiting = {}


def say(*words):
    print(*words, flush=True)


async def connect(name, port):
    clients[name] = await sluice.connect(
        f"ws://127.0.0.1:{port}/ws",
        tenant=os.environ["SLUICE_TENANT"],
        key=os.environ["SLUICE_KEY"],
        on_state_change=lambda state: state == "connected" and say(name, state),
        on_error=lambda error: say(name, "noted", error),
    )
    return clients[name]


async def publisher(name, port):
    await connect(name, port)
    say(name, "ready")


def slow_down_turns(count):
    """As on a busy machine, each of the next turns of the event loop takes long."""
    time.sleep(POLL_S)
    if count > 1:
        asyncio.get_running_loop().call_soon(slow_down_turns, count - 1)


async def worker(name, port, queue, prefetch, *subscription):
    async def handle(message):
        waiting[name] = asyncio.get_running_loop().create_future()
        say(name, "got", message.text, message.delivery_count)
        action, blocker = await waiting[name]
        if action == "block":
            while Path(blocker).exists():
                time.sleep(POLL_S)
            slow_down_turns(SLOW_TURN_COUNT)
            message.ack()
        elif action != "forget":
            getattr(message, action)()

    of = {"subscription": subscription[0], "durable": subscription[1] == "true"} if subscription else {}
    client = await connect(name, port)
    await client.consume(queue, handle, prefetch=int(prefetch), auto_ack=False, **of)
    say(name, "ready")


async def publish(name, queue, key, body):
    await clients[name].publish(queue, body, key=key)
    say(name, "stored")


async def decide(name, action, *blocker):
    waiting.pop(name).set_result((action, " ".join(blocker)))


async def close(name):
    if name in clients:
        await clients[name].close(timeout=0)


COMMANDS = {command.__name__: command for command in (publisher, worker, publish, decide, close)}


async def run(name, command, *words):
    try:
        await COMMANDS[command](name, *words)
    except Exception as error:
        say(name, "failed", command, repr(error))


async def main():
    lines = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    # The event loop refers to its tasks only weakly.
    tasks = [asyncio.create_task(run(*line.decode().split())) async for line in lines]
    for task in tasks:
        task.cancel()


asyncio.run(main())
