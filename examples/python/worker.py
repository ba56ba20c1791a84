"""A worker for a plain or durable group: python worker.py HOST PORT '$share/shipping/parcels/#'"""

import logging
import os
import secrets
import sys
from concurrent.futures import ThreadPoolExecutor, wait
from threading import Thread, Timer
from typing import Any, NoReturn

import paho.mqtt.properties
from paho.mqtt.client import Client, MQTTMessage, MQTTv5
from paho.mqtt.enums import CallbackAPIVersion
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

CONCURRENCY = 8
TEMPORARY = {0x80, 0x88, 0x89, 0x97, 0x9C, 0x9D, 0x9F}  # reason codes that mean "not now"
host, port, group = sys.argv[1:]
client = Client(CallbackAPIVersion.VERSION2, f"work-{secrets.token_hex(8)}", protocol=MQTTv5)


def handle(topic: str, payload: bytes) -> None:
    """With --affinity none, a key's next job may go to another worker: keep its state in a database."""
    print(ascii(topic), payload, flush=True)  # Your job. Raise an exception to have it retried.


def describe(error: BaseException) -> Properties:
    """The error for the broker: at most 1 KiB, without the characters that MQTT discourages."""
    text = "".join(c if c.isprintable() else " " for c in f"{type(error).__name__}: {error}"[:1024])
    properties = Properties(PacketTypes.PUBLISH)
    properties.UserProperty = [("rotamq-error", text.encode()[:1024].decode(errors="ignore"))]
    return properties


def run(message: MQTTMessage) -> None:
    properties = dict(getattr(message.properties, "UserProperty", []))  # the broker's come last, and win

    def settle(result: str, error: BaseException | None = None) -> None:
        if topic := properties.get("rotamq-settle"):  # a message published at QoS 0 has none
            client.publish(topic, result, properties=describe(error) if error else None)

    job = ThreadPoolExecutor(1).submit(handle, message.topic, message.payload)
    while not wait([job], timeout=int(properties.get("ack-timeout-ms", 60_000)) / 3000).done:
        settle("extend")
    if error := job.exception():
        logging.error("%r failed", message.topic, exc_info=error)
    settle("retry" if error else "done", error)


def give_up(reason: str) -> NoReturn:
    logging.critical(reason)
    os._exit(1)  # without waiting for running jobs, which the broker hands out again


def on_connect(_client: Client, _data: None, _flags: Any, reason: Any, connack: Any) -> None:
    if reason.value in TEMPORARY:
        logging.warning("%s; connecting again", reason)
    elif reason.is_failure:
        give_up(f"the broker refuses the connection: {reason}")
    elif ("rotamq-settle-groups", "all") not in getattr(connack, "UserProperty", []):
        give_up("no explicit settlement at this broker")
    else:
        client.subscribe(group, qos=1)


def on_subscribe(_client: Client, _data: None, _id: int, codes: list[Any], suback: Any) -> None:
    reason = f"{codes[0]} {getattr(suback, 'ReasonString', '')}"
    if codes[0].value in TEMPORARY:
        logging.warning("%s; subscribing again", reason)
        Timer(2, client.subscribe, [group, 1]).start()
    elif codes[0].value != 1:
        give_up(f"the broker refuses the subscription: {reason}")


def read_string(buffer: bytes, _limit: int) -> tuple[str, int]:
    """Paho's own reader ends the process at U+FEFF, which MQTT allows and any publisher can send."""
    end = 2 + int.from_bytes(buffer[:2], "big")
    return buffer[2:end].decode(), end


vars(paho.mqtt.properties)["readUTF"] = read_string
client.on_connect = on_connect
client.on_subscribe = on_subscribe
client.on_message = lambda _c, _d, message: Thread(target=run, args=[message]).start()  # never block Paho's loop
client.on_connect_fail = lambda _c, _d: logging.warning("cannot connect to %s:%s; trying again", host, port)
client.reconnect_delay_set(max_delay=5)
options = Properties(PacketTypes.CONNECT)
options.ReceiveMaximum = CONCURRENCY  # further jobs stay in the group, for whichever worker is free
# A job ends when this worker says so, and a plain group keeps its backlog until the next worker starts.
options.UserProperty = [("rotamq-settle", "explicit"), ("rotamq-keep-group", group)]
client.connect_async(host, int(port), clean_start=False, properties=options)
client.loop_forever(retry_first_connection=True)
give_up("the connection has ended")
