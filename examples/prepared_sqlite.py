"""Publishes a message only if a database transaction commits. Arguments: HOST:PORT TENANT KEY.

The table `outcomes` has one row for each prepared message. The transaction inserts "commit", and the checker inserts
"roll_back". The primary key lets only one of them win. So a check that arrives during the transaction cannot drop the
message of an order that is stored afterwards.
"""

import sqlite3
import sys
import tempfile
import threading
from contextlib import closing
from pathlib import Path

# An application installs the client instead: pip install clients/python
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "clients" / "python"))

import sluice

QUEUE = "orders/created"


def store_order(database: str, number: int, message_id: str) -> None:
    """Raises IntegrityError, and stores nothing, if the checker was first."""
    with closing(sqlite3.connect(database)) as db, db:
        db.execute("INSERT INTO outcomes VALUES (?, 'commit')", (message_id,))
        db.execute("INSERT INTO orders VALUES (?)", (number,))


def verdict(database: str, message_id: str) -> str:
    """The insert waits for an open transaction. If it times out, the exception counts as "unknown"."""
    with closing(sqlite3.connect(database)) as db, db:
        db.execute("INSERT INTO outcomes VALUES (?, 'roll_back') ON CONFLICT DO NOTHING", (message_id,))
        return str(db.execute("SELECT verdict FROM outcomes WHERE id = ?", (message_id,)).fetchone()[0])


def place_order(client: sluice.BlockingClient, database: str, number: int) -> None:
    """What an application does. If it crashes at any point, a checker decides the message."""
    message_id = client.prepare(QUEUE, f"order {number}", owner="shop")
    try:
        store_order(database, number, message_id)
    finally:
        # After an error, too, only the database knows whether the transaction has committed.
        decide = client.commit if verdict(database, message_id) == "commit" else client.roll_back
        decide(QUEUE, message_id)


def main(database: str, address: str, tenant: str, key: str) -> None:
    with closing(sqlite3.connect(database)) as db:
        db.execute("CREATE TABLE orders (number INTEGER PRIMARY KEY)")
        db.execute("CREATE TABLE outcomes (id TEXT PRIMARY KEY, verdict TEXT NOT NULL)")

    with sluice.connect_blocking(f"ws://{address}", tenant=tenant, key=key) as client:
        place_order(client, database, 4711)

        # One producer crashes after its transaction, and another is so slow that the check comes first.
        store_order(database, 4712, client.prepare(QUEUE, "order 4712", owner="shop", check_after_ms=0))
        slow_id = client.prepare(QUEUE, "order 4713", owner="shop", check_after_ms=0)
        slow_was_checked = threading.Event()

        def check(message: sluice.DeferredMessage) -> str:
            result = verdict(database, message.id)
            if message.id == slow_id:
                slow_was_checked.set()
            return result

        client.checker("orders", "shop", check)  # Each instance of an application runs one.
        slow_was_checked.wait()
        try:
            store_order(database, 4713, slow_id)
        except sqlite3.IntegrityError:
            print("order 4713 is", client.roll_back(QUEUE, slow_id), "and not stored")

        for _ in range(2):
            [message] = client.receive(QUEUE, wait_ms=60_000)
            print("received", message.text)
            message.ack()


with tempfile.TemporaryDirectory() as directory:
    main(str(Path(directory) / "shop.db"), *sys.argv[1:])
