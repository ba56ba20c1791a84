"""Answers a job's Response Topic. The job is settled after the PUBACK, so that a crash loses no reply."""

from collections.abc import Callable

from paho.mqtt.client import topic_matches_sub

from ._connection import Answer, Connection, Pairs
from ._delivery import Delivery
from ._job import encode
from ._settings import Settings
from ._text import cause, log, printable

ENVELOPE_BYTES = 512
"""More than a reply or a result takes besides its topic, payload and error."""


class Replies:
    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._unconfirmed: dict[Delivery, Callable[[Connection], None]] = {}
        """For each reply without a PUBACK, what publishes it."""
        self._max_packet_size = 0

    def allow(self, topic: str) -> bool:
        return any(topic_matches_sub(each, topic) for each in self._settings.reply)

    def send(
        self,
        connection: Connection | None,
        delivery: Delivery,
        result: object,
        error: BaseException | None,
        then: Callable[[str | None], None],
    ) -> None:
        """`then` gets the reason if the reply is refused."""
        topic = delivery.response_topic or ""
        room = self._max_packet_size - ENVELOPE_BYTES - len(topic.encode()) - len(delivery.correlation or b"")

        def answered(refusal: str | None) -> None:
            self._unconfirmed.pop(delivery, None)
            if refusal:
                self.cannot_send(delivery, refusal)
            then(refusal)

        def acknowledged(answer: Answer) -> None:
            answered(answer.reason if answer.code >= 0x80 else None)

        def publish(on: Connection) -> None:
            on.publish(topic, payload, pairs, delivery.correlation, acknowledged)

        if room < 0:
            answered("it exceeds the broker's Maximum Packet Size")
            return
        payload, pairs = self._compose(delivery, result, error, min(room, self._settings.max_reply_size))
        self._unconfirmed[delivery] = publish
        if connection:
            publish(connection)

    def repeat(self, connection: Connection) -> None:
        self._max_packet_size = connection.max_packet_size
        for publish in self._unconfirmed.values():
            publish(connection)

    def cannot_send(self, delivery: Delivery, why: str) -> None:
        log.warning("cannot reply to %s: %s", delivery, printable(why))

    def _compose(
        self, delivery: Delivery, result: object, error: BaseException | None, max_bytes: int
    ) -> tuple[bytes, Pairs]:
        if error is not None:
            return b"", [("error", cause(error, 300))]
        try:
            if len(payload := encode(result)) > max_bytes:
                raise ValueError(f"it exceeds {max_bytes} bytes")
        except (TypeError, ValueError, RecursionError) as unfit:
            problem = f"the job is done, but its result cannot be sent: {unfit}"
            self.cannot_send(delivery, problem)
            return b"", [("error", printable(problem, 300))]
        return payload, []
