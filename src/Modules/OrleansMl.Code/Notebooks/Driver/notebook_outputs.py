"""Collects the outputs of cells, and prints their text as it arrives."""

from __future__ import annotations

import json
import re
import sys
from typing import Any

from kernel_client import Message

_FIELDS = {
    "stream": ("name", "text"),
    "display_data": ("data", "metadata"),
    "execute_result": ("data", "metadata", "execution_count"),
    "error": ("ename", "evalue", "traceback"),
}
_COLORS = re.compile(r"\x1b\[[0-9;]*m")


def warn(text: str) -> None:
    """Print a warning to the task's output."""
    print(f"warning: {text}", file=sys.stderr, flush=True)


def _size(output: dict[str, Any]) -> int:
    return sum(map(len, output["text"])) if "text" in output else len(json.dumps(output))


def _echo(output: dict[str, Any]) -> None:
    if output["output_type"] == "stream":
        target = sys.stderr if output["name"] == "stderr" else sys.stdout
        print(output["text"], end="", file=target, flush=True)
    elif output["output_type"] == "error":
        print(_COLORS.sub("", "\n".join(output["traceback"])), file=sys.stderr, flush=True)
    elif "text/plain" in output["data"]:
        print(output["data"]["text/plain"], flush=True)


class Outputs:
    """The outputs of one execution of a notebook, up to a total size."""

    def __init__(self, max_bytes: int) -> None:
        self._max_bytes = max_bytes
        self._bytes = 0
        self._displays: dict[str, list[dict[str, Any]]] = {}
        self._cell: dict[str, Any] = {}
        self._clears_before_next = False
        self._is_truncated = False

    def begin(self, cell: dict[str, Any]) -> None:
        """Direct the following messages to a cell."""
        self._cell = cell
        self._clears_before_next = False
        self._is_truncated = False

    def handle(self, message: Message) -> None:
        """Apply a message that the current cell caused."""
        content = message.content
        if "execution_count" in content:
            self._cell["execution_count"] = content["execution_count"]

        display = (content.get("transient") or {}).get("display_id")
        for shown in self._displays.get(display or "", []):
            before = _size(shown)
            shown.update(data=content["data"], metadata=content.get("metadata") or {})
            self._bytes += _size(shown) - before

        if message.kind == "clear_output":
            self._clears_before_next = bool(content.get("wait"))
            if not self._clears_before_next:
                self._clear()
        elif message.kind in _FIELDS:
            fields = {name: content.get(name, {}) for name in _FIELDS[message.kind]}
            self._add({"output_type": message.kind, **fields}, display)

    def _add(self, output: dict[str, Any], display: str | None) -> None:
        _echo(output)
        if self._clears_before_next:
            self._clears_before_next = False
            self._clear()

        if "text" in output:
            output["text"] = [output["text"]]
        # Errors decide the outcome, so they are always kept.
        if output["output_type"] != "error" and (self._is_truncated or self._bytes + _size(output) > self._max_bytes):
            self._truncate()
            return

        self._bytes += _size(output)
        outputs = self._cell["outputs"]
        if "text" in output and outputs and outputs[-1].get("name") == output["name"]:
            outputs[-1]["text"] += output["text"]
            return

        outputs.append(output)
        if display:
            self._displays.setdefault(display, []).append(output)

    def _truncate(self) -> None:
        if self._is_truncated:
            return

        self._is_truncated = True
        note = (
            f"The rest of this cell's output is not saved: the notebook's outputs exceed {self._max_bytes >> 20} MiB."
        )
        output = {"output_type": "stream", "name": "stderr", "text": [note + "\n"]}
        self._bytes += _size(output)
        self._cell["outputs"].append(output)
        warn(note)

    def _clear(self) -> None:
        cleared = {id(output) for output in self._cell["outputs"]}
        self._bytes -= sum(map(_size, self._cell["outputs"]))
        self._cell["outputs"] = []
        self._is_truncated = False
        for shown in self._displays.values():
            shown[:] = [output for output in shown if id(output) not in cleared]
