"""The handle of a script or notebook."""

import sys
from collections.abc import Iterator
from typing import Any, Self

from ._transport import Json, Transport, api
from .task import Task

EXECUTED_NOTEBOOK = "outputs/executed.ipynb"


class CodeTask(Task, kinds=("script", "notebook")):
    """A script or notebook that runs on the cluster. Its output files are in `files`, under `outputs/`."""

    def __init__(self, transport: Transport, raw: Json) -> None:
        super().__init__(transport, raw)
        self._is_printing = False
        self._printed = {"attempt": 1, "offset": 0}

    @property
    def results(self) -> dict[str, Any]:
        """The JSON object that the code wrote to the file OML_RESULTS_FILE."""
        return dict(self._state.get("results") or {})

    @property
    def exit_code(self) -> int | None:
        """None while the code runs, and if the cluster stopped it."""
        return self._state.get("exitCode")

    def logs(self) -> str:
        """Returns what the code has printed so far."""
        return "".join(self._read_logs({"attempt": 1, "offset": 0}))

    def wait(self, timeout: float | None = None, *, progress: bool | None = None) -> Self:
        """Waits like `Task.wait`, and prints the code's output as it arrives, unless `progress` is False."""
        self._is_printing = progress is not False
        try:
            self._print_logs()
            return super().wait(timeout, progress=False)
        finally:
            self._is_printing = False

    def refresh(self) -> Self:
        earlier_reason = self.raw.get("waitingReason")
        super().refresh()

        reason = self.raw.get("waitingReason")
        if self._is_printing and reason and reason != earlier_reason:
            print(f"Task {self.id} is waiting. {reason}", file=sys.stderr)
        self._print_logs()
        return self

    @property
    def _state(self) -> Json:
        return self.result or self.raw.get("reached") or {}

    def _print_logs(self) -> None:
        if self._is_printing:
            for text in self._read_logs(self._printed):
                print(text, end="", flush=True)

    def _read_logs(self, cursor: dict[str, int]) -> Iterator[str]:
        """Yields the output after `cursor`, and advances it."""
        while True:
            page = self._transport.get(api("work", self.id, "logs"), **cursor)
            cursor.update(attempt=page["attempt"], offset=page["offset"])
            yield page["text"]
            if page["ended"] or not page["text"]:
                return
