"""Refused publishes go on, although timers fire early. ClientsIT of system-tests runs it, with a plan that rejects."""

import asyncio
import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice


def connect():
    url, tenant, key = (os.environ[name] for name in ("SLUICE_URL", "SLUICE_TENANT", "SLUICE_KEY"))
    return sluice.connect(url, tenant=tenant, key=key)


async def main():
    refusals = set()
    client = await connect()
    received = client._received

    def hide_the_plan(frame):
        """The client must not learn that the tenant wants errors: it would not repeat its publishes then."""
        if frame["op"] == "reject":
            refusals.add(frame["code"])
        received({**frame, "overRate": None})

    client._received = hide_the_plan
    loop = asyncio.get_running_loop()
    on_time = loop.call_later
    loop.call_later = lambda seconds, *task, **options: on_time(seconds * 0.8, *task, **options)
    await asyncio.gather(*(client.publish("orders/created", f"burst {i}") for i in range(40)))
    print(",".join(refusals))
    await client.close()

    # A client that learns it fails them, but repeats transactions.
    async with await connect() as plain:
        burst = [plain.publish("orders/created", "over the rate") for _ in range(200)]
        outcomes = await asyncio.gather(*burst, return_exceptions=True)
        assert {each.code for each in outcomes if isinstance(each, Exception)} == {"THROTTLED"}, outcomes
        results = [{"queue": "orders/created", "body": "repeated"}]
        await asyncio.gather(*(plain.transaction(publish=results) for _ in range(5)))


asyncio.run(main())
