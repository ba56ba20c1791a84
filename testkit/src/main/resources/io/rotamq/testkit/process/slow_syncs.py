"""Becomes a command whose syncs, and those of its children, can be delayed: slow_syncs.py FILE COMMAND...

FILE holds the delay in milliseconds, and may change at any time. etcd makes its system calls without the C library,
so a preloaded library would miss them. A seccomp filter reports each sync to a second process instead.
"""

import ctypes
import fcntl
import os
import platform
import select
import signal
import socket
import struct
import sys
import time

# The number of seccomp, and those of fsync, fdatasync and sync_file_range.
SECCOMP, SYNCS = {"x86_64": (317, (74, 75, 277)), "aarch64": (277, (82, 83, 84))}[platform.machine()]
PR_SET_NO_NEW_PRIVS = 38
SET_MODE_FILTER = 1
SPEC_ALLOW, NEW_LISTENER, WAIT_KILLABLE_RECV = 4, 8, 32
LOAD_NUMBER, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
ALLOW, USER_NOTIF = 0x7FFF0000, 0x7FC00000
NOTIF_RECV, NOTIF_SEND, CONTINUE = 0xC0502100, 0xC0182101, 1


def install_filter() -> int:
    """Returns the descriptor at which the syncs are reported."""
    steps = [(LOAD_NUMBER, 0, 0, 0)]
    steps += [(JUMP_IF_EQUAL, len(SYNCS) - index, 0, number) for index, number in enumerate(SYNCS)]
    steps += [(RETURN, 0, 0, ALLOW), (RETURN, 0, 0, USER_NOTIF)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    libc = ctypes.CDLL(None, use_errno=True)
    libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
    program = struct.pack("HP", len(steps), ctypes.addressof(code))
    # As with a real disk, only SIGKILL ends the wait.
    listener = int(libc.syscall(SECCOMP, SET_MODE_FILTER, SPEC_ALLOW | NEW_LISTENER | WAIT_KILLABLE_RECV, program))
    if listener < 0:
        sys.exit(f"cannot delay syncs, which needs Linux 5.19: {os.strerror(ctypes.get_errno())}")
    return listener


def delay_syncs(listener: int, setting: int) -> None:
    """Returns when the command and its children have ended."""
    events = select.poll()
    events.register(listener, select.POLLIN)
    waiting: list[tuple[float, bytes]] = []
    while True:
        try:
            for _, event in events.poll(5 if waiting else None):
                if not event & select.POLLIN:
                    return
                report = bytearray(80)
                fcntl.ioctl(listener, NOTIF_RECV, report)
                waiting.append((time.monotonic(), bytes(report[:8])))
            due = time.monotonic() - int(os.pread(setting, 32, 0)) / 1000
            while waiting and waiting[0][0] <= due:
                fcntl.ioctl(listener, NOTIF_SEND, waiting.pop(0)[1] + struct.pack("qiI", 0, 0, CONTINUE))
        except FileNotFoundError:
            continue  # the caller was killed


def main() -> None:
    setting = os.open(sys.argv[1], os.O_RDONLY)
    ours, theirs = socket.socketpair()
    # Twice, so that the command has no child that it does not know.
    if child := os.fork():
        os.waitpid(child, 0)
        socket.send_fds(ours, [b"."], [install_filter()])
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # Python ignores it, and the command would too
        os.execvp(sys.argv[2], sys.argv[2:])
    if not os.fork():
        os.setsid()
        ours.close()
        os.closerange(0, 3)
        for listener in socket.recv_fds(theirs, 1, 1)[1]:
            delay_syncs(listener, setting)
    os._exit(0)


main()
