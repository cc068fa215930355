"""Handles the messages of a queue until Ctrl-C:

SLUICE_URL=sluice://acme:slk_…@HOST python3 worker.py orders/created
"""

import asyncio
import os
import signal
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))  # not needed where the package is installed
import sluice


async def handle(message):
    if message.delivery_count > 1:
        print("perhaps handled before:", message.text)
    print("handling", message.text)


async def main():
    queue = sys.argv[1] if len(sys.argv) > 1 else "orders/created"
    client = await sluice.connect(
        os.environ.get("SLUICE_URL", "ws://127.0.0.1:7611"),
        tenant=os.environ.get("SLUICE_TENANT"),
        key=os.environ.get("SLUICE_KEY"),
        name="worker",
    )
    consumer = await client.consume(queue, handle, concurrency=4)

    # Handlers finish what they have begun; the rest goes back to the queue at once.
    for name in (signal.SIGINT, signal.SIGTERM):
        asyncio.get_running_loop().add_signal_handler(name, lambda: asyncio.ensure_future(client.close()))
    print("waiting for messages of", queue)

    # Otherwise it ends only where it cannot go on, for example after the key was revoked.
    reason = await consumer.closed()
    await client.close()
    return 1 if reason else 0


sys.exit(asyncio.run(main()))
