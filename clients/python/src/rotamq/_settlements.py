"""Turns one connection's messages into jobs, and tells the broker what became of them."""

import asyncio
import functools
from datetime import datetime

from paho.mqtt.client import MQTTMessage, topic_matches_sub

from ._connection import Answer, Connection
from ._dispatcher import Delivery, Dispatcher
from ._job import Dead, Job, Retry, encode
from ._order import PartitionOrder
from ._settings import Settings
from ._text import cause, log, printable, trace

_BROKERS = frozenset(
    "stream partition offset key job-id time publisher attempt stream-id ack-timeout-ms rotamq-settle".split()
)
_REPORT_SECONDS = 20
"""Without a deadline, an extension still tells the broker that the job is not stuck."""
_ENVELOPE_BYTES = 512
"""More than a settlement takes besides its error."""


class Settlements:
    def __init__(self, settings: Settings, connection: Connection, dispatcher: Dispatcher) -> None:
        self.unsettled: dict[Delivery, None] = {}
        self.replying = 0
        self.group: dict[str, str] = {}
        """What the latest SUBACK says about the group."""
        self._settings = settings
        self._connection = connection
        self._dispatcher = dispatcher
        self._order = PartitionOrder()
        self._loop = asyncio.get_running_loop()

    def received(self, message: MQTTMessage) -> None:
        delivery = self._read(message)
        self.unsettled[delivery] = None
        if self._is_pipelined() and not self._order.admits(delivery.partition, delivery.offset):
            self._return_for_order(delivery)
        else:
            self._dispatcher.submit(delivery)

    def extend(self) -> None:
        """Also the waiting jobs, since a deadline counts from the delivery. Not one that ignores its time limit."""
        now = self._loop.time()
        for delivery in [each for each in self.unsettled if each.extend_at <= now and not each.timed_out]:
            delivery.extend_at = now + delivery.extend_every
            self._connection.publish(delivery.settle_topic, b"extend", then=functools.partial(self._extended, delivery))

    def release_all(self) -> None:
        self._dispatcher.release(list(self.unsettled))
        self.unsettled.clear()

    def return_waiting(self) -> None:
        """Frees them for other workers, unless they must stay behind a running job of their partition."""
        if self._is_pipelined():
            return
        for delivery in [each for each in self.unsettled if not each.started]:
            del self.unsettled[delivery]
            self._dispatcher.release([delivery])
            self._connection.publish(delivery.settle_topic, b"return")

    def _is_pipelined(self) -> bool:
        return self.group.get("group-order") not in ("none", "key")

    def _read(self, message: MQTTMessage) -> Delivery:
        brokers: dict[str, str] = {}
        properties: dict[str, str] = {}
        # A publisher may use the broker's names, but its properties come first.
        for name, value in reversed(getattr(message.properties, "UserProperty", ())):
            found = brokers if name in _BROKERS and name not in brokers else properties
            found.setdefault(_with_marks(name), _with_marks(value))
        response_topic = getattr(message.properties, "ResponseTopic", None)
        job = Job(
            id=brokers["job-id"],
            key=brokers.get("key", ""),
            topic=message.topic,
            payload=message.payload,
            attempt=int(brokers["attempt"]),
            time=datetime.fromisoformat(brokers["time"]),
            publisher=brokers.get("publisher", ""),
            properties=properties,
        )
        delivery = Delivery(
            job=job,
            queue=job.id if self.group.get("group-order") == "none" else job.key,
            ended=self._ended,
            settle_topic=brokers["rotamq-settle"],
            partition=int(brokers["partition"]),
            offset=int(brokers["offset"]),
            response_topic=response_topic and _with_marks(response_topic),
            correlation=getattr(message.properties, "CorrelationData", None),
        )
        millis = brokers.get("ack-timeout-ms", "")  # the publisher's, if the group has none
        delivery.extend_every = int(millis) / 3000 if millis.isdecimal() and len(millis) < 19 else _REPORT_SECONDS
        delivery.extend_at = self._loop.time() + delivery.extend_every
        return delivery

    def _extended(self, delivery: Delivery, answer: Answer) -> None:
        if answer.code < 0x80 or delivery not in self.unsettled:
            return
        log.warning("the broker has taken %s back: %s", delivery, printable(answer.reason))
        del self.unsettled[delivery]
        self._dispatcher.release([delivery])
        self._hold_back_successors(delivery)

    def _ended(self, delivery: Delivery, result: object, error: BaseException | None) -> None:
        if error is not None:  # an exception that has a length can be false
            log.warning(
                "%s %s: %s%s", "dead" if isinstance(error, Dead) else "retry", delivery, cause(error), trace(error)
            )
        limit = int(self.group.get("group-max-attempts", 0))
        is_final = error is None or isinstance(error, Dead) or 0 < limit <= delivery.job.attempt
        topic = delivery.response_topic
        if topic is not None and is_final and any(topic_matches_sub(each, topic) for each in self._settings.reply):
            self._reply(delivery, topic, result, error)
            return
        if topic is not None and result is not None:
            log.warning("cannot reply to %s: the option reply does not allow %s", delivery, printable(topic))
        self._settle(delivery, error)

    def _reply(self, delivery: Delivery, topic: str, result: object, error: BaseException | None) -> None:
        """The job is settled after the reply's PUBACK, so that a crash repeats it and does not lose the reply."""
        room = (
            self._connection.max_packet_size - _ENVELOPE_BYTES - len(topic.encode()) - len(delivery.correlation or b"")
        )
        if room < 0:
            self._settle_unanswered(delivery, error, "it exceeds the broker's Maximum Packet Size")
            return
        payload, problem = b"", "" if error is None else cause(error, 300)
        try:
            payload = _encode(result, min(room, self._settings.max_reply_size))
        except (TypeError, ValueError, RecursionError) as unfit:
            problem = f"the job is done, but its result cannot be sent: {unfit}"
            log.warning("cannot reply to %s: %s", delivery, printable(problem))

        def acknowledged(answer: Answer) -> None:
            self.replying -= 1
            if answer.code >= 0x80:
                self._settle_unanswered(delivery, error, answer.reason)
            else:
                self._settle(delivery, error)

        self.replying += 1
        pairs = [("error", printable(problem, 300))] if problem else []
        self._connection.publish(topic, payload, pairs, delivery.correlation, acknowledged)

    def _settle_unanswered(self, delivery: Delivery, error: BaseException | None, why: str) -> None:
        """A job whose reply is lost is not done. It cannot be retried in order if its successors may have begun."""
        log.warning("cannot reply to %s: %s", delivery, printable(why))
        failure = Dead if self._is_pipelined() else Retry
        self._settle(delivery, failure(f"cannot reply: {why}") if error is None else error)

    def _settle(self, delivery: Delivery, error: BaseException | None) -> None:
        if delivery not in self.unsettled:
            return
        del self.unsettled[delivery]
        if error is None:
            self._connection.publish(delivery.settle_topic, b"done")
            return
        room = max(32, min(1024, self._connection.max_packet_size - _ENVELOPE_BYTES))
        if isinstance(error, Dead):
            verdict = f"dead {cause(error, min(room, 300))}"
        elif isinstance(error, Retry) and error.after is not None:
            verdict = f"retry {round(error.after * 1000)}ms"
        else:
            verdict = "retry"
        self._connection.publish(delivery.settle_topic, verdict.encode(), [("rotamq-error", cause(error, room))])
        if not isinstance(error, Dead):
            self._hold_back_successors(delivery)

    def _hold_back_successors(self, failed: Delivery) -> None:
        if not self._is_pipelined():
            return
        self._order.returned(failed.partition, failed.offset)
        waiting = [each for each in self.unsettled if each.partition == failed.partition and not each.started]
        for each in sorted(waiting, key=lambda each: each.offset):
            if each.offset > failed.offset:
                self._dispatcher.release([each])
                self._return_for_order(each)

    def _return_for_order(self, delivery: Delivery) -> None:
        """The broker sends nothing new during the delay, so the returns catch up with its deliveries."""
        del self.unsettled[delivery]
        self._order.returned(delivery.partition, delivery.offset)
        self._connection.publish(delivery.settle_topic, b"return 100ms")


def _with_marks(text: str) -> str:
    """Paho refuses U+FEFF in a property, although MQTT allows it, so the worker has asked for another character."""
    return text.replace("\ufdd0", "\ufeff")


def _encode(result: object, max_bytes: int) -> bytes:
    payload = encode(result)
    if len(payload) > max_bytes:
        raise ValueError(f"it exceeds {max_bytes} bytes")
    return payload
