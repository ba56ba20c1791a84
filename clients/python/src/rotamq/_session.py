"""One connection from CONNECT to its end: finds the group, claims the running jobs, and leaves at no cost to them."""

import asyncio
import shlex
from collections.abc import Callable

from ._connection import Answer, Connection, Lost, Refused
from ._dispatcher import TICK
from ._settings import Address, Settings
from ._settlements import Settlements
from ._text import log, printable

_LOOKUP_TOPIC = "$SYS/group"
_HANDSHAKE_SECONDS = 20
_NOT_AUTHORIZED = 0x87


class Session:
    def __init__(self, settings: Settings, settlements: Settlements) -> None:
        self.joined = False
        self.connection = Connection(settings, settlements.received, settlements.connection_ended)
        self._settings = settings
        self._settlements = settlements
        self._filter = ""
        # A node that hangs must not use up the lease.
        lease = settlements.lease
        self._patience = min(lease.patience, _HANDSHAKE_SECONDS) if lease.is_valid() else _HANDSHAKE_SECONDS

    async def run(self, address: Address, is_overdue: Callable[[], bool]) -> None:
        """Returns when the worker has stopped and left; otherwise raises `Lost`. A stop waits until it is overdue."""
        try:
            await self._join(address)
            await self._work()
            await self._leave(is_overdue)
        finally:
            self.connection.close(Lost("stopped"))

    def may_have_lease(self) -> bool:
        """From the SUBSCRIBE on. To drop the connection would then make the group wait for the lease."""
        return bool(self._filter)

    def tick(self) -> None:
        heard = self.connection.heard
        if self.joined:
            is_silent = self._settlements.lease.is_broker_silent(heard)
        else:
            is_silent = asyncio.get_running_loop().time() - heard > self._patience
        if is_silent:
            self.connection.close(Lost("the broker does not answer"))

    async def _join(self, address: Address) -> None:
        settings, token = self._settings, self._settlements.lease.token
        capacity = [("rotamq-concurrency", str(settings.concurrency)), ("rotamq-prefetch", str(settings.prefetch))]
        features = [("rotamq-settle", "explicit"), ("rotamq-lease", token)]
        features += [("rotamq-bom", "replace"), ("rotamq-properties", "packed")]
        connack = await self.connection.open(address, features + capacity)
        if connack.code:
            raise connack.refusal()
        if connack.properties.get("rotamq-settle-groups") != "all":
            raise Refused("this broker is not RotaMQ: it does not offer explicit settlement")
        if connack.properties.get("rotamq-lease") != "1":
            raise Refused("this broker offers no leases: upgrade it, and every node of its cluster, to RotaMQ 2.0")
        found = await self._look_up(settings.group)
        if "group" not in found.properties:
            raise self._refusal(found)
        self._filter = found.properties["group"]
        await self._subscribe()
        self.connection.check()
        log.info("working on %s at %s as %s", printable(self._filter), address, printable(settings.client_id))
        self.joined = True
        self._settlements.claim(self.connection)

    async def _look_up(self, group: str) -> Answer:
        return await self.connection.subscribe(_LOOKUP_TOPIC, [("rotamq-find-group", group)])

    async def _subscribe(self) -> None:
        # With `settle`, a group that was deleted meanwhile is refused, and not formed as a plain one.
        pairs = [("settle", "explicit"), ("rotamq-job", "details"), ("rotamq-describe", "group")]
        pairs += [("key-filter", glob) for glob in self._settings.key_filters]
        answer = await self.connection.subscribe(self._filter, pairs)
        if answer.code >= 0x80:
            raise self._refusal(answer)
        if answer.code == 0:
            raise Refused("the broker grants only QoS 0, at which a failure loses jobs")
        self._settlements.group = self._filter.split("/")[1]
        self._settlements.describe_group(answer.properties)
        if allowed := answer.properties.get("group-max-inflight"):
            self._check_window(int(allowed))
        if self._settings.result and answer.properties.get("group-keep-ms", "0") == "0":
            self._keeps_no_results()

    def _check_window(self, allowed: int) -> None:
        settings = self._settings
        if self._settlements.lease.sent == 0 and allowed < settings.concurrency:
            problem = f"{allowed} jobs at a time, so fewer than {settings.concurrency} run at once"
            cure = f"rotamq groups set {shlex.quote(settings.group)} --max-inflight {settings.window}"
            log.warning("the group gives a worker %s; for more, run: %s", problem, printable(cure))

    def _keeps_no_results(self) -> None:
        """Later than at the start, someone has chosen that, and the jobs go on."""
        cure = f"rotamq groups set {shlex.quote(self._settings.group)} --keep 7d"
        problem = f"the option result needs a group that keeps its finished jobs: {cure}"
        if self._settlements.lease.sent == 0:
            self.connection.disconnect()
            raise Refused(problem)
        log.warning("%s", printable(problem))

    def _refusal(self, answer: Answer) -> Lost:
        if answer.code != _NOT_AUTHORIZED:
            return answer.refusal()
        group = self._settings.group
        topic = self._filter or (group if group.startswith("$share/") else f"$share/{group}/FILTER")
        rule = f"rotamq acl add {shlex.quote(topic)} --action subscribe --user USER"
        return answer.refusal(f"; the worker needs an access rule such as: {rule} (see rotamq clients refusals)")

    async def _work(self) -> None:
        while not self._settlements.dispatcher.stopping:
            await self._pause()
            if self._settings.until_empty and not self._settlements.unsettled:
                await self._stop_if_empty()

    async def _stop_if_empty(self) -> None:
        if (await self._look_up(self._filter)).properties.get("group-backlog") == "0":
            log.info("the group has no unfinished job")
            self._settlements.dispatcher.stop()
        else:
            await self._pause()

    async def _leave(self, is_overdue: Callable[[], bool]) -> None:
        """The heartbeats now say `leaving`, upon which the broker recalls the waiting jobs."""
        settlements, lease = self._settlements, self._settlements.lease
        settlements.heartbeat()
        leaving = lease.sent
        while not is_overdue() and (lease.answered < leaving or settlements.unfinished() or settlements.results):
            await self._pause()
            if settlements.results and not settlements.unfinished():
                settlements.heartbeat()
        # A DISCONNECT ends the lease, and would let another worker overlap a handler that runs on.
        if not settlements.dispatcher.running:
            self.connection.disconnect()

    async def _pause(self) -> None:
        await asyncio.sleep(TICK)
        self.connection.check()
