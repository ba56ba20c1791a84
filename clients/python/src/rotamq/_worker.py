"""Keeps a connection to one of the brokers until it is stopped or refused."""

import asyncio
import contextlib
import inspect
import itertools
import math
import random
import threading
from typing import Unpack

from ._connection import Lost, Refused, TakenOver
from ._dispatcher import STOP_GRACE, TICK, Dispatcher, Handler
from ._job import WorkError
from ._process import stopped_by_signals
from ._session import Session
from ._settings import Flag, Options, Settings
from ._text import log, printable

_MAX_RECONNECT_SECONDS = 5.0
_random = random.SystemRandom()
"""The program may have seeded the shared generator, and relies on its sequence."""


def work(group: str, handler: Handler, **options: Unpack[Options]) -> None:
    """Calls `handler` for each job of the durable group, until SIGTERM or SIGINT. Running jobs then finish.

    A job is done when the handler returns, and has failed when it raises. A plain function runs on up to `concurrency`
    threads, and an `async def` as tasks. Raises ValueError or TypeError for a bad option, and `WorkError`.
    """
    settings = _checked(group, handler, options)
    if _has_running_loop():
        raise RuntimeError("work would block the running event loop; use await rotamq.work_async(...)")
    if not settings.stop and threading.current_thread() is not threading.main_thread():
        raise ValueError("outside the main thread a worker gets no signals; give it stop=threading.Event()")
    signalled = _Flag()
    try:
        # With a factory, the runner leaves the thread's current event loop as it is.
        with _signals(settings, signalled), asyncio.Runner(loop_factory=_new_loop) as runner:
            runner.run(_run(settings, handler, signalled))
    except WorkError as error:
        # The event loop's frames would only bury the cause.
        raise error.with_traceback(None) from None


async def work_async(group: str, handler: Handler, **options: Unpack[Options]) -> None:
    """The same as `work`, on the running event loop. Cancelling it cancels the running jobs, and gives them back."""
    settings = _checked(group, handler, options)
    if not _has_readers(asyncio.get_running_loop()):
        raise RuntimeError("this event loop has no add_reader; use asyncio.SelectorEventLoop, or rotamq.work")
    with _signals(settings, signalled := _Flag()):
        await _run(settings, handler, signalled)


class _Flag:
    """An event without a lock, which a signal's handler may set."""

    raised = False

    def set(self) -> None:
        self.raised = True

    def is_set(self) -> bool:
        return self.raised


def _signals(settings: Settings, signalled: _Flag) -> contextlib.AbstractContextManager[None]:
    if settings.stop or threading.current_thread() is not threading.main_thread():
        return contextlib.nullcontext()
    return stopped_by_signals(signalled.set)


def _new_loop() -> asyncio.AbstractEventLoop:
    """Paho needs `add_reader`, which the default loop of Windows lacks."""
    loop = asyncio.new_event_loop()
    if _has_readers(loop):
        return loop
    loop.close()
    return asyncio.SelectorEventLoop()


def _has_readers(loop: asyncio.AbstractEventLoop) -> bool:
    return type(loop).add_reader is not asyncio.AbstractEventLoop.add_reader


def _has_running_loop() -> bool:
    try:
        return asyncio.get_running_loop().is_running()
    except RuntimeError:
        return False


def _checked(group: str, handler: Handler, options: Options) -> Settings:
    if not callable(handler) or inspect.isgeneratorfunction(handler) or inspect.isasyncgenfunction(handler):
        raise TypeError(f"handler: {handler!r}; allowed: a function that takes a job, and does not yield")
    return Settings(group, options)


async def _run(settings: Settings, handler: Handler, signalled: Flag) -> None:
    worker = _Worker(settings, Dispatcher(settings, handler, settings.stop or signalled))
    running = asyncio.create_task(worker.run(), name="rotamq-worker")
    try:
        await asyncio.shield(running)
    except asyncio.CancelledError:
        worker.abandon_jobs()
        with contextlib.suppress(WorkError):
            await running
        raise


class _Worker:
    def __init__(self, settings: Settings, dispatcher: Dispatcher) -> None:
        self._settings = settings
        self._dispatcher = dispatcher
        self._loop = asyncio.get_running_loop()
        self._session: Session | None = None
        self._drain_ends = math.inf
        self._unfinished: int | None = None
        """The jobs that were running when the drain's time had passed; None until then."""

    def abandon_jobs(self) -> None:
        """A stop without time to finish."""
        self._dispatcher.stop()
        self._drain_ends = min(self._drain_ends, self._loop.time())
        self._continue_drain()

    async def run(self) -> None:
        self._timer = self._loop.call_soon(self._tick)
        try:
            await self._stay_connected()
            gives_up = self._loop.time() + STOP_GRACE
            while self._dispatcher.running and self._loop.time() < min(gives_up, self._drain_ends + STOP_GRACE):
                await asyncio.sleep(TICK)
        finally:
            self._timer.cancel()
            self._dispatcher.close()
        log.info("stopped: %s", self._dispatcher.totals())
        if unfinished := self._unfinished or len(self._dispatcher.running):
            raise WorkError(
                f"stopped with unfinished jobs, which go back to the group: {unfinished}; see drain_timeout"
            )

    async def _stay_connected(self) -> None:
        brokers = self._settings.brokers
        reported: set[str] = set()
        ever_joined = False
        failures = 0
        for address in itertools.cycle(brokers):
            await self._back_off(failures)
            if self._dispatcher.stopping:
                return
            started = self._loop.time()
            session = self._session = Session(self._settings, self._dispatcher)
            try:
                return await session.run(address)
            except Lost as end:
                cause = f"{address}: {printable(str(end))}"
                ever_joined |= session.joined
                if isinstance(end, TakenOver):
                    raise WorkError(f"{cause}; give each worker its own client_id") from None
                # At the start a refusal is a mistake in the options; later the broker is being changed.
                if isinstance(end, Refused) and not ever_joined:
                    raise WorkError(cause) from None
            if session.joined:
                reported.clear()
            if cause not in reported and not self._dispatcher.stopping:
                reported.add(cause)
                log.warning("%s; trying again", cause)
            lasted = session.joined and self._loop.time() - started > _MAX_RECONNECT_SECONDS
            failures = 0 if lasted else failures + 1

    async def _back_off(self, failures: int) -> None:
        """All brokers are tried before each wait, which is randomised to spread a pool's reconnects."""
        rounds, rest = divmod(failures, len(self._settings.brokers))
        limit = min(_MAX_RECONNECT_SECONDS, 0.1 * 2 ** min(rounds, 20)) if rounds and not rest else 0
        until = self._loop.time() + _random.uniform(limit / 2, limit)
        while self._loop.time() < until and not self._dispatcher.stopping:
            await asyncio.sleep(TICK)

    def _tick(self) -> None:
        """One timer serves all deadlines, which is cheaper than two for each job."""
        self._timer = self._loop.call_later(TICK, self._tick)
        self._dispatcher.check_deadlines()
        if self._session:
            self._session.tick()
        if self._dispatcher.stopping:
            self._continue_drain()

    def _continue_drain(self) -> None:
        now, running = self._loop.time(), self._dispatcher.running
        if self._drain_ends == math.inf:
            self._drain_ends = now + self._settings.drain_timeout
            log.info("stopping; jobs still running: %d", len(running))
        if now >= self._drain_ends and self._unfinished is None:
            self._unfinished = len(running)
            self._dispatcher.release(list(running))
        # The connection stays until the jobs have stopped, so that no other worker overlaps them.
        if self._session and (not self._session.may_have_jobs() or now >= self._drain_ends + STOP_GRACE):
            self._session.connection.close(Lost("stopped"))
