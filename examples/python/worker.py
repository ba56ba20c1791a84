"""A worker for a durable group: python worker.py HOST PORT '$share/shipping/parcels/#'"""

import logging
import sys
from concurrent.futures import ThreadPoolExecutor, wait
from threading import Thread
from typing import Any

from paho.mqtt.client import Client, MQTTMessage, MQTTv5
from paho.mqtt.enums import CallbackAPIVersion
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

CONCURRENCY = 8
host, port, group = sys.argv[1:]
client = Client(CallbackAPIVersion.VERSION2, protocol=MQTTv5)


def handle(topic: str, payload: bytes) -> None:
    print(topic, payload, flush=True)  # Your job. Raise an exception to have it retried.


def run(message: MQTTMessage) -> None:
    properties = dict(getattr(message.properties, "UserProperty", []))  # the broker's come last, and win
    settle = properties["rotamq-settle"]
    job = ThreadPoolExecutor(1).submit(handle, message.topic, message.payload)
    while not wait([job], timeout=int(properties.get("ack-timeout-ms", 60_000)) / 3000).done:
        client.publish(settle, "extend")
    if error := job.exception():
        logging.error("%r failed", message.topic, exc_info=error)
    client.publish(settle, "retry" if error else "done")


def subscribe(_client: Client, _data: None, _flags: Any, reason: Any, connack: Any) -> None:
    if ("rotamq-settle", "explicit") not in getattr(connack, "UserProperty", []):
        sys.exit(f"no explicit settlement at this broker (CONNACK: {reason})")
    explicit = Properties(PacketTypes.SUBSCRIBE)
    explicit.UserProperty = ("settle", "explicit")
    client.subscribe(group, qos=1, properties=explicit)


client.on_connect = subscribe
client.on_subscribe = lambda _c, _d, _id, codes, why: sys.exit(f"{codes[0]} {why}") if codes[0].is_failure else None
client.on_message = lambda _c, _d, message: Thread(target=run, args=[message]).start()  # never block Paho's loop
window = Properties(PacketTypes.CONNECT)
window.ReceiveMaximum = CONCURRENCY
client.connect(host, int(port), properties=window)
client.loop_forever()
