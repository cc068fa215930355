"""Refused publishes go on, although timers fire early. ClientsIT of system-tests runs it, with a plan that rejects."""

import asyncio
import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice


async def main():
    refusals = set()
    client = await sluice.connect(
        os.environ["SLUICE_URL"],
        tenant=os.environ["SLUICE_TENANT"],
        key=os.environ["SLUICE_KEY"],
        on_error=lambda error: refusals.add(error.code),
    )
    # A client that learns that the tenant rejects does not repeat its publishes.
    received = client._received
    client._received = lambda message: received({**message, "overRate": "pace"})
    loop = asyncio.get_running_loop()
    on_time = loop.call_later
    loop.call_later = lambda seconds, *task, **options: on_time(seconds * 0.8, *task, **options)
    await asyncio.gather(*(client.publish("orders/created", f"burst {i}") for i in range(40)))
    print(",".join(refusals))
    await client.close()


asyncio.run(main())
