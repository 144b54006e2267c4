"""The progress of a task, which lets a later wake-up continue it."""

import json
import time

import numpy as np
from safetensors import SafetensorError
from safetensors.numpy import load, save

from .._transport import Json
from ._store import Store

_ENTRY = "checkpoint"
_PROGRESS = "/progress"
# The system may end an app without notice.
_SAVE_SECONDS = 5.0


class Checkpoint:
    """Without a store, it only holds the progress of the current call."""

    def __init__(self, store: Store | None = None, task: str = "") -> None:
        self.progress: Json = {"task": task}
        self.weights: dict[str, np.ndarray] = {}
        self.is_resumed = False
        self._store = store
        self._saved_at = time.monotonic()

        if store is not None and store.has(_ENTRY):
            self._resume(store.read(_ENTRY))

    def save(self) -> None:
        if self._store is not None:
            progress = np.frombuffer(json.dumps(self.progress).encode(), np.uint8)
            self._store.write(_ENTRY, save(self.weights | {_PROGRESS: progress}))
        self._saved_at = time.monotonic()

    def save_if_due(self) -> None:
        if time.monotonic() - self._saved_at >= _SAVE_SECONDS:
            self.save()

    def _resume(self, saved: bytes) -> None:
        try:
            weights = load(saved)
            progress = json.loads(weights.pop(_PROGRESS).tobytes())
        except (SafetensorError, ValueError):
            # A damaged checkpoint costs only its progress.
            return

        if progress["task"] == self.progress["task"]:
            self.progress = progress
            self.weights = weights
            self.is_resumed = True
