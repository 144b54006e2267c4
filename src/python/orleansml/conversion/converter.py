"""Turns a model and a sample into an ONNX file, with the predictions that it must reproduce."""

import sys
import warnings
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

import numpy as np
import pandas as pd
from onnx import helper

from .. import _instances
from ..errors import ConversionError, InvalidInputError, OrleansMlError
from . import libraries
from .graph import BOOL, DOUBLE, INT64, STRING, Graph
from .outputs import Outputs
from .sample import Sample

if TYPE_CHECKING:
    from .torch_step import TrainingCheck

PROBABILITIES = "_probabilities"


@dataclass(frozen=True)
class Converted:
    onnx: bytes
    source: str
    task: str
    labels: list[str]
    missing: list[str]
    """The inputs in which the original accepts missing values."""
    inputs: _instances.Arrays
    expected: _instances.Arrays
    """The original's predictions for `inputs`, by output name."""
    caveats: list[str]
    remarks: list[str]
    training: "TrainingCheck | None"


def convert(
    model: Any, rows: Any, target: str, classes: Sequence[Any] | None, dynamic_length: bool | None = None
) -> Converted:
    library = libraries.library_of(model)
    if dynamic_length and library != "torch":
        raise InvalidInputError(f"dynamic_length: expected a PyTorch module, got {type(model).__name__}.")

    try:
        with warnings.catch_warnings():
            # Exporters warn about their own internals, and encoders about the values that they are probed with.
            warnings.simplefilter("ignore")
            return _convert(model, library, rows, target, classes, dynamic_length)
    except (OrleansMlError, ImportError):
        raise
    except Exception as error:
        raise ConversionError(f"This {type(model).__name__} cannot be converted to ONNX: {error}") from error


def _convert(
    model: Any, library: str, rows: Any, target: str, classes: Sequence[Any] | None, dynamic_length: bool | None
) -> Converted:
    graph, training = Graph(), None
    if library == "torch":
        from . import torch_models

        rows, is_dynamic = torch_models.prepare(model, rows, dynamic_length)
        sample = Sample(rows)
        reserved = [target, target + PROBABILITIES]
        outputs, original, training = torch_models.convert(model, sample, graph, classes, reserved, is_dynamic)
    else:
        sample = Sample(rows, _training_columns(model))
        outputs, original = _convert_estimator(model, sample, graph)

    expected = _declare_values(graph, outputs, original, target, _instances.count_rows(sample.arrays))
    labels = _labels(outputs, classes)
    if labels is not None:
        expected = _declare_classes(graph, outputs, original, target, labels)

    onnx_model = graph.build()
    inputs = {tensor.name: sample.arrays[tensor.name] for tensor in onnx_model.graph.input}
    if clashes := sorted(set(expected) & set(sample.arrays)):
        raise InvalidInputError(f"The output {clashes[0]!r} is also an input. Remove that column, or change target=.")

    return Converted(
        onnx_model.SerializeToString(),
        f"{library} {getattr(sys.modules[library], '__version__', '')} {type(model).__name__}",
        _task(labels, expected),
        [] if labels is None else [str(label).lower() if isinstance(label, bool) else str(label) for label in labels],
        [] if library == "torch" else _accepting_missing(model, sample, list(inputs)),
        inputs,
        expected,
        list(dict.fromkeys(graph.caveats)),
        list(dict.fromkeys(graph.remarks)),
        training,
    )


def _training_columns(model: Any) -> Sequence[str] | None:
    try:
        return libraries.training_columns(model)
    except (AttributeError, ValueError):
        # The model is not fitted, which its first prediction reports in its library's words.
        return None


def _convert_estimator(model: Any, sample: Sample, graph: Graph) -> tuple[Outputs[str], Outputs[Any]]:
    table = sample.declare(graph)
    try:
        prediction, probabilities = libraries.predict(model, sample.original)
    except Exception as error:
        raise InvalidInputError(f"The model itself cannot score the sample: {error}") from error

    if libraries.is_booster(model):
        outputs = libraries.convert_booster(model, table)
    else:
        from . import estimators

        outputs = estimators.convert(model, table)
    return outputs, libraries.expected_outputs(model, sample.original, prediction, probabilities, outputs)


def _labels(outputs: Outputs[str], names: Sequence[Any] | None) -> list[Any] | None:
    """Returns the class labels as booleans, integers or strings."""
    if outputs.classes is None:
        if names is not None:
            raise InvalidInputError("classes: the model is not a classifier.")
        return None

    labels = np.asarray(list(outputs.classes if names is None else names))
    if len(set(labels.tolist())) != len(outputs.classes) or len(labels) != len(outputs.classes):
        raise InvalidInputError(f"classes: expected {len(outputs.classes)} different labels, got {labels.tolist()}.")
    if labels.dtype.kind == "f" and (labels == labels.round()).all():
        labels = labels.astype(int)
    return list((labels if labels.dtype.kind in "biu" else labels.astype(str)).tolist())


def _declare_classes(
    graph: Graph, outputs: Outputs[str], original: Outputs[Any], target: str, labels: list[Any]
) -> _instances.Arrays:
    assert outputs.class_index is not None
    dtype = {bool: BOOL, int: INT64, str: STRING}[type(labels[0])]
    graph.output(target, graph.op("Gather", graph.constant(labels, dtype), outputs.class_index), dtype, [])
    expected = {target: np.array(labels, object)[original.class_index]}

    if outputs.probabilities is not None:
        graph.output(target + PROBABILITIES, outputs.probabilities, DOUBLE, [len(labels)])
    if original.probabilities is not None:
        expected[target + PROBABILITIES] = np.asarray(original.probabilities, float)
    return expected


def _declare_values(
    graph: Graph, outputs: Outputs[str], original: Outputs[Any], target: str, rows: int
) -> _instances.Arrays:
    expected = {}
    for name, tensor in outputs.values.items():
        values = original.values[name]
        if values.shape[:1] != (rows,):
            raise ConversionError(f"Expected an output for each of the {rows} rows, got the shape {values.shape}.")

        # One number per row is always a double, so that another kind of regressor can replace this one.
        is_scalar = values.size == rows and values.dtype.kind == "f"
        dtype = DOUBLE if is_scalar else int(helper.np_dtype_to_tensor_dtype(values.dtype))
        shape = [] if values.size == rows else outputs.shapes.get(name, list(values.shape[1:]))
        graph.output(name or target, tensor, dtype, shape)
        expected[name or target] = values
    return expected


def _task(labels: list[Any] | None, expected: _instances.Arrays) -> str:
    if labels is not None:
        return "classification"
    first, *others = expected.values()
    return "regression" if not others and first.dtype.kind == "f" and first.size == len(first) else "unknown"


def _accepting_missing(model: Any, sample: Sample, inputs: list[str]) -> list[str]:
    def accepts(names: list[str]) -> bool:
        try:
            prediction, _ = libraries.predict(model, sample.with_missing(names))
        except Exception:  # noqa: BLE001 (each library rejects missing values with its own exception)
            return False
        return not pd.isna(np.asarray(prediction)).any()

    # The cluster treats an empty string as missing, and the graph itself handles or rejects it.
    texts = [name for name in inputs if sample.arrays[name].dtype.kind in "OU"]
    numbers = [name for name in inputs if sample.arrays[name].dtype.kind in "fiu"]
    if not numbers or accepts(numbers):
        return texts + numbers
    return texts + [name for name in numbers if pd.isna(sample.arrays[name]).any() or accepts([name])]
