"""Arguments: "features" or "failover", and the URLs of the nodes with commas."""

import os
import sys
import time
import uuid

from proton import Delivery, Event, Message, ProtonException, symbol, ulong
from proton.handlers import MessagingHandler, TransactionHandler
from proton.reactor import AtMostOnce, Container, Copy, Selector
from proton.utils import BlockingConnection

NODES = sys.argv[2].split(",")
LOGIN = {"user": os.environ["TENANT"], "password": os.environ["KEY"], "allowed_mechs": "PLAIN"}
COUNT = 250


def connect(url: str) -> BlockingConnection:
    return BlockingConnection(url, timeout=60, **LOGIN)


class Mover(MessagingHandler, TransactionHandler):
    """Moves one message in a transaction, after one that it aborts."""

    def __init__(self) -> None:
        super().__init__(auto_accept=False)
        self.attempts = 0

    def on_start(self, event: Event) -> None:
        self.container = event.container
        self.connection = event.container.connect(NODES[0], reconnect=False, **LOGIN)
        self.sender = event.container.create_sender(self.connection, "moved")
        event.container.create_receiver(self.connection, "proton")

    def on_message(self, event: Event) -> None:
        self.delivery = event.delivery
        self.container.declare_transaction(self.connection, handler=self)

    def on_transaction_declared(self, event: Event) -> None:
        self.attempts += 1
        event.transaction.send(self.sender, Message(body=self.attempts))
        event.transaction.accept(self.delivery)
        self.transaction = event.transaction

    def on_settled(self, event: Event) -> None:
        if event.link == self.sender:
            self.transaction.discharge(self.attempts == 1)

    def on_transaction_committed(self, _event: Event) -> None:
        self.connection.close()


def features() -> None:
    connection = connect(NODES[0])
    sender = connection.create_sender("proton")
    body = {symbol("id"): uuid.uuid4(), "count": ulong(2**63)}
    sender.send(Message(body=body, properties={"colour": "red"}))
    browser = connection.create_receiver("proton", name="browser", options=[Copy(), Selector("colour = 'red'")])
    assert browser.receive().body == body
    browser.close()
    Container(Mover()).run()
    assert connection.create_receiver("moved", options=AtMostOnce()).receive().body == 2
    assert sender.send(Message(body=bytes(300_000)), error_states=[]).remote_state == Delivery.REJECTED
    for number in range(COUNT):
        sender.link.send(Message(body=number))
    receiver = connection.create_receiver("proton", credit=50)
    for number in range(COUNT):
        assert receiver.receive().body == number
        receiver.accept()
    connection.close()


def failover() -> None:
    """Sends until its node is killed, and then reads every accepted number elsewhere."""
    sender = connect(NODES[0]).create_sender("proton")
    missing: set[int] = set()
    try:
        while True:
            sender.send(Message(body=len(missing)))
            missing.add(len(missing))
            if len(missing) == 10:
                print("running")
            time.sleep(0.02)
    except ProtonException as error:
        print(error)
    while missing:
        try:
            receiver = connect(NODES[1]).create_receiver("proton", credit=50)
            while missing:
                missing.discard(receiver.receive().body)
                receiver.accept()
        except ProtonException:
            time.sleep(0.2)


{"features": features, "failover": failover}[sys.argv[1]]()
print("passed")
