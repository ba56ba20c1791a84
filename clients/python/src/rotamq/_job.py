"""What a handler gets, and what it may raise."""

import json
from dataclasses import dataclass
from datetime import datetime
from typing import Any

_MAX_DELAY = 24 * 3600


@dataclass(slots=True, kw_only=True)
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
    cancelled: bool = False
    """Set when the handler should stop. What it returns after that does not count."""

    def json(self) -> Any:
        """The payload, parsed."""
        return json.loads(self.payload)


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
