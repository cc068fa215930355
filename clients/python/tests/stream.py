"""Starts and seeks in a stream of three messages. StreamsIT of system-tests runs it."""

import asyncio
import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice

LAST_OFFSET = 3


async def read(client: sluice.Client, start: str | int, *, seek: bool) -> None:
    done = asyncio.Event()

    async def handle(message: sluice.Message) -> None:
        print(message.offset)
        if message.offset == LAST_OFFSET:
            done.set()

    consumer = await client.consume("orders/history", handle, subscription="a", durable=True, start=start, seek=seek)
    await done.wait()
    await consumer.close()


async def main() -> None:
    env = os.environ
    client = await sluice.connect(env["SLUICE_URL"], tenant=env["SLUICE_TENANT"], key=env["SLUICE_KEY"])
    await read(client, 2, seek=False)
    await read(client, "earliest", seek=True)
    await client.close()


asyncio.run(main())
