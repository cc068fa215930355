"""The Python publisher of ``./sluice bench partitions``: publish.py SIZE KEYS, with the address in SLUICE_URL.

For each line of input it floods bench/q for so many milliseconds, and prints how many messages are confirmed in all.
"""

import asyncio
import os
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "clients" / "python"))
import sluice


async def main(size_bytes: int, key_count: int) -> None:
    client = await sluice.connect(os.environ["SLUICE_URL"])
    count = 0
    while line := await asyncio.to_thread(sys.stdin.readline):
        outcomes = []
        end_s = time.monotonic() + int(line) / 1000
        while time.monotonic() < end_s:
            body = count.to_bytes(8, "big").ljust(size_bytes, b"\0")
            outcomes.append(client.publish("bench/q", body, key=f"k{count % key_count}" if key_count else None))
            count += 1
            await client.ready()
        await asyncio.gather(*outcomes)
        print(count, flush=True)
    await client.close()


asyncio.run(main(int(sys.argv[1]), int(sys.argv[2])))
