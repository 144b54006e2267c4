"""PyTorch modules, through `torch.onnx.export`."""

import contextlib
import copy
import inspect
import io
import logging
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import numpy as np
import onnx
import pandas as pd
import torch

from ..errors import ConversionError, InvalidInputError
from .graph import DOUBLE, OPSETS, Graph
from .outputs import Outputs, binary_probabilities, classifier, logit_probabilities
from .sample import Sample


def convert(
    model: Any, sample: Sample, graph: Graph, classes: Sequence[Any] | None
) -> tuple[Outputs[str], Outputs[Any]]:
    """Returns the graph's outputs and the module's own. The caller's module keeps its mode and device."""
    module = copy.deepcopy(model).cpu().eval()
    float_type = next((p.dtype for p in module.parameters() if p.is_floating_point()), torch.float32)
    tensors = _tensors(module, sample, float_type)

    with torch.no_grad():
        expected = _named(module(*tensors.values()))

    if isinstance(sample.original, pd.DataFrame):
        inputs = [sample.declare(graph).matrix(_onnx_type(tensors["input"]))]
    else:
        inputs = [graph.input(name, _onnx_type(tensor), tensor.shape[1:]) for name, tensor in tensors.items()]
    outputs = dict(zip(expected, graph.embed(_export(module, list(tensors.values())), inputs), strict=True))

    if classes is None:
        return Outputs(values=outputs), Outputs(values={name: value.numpy() for name, value in expected.items()})
    return _as_classifier(graph, next(iter(outputs.values())), next(iter(expected.values())).double(), classes)


def _tensors(module: Any, sample: Sample, float_type: Any) -> dict[str, Any]:
    """Returns the arguments of `forward`, in its order."""
    if isinstance(sample.original, pd.DataFrame):
        return {"input": torch.tensor(sample.original.to_numpy(float)).to(float_type)}

    names = list(sample.arrays)
    if isinstance(sample.original, Mapping):
        names = list(inspect.signature(module.forward).parameters)[: len(names)]
        if set(names) != set(sample.arrays):
            raise InvalidInputError(
                f"Expected the sample's keys to be the first parameters of forward, {names}; got {list(sample.arrays)}."
            )

    tensors = {name: torch.tensor(sample.arrays[name]) for name in names}
    return {name: tensor.to(float_type) if tensor.is_floating_point() else tensor for name, tensor in tensors.items()}


def _named(result: Any) -> dict[str, Any]:
    if isinstance(result, Mapping):
        named = {str(name): value for name, value in result.items()}
    elif isinstance(result, tuple | list):
        named = {f"output_{i}": value for i, value in enumerate(result)}
    else:
        named = {"": result}

    if not all(isinstance(value, torch.Tensor) for value in named.values()):
        raise ConversionError("Expected forward to return a tensor, or a flat tuple or dict of tensors.")
    return named


def _export(module: Any, tensors: list[Any]) -> onnx.ModelProto:
    # The exporter would fix the batch size if the example had a single row.
    example = tuple(torch.cat([tensor[:1], tensor[-1:]]) for tensor in tensors)
    names = [f"input_{i}" for i in range(len(example))]

    if isinstance(module, torch.jit.ScriptModule):
        buffer = io.BytesIO()
        axes = {name: {0: "batch"} for name in names}
        options = {"input_names": names, "dynamic_axes": axes, "opset_version": OPSETS[""]}
        torch.onnx.export(module, example, buffer, dynamo=False, **options)
        return onnx.load_from_string(buffer.getvalue())

    batch = torch.export.Dim("batch")
    shapes = tuple({0: batch} for _ in example)
    with _quiet():
        program = torch.onnx.export(
            module, example, dynamo=True, dynamic_shapes=shapes, opset_version=OPSETS[""], verbose=False
        )
    exported: onnx.ModelProto = program.model_proto
    return exported


@contextlib.contextmanager
def _quiet() -> Iterator[None]:
    """The exporter reports its optimizations, and optional packages that it did not find."""
    logger = logging.getLogger("torch.onnx")
    level = logger.level
    logger.setLevel(logging.ERROR)
    try:
        with contextlib.redirect_stdout(io.StringIO()):
            yield
    finally:
        logger.setLevel(level)


def _as_classifier(graph: Graph, tensor: str, scores: Any, classes: Sequence[Any]) -> tuple[Outputs[str], Outputs[Any]]:
    scores = scores.reshape(len(scores), -1)
    width = scores.shape[1]
    if len(classes) != max(width, 2):
        raise InvalidInputError(f"classes: the module returns {width} score(s) per row, got {len(classes)} classes.")
    tensor = graph.reshape(graph.cast(tensor, DOUBLE), -1, width)

    if not _ends_in_probabilities(graph, tensor, scores):
        tensor = logit_probabilities(graph, tensor, width)
        scores = scores.sigmoid() if width == 1 else scores.softmax(1)
    elif width == 1:
        tensor = binary_probabilities(graph, tensor)

    probabilities = (torch.cat([1 - scores, scores], 1) if width == 1 else scores).numpy()
    return classifier(graph, tensor, classes), Outputs(classes, np.argmax(probabilities, 1), probabilities)


def _ends_in_probabilities(graph: Graph, tensor: str, scores: Any) -> bool:
    # One logit can lie between 0 and 1 by chance, so only the graph can tell.
    if scores.shape[1] == 1:
        return graph.last_computation(tensor) == "Sigmoid"
    return bool((scores >= 0).all() and ((scores.sum(1) - 1).abs() < 1e-4).all())


def _onnx_type(tensor: Any) -> int:
    return int(onnx.helper.np_dtype_to_tensor_dtype(tensor.numpy().dtype))
