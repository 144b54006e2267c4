"""Runs the notebook that a job file describes: `python run_notebook.py JOB`.

It needs only pyzmq, which ipykernel depends on. Importing jupyter_client and nbformat would take as long as the kernel.
"""

from __future__ import annotations

import json
import signal
import sys
from typing import Any

from kernel_process import DEFAULT_KERNEL, KernelProcess, NotebookError, find_kernel
from notebook_file import Notebook


def run(job: dict[str, Any]) -> tuple[int, str]:
    """Return the exit code, and the error if it is not 0."""
    notebook = Notebook(job["notebook"], job["output"])
    name = job["kernel"] or (notebook.metadata.get("kernelspec") or {}).get("name") or DEFAULT_KERNEL
    spec = find_kernel(name)
    language = spec.get("language", "python")
    if job["kernel"] or not notebook.metadata.get("kernelspec"):
        display_name = spec.get("display_name", name)
        notebook.metadata["kernelspec"] = {"name": name, "display_name": display_name, "language": language}

    process = KernelProcess(spec)
    try:
        # Imported while the kernel starts.
        from notebook_execution import Execution

        execution = Execution(notebook, process, job)
        signal.signal(signal.SIGTERM, lambda *_: execution.terminate())
        if job["parameters"]:
            execution.set_parameters(job["parameters"], language)
        return execution.run()
    except ModuleNotFoundError as error:
        raise NotebookError(
            f"Notebooks need ipykernel. Install it: {sys.executable} -m pip install ipykernel"
        ) from error
    finally:
        process.close()


def main() -> int:
    """Run the job, and leave the reason for a failure where the silo reads it."""
    with open(sys.argv[1], encoding="utf-8") as file:
        job = json.load(file)

    try:
        code, error = run(job)
    except NotebookError as failure:
        code, error = 1, str(failure)

    if code != 0:
        with open(job["error_file"], "w", encoding="utf-8", errors="replace") as file:
            file.write(error.strip())
    return code


if __name__ == "__main__":
    sys.exit(main())
