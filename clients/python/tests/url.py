"""Tries wrong URLs, then publishes with a right one. ClientsIT of system-tests runs it."""

import asyncio
import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice


async def main() -> None:
    for wrong in ("sluice://t:secret", "sluice://t:secret@127.0.0.1:70000", "sluice://t:%secret@127.0.0.1"):
        try:
            await sluice.connect(wrong)
        except ValueError as refusal:
            print(refusal)
    client = await sluice.connect(os.environ["SLUICE_URL"])
    await client.publish("g/work", "by URL")
    await client.close()


asyncio.run(main())
