"""Publishers choose topics and payloads, so their text is cleaned before it reaches a log or an MQTT string."""

import logging
import traceback

from ._job import Dead, Retry

log = logging.getLogger("rotamq")


def printable(text: str, max_bytes: int = 1024) -> str:
    line = "".join(each if each.isprintable() else " " for each in text[:max_bytes])
    return line.encode()[:max_bytes].decode(errors="ignore")


def cause(error: BaseException) -> str:
    if isinstance(error, Dead | Retry):
        return printable(str(error)) or type(error).__name__
    return printable("".join(traceback.format_exception_only(error)).strip())


def trace(error: BaseException) -> str:
    """Indented lines to follow the cause; none for a result that the handler has chosen."""
    if isinstance(error, Dead | Retry):
        return ""
    return "".join(f"\n    {printable(line)}" for line in "".join(traceback.format_exception(error)).splitlines())
