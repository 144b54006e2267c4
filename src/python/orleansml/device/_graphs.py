"""Runs a job's graphs in ONNX Runtime."""

import hashlib
from collections.abc import Callable, Iterable, Iterator, Sequence
from pathlib import Path

from .._transport import Json
from ._examples import ExampleEncoder, Examples
from ._interruption import Interruption
from ._provider import Provider
from ._sessions import Sessions
from ._training import Tensors

_MAX_FEATURE_BYTES = 256 << 20


class Graphs:
    def __init__(
        self, manifest: Json, path_of: Callable[[Json], Path], threads: int | None, provider: Provider
    ) -> None:
        self.manifest = manifest
        self.encoder = ExampleEncoder(manifest, path_of)
        self.sessions = Sessions(lambda graph: path_of(manifest[graph]), threads, provider)
        self._features: dict[bytes, Tensors] = {}

    def load(self, graph: str) -> None:
        """Declines if the runtime cannot load the graph, or the frozen encoder before it."""
        if self.manifest.get("features"):
            self.sessions.inputs_of("features")
        self.sessions.inputs_of(graph)

    def run(
        self, graph: str, weights: Tensors, examples: Examples, indices: Iterable[int], interruption: Interruption
    ) -> Iterator[tuple[list[int], Tensors]]:
        """Yields the outputs for each part of a batch, with the part's positions in the batch."""
        positions = [int(index) for index in indices]
        rows = [self.encoder.encode(examples[index], index, with_targets=graph != "inference") for index in positions]
        if graph != "inference":
            self.encoder.pad(rows, positions)
        if self.manifest.get("features"):
            self._add_features(rows, interruption)
        return self._run(graph, weights, rows, interruption)

    def _add_features(self, rows: list[Tensors], interruption: Interruption) -> None:
        """Features are cached by content, so that the app may change its examples at any time."""
        names = self.sessions.inputs_of("features")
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
        inputs = self.sessions.inputs_of(graph)
        for part, feed in self.encoder.batch(rows, [name for name in inputs if name not in weights]):
            feed |= {name: weights[name] for name in inputs if name in weights}
            yield part, self.sessions.run(graph, feed, interruption)


def _digest(row: Tensors, names: list[str]) -> bytes:
    digest = hashlib.sha256()
    for value in (row[name] for name in names):
        digest.update(repr(value.shape).encode())
        digest.update(repr(value.tolist()).encode() if value.dtype.kind == "O" else value.tobytes())
    return digest.digest()
