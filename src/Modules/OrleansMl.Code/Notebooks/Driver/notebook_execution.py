"""Runs the cells of a notebook, and decides its outcome by Papermill's rules."""

from __future__ import annotations

import time
from typing import Any

from kernel_client import KernelClient, KernelDiedError, Message
from kernel_process import KernelProcess, NotebookError
from notebook_file import Notebook, start_clock, stop_clock
from notebook_outputs import Outputs, warn
from notebook_parameters import assigned_names, is_mentioned, is_overwritten, to_source

FAILED = 1
KERNEL_DIED = 138


def _is_clean_exit(output: dict[str, Any]) -> bool:
    return bool(output["ename"] == "SystemExit" and output["evalue"] in ("", "0"))


def _name(cell: dict[str, Any]) -> str:
    return f"cell In [{cell.get('execution_count') or ' '}]"


class Execution:
    """One run of a notebook in a kernel that is already starting."""

    def __init__(self, notebook: Notebook, process: KernelProcess, job: dict[str, Any]) -> None:
        self._notebook = notebook
        self._process = process
        self._client = KernelClient(process)
        self._outputs = Outputs(job["max_output_bytes"])
        self._cell_timeout: float | None = job["cell_timeout"]
        self._cell_started = 0.0
        self._count = 0
        self._is_saved = False
        self._is_terminated = False

    def terminate(self) -> None:
        """Stop at the next opportunity. Safe to call from a signal handler."""
        self._is_terminated = True

    def set_parameters(self, parameters: dict[str, Any], language: str) -> None:
        """Inject the parameters, unless the notebook would run with other values than the given ones."""
        if language.lower() != "python":
            raise NotebookError(f"Parameters can be passed only to Python kernels; this one runs {language}.")

        code = "\n".join(self._notebook.own_sources())
        index = self._notebook.find("parameters")
        if index is None:
            if overwritten := [name for name in parameters if is_overwritten(name, code)]:
                raise NotebookError(
                    f"The notebook would overwrite the parameter '{overwritten[0]}'. "
                    "Add the tag 'parameters' to the cell that sets its default."
                )
        else:
            declared = assigned_names(self._notebook.cells[index]["source"])
            for name in (name for name in parameters if name not in declared):
                problem = f"unknown parameter '{name}'; the notebook declares {', '.join(sorted(declared)) or 'none'}."
                # It may be a misspelling of one that would keep its default.
                if declared - set(parameters) and not is_mentioned(name, code):
                    raise NotebookError(f"Got the {problem} Correct its name, or add it to the 'parameters' cell.")
                warn(problem)
        self._notebook.inject(to_source(parameters), parameters)

    def run(self) -> tuple[int, str]:
        """Run and save the notebook. Return the exit code, and the error if it is not 0."""
        self._notebook.reset()
        start_clock(self._notebook.record)
        self._notebook.save()
        try:
            return self._run_cells()
        finally:
            stop_clock(self._notebook.record)
            self._notebook.save()

    def _run_cells(self) -> tuple[int, str]:
        try:
            self._notebook.metadata["language_info"] = self._client.wait_until_ready()["language_info"]
        except KernelDiedError as error:
            return FAILED, f"The kernel did not start: {error}. Is ipykernel installed?\n{self._process.last_log()}"

        for index, cell in enumerate(self._notebook.cells):
            try:
                if not self._run_cell(cell):
                    break
            except KernelDiedError as error:
                self._notebook.mark_failure(index)
                return KERNEL_DIED, f"The kernel died in {_name(cell)}: {error}.\n{self._process.last_log()}"
            except NotebookError as error:
                self._notebook.mark_failure(index)
                return FAILED, f"The notebook stopped in {_name(cell)}: {error}"

        self._notebook.save_if_due()
        if not self._client.shut_down():
            warn("the kernel did not exit after the last cell, and was killed. Is a thread still running?")
        return self._find_outcome()

    def _run_cell(self, cell: dict[str, Any]) -> bool:
        """Return whether the following cells are to run."""
        record, tags = cell["metadata"]["papermill"], cell["metadata"]["tags"]
        start_clock(record)
        record.update(status="running", exception=False)

        continues = False
        try:
            is_skipped = cell["cell_type"] != "code" or not cell["source"].strip() or "skip-execution" in tags
            continues = is_skipped or self._execute(cell) or "raises-exception" in tags
        finally:
            stop_clock(record)
            record.update(status="completed" if continues else "failed", exception=not continues)
            if not continues:
                self._notebook.record["exception"] = True
        return continues

    def _execute(self, cell: dict[str, Any]) -> bool:
        # A kernel that dies at once does not send the cell's number.
        self._count += 1
        cell["execution_count"] = self._count
        self._outputs.begin(cell)
        self._cell_started = time.monotonic()
        self._is_saved = False
        return bool(self._client.execute(cell["source"], self._on_output, self._on_wait)["status"] == "ok")

    def _on_output(self, message: Message) -> None:
        self._outputs.handle(message)
        self._is_saved = False

    def _on_wait(self) -> None:
        if self._is_terminated:
            raise NotebookError("the task was cancelled or reached a limit.")
        if self._cell_timeout is not None and time.monotonic() - self._cell_started > self._cell_timeout:
            raise NotebookError(f"the cell ran longer than its timeout of {self._cell_timeout:g} seconds.")

        # The file is all that remains if this process is killed.
        self._is_saved = self._is_saved or self._notebook.save_if_due()

    def _find_outcome(self) -> tuple[int, str]:
        for index, cell in reversed(list(enumerate(self._notebook.cells))):
            errors = [output for output in cell.get("outputs", []) if output["output_type"] == "error"]
            failure = next((error for error in errors if not _is_clean_exit(error)), None)
            if failure is not None:
                self._notebook.mark_failure(index)
                detail = f": {failure['evalue']}" if failure["evalue"] else ""
                return FAILED, f"The notebook failed in {_name(cell)} with {failure['ename']}{detail}"

            if not errors and cell["metadata"]["papermill"]["exception"]:
                self._notebook.mark_failure(index)
                return FAILED, f"The notebook failed in {_name(cell)}."
        return 0, ""
