"""State queues and the options of subscriptions. StateIT of system-tests runs it."""

import asyncio
import logging.handlers
import os
import sys
from collections.abc import Awaitable
from datetime import datetime
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))
import sluice


async def refusal(request: Awaitable[object]) -> sluice.SluiceError:
    try:
        await request
    except sluice.SluiceError as error:
        return error
    raise AssertionError("not refused")


async def main() -> None:
    url, tenant, key = (os.environ[name] for name in ("SLUICE_URL", "SLUICE_TENANT", "SLUICE_KEY"))
    client = await sluice.connect(url, tenant=tenant, key=key)
    inbox = asyncio.Queue()
    logged = logging.handlers.BufferingHandler(100)
    logging.getLogger("sluice").addHandler(logged)

    await client.publish("shop/prices", "1", key="tea", ttl_ms=1)
    await client.publish("shop/prices", "2", key="tea", ttl_ms=1)
    await client.consume("shop/prices", inbox.put, start="earliest")
    assert (await inbox.get()).text == "2"
    now = datetime.now().astimezone()
    assert "keeps no history" in str(await refusal(client.consume("shop/prices", inbox.put, start=now)))

    durable = {"subscription": "a", "durable": True}
    alone = await client.consume("shop/news", inbox.put, exclusive=True, **durable)
    assert (await refusal(client.consume("shop/news", inbox.put, **durable))).code == "ALREADY_EXISTS"
    await client.publish("shop/news", "wanted", mandatory=True)
    await alone.close_and_delete()
    assert (await refusal(client.publish("shop/news", "unwanted", mandatory=True))).code == "NO_ROUTE"

    await client.consume("shop/news", inbox.put, expire_after_ms=1, **durable)
    await client.close()
    warnings = [record.getMessage() for record in logged.buffer if "has no effect" in record.getMessage()]
    assert len(warnings) == 1 and "ttlMs in a stream or state queue" in warnings[0], warnings
    print("closed")


asyncio.run(main())
