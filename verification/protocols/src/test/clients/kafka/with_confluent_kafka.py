"""confluent-kafka, and so librdkafka, in its default settings."""

import os

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

LOGIN = {
    "bootstrap.servers": os.environ["KAFKA_NODES"],
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "PLAIN",
    "sasl.username": os.environ["TENANT"],
    "sasl.password": os.environ["KEY"],
}


def produce(numbers):
    producer, errors = Producer(LOGIN), []
    for number in numbers:
        producer.produce("orders", str(number), f"k{number}", on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    assert errors == [None] * len(numbers), errors


def member():
    consumer = Consumer({**LOGIN, "group.id": "billing", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    return consumer


def poll(*consumers):
    return [int(record.value()) for consumer in consumers for record in consumer.consume(100, 0.05)]


def rebalance():
    admin = AdminClient(LOGIN)
    admin.create_topics([NewTopic("orders", 4, 3)])["orders"].result()
    produce(range(100))
    first, received = member(), []
    while len(received) < 100:
        received += poll(first)
    second = member()
    while [len(first.assignment()), len(second.assignment())] != [2, 2]:
        received += poll(first, second)
    produce(range(100, 200))
    while len(received) < 200:
        received += poll(first, second)
    assert sorted(received) == list(range(200)), received
    first.close()
    second.close()


def transactions():
    producer, consumer = Producer({**LOGIN, "transactional.id": "t"}), member()
    producer.init_transactions(60)
    abort, commit = producer.abort_transaction, producer.commit_transaction
    for first, end in ((200, abort), (300, commit), (400, abort)):
        producer.begin_transaction()
        for number in range(first, first + 20):
            producer.produce("orders", str(number), partition=number % 4)
        producer.flush()
        end(60)
    received = []
    while len(received) < 20:
        received += poll(consumer)
    assert sorted(received) == list(range(300, 320)), received
    # The position passes the aborted records at the end. Otherwise the consumer group would keep a lag.
    while sum(each.offset for each in consumer.position(consumer.assignment())) < 260:
        assert not poll(consumer)
    consumer.close()
    other = Consumer({**LOGIN, "group.id": "other"})
    producer.begin_transaction()
    producer.send_offsets_to_transaction([TopicPartition("orders", 1, 7)], other.consumer_group_metadata(), 60)
    producer.commit_transaction(60)
    assert other.committed([TopicPartition("orders", 1)], 60)[0].offset == 7


rebalance()
transactions()
print("passed")
