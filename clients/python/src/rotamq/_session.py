"""One connection from CONNECT to its end: finds the group, works in it, and leaves at no cost to its jobs."""

import asyncio
import shlex

from paho.mqtt.client import MQTTMessage

from ._connection import LOOKUP_TOPIC, Answer, Connection, Lost, Refused
from ._dispatcher import TICK, Dispatcher
from ._settings import Address, Settings
from ._settlements import Settlements
from ._text import log, printable

_HANDSHAKE_SECONDS = 20
_REFRESH_SECONDS = 5
_NOT_AUTHORIZED = 0x87


class Session:
    def __init__(self, settings: Settings, dispatcher: Dispatcher) -> None:
        self.joined = False
        self.connection = Connection(settings, self._received, lambda: self._settlements.release_all())
        self._settlements: Settlements = Settlements(settings, self.connection, dispatcher)
        self._settings = settings
        self._dispatcher = dispatcher
        self._loop = asyncio.get_running_loop()
        self._filter = ""
        self._early: list[MQTTMessage] = []
        """Jobs may come before the SUBACK, which says how they are ordered."""

    async def run(self, address: Address) -> None:
        """Returns when the worker has stopped and left; otherwise raises `Lost`."""
        try:
            async with asyncio.timeout(_HANDSHAKE_SECONDS):
                await self._join(address)
            await self._work()
            await self._leave()
        except TimeoutError:
            raise Lost("the broker does not answer") from None
        finally:
            self.connection.close(Lost("stopped"))

    def may_have_jobs(self) -> bool:
        """From the SUBSCRIBE on. To drop the connection would then cost a job an attempt."""
        return bool(self._filter)

    def tick(self) -> None:
        self.connection.keep_alive()
        self._settlements.extend()

    def _received(self, message: MQTTMessage) -> None:
        if self.joined:
            self._settlements.received(message)
        else:
            self._early.append(message)

    async def _join(self, address: Address) -> None:
        settings = self._settings
        capacity = [("rotamq-concurrency", str(settings.concurrency)), ("rotamq-prefetch", str(settings.prefetch))]
        features = [("rotamq-settle", "explicit"), ("rotamq-bom", "replace")]
        connack = await self.connection.open(address, features + capacity)
        if connack.code:
            raise connack.refusal()
        if connack.properties.get("rotamq-settle-groups") != "all":
            raise Refused("this broker is not RotaMQ: it does not offer explicit settlement")
        found = await self._look_up(settings.group)
        if "group" not in found.properties:
            raise self._refusal(found)
        self._filter = found.properties["group"]
        if refusal := await self._subscribe():
            raise refusal
        log.info("working on %s at %s as %s", printable(self._filter), address, printable(settings.client_id))
        self.joined = True
        for message in self._early:
            self._settlements.received(message)
        self._early.clear()

    async def _look_up(self, group: str) -> Answer:
        return await self.connection.subscribe(LOOKUP_TOPIC, [("rotamq-find-group", group)])

    async def _subscribe(self) -> Lost | None:
        # With `settle`, a group that was deleted meanwhile is refused, and not formed as a plain one.
        pairs = [("settle", "explicit"), ("rotamq-job", "details"), ("rotamq-describe", "group")]
        pairs += [("key-filter", glob) for glob in self._settings.key_filters]
        answer = await self.connection.subscribe(self._filter, pairs)
        if answer.code >= 0x80:
            return self._refusal(answer)
        if answer.code == 0:
            return Refused("the broker grants only QoS 0, at which a failure loses jobs")
        self._settlements.group = answer.properties
        return None

    def _refusal(self, answer: Answer) -> Lost:
        if answer.code != _NOT_AUTHORIZED:
            return answer.refusal()
        group = self._settings.group
        topic = self._filter or (group if group.startswith("$share/") else f"$share/{group}/FILTER")
        rule = f"rotamq acl add {shlex.quote(topic)} --action subscribe --user USER"
        return answer.refusal(f"; the worker needs an access rule such as: {rule} (see rotamq clients refusals)")

    async def _work(self) -> None:
        """Subscribes again now and then, to learn of a change of the group's options or of the access rules."""
        refreshed = self._loop.time()
        refused = False
        while not self._dispatcher.stopping:
            await self._pause()
            idle = not self._settlements.unsettled
            if self._loop.time() - refreshed > _REFRESH_SECONDS:
                refreshed = self._loop.time()
                refusal = await self._subscribe()
                if isinstance(refusal, Refused) and not self._settlements.unsettled:
                    raise refusal
                if isinstance(refusal, Refused) and not refused:
                    log.warning("no further jobs: %s", printable(str(refusal)))
                refused = isinstance(refusal, Refused)
            elif idle and self._settings.until_empty:
                if (await self._look_up(self._filter)).properties.get("group-backlog") == "0":
                    log.info("the group has no unfinished job")
                    self._dispatcher.stop()
                await self._pause()

    async def _leave(self) -> None:
        """After UNSUBSCRIBE, the jobs that wait here go back without a failed attempt."""
        await self.connection.unsubscribe(self._filter)
        self._settlements.return_waiting()
        while self._dispatcher.running or self._settlements.replying:
            await self._pause()
        await self.connection.unsubscribe(LOOKUP_TOPIC)  # its answer shows that the broker has read all results
        self.connection.disconnect()

    async def _pause(self) -> None:
        await asyncio.sleep(TICK)
        self.connection.check()
