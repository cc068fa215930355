"""kafka-python in its default settings. It infers the versions of its requests from those that the node lists."""

import os

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer
from kafka.admin import NewTopic

LOGIN = {
    "bootstrap_servers": os.environ["KAFKA_NODES"],
    "security_protocol": "SASL_PLAINTEXT",
    "sasl_mechanism": "PLAIN",
    "sasl_plain_username": os.environ["TENANT"],
    "sasl_plain_password": os.environ["KEY"],
}

admin = KafkaAdminClient(**LOGIN)
admin.create_topics([NewTopic("orders", 4, 1)])
producer = KafkaProducer(**LOGIN)

# The second consumer continues where the first one has left.
for numbers in range(50), range(50, 100):
    for sent in [producer.send("orders", b"%d" % number) for number in numbers]:
        sent.get()
    consumer = KafkaConsumer("orders", group_id="billing", auto_offset_reset="earliest", **LOGIN)
    assert sorted(int(next(consumer).value) for _ in numbers) == list(numbers)
    consumer.close()

assert sum(each.offset for each in admin.list_consumer_group_offsets("billing").values()) == 100
assert admin.list_consumer_groups() == [("billing", "consumer")]
admin.delete_topics(["orders"])
assert admin.list_topics() == []
print("passed")
