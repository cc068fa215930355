"""Kafka's protocol with confluent-kafka. Arguments: HOST:PORT TENANT KEY."""

import sys

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer


def check(error: KafkaError, _record: Message) -> None:
    if error:
        raise KafkaException(error)


def main(address: str, tenant: str, key: str) -> None:
    login = {
        "bootstrap.servers": address,
        "security.protocol": "SASL_PLAINTEXT",
        "sasl.mechanism": "PLAIN",
        "sasl.username": tenant,
        "sasl.password": key,
    }
    # The topic "orders" is the stream kafka/orders. Its first use creates it.
    producer = Producer({**login, "enable.idempotence": True})
    producer.produce("orders", b"order 4711", on_delivery=check)
    producer.flush()  # Returns when the record is on disk.

    consumer = Consumer({**login, "group.id": "billing", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    record = consumer.poll()
    check(record.error(), record)
    print("received", record.value().decode())
    consumer.close()  # Commits the group's offset.


main(*sys.argv[1:])
