"""What the workers share with the program that runs them: its signals, and the children that it forks."""

import asyncio
import contextlib
import os
import signal
import socket
import threading
import weakref
from collections.abc import Callable, Iterator
from types import FrameType
from typing import Any

_SIGNALS = (signal.SIGTERM, signal.SIGINT)

_stops: list[Callable[[], None]] = []
_former_handlers: dict[int, Any] = {}
_exits: list[BaseException] = []
"""What the program's handlers have raised, such as SystemExit. It waits for the running jobs."""
_sockets: weakref.WeakSet[socket.socket] = weakref.WeakSet()
_forking = threading.local()


@contextlib.contextmanager
def stopped_by_signals(stop: Callable[[], None]) -> Iterator[None]:
    """For the main thread. A process has one handler for each signal, which all of its workers share."""
    if not _stops:
        for number in _SIGNALS:
            _former_handlers[number] = signal.getsignal(number)
            signal.signal(number, _signalled)
    _stops.append(stop)
    try:
        yield
    finally:
        if stop in _stops:  # not in a forked child
            _stops.remove(stop)
        if not _stops:
            _restore_handlers()
            if _exits:
                raise _exits.pop()


def keep_from_children(opened: socket.socket) -> None:
    """A child that held it would keep the connection open, and the broker would not see the worker's death."""
    _sockets.add(opened)


def _signalled(number: int, frame: FrameType | None) -> None:
    for stop in _stops:
        stop()
    former = _former_handlers.get(number)
    if callable(former) and not _is_default(former):
        try:
            former(number, frame)
        except BaseException as error:
            _exits[:] = [error]


def _is_default(handler: Any) -> bool:
    """Python's handler of SIGINT, or the one that `asyncio.run` puts in its place. Both would end the running jobs."""
    owner = getattr(getattr(handler, "func", None), "__self__", None)
    return handler is signal.default_int_handler or isinstance(owner, asyncio.Runner)


def _restore_handlers() -> None:
    for number, former in _former_handlers.items():
        if signal.getsignal(number) is _signalled:  # otherwise the program has set another since
            signal.signal(number, signal.SIG_DFL if former is None else former)


def _before_fork() -> None:
    """Python forgets a signal that reaches a child in its first moments, as from a pool that ends at once."""
    _forking.mask = signal.pthread_sigmask(signal.SIG_BLOCK, _SIGNALS) if _stops else None


def _after_fork() -> None:
    if getattr(_forking, "mask", None) is not None:
        signal.pthread_sigmask(signal.SIG_SETMASK, _forking.mask)


def _in_child() -> None:
    _stops.clear()
    _exits.clear()
    _restore_handlers()
    for descriptor in [each.fileno() for each in _sockets if each.fileno() >= 0]:
        # The number stays taken, since objects in the child still refer to it.
        with open(os.devnull, "rb") as nothing:
            os.dup2(nothing.fileno(), descriptor, inheritable=False)
    _sockets.clear()
    _after_fork()


if hasattr(os, "register_at_fork"):  # Windows does not fork
    os.register_at_fork(before=_before_fork, after_in_parent=_after_fork, after_in_child=_in_child)
