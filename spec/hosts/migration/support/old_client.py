"""A client that needs what quorum queues lack: global QoS on the queue "shared", and the only consumer of "single".

Reads its settings as one line of JSON, and prints its process id when it consumes. SIGTERM makes it delete its queues and end."""
import json
import os
import signal
import sys
import time

import pika

spec = json.loads(sys.stdin.readline())
connection = pika.BlockingConnection(pika.ConnectionParameters(
    spec["hostname"], spec["port"], "/", pika.PlainCredentials(spec["username"], spec["password"]),
    frame_max=spec["frameMax"], client_properties={"connection_name": "old"}))
ended = []
signal.signal(signal.SIGTERM, lambda *_: ended.append(True))

QUEUES = ["shared", "single", "large"]
channel = connection.channel()
channel.confirm_delivery()
for queue in QUEUES:
    channel.queue_declare(queue, durable=True, arguments={"x-queue-type": "classic"})
for size in spec["sizes"]:
    channel.basic_publish("", "large", b"x" * size, pika.BasicProperties(delivery_mode=2))
channel.basic_consume("single", lambda *_: None, exclusive=True)
sharing = connection.channel()
sharing.basic_qos(prefetch_count=5, global_qos=True)
sharing.basic_consume("shared", lambda *_: None)

print(os.getpid(), flush=True)
until = time.monotonic() + 600
while not ended and time.monotonic() < until:
    connection.sleep(0.1)
for queue in QUEUES:
    connection.channel().queue_delete(queue)
connection.close()
