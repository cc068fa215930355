"""Publishes each line of a file:  SLUICE_URL=sluice://acme:slk_…@HOST python3 import_lines.py orders/created FILE"""

import asyncio
import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent))  # not needed where the package is installed
import sluice


def held_back(throttle):
    print(f"held back by {throttle['limit']} for about {throttle['waitMs']} ms", file=sys.stderr)


async def main(queue, file):
    client = await sluice.connect(
        os.environ.get("SLUICE_URL", "ws://127.0.0.1:7611"),
        tenant=os.environ.get("SLUICE_TENANT"),
        key=os.environ.get("SLUICE_KEY"),
        name="import",
        on_throttled=held_back,
    )
    stored = failed = 0

    def outcome(future):
        nonlocal stored, failed
        if future.exception():
            failed += 1
            print(future.exception(), file=sys.stderr)
        else:
            stored += 1

    with open(file, encoding="utf-8") as lines:
        for line in lines:
            await client.ready()  # keeps the lines that wait in memory few
            client.publish(queue, line.rstrip("\n")).add_done_callback(outcome)
    await client.close(timeout=None)  # waits for the outcome of each line
    print(f"{stored} lines are on disk, {failed} are not")
    return 1 if failed else 0


sys.exit(asyncio.run(main(*sys.argv[1:3])))
