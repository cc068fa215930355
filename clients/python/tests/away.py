"""Publishes to g/q while a shard is away, and says which keys are confirmed. PartitionAwayIT runs it."""

import asyncio
import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice


async def publish(client, key):
    await client.publish("g/q", "x", key=key)
    print(key, flush=True)


async def main():
    async with await sluice.connect(os.environ["SLUICE_URL"]) as client:
        await asyncio.gather(*(publish(client, key) for key in os.environ["KEYS"].split(",")))
    print("closed")


asyncio.run(main())
