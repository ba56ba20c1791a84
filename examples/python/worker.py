"""A worker for a durable group: python worker.py GROUP [HOST:PORT]"""

import logging
import sys

import rotamq


def handle(job: rotamq.Job) -> None:
    """With --affinity none, a key's next job may go to another worker: keep its state in a database."""
    print(ascii(job.topic), job.payload, flush=True)  # Your job. Raise an exception to have it retried.


logging.basicConfig(level=logging.INFO)
rotamq.work(sys.argv[1], handle, broker=sys.argv[2:] or None, concurrency=8)
