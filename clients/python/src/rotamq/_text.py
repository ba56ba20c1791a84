"""Publishers choose topics and payloads, so their text is cleaned before it reaches a log or an MQTT string."""

import logging
import re
import traceback

from ._job import Dead, Retry

log = logging.getLogger("rotamq")

_CAUSED_BY = "; caused by: "
_MAX_CAUSES = 8


def printable(text: str, max_bytes: int = 1024) -> str:
    line = "".join(each if each.isprintable() else " " for each in text[:max_bytes])
    return line.encode()[:max_bytes].decode(errors="ignore")


def cause(error: BaseException, max_bytes: int = 1024) -> str:
    """The error and its causes, outermost first. The longest are cut, so that the innermost is never lost."""
    parts = list(dict.fromkeys(printable(each) for each in _messages(error)))
    most = max(1, min(_MAX_CAUSES, max_bytes // 64))
    if len(parts) > most:
        parts = parts[: most - 1] + parts[-1:]
    room = max_bytes - len(_CAUSED_BY) * (len(parts) - 1)
    for done, index in enumerate(sorted(range(len(parts)), key=lambda each: len(parts[each].encode()))):
        parts[index] = printable(parts[index], room // (len(parts) - done))
        room -= len(parts[index].encode())
    return _CAUSED_BY.join(parts)


def trace(error: BaseException) -> str:
    """Indented lines to follow the cause; none for a result that the handler has chosen."""
    if isinstance(error, Dead | Retry):
        return ""
    return "".join(f"\n    {printable(line)}" for line in "".join(traceback.format_exception(error)).splitlines())


def _messages(outermost: BaseException) -> list[str]:
    messages: list[str] = []
    seen: set[int] = set()
    pending = [outermost]
    while pending:
        error = pending.pop()
        if id(error) in seen:
            continue
        seen.add(id(error))
        if type(error).__name__.endswith("RemoteTraceback"):
            # Of an error in a pool's process, only this text has the causes. Its last error is the one raised here.
            messages += reversed(re.findall(r"^[\w.]+(?:: .*)?$", str(error), re.MULTILINE)[:-1])
            continue
        messages.append(_message(error))
        reason = error.__cause__ if error.__suppress_context__ else error.__context__
        pending += [] if reason is None else [reason]
        pending += reversed(error.exceptions) if isinstance(error, BaseExceptionGroup) else []
    return messages


def _message(error: BaseException) -> str:
    text = "".join(traceback.format_exception_only(error)).strip()  # it survives a __str__ that raises
    return text.partition(": ")[2] or type(error).__name__ if isinstance(error, Dead | Retry) else text
