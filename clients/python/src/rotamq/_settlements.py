"""Turns the broker's messages into jobs, and tells it which of them run and what became of the others."""

import asyncio
from collections.abc import Iterable, Iterator, Mapping
from functools import partial

from paho.mqtt.client import MQTTMessage, topic_matches_sub

from . import _messages
from ._connection import Connection, Pairs
from ._delivery import Delivery
from ._dispatcher import Dispatcher, Handler
from ._job import Dead, Retry, StopReason
from ._lease import HEARTBEAT_TOPIC, HeartbeatAnswer, Lease
from ._messages import ENVELOPE_BYTES, Message
from ._outbox import Outbox, Then
from ._results import Results
from ._settings import Flag, Settings
from ._text import cause, log, printable, trace
from ._values import MAX_RESULT_BYTES, result_of

_RESULTS_PER_HEARTBEAT = 1024
"""After so many, a heartbeat goes early, so that a fast worker need not keep many."""
_BYTES_PER_RESULT = 4096
"""A large result counts once more for every so many bytes."""


class Settlements:
    """It outlives connections, as the jobs do."""

    def __init__(self, settings: Settings, handler: Handler, stop: Flag) -> None:
        self.lease = Lease(asyncio.get_running_loop().time)
        self.results = Results(self.lease)
        self.dispatcher = Dispatcher(settings, handler, stop, self._may_begin, self._reserved_slots)
        self.unsettled: dict[str, Delivery] = {}
        """By their names."""
        self.group = ""
        """Its name alone, although the program may have given its whole filter."""
        self._settings = settings
        self._outbox = Outbox()
        self._connection: Connection | None = None
        """From its claim to its end."""
        self._is_claim_confirmed = False
        """Its first answer can precede its refusals, but the first with `saved` cannot."""
        self._max_packet_size = 0
        self._totals = {"done": 0, "retry": 0, "dead": 0, "return": 0}
        """Of the jobs that have begun."""
        self._order = "key"
        self._max_attempts = 0
        self._revoked = False
        self._results_since_heartbeat = 0
        self._awaited = 0
        """No job begins until this heartbeat is answered."""

    def unfinished(self) -> int:
        """The jobs that have begun and have no result yet."""
        return sum(each.started for each in self.unsettled.values())

    def totals(self) -> str:
        """For the end, when an unfinished job is abandoned too."""
        done, retried, dead, abandoned = self._totals.values()
        return f"{done} done, {retried} retried, {dead} dead, {abandoned + self.unfinished()} abandoned"

    def describe_group(self, options: Mapping[str, str] | HeartbeatAnswer) -> None:
        self._order = options.get("group-order") or self._order
        self._max_attempts = int(options.get("group-max-attempts") or self._max_attempts)

    def claim(self, connection: Connection) -> None:
        self._connection = connection
        self._max_packet_size = connection.max_packet_size
        self.lease.keep_alive = connection.keep_alive
        self.results.repeat(connection)
        self._awaited = self.lease.sent + 1  # the results may have jobs to recall
        self.heartbeat(is_claim=True)

    def connection_ended(self) -> None:
        """The broker takes back the jobs that have not begun, since the next claim does not name them."""
        self._connection = None
        self.lease.connection_ended()
        self._is_claim_confirmed = False
        self._outbox.connection_ended()
        for delivery in [each for each in self.unsettled.values() if not each.started]:
            self._drop(delivery)

    def heartbeat(self, is_claim: bool = False) -> None:
        if not self._connection:
            return
        lines = ["leaving"] if self.dispatcher.stopping else []
        progress = []
        for each in self.unsettled.values():
            if each.job.cancelled or (is_claim and each.started):
                lines.append(f"{'stopping' if each.job.cancelled else 'running'} {each.name}")
            if (latest := each.output.progress) and (is_claim or latest != each.sent_progress):
                each.sent_progress = latest
                progress.append(f"progress {each.name} {latest}")
        self._results_since_heartbeat = 0
        for part in _parts(progress, self._room() - sum(len(line) + 1 for line in lines)):
            self._connection.publish(HEARTBEAT_TOPIC, self.lease.heartbeat(lines + part))

    def tick(self) -> None:
        self.lease.tick()
        if self.lease.is_due():
            self.heartbeat()
        if self.lease.is_lost():
            self._stop(self.dispatcher.running, "lost", "the lease could not be renewed")
        self.dispatcher.check_deadlines()

    def received(self, message: MQTTMessage) -> None:
        if message.topic == HEARTBEAT_TOPIC:
            self._answered(HeartbeatAnswer(message.payload.decode()))
            return
        delivery = Delivery.of(message, self._order != "none", self._ended)
        self.unsettled[delivery.name] = delivery
        self.dispatcher.submit(delivery)

    def _may_begin(self) -> bool:
        return self.lease.answered >= self._awaited and self.lease.is_valid()

    def _reserved_slots(self) -> int:
        """So that with one slot, no job overtakes one whose follow-up is then refused."""
        return len(self._outbox) if self._is_pipelined() else 0

    def _answered(self, answer: HeartbeatAnswer) -> None:
        self.lease.update(answer)
        self.describe_group(answer)
        if answer.all("revoked") and not self._revoked:
            log.warning("no further jobs: the broker has ended the subscription")
        self._revoked = bool(answer.all("revoked"))
        if saved := answer.get("saved"):
            self._is_claim_confirmed = True
            self.results.saved(int(saved), set(answer.all("keep")))
        for name in answer.all("stop") + answer.all("recall"):
            if (delivery := self.unsettled.get(name)) and not delivery.started:
                self._report(delivery, "return")
        for name in answer.all("stop"):
            if not (delivery := self.unsettled.get(name)):
                continue
            if name in answer.cancelled:  # a job whose handler has returned has finished first
                self._stop([delivery], "cancelled", "the job was cancelled")
            elif self._outbox.withdraw(delivery):
                log.warning("not publishing for %s: the broker has taken the job back", delivery)
                self._give_back(delivery, "return")
            else:
                self._stop([delivery], "lost", "the broker has taken the job back")
        self._flush()
        self.dispatcher.schedule()

    def _stop(self, deliveries: Iterable[Delivery], reason: StopReason, why: str) -> None:
        for delivery in deliveries:
            if self.dispatcher.abandon(delivery, reason):
                log.warning("stopping %s: %s", delivery, why)

    def _drop(self, delivery: Delivery) -> None:
        self.unsettled.pop(delivery.name, None)
        self.dispatcher.remove(delivery)

    def _is_pipelined(self) -> bool:
        """Whether several jobs of a partition come at a time, which must end in order."""
        return self._order not in ("none", "key")

    def _ended(self, delivery: Delivery, value: object, error: BaseException | None) -> None:
        if delivery.abandoned:
            self._give_back(delivery, "return")
        elif error is not None:  # an exception that has a length can be false
            self._failed(delivery, error)
        else:
            self._succeeded(delivery, value)

    def _succeeded(self, delivery: Delivery, value: object) -> None:
        try:
            result = result_of(value, min(MAX_RESULT_BYTES, self._room())) if self._settings.result else b""
        except Exception as unfit:  # encoding can run the program's code
            self._failed(delivery, Retry(f"its result cannot be kept: {unfit}"))
            return
        messages = _messages.follow_ups(delivery, self.group) if delivery.output.follow_ups else []
        if self._may_reply(delivery):
            messages.append(self._reply(delivery, value, None))
        elif delivery.response_topic is not None and value is not None:
            _messages.cannot_reply(delivery, f"the option reply does not allow {delivery.response_topic}")
        if messages:
            self._publish(delivery, messages, partial(self._published, delivery, result))
        else:
            self._report(delivery, "done", result=result)

    def _published(self, delivery: Delivery, result: bytes, refused: Message | None, why: str) -> None:
        if not refused:
            self._report(delivery, "done", result=result)
        elif refused.is_reply:
            _messages.cannot_reply(delivery, why)
            self._report_failure(delivery, Retry(f"cannot reply: {why}"))
        else:
            self._failed(delivery, Retry(f"cannot publish to {printable(refused.topic, 200)}: {why}"))
        self.dispatcher.schedule()

    def _failed(self, delivery: Delivery, error: BaseException) -> None:
        log.warning("%s %s: %s%s", "dead" if isinstance(error, Dead) else "retry", delivery, cause(error), trace(error))

        def replied(refused: Message | None, why: str) -> None:
            if refused:
                _messages.cannot_reply(delivery, why)
            self._report_failure(delivery, error)
            self.dispatcher.schedule()

        if (isinstance(error, Dead) or 0 < self._max_attempts <= delivery.job.attempt) and self._may_reply(delivery):
            self._publish(delivery, [self._reply(delivery, None, error)], replied)
        else:
            self._report_failure(delivery, error)

    def _may_reply(self, delivery: Delivery) -> bool:
        topic = delivery.response_topic
        return topic is not None and any(topic_matches_sub(each, topic) for each in self._settings.reply)

    def _reply(self, delivery: Delivery, value: object, error: BaseException | None) -> Message:
        return _messages.reply(delivery, self.group, value, error, self._settings.max_reply_size, self._max_packet_size)

    def _publish(self, delivery: Delivery, messages: list[Message], then: Then) -> None:
        self._outbox.add(delivery, messages, then)
        self._flush()

    def _flush(self) -> None:
        """Only while the jobs are this worker's."""
        if self._connection and self._is_claim_confirmed and self.lease.is_valid():
            self._outbox.flush(self._connection)

    def _room(self) -> int:
        """For the text in a result or a heartbeat. A larger packet would end this connection, and each next one."""
        return self._max_packet_size - ENVELOPE_BYTES

    def _report_failure(self, delivery: Delivery, error: BaseException) -> None:
        max_bytes = max(32, min(1024, self._room()))
        pairs = [("rotamq-error", cause(error, max_bytes))]
        if isinstance(error, Dead):
            self._report(delivery, f"dead {cause(error, min(300, max_bytes))}", pairs)
        elif isinstance(error, Retry) and error.after is not None:
            self._give_back(delivery, f"retry {round(error.after * 1000)}ms", pairs)
        else:
            self._give_back(delivery, "retry", pairs)

    def _give_back(self, delivery: Delivery, verdict: str, pairs: Pairs = ()) -> None:
        progress = delivery.output.progress
        if progress and len(progress.encode()) + sum(len(text.encode()) for _, text in pairs) <= self._room():
            pairs = [*pairs, ("rotamq-last-progress", progress)]
        self._report(delivery, verdict, pairs)
        if self._is_pipelined():
            # The answer to this heartbeat recalls the jobs that must not overtake this one.
            self._awaited = self.lease.sent + 1
            self.heartbeat()

    def _report(self, delivery: Delivery, verdict: str, pairs: Pairs = (), result: bytes = b"") -> None:
        self._drop(delivery)
        self._totals[verdict.partition(" ")[0]] += delivery.started
        payload = verdict.encode() + b"\n" + result if result else verdict.encode()
        self.results.report(self._connection, delivery.name, payload, pairs)
        self._results_since_heartbeat += 1 + len(payload) // _BYTES_PER_RESULT
        if self._results_since_heartbeat >= _RESULTS_PER_HEARTBEAT + len(self.unsettled):
            self.heartbeat()


def _parts(lines: list[str], room: int) -> Iterator[list[str]]:
    """At least one, and as many as it takes for each to fit. A line that fits into none is left out."""
    part: list[str] = []
    used = 0
    for line in lines:
        if (size := len(line.encode()) + 1) > room:
            continue
        if used + size > room:
            yield part
            part, used = [], 0
        part.append(line)
        used += size
    yield part
