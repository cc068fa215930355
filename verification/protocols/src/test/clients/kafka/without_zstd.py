"""kafka-python reads the topic "orders" and prints its values. Debian's package has no zstd."""

import os
import sys

from kafka import KafkaConsumer, TopicPartition

consumer = KafkaConsumer(
    bootstrap_servers=os.environ["KAFKA_NODES"],
    security_protocol="SASL_PLAINTEXT",
    sasl_mechanism="PLAIN",
    sasl_plain_username=os.environ["TENANT"],
    sasl_plain_password=os.environ["KEY"],
    auto_offset_reset="earliest",
)
consumer.assign([TopicPartition("orders", 0)])
for _ in range(int(sys.argv[1])):
    print(next(consumer).value.decode())
