"""A client of one virtual host that knows nothing of a migration. It declares its queues without a type at every connect, publishes
with confirms, rejects every third message to a dead-letter exchange, and holds some messages without acknowledging them.

Reads its settings as one line of JSON, prints one line of JSON for each event, and ends with its stdin."""
import json
import select
import sys
import time

import pika

spec = json.loads(sys.stdin.readline())
parameters = pika.ConnectionParameters(
    spec["hostname"], spec["port"], spec["vhost"], pika.PlainCredentials(spec["username"], spec["password"]),
    heartbeat=10, socket_timeout=5, stack_timeout=10, client_properties={"connection_name": "pika"})
number = 1


def say(*event):
    print(json.dumps(event), flush=True)


def is_over():
    return bool(select.select([sys.stdin], [], [], 0)[0])


def on_job(channel, method, _properties, body):
    if int(body.split()[-1]) % 3 == 0:
        channel.basic_reject(method.delivery_tag, requeue=False)
    else:
        say("deliver", body.decode())
        channel.basic_ack(method.delivery_tag)


def session(connection):
    global number
    channel = connection.channel()
    channel.confirm_delivery()
    channel.queue_declare("jobs", durable=True, arguments={"x-dead-letter-exchange": "dead"})
    channel.queue_declare("work.0", durable=True)
    channel.basic_qos(prefetch_count=20)
    channel.basic_consume("jobs", on_job)
    channel.basic_consume("work.0", lambda *_: None)
    while not is_over():
        body = f"pika {number}"
        channel.basic_publish("events", "job", body, pika.BasicProperties(delivery_mode=2))
        say("confirm", body)
        number += 1
        connection.sleep(0.1)


while not is_over():
    connection = None
    try:
        connection = pika.BlockingConnection(parameters)
        session(connection)
    except pika.exceptions.ChannelClosedByBroker as error:
        if error.reply_code != 404:
            say("refused", error.reply_text)
    except Exception:
        pass
    try:
        connection.close()
    except Exception:
        pass
    time.sleep(0.2)
