"""Drives pika with its default settings. The argument names the scenario."""

import contextlib
import itertools
import os
import select
import sys
import time
from collections.abc import Callable
from decimal import Decimal

import pika
from pika.adapters.blocking_connection import BlockingChannel
from pika.exceptions import AMQPError, ChannelClosedByBroker, UnroutableError

NODES = os.environ["AMQP_NODES"].split(",")
REPLY_TO = "amq.rabbitmq.reply-to"


def connect(node: int = 0) -> BlockingChannel:
    url = f"amqp://{os.environ['TENANT']}:{os.environ['KEY']}@{NODES[node % len(NODES)]}/"
    return pika.BlockingConnection(pika.URLParameters(url)).channel()


def raised(kind: type[Exception], action: Callable[[], object]) -> str:
    try:
        action()
    except kind as error:
        return repr(error)
    raise AssertionError(f"no {kind.__name__}")


def depth(channel: BlockingChannel, queue: str) -> int:
    return channel.queue_declare(queue, passive=True).method.message_count


def publish_and_close(count: int) -> None:
    """Without confirms, as in RabbitMQ's first tutorial."""
    channel = connect()
    channel.queue_declare("hello")
    for number in range(count):
        channel.basic_publish("", "hello", str(number))
    channel.connection.close()
    channel = connect()
    assert depth(channel, "hello") == count
    for number, (method, _, body) in zip(range(count), channel.consume("hello"), strict=False):
        assert int(body) == number
        channel.basic_ack(method.delivery_tag)
    channel.connection.close()
    assert depth(connect(), "hello") == 0


def transactions() -> None:
    channel = connect()
    channel.queue_declare("ranked", exclusive=True, arguments={"x-max-priority": 5})
    channel.tx_select()
    channel.basic_publish("", "ranked", "never")
    channel.tx_rollback()
    for priority in (1, 4):
        channel.basic_publish("", "ranked", str(priority), pika.BasicProperties(priority=priority))
    channel.tx_commit()
    method, _, body = channel.basic_get("ranked")
    assert (body, method.message_count) == (b"4", 1)
    channel.basic_ack(method.delivery_tag)
    channel.basic_publish("", "ranked", "result")
    channel.tx_commit()
    channel.basic_recover(requeue=True)
    assert channel.queue_delete("ranked").method.message_count == 2


def request_and_reply() -> None:
    client, server = connect(), connect()
    queue = server.queue_declare("", auto_delete=True).method.queue
    server.queue_bind(queue, "amq.headers", arguments={"x-match": "all", "version": 2})
    replies: list[bytes] = []
    client.basic_consume(REPLY_TO, lambda _channel, _method, _properties, body: replies.append(body), auto_ack=True)
    client.confirm_delivery()
    raised(UnroutableError, lambda: client.basic_publish("amq.headers", "", "lost", mandatory=True))
    headers = {"version": 2, "price": Decimal("1.25"), "raw": b"\xff"}
    client.basic_publish("amq.headers", "", "ping", pika.BasicProperties(reply_to=REPLY_TO, headers=headers))
    _, properties, _ = next(server.consume(queue, auto_ack=True))
    assert properties.headers == headers
    server.basic_publish("", properties.reply_to, "pong")
    while not replies:
        client.connection.process_data_events(0.1)
    assert replies == [b"pong"]
    assert "404" in raised(ChannelClosedByBroker, lambda: client.basic_publish("missing", "", ""))


def features() -> None:
    publish_and_close(500)
    transactions()
    request_and_reply()


def limits() -> None:
    """The tenant may publish few messages a second, of 10 kB at most."""
    publish_and_close(300)
    channel = connect()
    channel.confirm_delivery()
    assert "406" in raised(ChannelClosedByBroker, lambda: channel.basic_publish("", "hello", "x" * 20_000))


def failover() -> None:
    """Starts on the given node, and works until its input ends. Each confirmed message must arrive."""
    missing: set[int] = set()
    sent = after_end = 0
    for node in itertools.count(int(sys.argv[2])):
        channel = None
        try:
            channel = connect(node)
            channel.queue_declare("pika", durable=True)
            channel.confirm_delivery()
            for method, _, body in channel.consume("pika", inactivity_timeout=0.05):
                if method:
                    missing.discard(int(body))
                    channel.basic_ack(method.delivery_tag)
                elif after_end < 10:
                    sent += 1
                    channel.basic_publish("", "pika", str(sent))
                    missing.add(sent)
                    after_end += len(select.select([sys.stdin], [], [], 0)[0])
                    print("running")
                elif not missing:
                    return
        except (AMQPError, OSError) as error:
            print(repr(error))
            if channel is not None:
                # After a nack the connection is still open, and its consumer would keep messages.
                with contextlib.suppress(AMQPError, OSError):
                    channel.connection.close()
            time.sleep(0.2)


{"features": features, "limits": limits, "failover": failover}[sys.argv[1]]()
print("passed")
