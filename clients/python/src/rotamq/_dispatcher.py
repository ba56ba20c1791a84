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
from collections import OrderedDict, deque
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from queue import SimpleQueue
from typing import Any, NoReturn, TypeGuard

from ._delivery import Delivery
from ._job import Job, Retry, StopReason
from ._settings import Flag, Settings
from ._text import log

Handler = Callable[[Job], object]

TICK = 0.1
"""The seconds between two looks at all deadlines."""
STOP_GRACE = 5.0
"""The seconds in which a job that was told to stop is expected to do so."""
_BLOCKED = 0.5
"""After so long without a tick, something has blocked the event loop."""


class Dispatcher:
    def __init__(
        self,
        settings: Settings,
        handler: Handler,
        stop: Flag,
        may_begin: Callable[[], bool],
        reserved_slots: Callable[[], int],
    ) -> None:
        self.running: set[Delivery] = set()
        self._stop = stop
        self._stopped = False
        self._settings = settings
        self._handler = handler
        self._may_begin = may_begin
        self._reserved_slots = reserved_slots
        self._is_async = inspect.iscoroutinefunction(handler)
        self._loop = asyncio.get_running_loop()
        self._queues: dict[str, deque[Delivery]] = {}
        self._ready: OrderedDict[Delivery, None] = OrderedDict()
        """The heads of the queues that have no running job."""
        self._for_threads: SimpleQueue[Delivery | None] = SimpleQueue()
        self._from_threads: deque[tuple[Delivery, object, BaseException | None]] = deque()
        self._threads: list[threading.Thread] = []
        self._context = contextvars.copy_context()
        self._checked = self._caught_up = self._loop.time()
        self._will_start = False
        self._will_collect = False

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
            self._ready[delivery] = None
            self.schedule()

    def abandon(self, delivery: Delivery, reason: StopReason) -> bool:
        """Tells a running job to stop, which keeps its slot and key until it does. False if it needs no telling."""
        if delivery.job.cancelled or delivery.returned or delivery not in self.running:
            return False
        delivery.abandoned = True
        self._cancel(delivery, reason)
        return True

    def abandon_all(self) -> None:
        for delivery in self.running:
            self.abandon(delivery, "shutdown")

    def check_deadlines(self) -> None:
        now = self._loop.time()
        if now - self._checked > _BLOCKED:
            self._caught_up = now + TICK
        self._checked = now
        for delivery in [each for each in self.running if each.deadline <= now and not each.returned]:
            if delivery.job.cancelled:
                delivery.deadline = math.inf
                log.error("%s was told to stop, but runs on and keeps its slot; check job.cancelled", delivery)
            else:
                delivery.timed_out = True
                self._cancel(delivery, "timeout")

    def close(self) -> None:
        self.stop()
        self.abandon_all()
        for _ in self._threads:
            self._for_threads.put(None)
        if not self.running:  # they are idle, and end at once
            for thread in self._threads:
                thread.join(TICK)

    def _cancel(self, delivery: Delivery, reason: StopReason) -> None:
        delivery.job.stop_reason = reason
        delivery.job.cancelled = True
        delivery.deadline = self._loop.time() + STOP_GRACE
        if delivery.task:
            delivery.task.cancel()

    def remove(self, delivery: Delivery) -> None:
        """Frees its key, which a job keeps until its result is known."""
        queue = self._queues[delivery.queue]
        was_head = queue[0] is delivery
        queue.remove(delivery)
        self._ready.pop(delivery, None)
        if not queue:
            del self._queues[delivery.queue]
        elif was_head:
            self._ready[queue[0]] = None

    def schedule(self) -> None:
        """Starts jobs after the other packets of this turn, or the threads would take the GIL at each read."""
        if not self._will_start:
            self._will_start = True
            self._loop.call_soon(self._start_jobs)

    def _start_jobs(self) -> None:
        self._will_start = False
        slots = self._settings.concurrency - self._reserved_slots()
        while self._ready and len(self.running) < slots and not self.stopping and self._may_begin():
            self._start(self._ready.popitem(last=False)[0])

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
                if delivery.job.cancelled:  # another worker may have its key by now
                    raise Retry("it was stopped before it began")
                result = self._handler(delivery.job)
            except BaseException as raised:  # even SystemExit is only a failed attempt
                error = raised
            if os.getpid() != process:
                _end_child(error)
            delivery.returned = True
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
        if _is_pending(result):  # as from a lambda around an async function, which has not run yet
            delivery.returned = False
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
                while _is_pending(result):  # a handler may return work that is still to be done
                    result = await (_result_of(result) if isinstance(result, Future) else result)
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
        if not self._is_loop_late():
            return
        delivery.deadline = math.inf
        while self._is_loop_late() or not self._may_begin():
            await asyncio.sleep(TICK)
        delivery.deadline = self._loop.time() + (self._settings.timeout or math.inf)

    def _is_loop_late(self) -> bool:
        return not self._caught_up <= self._loop.time() <= self._checked + _BLOCKED

    def _finish(self, delivery: Delivery, result: object, error: BaseException | None) -> None:
        self.running.remove(delivery)
        delivery.output.has_ended = True
        delivery.task = None
        if delivery.timed_out:
            # A handler that sees `cancelled` may simply return, with its work half done.
            result, error = None, Retry(f"it ran for longer than the timeout of {self._settings.timeout:g} s")
        elif isinstance(result, BaseException):  # `return` for `raise`
            result, error = None, result
        elif inspect.isgenerator(result) or inspect.isasyncgen(result):
            result, error = None, TypeError("the handler has returned a generator, which nobody runs")
        delivery.ended(delivery, result, error)
        self._start_jobs()


def _is_pending(result: object) -> TypeGuard[Awaitable[object] | Future[object]]:
    return result is not None and isinstance(result, (Awaitable, Future))


async def _result_of(future: Future[object]) -> object:
    """Work that an executor has begun cannot be cancelled, and its job keeps the key until it ends."""
    wrapped = asyncio.wrap_future(future)
    try:
        return await asyncio.shield(wrapped)
    except asyncio.CancelledError:
        if future.cancel():
            raise
        return await wrapped


def _end_child(error: BaseException | None) -> NoReturn:
    """A child that a handler has forked, and that leaves the handler, is no second worker."""
    status = error.code if isinstance(error, SystemExit) else error
    if isinstance(error, Exception):
        traceback.print_exception(error)
    with contextlib.suppress(OSError, ValueError, AttributeError):
        sys.stdout.flush()
    os._exit(0 if status is None else status if isinstance(status, int) else 1)
