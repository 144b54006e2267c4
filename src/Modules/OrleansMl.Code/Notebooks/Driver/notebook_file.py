"""A notebook file with the metadata, tags and marker cells that tools made for Papermill expect."""

from __future__ import annotations

import json
import os
import time
from datetime import datetime, timezone
from typing import Any

from kernel_process import NotebookError

_MARKER_TAG = "papermill-error-cell-tag"
_MARKER_ANCHOR = "papermill-error-cell"
_MARKER_STYLE = "color:red; font-size:2em"
_INJECTED_TAG = "injected-parameters"

# Saving takes at most a tenth of the time.
_PAUSE_PER_SAVE = 10


def _new_cell(kind: str, source: str, tag: str) -> dict[str, Any]:
    return {"cell_type": kind, "id": os.urandom(4).hex(), "metadata": {"tags": [tag]}, "source": source}


def _to_lines(text: str | list[str]) -> list[str]:
    return "".join(text).splitlines(keepends=True)


def _to_stored_output(output: dict[str, Any]) -> dict[str, Any]:
    if "text" in output:
        return {**output, "text": _to_lines(output["text"])}
    if "data" in output:
        texts = {kind: _to_lines(value) for kind, value in output["data"].items() if kind.startswith("text/")}
        return {**output, "data": {**output["data"], **texts}}
    return output


def _to_stored_cell(cell: dict[str, Any]) -> dict[str, Any]:
    stored = {**cell, "source": _to_lines(cell["source"])}
    if "outputs" in cell:
        stored["outputs"] = [_to_stored_output(output) for output in cell["outputs"]]
    return stored


def start_clock(record: dict[str, Any]) -> None:
    """Record the start time in the `papermill` metadata of a notebook or cell."""
    record.update(start_time=datetime.now(timezone.utc).isoformat(), end_time=None, duration=None)


def stop_clock(record: dict[str, Any]) -> None:
    """Record the end time and the duration."""
    now = datetime.now(timezone.utc)
    duration = now - datetime.fromisoformat(record["start_time"])
    record.update(end_time=now.isoformat(), duration=duration.total_seconds())


class Notebook:
    """A notebook in format 4, which is written to `target` as it runs."""

    def __init__(self, path: str, target: str) -> None:
        self._target = target
        self._next_save = 0.0
        try:
            with open(path, encoding="utf-8-sig") as file:
                self._root: dict[str, Any] = json.load(file, parse_constant=str)
            if self._root["nbformat"] != 4:
                raise NotebookError(
                    f"{path} has notebook format {self._root['nbformat']}; expected 4. Open and save it in Jupyter."
                )
            self._normalize()
        except OSError as error:
            raise NotebookError(f"{path} cannot be read: {error.strerror}.") from error
        except (ValueError, LookupError, TypeError, AttributeError) as error:
            raise NotebookError(f"{path} is not a Jupyter notebook ({type(error).__name__}: {error}).") from error

        self.record.update(input_path=path, output_path=os.path.basename(target), exception=None)

    @property
    def cells(self) -> list[dict[str, Any]]:
        """The cells, in order."""
        cells: list[dict[str, Any]] = self._root["cells"]
        return cells

    @property
    def metadata(self) -> dict[str, Any]:
        """The notebook's metadata."""
        metadata: dict[str, Any] = self._root.setdefault("metadata", {})
        return metadata

    @property
    def record(self) -> dict[str, Any]:
        """The metadata that describes this execution."""
        record: dict[str, Any] = self.metadata["papermill"]
        return record

    def find(self, tag: str) -> int | None:
        """Return the index of the first cell with a tag."""
        return next((index for index, cell in enumerate(self.cells) if tag in cell["metadata"]["tags"]), None)

    def own_sources(self) -> list[str]:
        """Return the sources of the code cells, except one that an earlier run injected."""
        code = (cell for cell in self.cells if cell["cell_type"] == "code")
        return [cell["source"] for cell in code if _INJECTED_TAG not in cell["metadata"]["tags"]]

    def inject(self, source: str, parameters: dict[str, Any]) -> None:
        """Replace the injected cell of an earlier run, or insert one after the `parameters` cell, or else first."""
        cell = _new_cell("code", source, _INJECTED_TAG)
        earlier, defaults = self.find(_INJECTED_TAG), self.find("parameters")
        if earlier is not None:
            self.cells[earlier] = cell
        else:
            self.cells.insert(0 if defaults is None else defaults + 1, cell)

        self.record["parameters"] = parameters

    def reset(self) -> None:
        """Remove the results of earlier runs."""
        self.metadata.pop("widgets", None)
        for cell in self.cells:
            times = dict.fromkeys(("start_time", "end_time", "duration"))
            cell["metadata"]["papermill"] = {"status": "pending", "exception": None, **times}
            cell["metadata"].pop("execution", None)
            if cell["cell_type"] == "code":
                cell.update(execution_count=None, outputs=[])

    def mark_failure(self, index: int) -> None:
        """Insert a note before the failed cell, and a link to it at the top."""
        link = f'<a href="#{_MARKER_ANCHOR}">In [{self.cells[index].get("execution_count") or " "}]</a>'
        note = f'<span id="{_MARKER_ANCHOR}" style="{_MARKER_STYLE}">The notebook failed in this cell:</span>'
        heading = f'<span style="{_MARKER_STYLE}">This notebook failed with an exception at {link}.</span>'
        self.cells.insert(index, _new_cell("markdown", note, _MARKER_TAG))
        self.cells.insert(0, _new_cell("markdown", heading, _MARKER_TAG))

    def save_if_due(self) -> bool:
        """Save unless the last save was too recent, and return whether it did."""
        if time.monotonic() < self._next_save:
            return False
        self.save()
        return True

    def save(self) -> None:
        """Write the notebook. A process that is killed meanwhile leaves the previous version."""
        started = time.monotonic()
        stored = {**self._root, "cells": [_to_stored_cell(cell) for cell in self.cells]}
        partial = f"{self._target}.partial"
        with open(partial, "w", encoding="utf-8", errors="backslashreplace") as file:
            file.write(json.dumps(stored, indent=1, sort_keys=True, ensure_ascii=False) + "\n")
        os.replace(partial, self._target)

        now = time.monotonic()
        self._next_save = now + _PAUSE_PER_SAVE * (now - started)

    def _normalize(self) -> None:
        self._root["nbformat_minor"] = max(5, self._root.get("nbformat_minor", 0))
        for cell in self.cells:
            if cell["cell_type"] not in ("code", "markdown", "raw"):
                raise ValueError(f"unknown cell type '{cell['cell_type']}'")
            cell["source"] = "".join(cell["source"])
            cell.setdefault("id", os.urandom(4).hex())
            cell.setdefault("metadata", {}).setdefault("tags", [])

        self.cells[:] = [cell for cell in self.cells if _MARKER_TAG not in cell["metadata"]["tags"]]
        record = self.metadata.setdefault("papermill", {})
        for key in ("parameters", "default_parameters", "environment_variables"):
            record.setdefault(key, {})
