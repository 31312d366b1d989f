"""Sends a message with Paho or stomp.py, and prints it when it returns. Arguments: PROTOCOL HOST PORT [CA FILE]; stdin: the password."""
import queue
import ssl
import sys

protocol, host, port, *ca = sys.argv[1:]
password = sys.stdin.read()
received = queue.Queue()

if protocol == "mqtt":
    import paho.mqtt.client as mqtt

    client = mqtt.Client()
    if ca:
        client.tls_set(ca[0])
    client.username_pw_set("admin", password)
    client.on_connect = lambda *_: client.subscribe("fronts", qos=1)
    client.on_subscribe = lambda *_: client.publish("fronts", protocol, qos=1)
    client.on_message = lambda _, __, message: received.put(message.payload.decode())
    client.connect(host, int(port))
    client.loop_start()
else:
    import stomp

    class Listener(stomp.ConnectionListener):
        def on_message(self, frame):
            received.put(frame.body)

    client = stomp.Connection([(host, int(port))], vhost="/")
    if ca:
        # With TLS 1.3, stomp.py sometimes gets no answer to its login.
        # It ignores the argument `ssl_version` of `set_ssl`.
        stomp.transport.DEFAULT_SSL_VERSION = ssl.PROTOCOL_TLSv1_2
        client.set_ssl([(host, int(port))], ca_certs=ca[0])
    client.set_listener("", Listener())
    client.connect("admin", password, wait=True)
    client.subscribe("/topic/fronts", id="1")
    client.send("/topic/fronts", protocol)

print(received.get(timeout=60))
client.disconnect()
