"""Finds the axes along which a module accepts sequences of any length, and checks that its export does too."""

from collections.abc import Sequence
from typing import Any

import numpy as np
import torch

from .torch_export import Axes, Call, Exported

Shapes = dict[str, list[int | None]]
"""The shape of one row of each output, with None for a size that varies."""

# A graph that was traced for one length is far off at another, so rounding errors need not be bounded tightly.
_TOLERANCE = 5e-3


def find_sequences(call: Call, example: Sequence[Any]) -> list[Axes]:
    """Returns the groups of axes that can be resized together, such as the second axes of tokens and their mask."""
    groups: dict[tuple[int, int], list[tuple[int, int]]] = {}
    for position, tensor in enumerate(example):
        # Images keep their size, which tells the cluster how to decode them.
        for axis in range(1, tensor.ndim if tensor.ndim <= 3 else 0):
            groups.setdefault((axis, tensor.shape[axis]), []).append((position, axis))

    return [
        group
        for (_, size), group in groups.items()
        if size > 1 and any(_try(call, _resize(example, group, length)) for length in (size - 1, 2 * size))
    ]


def measure(call: Call, example: Sequence[Any], sequences: list[Axes], exported: Exported) -> Shapes | None:
    """Returns the output shapes; None if the graph differs from the module at a length that the module accepts."""
    from .._onnx_runtime import onnxruntime

    options = onnxruntime.SessionOptions()
    options.log_severity_level = 4
    session = onnxruntime.InferenceSession(exported.model.SerializeToString(), options, ["CPUExecutionProvider"])
    names = [value.name for value in exported.model.graph.input]
    shapes: Shapes = {name: list(tensor.shape[1:]) for name, tensor in _try(call, example).items()}

    for group in sequences:
        size = next(example[position].shape[axis] for position, axis in group)
        for length in {1, size - 1, size + 1, 2 * size, *exported.untraced_lengths}:
            tensors = _resize(example, group, length)
            if not (expected := _try(call, tensors)):
                continue

            try:
                actual = session.run(None, {name: tensor.numpy() for name, tensor in zip(names, tensors, strict=True)})
            except Exception:  # noqa: BLE001 (ONNX Runtime's exceptions have no common base class)
                return None
            if list(expected) != list(shapes) or not all(map(_is_close, expected.values(), actual)):
                return None

            for name, tensor in expected.items():
                shapes[name] = [a if a == b else None for a, b in zip(shapes[name], tensor.shape[1:], strict=False)]
    return shapes


def _resize(example: Sequence[Any], group: Axes, length: int) -> list[Any]:
    tensors = list(example)
    for position, axis in group:
        tensors[position] = tensors[position].index_select(axis, torch.arange(length) % tensors[position].shape[axis])
    return tensors


def _try(call: Call, tensors: Sequence[Any]) -> dict[str, Any]:
    """Returns the module's outputs; none if it rejects the inputs."""
    try:
        with torch.no_grad():
            return call.named(*tensors)
    except Exception:  # noqa: BLE001 (a module rejects a shape with any exception)
        return {}


def _is_close(expected: Any, actual: Any) -> bool:
    values = expected.double().numpy()
    largest = np.abs(values[np.isfinite(values)]).max(initial=0)
    return values.shape == actual.shape and np.allclose(actual, values, 0, _TOLERANCE * largest, equal_nan=True)
