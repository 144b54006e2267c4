"""The part of the Jupyter messaging protocol (version 5) that running a notebook needs."""

from __future__ import annotations

import hmac
import json
import os
import time
from collections.abc import Callable
from datetime import datetime, timezone
from typing import Any, NamedTuple

import zmq
from kernel_process import KernelProcess, NotebookError

_DELIMITER = b"<IDS|MSG>"
_POLL_MILLISECONDS = 100
_START_SECONDS = 120
_SHUTDOWN_SECONDS = 30


class KernelDiedError(NotebookError):
    """The kernel's process ended unexpectedly."""


class Message(NamedTuple):
    """A message from the kernel, with the ID of the request that caused it."""

    kind: str
    request: str | None
    content: dict[str, Any]


class KernelClient:
    """Sends requests to a kernel and notices its death while waiting for the replies."""

    def __init__(self, process: KernelProcess) -> None:
        self._process = process
        self._session = os.urandom(16).hex()
        self._context = zmq.Context()
        self._shell = self._connect(zmq.DEALER, "shell")
        self._iopub = self._connect(zmq.SUB, "iopub")
        self._iopub.subscribe(b"")

        self._poller = zmq.Poller()
        for source in (self._shell, self._iopub, process.log_pipe):
            self._poller.register(source, zmq.POLLIN)

    def wait_until_ready(self) -> dict[str, Any]:
        """Return the kernel's description once its outputs reach this client."""
        deadline = time.monotonic() + _START_SECONDS
        info: dict[str, Any] | None = None
        is_subscribed = False

        self._send("kernel_info_request", {})
        while info is None or not is_subscribed:
            if time.monotonic() > deadline:
                raise NotebookError(f"The kernel did not start within {_START_SECONDS} seconds.")

            message = self._receive()
            if message is None:
                # Outputs published before the subscription arrived are lost, so provoke another one.
                if info is not None:
                    self._send("kernel_info_request", {})
            elif message.kind == "kernel_info_reply":
                info = message.content
            else:
                is_subscribed = True
        return info

    def execute(self, code: str, on_output: Callable[[Message], None], on_wait: Callable[[], None]) -> dict[str, Any]:
        """Run code and return the kernel's reply. `on_wait` is called several times a second, and may raise."""
        options = {"silent": False, "store_history": True, "allow_stdin": False, "stop_on_error": False}
        request = self._send("execute_request", {"code": code, "user_expressions": {}, **options})
        reply: dict[str, Any] | None = None
        is_idle = False

        while reply is None or not is_idle:
            on_wait()
            message = self._receive()
            if message is None or message.request != request:
                continue

            if message.kind == "execute_reply":
                reply = message.content
            elif message.kind == "status":
                is_idle = is_idle or message.content["execution_state"] == "idle"
            else:
                on_output(message)
        return reply

    def shut_down(self) -> bool:
        """Let the kernel exit normally, so that it closes its files and ends its MLflow run. Return whether it did."""
        # On the control channel, this request races with ipykernel's exit, which then hangs for ten seconds.
        self._send("shutdown_request", {"restart": False})
        deadline = time.monotonic() + _SHUTDOWN_SECONDS
        while self._process.describe_exit() is None:
            if time.monotonic() > deadline:
                return False
            self._process.read_log()
            time.sleep(0.005)
        return True

    def _connect(self, kind: int, channel: str) -> zmq.Socket[bytes]:
        socket: zmq.Socket[bytes] = self._context.socket(kind)
        socket.setsockopt(zmq.LINGER, 0)
        socket.setsockopt(zmq.RECONNECT_IVL, 10)
        # With a bounded queue, the kernel would silently drop outputs.
        socket.setsockopt(zmq.RCVHWM, 0)
        socket.connect(self._process.address(channel))
        return socket

    def _send(self, kind: str, content: dict[str, Any]) -> str:
        request = os.urandom(16).hex()
        header = {
            "msg_id": request,
            "msg_type": kind,
            "session": self._session,
            "username": "oml",
            "date": datetime.now(timezone.utc).isoformat(),
            "version": "5.3",
        }
        frames = [json.dumps(header).encode(), b"{}", b"{}", json.dumps(content).encode()]
        signature = hmac.new(self._process.key.encode(), b"".join(frames), "sha256").hexdigest()
        self._shell.send_multipart([_DELIMITER, signature.encode(), *frames])
        return request

    def _receive(self) -> Message | None:
        ready = dict(self._poller.poll(_POLL_MILLISECONDS))
        if self._process.log_pipe in ready and not self._process.read_log():
            self._poller.unregister(self._process.log_pipe)

        for socket in (self._iopub, self._shell):
            if socket in ready:
                frames = socket.recv_multipart()
                first = frames.index(_DELIMITER) + 2
                header, parent, _, content = (
                    json.loads(frame.decode(errors="replace"), parse_constant=str)
                    for frame in frames[first : first + 4]
                )
                return Message(header["msg_type"], (parent or {}).get("msg_id"), content)

        reason = self._process.describe_exit()
        if reason is not None:
            raise KernelDiedError(reason)
        return None
