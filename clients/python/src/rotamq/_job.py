"""What a handler gets, and what it may raise."""

import json
import secrets
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

_MAX_DELAY = 24 * 3600


@dataclass(slots=True, init=False)
class Job:
    """One attempt at a job. A job can run twice, so let its effect depend on `id`."""

    id: str
    """The same in every attempt, and after a redrive."""
    key: str
    topic: str
    payload: bytes
    attempt: int
    """The number of this delivery, from 1."""
    time: datetime
    """When the broker first stored the job."""
    publisher: str
    """The client identifier of its publisher."""
    properties: dict[str, str]
    """The user properties. Of a repeated name, the last value."""
    cancelled: bool
    """Set when the handler should stop. What it returns after that does not count."""

    def __init__(
        self,
        payload: object = b"",
        *,
        id: str | None = None,
        key: str = "",
        topic: str = "",
        attempt: int = 1,
        time: datetime | None = None,
        publisher: str = "",
        properties: dict[str, str] | None = None,
        cancelled: bool = False,
    ) -> None:
        """A handler's test needs only the payload: bytes, a string, or a value to be written as JSON."""
        self.id = secrets.token_hex(8) if id is None else id
        self.key = key
        self.topic = topic
        self.payload = encode(payload)
        self.attempt = attempt
        self.time = time or datetime.now(UTC)
        self.publisher = publisher
        self.properties = {} if properties is None else properties
        self.cancelled = cancelled

    def json(self) -> Any:
        """The payload, parsed. It must be UTF-8, and may begin with a byte order mark."""
        return json.loads(self.payload.decode("utf-8-sig"))


def encode(value: object) -> bytes:
    if isinstance(value, bytes | bytearray | memoryview):
        return bytes(value)
    return b"" if value is None else (value if isinstance(value, str) else json.dumps(value)).encode()


class Retry(Exception):
    """A failed attempt whose job comes again after `after` seconds, in place of the group's back-off."""

    def __init__(self, reason: str = "", *, after: float | None = None) -> None:
        if isinstance(reason, int | float):
            raise TypeError("the delay needs its name, as in Retry(after=30)")
        if after is not None and not 0 <= after <= _MAX_DELAY:
            raise ValueError(f"after: {after!r}; allowed: 0 to {_MAX_DELAY} seconds")
        super().__init__(reason)
        self.after = after


class Dead(Exception):
    """The job can never succeed, and becomes a dead letter at once."""


class WorkError(Exception):
    """The broker has refused the worker, or jobs were still running at the end of `drain_timeout`."""
