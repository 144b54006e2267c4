"""Runs a job's graphs in ONNX Runtime."""

import hashlib
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np

from .._onnx_runtime import onnxruntime
from .._transport import Json
from ..errors import InvalidInputError
from ._examples import ExampleEncoder, Examples
from ._interruption import Declined, Interrupted, Interruption
from ._training import Tensors

_FATAL_ONLY = 4
_MAX_FEATURE_BYTES = 256 << 20


class Graphs:
    def __init__(self, manifest: Json, path_of: Callable[[Json], Path], threads: int | None) -> None:
        self.manifest = manifest
        self._path_of = path_of
        self._threads = threads
        self.encoder = ExampleEncoder(manifest, path_of)
        self._sessions: dict[str, Any] = {}
        self._features: dict[bytes, Tensors] = {}

    def load(self, graph: str) -> Any:
        if graph in self._sessions:
            return self._sessions[graph]

        # Each session holds a copy of the frozen weights.
        if graph != "features":
            self._sessions = {name: session for name, session in self._sessions.items() if name == "features"}

        options = onnxruntime.SessionOptions()
        options.intra_op_num_threads = self._threads or 0
        options.log_severity_level = _FATAL_ONLY
        # Memory patterns nearly double the peak, which the job's estimate does not allow for.
        options.enable_mem_pattern = False
        path = self._path_of(self.manifest[graph])
        try:
            self._sessions[graph] = onnxruntime.InferenceSession(path, options, ["CPUExecutionProvider"])
        except Exception as error:
            raise Declined(f"ONNX Runtime {onnxruntime.__version__} cannot load the {graph} graph: {error}") from error
        return self._sessions[graph]

    def run(
        self, graph: str, weights: Tensors, examples: Examples, indices: Iterable[int], interruption: Interruption
    ) -> Iterator[tuple[list[int], Tensors]]:
        """Yields the outputs for each part of a batch, with the part's positions in the batch."""
        rows = [self.encoder.encode(examples, int(index), with_targets=graph != "inference") for index in indices]
        if self.manifest.get("features"):
            self._add_features(rows, interruption)
        return self._run(graph, weights, rows, interruption)

    def _add_features(self, rows: list[Tensors], interruption: Interruption) -> None:
        """Features are cached by content, so that the app may change its examples at any time."""
        names = [tensor.name for tensor in self.load("features").get_inputs()]
        keys = [_digest(row, names) for row in rows]
        missing = [index for index, key in enumerate(keys) if key not in self._features]
        for row, key in zip(rows, keys, strict=True):
            row.update(self._features.get(key, {}))

        for part, outputs in self._run("features", {}, [rows[index] for index in missing], interruption):
            for position, index in enumerate(missing[each] for each in part):
                features = {name: values[position].copy() for name, values in outputs.items()}
                rows[index].update(features)
                if len(self._features) * sum(value.nbytes for value in features.values()) < _MAX_FEATURE_BYTES:
                    self._features[keys[index]] = features

    def _run(
        self, graph: str, weights: Tensors, rows: Sequence[Tensors], interruption: Interruption
    ) -> Iterator[tuple[list[int], Tensors]]:
        session = self.load(graph)
        inputs = [tensor.name for tensor in session.get_inputs()]
        outputs = [tensor.name for tensor in session.get_outputs()]

        for part, feed in self.encoder.batch(rows, [name for name in inputs if name not in weights]):
            feed |= {name: weights[name] for name in inputs if name in weights}
            options = onnxruntime.RunOptions()
            try:
                values = interruption.run(
                    partial(session.run, outputs, feed, options), abort=partial(setattr, options, "terminate", True)
                )
            except Interrupted:
                raise
            except Exception as error:
                raise InvalidInputError(f"The {graph} graph failed on this device's examples: {error}") from error
            yield part, dict(zip(outputs, map(np.asarray, values), strict=True))


def _digest(row: Tensors, names: list[str]) -> bytes:
    digest = hashlib.sha256()
    for value in (row[name] for name in names):
        digest.update(repr(value.shape).encode())
        digest.update(repr(value.tolist()).encode() if value.dtype.kind == "O" else value.tobytes())
    return digest.digest()
