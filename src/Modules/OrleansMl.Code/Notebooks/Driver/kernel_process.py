"""Finds and starts a Jupyter kernel. Imports little, because the kernel's start is most of a short notebook's time."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from typing import Any

CHANNELS = ("shell", "iopub", "stdin", "control", "hb")
DEFAULT_KERNEL = "python3"

# A Unix socket's path has at most 107 bytes.
_MAX_TEMPORARY_PATH = 70
_KEPT_LOG_BYTES = 2_000

# Starts ipykernel without loading its debugger, which nothing can attach to here, and without collecting garbage among
# the modules that it imports. The notebook may still import debugpy.
_LAUNCH_QUICKLY = """
import gc, sys
gc.disable()
if sys.path[0] == '':
    del sys.path[0]
sys.modules['debugpy'] = None
try:
    import ipykernel.debugger
except ImportError:
    pass
del sys.modules['debugpy']
sys.argv[0] = 'ipykernel_launcher.py'
from ipykernel.kernelapp import launch_new_instance
gc.freeze()
gc.enable()
launch_new_instance()
"""


class NotebookError(Exception):
    """The notebook cannot be run, or cannot continue. The message is shown to the user."""


def _kernel_folders() -> list[str]:
    roots = [
        *os.environ.get("JUPYTER_PATH", "").split(os.pathsep),
        os.path.join(sys.prefix, "share", "jupyter"),
        os.environ.get("JUPYTER_DATA_DIR") or os.path.expanduser("~/.local/share/jupyter"),
        "/usr/local/share/jupyter",
        "/usr/share/jupyter",
    ]
    return [os.path.join(root, "kernels") for root in roots if root]


def find_kernel(name: str) -> dict[str, Any]:
    """Return the specification of an installed kernel."""
    installed: dict[str, str] = {}
    for folder in filter(os.path.isdir, _kernel_folders()):
        for entry in os.listdir(folder):
            if os.path.isfile(os.path.join(folder, entry, "kernel.json")):
                installed.setdefault(entry.lower(), os.path.join(folder, entry))

    if name.lower() in installed:
        with open(os.path.join(installed[name.lower()], "kernel.json"), encoding="utf-8") as file:
            return {**json.load(file), "resource_dir": installed[name.lower()]}

    if name in (DEFAULT_KERNEL, "python"):
        return {
            "argv": ["python", "-m", "ipykernel_launcher", "-f", "{connection_file}"],
            "display_name": "Python 3",
            "language": "python",
        }

    raise NotebookError(
        f"The kernel '{name}' is not installed in this environment. "
        f"Choose one of {', '.join(sorted({*installed, DEFAULT_KERNEL}))} with --kernel, or use another environment."
    )


def _command(spec: dict[str, Any], connection_file: str) -> list[str]:
    command: list[str] = [
        word.replace("{connection_file}", connection_file)
        .replace("{resource_dir}", spec.get("resource_dir", ""))
        .replace("{prefix}", sys.prefix)
        for word in spec["argv"]
    ]
    if command[0] in ("python", "python3", f"python3.{sys.version_info.minor}"):
        command[0] = sys.executable

    if "ipykernel_launcher" in command:
        module = command.index("ipykernel_launcher")
        command[module - 1 : module + 1] = ["-c", _LAUNCH_QUICKLY]
        command.append("--HistoryManager.hist_file=:memory:")
        # Only the debugger needs this option, which slows Python's start.
        command = [word for word in command if word != "-Xfrozen_modules=off"]
    return command


class KernelProcess:
    """A running kernel that listens on Unix sockets in a folder that only its owner can enter."""

    def __init__(self, spec: dict[str, Any]) -> None:
        root = os.environ.get("TMPDIR", "/tmp")
        if len(os.fsencode(root)) > _MAX_TEMPORARY_PATH:
            root = "/tmp"
        self._folder = os.path.join(root, f"oml-kernel-{os.urandom(6).hex()}")
        os.mkdir(self._folder, 0o700)

        self.key = os.urandom(32).hex()
        connection_file = os.path.join(self._folder, "connection.json")
        with open(connection_file, "w", encoding="utf-8") as file:
            ports = {f"{channel}_port": number for number, channel in enumerate(CHANNELS, 1)}
            address = {"transport": "ipc", "ip": os.path.join(self._folder, "k")}
            json.dump({**address, **ports, "key": self.key, "signature_scheme": "hmac-sha256"}, file)

        variables = {name: os.path.expandvars(value) for name, value in spec.get("env", {}).items()}
        self._log = b""
        self.log_pipe, writing_end = os.pipe()
        os.set_blocking(self.log_pipe, False)
        try:
            self._process = subprocess.Popen(
                _command(spec, connection_file),
                stdin=subprocess.DEVNULL,
                stdout=writing_end,
                stderr=writing_end,
                env={**os.environ, **variables, "JPY_PARENT_PID": str(os.getpid())},
            )
        except OSError as error:
            raise NotebookError(f"The kernel's program '{spec['argv'][0]}' cannot be started: {error}") from error
        finally:
            os.close(writing_end)

    def address(self, channel: str) -> str:
        """Return the ZeroMQ address of a channel."""
        return f"ipc://{self._folder}/k-{CHANNELS.index(channel) + 1}"

    def read_log(self) -> bool:
        """Keep the end of what the process itself printed. Return False once its output is closed."""
        try:
            data = os.read(self.log_pipe, 1 << 16)
        except BlockingIOError:
            return True
        self._log = (self._log + data)[-_KEPT_LOG_BYTES:]
        return bool(data)

    def describe_exit(self) -> str | None:
        """Return how the process ended, or None while it is running."""
        code = self._process.poll()
        if code is None:
            return None
        if code == -signal.SIGKILL:
            return "it was killed by SIGKILL, which usually means that memory ran out"
        return f"it was ended by signal {-code}" if code < 0 else f"it exited with code {code}"

    def last_log(self) -> str:
        """Return the end of what the process itself printed."""
        self.read_log()
        return self._log.decode(errors="replace").strip()

    def close(self) -> None:
        """Kill the process if it is still running, and remove its sockets."""
        self._process.kill()
        self._process.wait()
        for name in os.listdir(self._folder):
            os.unlink(os.path.join(self._folder, name))
        os.rmdir(self._folder)
