"""Runs jobs side by side, and those of one key in order."""

import asyncio
import contextlib
import contextvars
import inspect
import math
import os
import sys
import threading
import traceback
from collections import deque
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from dataclasses import dataclass
from queue import SimpleQueue
from typing import Any, NoReturn

from ._job import Dead, Job, Retry
from ._settings import Flag, Settings
from ._text import log, printable

Handler = Callable[[Job], object]

TICK = 0.1
"""The seconds between two looks at all deadlines."""
STOP_GRACE = 5.0
"""The seconds in which a job that was told to stop is expected to do so."""


@dataclass(slots=True, eq=False)
class Delivery:
    """A job on the connection that it came by."""

    job: Job
    queue: str
    """Deliveries with the same one run one after another."""
    ended: Callable[["Delivery", object, BaseException | None], None]
    settle_topic: str
    partition: int
    offset: int
    response_topic: str | None
    correlation: bytes | None
    extend_every: float = math.inf
    extend_at: float = math.inf
    deadline: float = math.inf
    started: bool = False
    timed_out: bool = False
    released: bool = False
    """The broker has it back, so its result does not count."""
    task: asyncio.Future[Any] | None = None

    def __str__(self) -> str:
        return f"{printable(self.job.topic)} (job {self.job.id})"


class Dispatcher:
    """It outlives connections, so that a job that is still running keeps its key from its own repeat."""

    def __init__(self, settings: Settings, handler: Handler, stop: Flag) -> None:
        self.running: set[Delivery] = set()
        self._stop = stop
        self._stopped = False
        self._settings = settings
        self._handler = handler
        self._is_async = inspect.iscoroutinefunction(handler)
        self._loop = asyncio.get_running_loop()
        self._queues: dict[str, deque[Delivery]] = {}
        self._ready: deque[Delivery] = deque()
        """The heads of the queues that have no running job."""
        self._for_threads: SimpleQueue[Delivery | None] = SimpleQueue()
        self._from_threads: deque[tuple[Delivery, object, BaseException | None]] = deque()
        self._threads: list[threading.Thread] = []
        self._context = contextvars.copy_context()
        self._checked = self._loop.time()
        self._will_start = False
        self._will_collect = False
        self._totals = {"done": 0, "retried": 0, "dead": 0, "abandoned": 0}

    @property
    def stopping(self) -> bool:
        """No further job starts. A stop is final, even if the program clears its event."""
        self._stopped = self._stopped or self._stop.is_set()
        return self._stopped

    def stop(self) -> None:
        self._stopped = True

    def submit(self, delivery: Delivery) -> None:
        queue = self._queues.setdefault(delivery.queue, deque())
        queue.append(delivery)
        if len(queue) == 1:
            self._ready.append(delivery)
            self._start_soon()

    def release(self, deliveries: list[Delivery]) -> None:
        """Gives up deliveries that the broker hands out again. A running one keeps its slot and key until it ends."""
        for delivery in deliveries:
            delivery.released = True
            if delivery in self.running:
                self._cancel(delivery)
            elif delivery in self._queues.get(delivery.queue, ()):
                self._remove(delivery)
        self._start_soon()

    def check_deadlines(self) -> None:
        now = self._checked = self._loop.time()
        for delivery in [each for each in self.running if each.deadline <= now]:
            if delivery.job.cancelled:
                delivery.deadline = math.inf
                log.error("%s was told to stop, but runs on and keeps its slot; check job.cancelled", delivery)
            else:
                delivery.timed_out = True
                self._cancel(delivery)

    def totals(self) -> str:
        """For the end, when a job that still runs is abandoned too."""
        totals = self._totals | {"abandoned": self._totals["abandoned"] + len(self.running)}
        return ", ".join(f"{count} {result}" for result, count in totals.items())

    def close(self) -> None:
        self.stop()
        self.release(list(self.running))
        self._checked = math.inf
        for _ in self._threads:
            self._for_threads.put(None)
        if not self.running:  # they are idle, and end at once
            for thread in self._threads:
                thread.join(TICK)

    def _cancel(self, delivery: Delivery) -> None:
        if not delivery.job.cancelled:
            delivery.job.cancelled = True
            delivery.deadline = self._loop.time() + STOP_GRACE
            if delivery.task:
                delivery.task.cancel()

    def _remove(self, delivery: Delivery) -> None:
        queue = self._queues[delivery.queue]
        was_head = queue[0] is delivery
        queue.remove(delivery)
        if not queue:
            del self._queues[delivery.queue]
        elif was_head:
            self._ready.append(queue[0])

    def _start_soon(self) -> None:
        """After the other packets of this turn, or the threads would take the GIL at each read of the socket."""
        if not self._will_start:
            self._will_start = True
            self._loop.call_soon(self._start_jobs)

    def _start_jobs(self) -> None:
        self._will_start = False
        while self._ready and (self._ready[0].released or self._has_free_slot()):
            delivery = self._ready.popleft()
            if not delivery.released:
                self._start(delivery)

    def _has_free_slot(self) -> bool:
        return len(self.running) < self._settings.concurrency and not self.stopping

    def _start(self, delivery: Delivery) -> None:
        self.running.add(delivery)
        delivery.started = True
        delivery.deadline = self._loop.time() + (self._settings.timeout or math.inf)
        if self._is_async:
            self._await(delivery, lambda: self._handler(delivery.job))
            return
        if len(self._threads) < len(self.running):
            # A daemon, so that a job that never stops cannot keep the process from ending.
            thread = threading.Thread(target=self._run_jobs, name=f"rotamq-job-{len(self._threads) + 1}", daemon=True)
            self._threads.append(thread)
            thread.start()
        self._for_threads.put(delivery)

    def _run_jobs(self) -> None:
        process = os.getpid()
        while delivery := self._for_threads.get():
            result, error = None, None
            try:
                result = self._handler(delivery.job)
            except BaseException as raised:  # even SystemExit is only a failed attempt
                error = raised
            if os.getpid() != process:
                _end_child(error)
            self._from_threads.append((delivery, result, error))
            if not self._will_collect:  # waking the loop is a system call
                self._will_collect = True
                with contextlib.suppress(RuntimeError):  # the worker has given the job up, and its loop is closed
                    self._loop.call_soon_threadsafe(self._collect)

    def _collect(self) -> None:
        self._will_collect = False
        while self._from_threads:
            self._loop.call_soon(self._returned, *self._from_threads.popleft())

    def _returned(self, delivery: Delivery, result: object, error: BaseException | None) -> None:
        if isinstance(result, Awaitable | Future):  # as from a lambda around an async function, which has not run yet
            self._await(delivery, lambda: result)
        else:
            self._finish(delivery, result, error)

    def _await(self, delivery: Delivery, call: Callable[[], Any]) -> None:
        async def run() -> None:
            process = os.getpid()
            result, error = None, None
            await self._let_loop_catch_up(delivery)
            try:
                result = call()
                while isinstance(result, Awaitable | Future):  # a handler may return work that is still to be done
                    result = await (asyncio.wrap_future(result) if isinstance(result, Future) else result)
            except (Exception, SystemExit) as raised:
                result, error = None, raised
            if os.getpid() != process:
                _end_child(error)
            self._finish(delivery, result, error)  # now, since the next task may block the loop

        def done(task: asyncio.Task[None]) -> None:
            error = Retry("its task was cancelled") if task.cancelled() else task.exception()
            if error is not None and delivery in self.running:
                self._finish(delivery, None, error)
            elif error is not None:
                raise error

        # Otherwise it would have the context variables of the job that ended before it.
        delivery.task = task = self._loop.create_task(run(), context=self._context.copy())
        task.add_done_callback(done)
        if delivery.job.cancelled:
            task.cancel()

    async def _let_loop_catch_up(self, delivery: Delivery) -> None:
        """After a job has blocked the loop, the worker talks to the broker before another may block it."""
        while self._loop.time() - self._checked > 5 * TICK and not delivery.job.cancelled:
            delivery.deadline = math.inf
            await asyncio.sleep(2 * TICK)
            delivery.deadline = self._loop.time() + (self._settings.timeout or math.inf)

    def _finish(self, delivery: Delivery, result: object, error: BaseException | None) -> None:
        self.running.remove(delivery)
        self._remove(delivery)
        delivery.task = None
        if delivery.timed_out:
            # A handler that sees `cancelled` may simply return, with its work half done.
            result, error = None, Retry(f"it ran for longer than the timeout of {self._settings.timeout:g} s")
        elif isinstance(result, BaseException):  # `return` for `raise`
            result, error = None, result
        elif inspect.isgenerator(result) or inspect.isasyncgen(result):
            result, error = None, TypeError("the handler has returned a generator, which nobody runs")
        if delivery.released:
            self._totals["abandoned"] += 1
        else:
            self._totals["done" if error is None else "dead" if isinstance(error, Dead) else "retried"] += 1
            delivery.ended(delivery, result, error)
        self._start_jobs()


def _end_child(error: BaseException | None) -> NoReturn:
    """A child that a handler has forked, and that leaves the handler, is no second worker."""
    status = error.code if isinstance(error, SystemExit) else error
    if isinstance(error, Exception):
        traceback.print_exception(error)
    with contextlib.suppress(OSError, ValueError, AttributeError):
        sys.stdout.flush()
    os._exit(0 if status is None else status if isinstance(status, int) else 1)
