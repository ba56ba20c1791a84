"""Does instant jobs, and prints their rate, CPU and its memory: rate.py bare|threads|tasks GROUP PORT JOBS"""

import os
import socket
import sys
import time
from pathlib import Path
from typing import Any

from paho.mqtt.client import Client, MQTTMessage, MQTTv5
from paho.mqtt.enums import CallbackAPIVersion
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

import rotamq

CONCURRENCY = int(os.environ.get("SLOTS", "64"))
mode, group, port, total = sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4])
done = 0
warm = (0.0, 0.0)
memory: list[int] = []


def resident() -> int:
    return int(Path("/proc/self/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE") >> 20


def count(_job: object) -> None:
    """The first tenth warms up."""
    global done, warm
    done = number = done + 1
    if number in (total // 10, total // 2, total):
        memory.append(resident())
    if number == total // 10:
        warm = time.perf_counter(), time.process_time()
    elif number == total:
        jobs = total - total // 10
        rate = jobs / (time.perf_counter() - warm[0])
        print(round(rate), round((time.process_time() - warm[1]) * 1e6 / jobs), *memory)


async def count_in_task(job: object) -> None:
    count(job)


def settle(client: Client, _data: Any, message: MQTTMessage) -> None:
    client.publish(dict(getattr(message.properties, "UserProperty", []))["rotamq-settle"], "done")
    count(message)
    if done == total:
        client.disconnect()


def run_bare() -> None:
    client = Client(CallbackAPIVersion.VERSION2, protocol=MQTTv5)
    client.on_message = settle
    properties = Properties(PacketTypes.CONNECT)
    properties.UserProperty = [("rotamq-settle", "explicit"), ("rotamq-concurrency", str(CONCURRENCY))]
    client.connect("127.0.0.1", port, properties=properties)
    opened: Any = client.socket()
    opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    client.subscribe(f"$share/{group}/jobs/#", 1)
    client.loop_forever()


if mode == "bare":
    run_bare()
else:
    handler = count if mode == "threads" else count_in_task
    rotamq.work(group, handler, broker=f"127.0.0.1:{port}", concurrency=CONCURRENCY, until_empty=True)
