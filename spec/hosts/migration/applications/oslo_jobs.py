"""oslo.messaging: casts, notifications and, while a server runs, calls. The argument --durable sets amqp_durable_queues."""
import logging
import sys
import time

import oslo_messaging as messaging
from oslo_config import cfg

import ledger

logging.basicConfig(level=logging.WARNING)
URL = f"rabbit://{ledger.LOGIN}:{ledger.PASSWORD}@{ledger.HOST}:{ledger.PORT}/{ledger.VHOST}"
TOPIC = f"notifications-{ledger.QUEUE}"
cfg.CONF([])
rpc = messaging.get_rpc_transport(cfg.CONF, URL)
notifications = messaging.get_notification_transport(cfg.CONF, URL)
if "--durable" in sys.argv:
    cfg.CONF.set_override("amqp_durable_queues", True, "oslo_messaging_rabbit")


class Endpoint:
    def run(self, context, job):
        ledger.note("done", job)
        return job

    def info(self, context, publisher, event, payload, metadata):
        ledger.note("done", payload["job"])


def work():
    target = messaging.Target(topic=ledger.QUEUE, server="worker")
    messaging.get_rpc_server(rpc, target, [Endpoint()], executor="threading").start()
    topics = [messaging.Target(topic=TOPIC)]
    messaging.get_notification_listener(notifications, topics, [Endpoint()], executor="threading").start()
    ledger.ready()
    time.sleep(3600)


def sender():
    client = messaging.get_rpc_client(rpc, messaging.Target(topic=ledger.QUEUE))
    notifier = messaging.Notifier(notifications, "sender", driver="messagingv2", topics=[TOPIC])

    def send(job):
        if job % 3 == 1:
            notifier.info({}, "job", {"job": job})
        elif job % 3 == 2 and ledger.QUEUE != "waiting":
            assert client.call({}, "run", job=job) == job
        else:
            client.cast({}, "run", job=job)

    return send


ledger.main(work, sender)
