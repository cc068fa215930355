"""Consumes with a wrong selector, then with a right one. SelectorsIT of system-tests runs it."""

import asyncio
import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice


async def main() -> None:
    env = os.environ
    client = await sluice.connect(env["SLUICE_URL"], tenant=env["SLUICE_TENANT"], key=env["SLUICE_KEY"])
    done = asyncio.Event()

    async def handle(message: sluice.Message) -> None:
        print(message.text)
        done.set()

    try:
        await client.consume("g/work", handle, where="total != 2")
    except sluice.SluiceError as refusal:
        print(refusal)
    consumer = await client.consume("g/work", handle, where="total > 100")
    await done.wait()
    await consumer.close()
    await client.close()


asyncio.run(main())
