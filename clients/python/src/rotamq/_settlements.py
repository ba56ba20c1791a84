"""Turns the broker's messages into jobs, and tells it which of them run and what became of the others."""

import asyncio
from collections.abc import Iterable, Mapping

from paho.mqtt.client import MQTTMessage

from ._connection import Connection, Pairs
from ._delivery import Delivery
from ._dispatcher import Dispatcher, Handler
from ._job import Dead, Retry
from ._lease import HEARTBEAT_TOPIC, HeartbeatAnswer, Lease
from ._replies import ENVELOPE_BYTES, Replies
from ._results import Results
from ._settings import Flag, Settings
from ._text import cause, log, trace

_RESULTS_PER_HEARTBEAT = 1024
"""After so many, a heartbeat goes early, so that a fast worker need not keep many."""


class Settlements:
    """It outlives connections, as the jobs do."""

    def __init__(self, settings: Settings, handler: Handler, stop: Flag) -> None:
        self.lease = Lease(asyncio.get_running_loop().time)
        self.results = Results(self.lease)
        self.dispatcher = Dispatcher(settings, handler, stop, self._may_begin)
        self.unsettled: dict[str, Delivery] = {}
        """By their names."""
        self._replies = Replies(settings)
        self._connection: Connection | None = None
        """From its claim to its end."""
        self._max_error_bytes = 1024
        self._order = "key"
        self._max_attempts = 0
        self._revoked = False
        self._results_since_heartbeat = 0
        self._awaited = 0
        """No job begins until this heartbeat is answered."""

    def is_busy(self) -> bool:
        """Whether a job has begun and has no result yet."""
        return any(each.started for each in self.unsettled.values())

    def describe_group(self, options: Mapping[str, str] | HeartbeatAnswer) -> None:
        self._order = options.get("group-order") or self._order
        self._max_attempts = int(options.get("group-max-attempts") or self._max_attempts)

    def claim(self, connection: Connection) -> None:
        self._connection = connection
        self._max_error_bytes = max(32, min(1024, connection.max_packet_size - ENVELOPE_BYTES))
        self.lease.keep_alive = connection.keep_alive
        self.results.repeat(connection)
        self._awaited = self.lease.sent + 1  # the results may have jobs to recall
        self.heartbeat(is_claim=True)
        self._replies.repeat(connection)

    def connection_ended(self) -> None:
        """The broker takes back the jobs that have not begun, since the next claim does not name them."""
        self._connection = None
        self.lease.connection_ended()
        for delivery in [each for each in self.unsettled.values() if not each.started]:
            self._drop(delivery)

    def heartbeat(self, is_claim: bool = False) -> None:
        if not self._connection:
            return
        lines = ["leaving"] if self.dispatcher.stopping else []
        for each in self.unsettled.values():
            if each.job.cancelled or (is_claim and each.started):
                lines.append(f"{'stopping' if each.job.cancelled else 'running'} {each.name}")
        self._results_since_heartbeat = 0
        self._connection.publish(HEARTBEAT_TOPIC, self.lease.heartbeat(lines))

    def tick(self) -> None:
        self.lease.tick()
        if self.lease.is_due():
            self.heartbeat()
        if self.lease.is_lost():
            self._stop(self.dispatcher.running, "the lease could not be renewed")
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

    def _answered(self, answer: HeartbeatAnswer) -> None:
        self.lease.update(answer)
        self.describe_group(answer)
        if answer.all("revoked") and not self._revoked:
            log.warning("no further jobs: the broker has ended the subscription")
        self._revoked = bool(answer.all("revoked"))
        if saved := answer.get("saved"):
            self.results.saved(int(saved), set(answer.all("keep")))
        for name in answer.all("stop") + answer.all("recall"):
            if (delivery := self.unsettled.get(name)) and not delivery.started:
                self._drop(delivery)
                self._report(delivery, "return")
        stopped = [self.unsettled[name] for name in answer.all("stop") if name in self.unsettled]
        self._stop(stopped, "the broker has taken the job back")
        self.dispatcher.schedule()

    def _stop(self, deliveries: Iterable[Delivery], why: str) -> None:
        for delivery in deliveries:
            if self.dispatcher.abandon(delivery):
                log.warning("stopping %s: %s", delivery, why)

    def _drop(self, delivery: Delivery) -> None:
        del self.unsettled[delivery.name]
        self.dispatcher.remove(delivery)

    def _is_pipelined(self) -> bool:
        """Whether several jobs of a partition come at a time, which must end in order."""
        return self._order not in ("none", "key")

    def _ended(self, delivery: Delivery, result: object, error: BaseException | None) -> None:
        if delivery.abandoned:
            self._give_back(delivery, "return")
            return
        if error is not None:  # an exception that has a length can be false
            verdict = "dead" if isinstance(error, Dead) else "retry"
            log.warning("%s %s: %s%s", verdict, delivery, cause(error), trace(error))
        if (topic := delivery.response_topic) is not None:
            is_final = error is None or isinstance(error, Dead) or 0 < self._max_attempts <= delivery.job.attempt
            if is_final and self._replies.allow(topic):
                self._reply(delivery, result, error)
                return
            if result is not None:
                self._replies.cannot_send(delivery, f"the option reply does not allow {topic}")
        self._settle(delivery, error)

    def _reply(self, delivery: Delivery, result: object, error: BaseException | None) -> None:
        """A job whose reply is refused is not done. It cannot be retried in order if its successors may have begun."""

        def answered(refusal: str | None) -> None:
            failure = Dead if self._is_pipelined() else Retry
            self._settle(delivery, failure(f"cannot reply: {refusal}") if refusal and error is None else error)

        self._replies.send(self._connection, delivery, result, error, answered)

    def _settle(self, delivery: Delivery, error: BaseException | None) -> None:
        if error is None:
            self._report(delivery, "done")
            return
        pairs = [("rotamq-error", cause(error, self._max_error_bytes))]
        if isinstance(error, Dead):
            self._report(delivery, f"dead {cause(error, min(300, self._max_error_bytes))}", pairs)
        elif isinstance(error, Retry) and error.after is not None:
            self._give_back(delivery, f"retry {round(error.after * 1000)}ms", pairs)
        else:
            self._give_back(delivery, "retry", pairs)

    def _give_back(self, delivery: Delivery, verdict: str, pairs: Pairs = ()) -> None:
        self._report(delivery, verdict, pairs)
        if self._is_pipelined():
            # The answer to this heartbeat recalls the jobs that must not overtake this one.
            self._awaited = self.lease.sent + 1
            self.heartbeat()

    def _report(self, delivery: Delivery, verdict: str, pairs: Pairs = ()) -> None:
        self.unsettled.pop(delivery.name, None)
        self.results.report(self._connection, delivery.name, verdict, pairs)
        self._results_since_heartbeat += 1
        if self._results_since_heartbeat >= _RESULTS_PER_HEARTBEAT + len(self.unsettled):
            self.heartbeat()
