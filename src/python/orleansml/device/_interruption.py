"""Stops a device in the middle of a request or a training step."""

import threading
from collections.abc import Callable
from concurrent.futures import Future, wait
from dataclasses import dataclass, field
from typing import TypeVar

from ..errors import OrleansMlError

T = TypeVar("T")

_POLL_SECONDS = 0.1


class Interrupted(Exception):
    """The app stopped the device. Its progress is kept for the next call."""


class Declined(OrleansMlError):
    """The device cannot or must not complete its task. `reason` and `column` are those of a check-in's `declined`."""

    def __init__(self, message: str, reason: str = "unsupported_model", column: str | None = None) -> None:
        super().__init__(message)
        self.reason = reason
        self.column = column


@dataclass(frozen=True)
class Interruption:
    cancel: threading.Event = field(default_factory=threading.Event)
    may_train: Callable[[], bool] | None = None

    def check(self) -> None:
        if self.cancel.is_set():
            raise Interrupted("The call was cancelled.")
        if self.may_train is not None and not self.may_train():
            raise Interrupted("The app does not allow training now (may_train).")

    def run(self, work: Callable[[], T], abort: Callable[[], None] | None = None) -> T:
        """Runs blocking work on another thread. Without `abort`, interrupted work is abandoned."""
        self.check()
        result: Future[T] = Future()

        def complete() -> None:
            try:
                result.set_result(work())
            except Exception as error:  # noqa: BLE001 (raised again on the calling thread)
                result.set_exception(error)

        threading.Thread(target=complete, daemon=True).start()
        try:
            while not wait([result], _POLL_SECONDS).done:
                self.check()
        finally:
            if abort is not None and not result.done():
                abort()
                wait([result])
        return result.result()
