"""Loads a job's graphs into ONNX Runtime, and runs them on the CPU or on the app's provider."""

from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np

from .._onnx_runtime import onnxruntime
from ..errors import InvalidInputError
from ._dropout import disable_dropout
from ._interruption import Declined, Interrupted, Interruption
from ._provider import CPU, Provider, require_finite, zeros_of
from ._training import Tensors

_FATAL_ONLY = 4
_ACCELERATED = ("training", "features")


class Sessions:
    def __init__(self, path_of: Callable[[str], Path], threads: int | None, provider: Provider) -> None:
        self._path_of = path_of
        self._threads = threads
        self._provider = provider
        self._open: dict[str, tuple[bool, Any]] = {}
        """Each graph's session, and whether it is the provider's."""
        self._inputs: dict[str, list[str]] = {}
        self._unchecked: dict[str, set[str]] = {}
        """For each graph that passed its check, the outputs that have only been zero."""

    def inputs_of(self, graph: str) -> list[str]:
        """Declines if the runtime cannot load the graph."""
        if graph not in self._inputs:
            self._inputs[graph] = [tensor.name for tensor in self._load(graph, accelerated=False).get_inputs()]
        return self._inputs[graph]

    def run(self, graph: str, feed: Tensors, interruption: Interruption) -> Tensors:
        if not (self._provider.is_usable and graph in _ACCELERATED):
            return self._run_on_cpu(graph, feed, interruption)

        try:
            return self._run_on_provider(graph, feed, interruption)
        except Interrupted:
            raise
        except Exception as error:  # noqa: BLE001 (the runtime's errors have no common base class)
            # If the CPU fails too, the examples are at fault, and the provider stays.
            outputs = self._run_on_cpu(graph, feed, interruption)
            self._provider.fall_back(error)
            self._open = {graph: self._open[graph]}
            return outputs

    def _run_on_cpu(self, graph: str, feed: Tensors, interruption: Interruption) -> Tensors:
        session = self._load(graph, accelerated=False)
        try:
            return _execute(session, feed, interruption)
        except Interrupted:
            raise
        except Exception as error:
            raise InvalidInputError(f"The {graph} graph failed on this device's examples: {error}") from error

    def _run_on_provider(self, graph: str, feed: Tensors, interruption: Interruption) -> Tensors:
        if graph not in self._unchecked:
            self._unchecked[graph] = self._check(graph, feed, interruption)

        outputs = require_finite(_execute(self._load(graph, accelerated=True), feed, interruption))
        # A new adapter's first matrix has no gradient until the second step, so the first check says nothing about it.
        if started := {name for name in self._unchecked[graph] if outputs[name].any()}:
            self._check(graph, feed, interruption)
            self._unchecked[graph] -= started
        return outputs

    def _check(self, graph: str, feed: Tensors, interruption: Interruption) -> set[str]:
        """Compares one run with the CPU's, with one session at a time. Returns the outputs that were zero."""
        self._close(graph)
        path = self._path_of(graph)
        model = disable_dropout(path.read_bytes())

        def options() -> Any:
            created = self._options()
            created.add_session_config_entry("session.model_external_initializers_file_folder_path", str(path.parent))
            return created

        expected = _execute(onnxruntime.InferenceSession(model, options(), [CPU]), feed, interruption)
        self._provider.approve(expected, _execute(self._provider.open(model, options()), feed, interruption))
        return zeros_of(expected)

    def _load(self, graph: str, accelerated: bool) -> Any:
        if graph in self._open and self._open[graph][0] == accelerated:
            return self._open[graph][1]

        self._close(graph)
        path = str(self._path_of(graph))
        if accelerated:
            session = self._provider.open(path, self._options())
        else:
            try:
                session = onnxruntime.InferenceSession(path, self._options(), [CPU])
            except Exception as error:
                version = onnxruntime.__version__
                raise Declined(f"ONNX Runtime {version} cannot load the {graph} graph: {error}") from error
        self._open[graph] = accelerated, session
        return session

    def _close(self, graph: str) -> None:
        """Makes room for a graph. Each session holds a copy of the frozen weights, except for those of the encoder."""
        self._open = {name: each for name, each in self._open.items() if (name == "features") != (graph == "features")}

    def _options(self) -> Any:
        options = onnxruntime.SessionOptions()
        options.intra_op_num_threads = self._threads or 0
        options.log_severity_level = _FATAL_ONLY
        # Memory patterns nearly double the peak, which the job's estimate does not allow for.
        options.enable_mem_pattern = False
        return options


def _execute(session: Any, feed: Tensors, interruption: Interruption) -> Tensors:
    names, options = [tensor.name for tensor in session.get_outputs()], onnxruntime.RunOptions()
    values = interruption.run(
        partial(session.run, names, feed, options), abort=partial(setattr, options, "terminate", True)
    )
    return dict(zip(names, map(np.asarray, values), strict=True))
