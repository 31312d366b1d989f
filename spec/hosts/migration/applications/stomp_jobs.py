"""stomp.py: jobs go in turn to a queue and to a durable subscription of a topic. A program ends with its connection."""
import os
import queue
import time

import stomp

import ledger

QUEUE, TOPIC = f"/queue/{ledger.QUEUE}", f"/topic/{ledger.QUEUE}"
receipts = queue.Queue()
connection = stomp.Connection12([(ledger.HOST, ledger.PORT)], vhost=ledger.VHOST)


class Listener(stomp.ConnectionListener):
    def on_message(self, frame):
        ledger.note("done", frame.body)
        connection.ack(frame.headers["ack"])

    def on_receipt(self, frame):
        receipts.put(frame.headers["receipt-id"])

    def on_error(self, frame):
        print(frame, flush=True)

    def on_disconnected(self):
        os._exit(1)


def work():
    connection.subscribe(QUEUE, "queue", ack="client-individual")
    durable = {"durable": "true", "auto-delete": "false"}
    connection.subscribe(TOPIC, "topic", ack="client-individual", headers=durable, receipt="subscribed")
    receipts.get()
    ledger.ready()
    time.sleep(3600)


def send(job):
    connection.send(TOPIC if job % 2 else QUEUE, str(job), persistent="true", receipt=str(job))
    assert receipts.get(timeout=60) == str(job)


connection.set_listener("jobs", Listener())
connection.connect(ledger.LOGIN, ledger.PASSWORD, wait=True)
ledger.main(work, lambda: send)
