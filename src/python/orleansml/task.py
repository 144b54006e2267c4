"""The handle of a background task."""

import os
import time
from pathlib import Path
from typing import Any, Self

from ._display import Displayed
from ._progress import ProgressBar
from ._transport import Json, Transport, api
from .errors import NotFoundError, OrleansMlError, TaskFailedError, UnavailableError

# Tasks survive a restart of the cluster, so waiting for one does too.
_LONGEST_OUTAGE = 300.0

_HANDLES: dict[str, type["Task"]] = {}


class Task(Displayed):
    """A background task. Its properties show the state that was last read: see `refresh` and `wait`."""

    _route = "work"

    def __init_subclass__(cls, kinds: tuple[str, ...] = ()) -> None:
        """Makes the subclass the handle of the tasks of these kinds."""
        super().__init_subclass__()
        _HANDLES.update(dict.fromkeys(kinds, cls))

    def __init__(self, transport: Transport, raw: Json) -> None:
        self._transport = transport
        self.raw = raw
        """The task as the HTTP API returned it."""

    @property
    def id(self) -> str:
        return str(self.raw["id"])

    @property
    def kind(self) -> str:
        return str(self.raw["spec"]["kind"])

    @property
    def status(self) -> str:
        """One of queued, running, registering, succeeded, failed and cancelled."""
        return str(self.raw["phase"])

    @property
    def done(self) -> bool:
        return self.status in ("succeeded", "failed", "cancelled")

    @property
    def result(self) -> Any:
        """The result as JSON values; None until the task succeeds."""
        return self.raw.get("result")

    @property
    def files(self) -> list[str]:
        """The names of the files that the task produced."""
        return [file["name"] for file in self.raw.get("files", [])]

    def refresh(self) -> Self:
        self.raw = self._transport.get(api(self._route, self.id))
        return self

    def cancel(self) -> Self:
        """Requests cancellation. Has no effect on a finished task."""
        self.raw = self._transport.send("POST", api(self._route, self.id, "cancel"))
        return self

    def resume(self) -> Self:
        """Queues a failed or cancelled task again. It continues from its checkpoint."""
        self.raw = self._transport.send("POST", api(self._route, self.id, "resume"))
        return self

    def wait(self, timeout: float | None = None, *, progress: bool | None = None) -> Self:
        """Waits until the task succeeds, and issues its warnings. Ctrl+C cancels the task.

        Raises TaskFailedError if it fails or is cancelled. After `timeout` seconds, raises TimeoutError and leaves
        the task running. By default, a progress bar is shown in terminals and notebooks.
        """
        bar = ProgressBar(progress)
        try:
            self._poll(bar, timeout)
        except KeyboardInterrupt as interrupt:
            raise KeyboardInterrupt(self._cancel_interrupted()) from interrupt
        finally:
            bar.close()

        if self.status != "succeeded":
            raise TaskFailedError("\n".join([self._title(), *self._failure()]), self.raw.get("errorCode"), self)
        self._issue_warnings()
        return self

    def download(self, file: str, path: str | os.PathLike[str] | None = None) -> Path:
        """Saves one of `files`, by default in the working directory. The file appears only when it is complete."""
        if file not in self.files and file not in self.refresh().files:
            raise NotFoundError(f"Task {self.id} has no file {file!r}. Its files are {self.files}.")
        target = Path(Path(file).name if path is None else path)
        return self._save(api(self._route, self.id, "files", file), target)

    def _save(self, route: str, target: Path) -> Path:
        return self._transport.download(route, target)

    def _poll(self, bar: ProgressBar, timeout: float | None) -> None:
        started = last_seen = time.monotonic()
        delay = 0.05
        while not self.done:
            detail, fraction = self._progress()
            bar.show(f"{self._title()} {self.raw.get('waitingReason') or detail}".rstrip(), fraction)
            if timeout is not None and time.monotonic() - started >= timeout:
                raise TimeoutError(f"{self._title()} after {timeout} s. It continues; call cancel() to stop it.")

            time.sleep(delay)
            delay = min(delay * 1.5, 1.0)
            try:
                self.refresh()
                last_seen = time.monotonic()
            except UnavailableError:
                if time.monotonic() - last_seen > _LONGEST_OUTAGE:
                    raise

        bar.show(self._title(), 1 if self.status == "succeeded" else self._progress()[1] or 0)

    def _cancel_interrupted(self) -> str:
        try:
            self.cancel()
        except OrleansMlError as error:
            return f"{self.id} could not be cancelled and may still be running: {error}"
        return f"Cancellation of {self.id} was requested."

    def _progress(self) -> tuple[str, float | None]:
        progress = self.raw.get("progress")
        if not progress:
            return "", None
        done, total, unit = progress["done"], progress.get("of"), progress.get("unit", "")
        return (f"({done:,} of {total:,} {unit})", done / total) if total else (f"({done:,} {unit})", None)

    def _issue_warnings(self) -> None:
        """Raises the result's warnings as Python warnings."""

    def _failure(self) -> list[str]:
        if not self.raw.get("error"):
            return []
        attempts = self.raw.get("attempts") or [{}]
        return [self.raw["error"], *attempts[-1].get("logTail", [])]

    def _title(self) -> str:
        return f"{self.kind} {self.id}: {self.status}"

    def _remarks(self) -> list[str]:
        return [*self._failure(), *(f"file: {name}" for name in self.files)]


def handle_of(transport: Transport, raw: Json) -> Task:
    """Wraps a task in the class of its kind."""
    return _HANDLES.get(raw["spec"]["kind"], Task)(transport, raw)
