"""Sends itself 100 numbers with QoS 2 after a line of input, and prints what it got. Arguments: ports."""

import os
import sys
import time

from paho.mqtt.client import Client

COUNT = 100
received: list[int] = []
granted: list[int] = []
client = Client("python", clean_session=False)
client.username_pw_set(os.environ["TENANT"], os.environ["KEY"])
client.max_inflight_messages_set(COUNT)
client.on_message = lambda _client, _data, message: received.append(int(message.payload))
client.on_subscribe = lambda _client, _data, _id, codes: granted.extend(codes)
client.connect("127.0.0.1", int(sys.argv[1]))
client.subscribe("python", 2)
while granted != [2]:
    if client.loop() != 0:
        sys.exit("not subscribed")
print("subscribed")
input()
for number in range(COUNT):
    client.publish("python", str(number), 2)
while len(received) < COUNT:
    if client.loop() != 0:
        time.sleep(0.2)
        client.connect("127.0.0.1", int(sys.argv[-1]))
print(received)
