"""Passes two orders on with transactions. CrossShardTransactionIT of system-tests runs it."""

import asyncio
import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice


async def refusal(outcome):
    try:
        await outcome
    except sluice.SluiceError as error:
        return error.code
    return None


async def main():
    settings = os.environ
    client = await sluice.connect(settings["SLUICE_URL"], tenant=settings["SLUICE_TENANT"], key=settings["SLUICE_KEY"])
    passed = asyncio.Queue()

    async def bill(order):
        if order.delivery_count == 1:
            # The handler returns, but the order must not be acked without its bill.
            wrong = [{"queue": "bills/none", "body": ""}]
            assert await refusal(client.transaction(ack=[order], publish=wrong)) == "NOT_FOUND"
            return
        results = [{"queue": "bills/open", "body": f"bill {order.text}", "ttl_ms": 600_000}]
        await client.transaction(ack=[order], publish=results)
        assert await refusal(client.transaction(ack=[order], publish=results)) == "CONFLICT"
        passed.put_nowait(order)

    await client.consume("orders/created", bill)
    await passed.get()
    await passed.get()
    await client.close()
    print("closed")


asyncio.run(main())
