"""Paho: QoS 1, and a subscriber whose session outlasts its connection. The library reconnects by itself."""
import paho.mqtt.client as mqtt

import ledger

TOPIC = f"jobs/{ledger.QUEUE}"


def connect(client):
    client.username_pw_set(f"{ledger.VHOST}:{ledger.LOGIN}", ledger.PASSWORD)
    client.connect(ledger.HOST, ledger.PORT)
    return client


def work():
    client = mqtt.Client(f"worker-{ledger.VHOST}-{ledger.QUEUE}", clean_session=False)
    client.on_connect = lambda *_: client.subscribe(TOPIC, qos=1)
    client.on_subscribe = ledger.ready
    client.message_callback_add(TOPIC, lambda _, __, message: ledger.note("done", message.payload.decode()))
    connect(client).loop_forever()


def sender():
    client = connect(mqtt.Client())
    client.loop_start()

    def send(job):
        message = client.publish(TOPIC, str(job), qos=1)
        message.wait_for_publish(60)
        assert message.is_published()

    return send


ledger.main(work, sender)
