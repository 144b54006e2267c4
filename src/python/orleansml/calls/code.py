import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, TypedDict, Unpack

from .. import _code_folder
from .._bodies import Body, given, listed
from .._transport import api
from ..code_task import EXECUTED_NOTEBOOK, CodeTask
from ..errors import InvalidInputError
from .tasks import TaskCalls


class CodeOptions(TypedDict, total=False):
    """The options that scripts and notebooks share. Durations and sizes are text such as `90s` and `4GiB`."""

    entry: str
    datasets: str | Sequence[str] | Mapping[str, str]
    split_column: str
    environment: str
    accelerator: str
    labels: Mapping[str, str]
    timeout: str
    memory: str
    retries: int
    task_id: str
    priority: int


class CodeCalls(TaskCalls):
    def run_script(
        self,
        path: str | os.PathLike[str],
        args: Sequence[object] = (),
        *,
        parameters: Mapping[str, Any] | None = None,
        workers: int | None = None,
        wait: bool = True,
        progress: bool | None = None,
        **options: Unpack[CodeOptions],
    ) -> CodeTask:
        """Runs a Python script, a C# program or a folder on the cluster, and prints its output.

        Each of the `parameters` follows `args` as `--NAME VALUE`. Raises TaskFailedError if the script fails.
        """
        if isinstance(args, str):
            raise InvalidInputError(f"args: expected a list such as ['--epochs', 10], got the string {args!r}.")

        keys = given(args=[str(argument) for argument in args] or None, parameters=parameters, workers=workers)
        task = self._submit_code("script", Path(path), {**keys, **options})
        return task.wait(progress=progress) if wait else task

    def run_notebook(
        self,
        path: str | os.PathLike[str],
        parameters: Mapping[str, Any] | None = None,
        *,
        output: str | os.PathLike[str] | None = None,
        kernel: str | None = None,
        cell_timeout: str | None = None,
        wait: bool = True,
        progress: bool | None = None,
        **options: Unpack[CodeOptions],
    ) -> CodeTask:
        """Runs a Jupyter notebook on the cluster, and prints its outputs.

        The `parameters` override the variables of the cell tagged `parameters`. The executed notebook is saved as
        `output`, even if a cell fails and TaskFailedError is raised.
        """
        if output is not None and not wait:
            raise InvalidInputError(f"output needs wait=True. Call download({EXECUTED_NOTEBOOK!r}) on the task later.")
        if output is not None and not Path(output).parent.is_dir():
            raise InvalidInputError(f"output: the folder {Path(output).parent} does not exist.")
        if Path(path).is_dir() and "entry" not in options:
            raise InvalidInputError(f"{path} is a folder. Use entry= to choose the notebook to run.")

        keys = given(parameters=parameters, kernel=kernel, cell_timeout=cell_timeout)
        task = self._submit_code("notebook", Path(path), {**keys, **options})
        try:
            return task.wait(progress=progress) if wait else task
        finally:
            if output is not None and task.done and EXECUTED_NOTEBOOK in task.files:
                task.download(EXECUTED_NOTEBOOK, output)

    def upload_code(self, path: str | os.PathLike[str]) -> str:
        """Uploads a file or folder, and returns the ID to use as `code` in a task, flow or search."""
        source = Path(path)
        is_folder = source.is_dir()
        body = Body("application/octet-stream", [_code_folder.pack(source) if is_folder else source.read_bytes()])
        return str(self._transport.send("POST", api("code"), body, name=None if is_folder else source.name)["code"])

    def _submit_code(self, kind: str, path: Path, keys: dict[str, Any]) -> CodeTask:
        task_id, priority = keys.pop("task_id", None), keys.pop("priority", None)
        entry = keys.pop("entry", None) or _code_folder.find_entry(path)
        if isinstance(keys.get("datasets"), str):
            keys["datasets"] = listed(keys["datasets"])

        document = given(code=self.upload_code(path), entry=entry, **keys)
        return CodeTask(self._transport, self._submit(kind, document, task_id, priority=priority))
