"""PyTorch modules, through `torch.onnx.export`."""

import copy
import inspect
import json
from collections.abc import Collection, Mapping, Sequence
from typing import Any

import numpy as np
import onnx
import pandas as pd
import torch

from ..errors import InvalidInputError
from ..weights import ESCAPE, LABELS_KEY, PARAMETERS_KEY
from . import torch_lengths
from .graph import DOUBLE, Graph
from .outputs import Outputs, binary_probabilities, classifier, logit_probabilities
from .sample import Sample
from .torch_export import Axes, Call, Exported, export, rename
from .torch_heads import find_labels
from .torch_lengths import Shapes
from .torch_losses import BATCH_LOSS, LOSS, detach_losses, read_sizes_without_targets
from .torch_marks import Layers, mark_padding
from .torch_step import TrainingCheck
from .torch_training import enable_dropout, find_layers, find_trained

_HALVES = (torch.float16, torch.bfloat16)


def prepare(module: Any, rows: Any, dynamic_length: bool | None) -> tuple[Any, bool]:
    """Turns a tuple of `forward`'s arguments into a dict, and decides whether sequences may have any length.

    Other samples keep their shape by default, because the cluster needs it to score tables.
    """
    if _is_arguments(module, rows):
        return dict(zip(_positional_names(module, len(rows)), rows, strict=False)), dynamic_length is not False
    if dynamic_length is None:
        return rows, isinstance(rows, Mapping) and "input_ids" in rows
    if dynamic_length and isinstance(rows, pd.DataFrame):
        raise InvalidInputError("dynamic_length: expected tensors as the sample, got a DataFrame.")
    return rows, dynamic_length


def convert(
    model: Any, sample: Sample, graph: Graph, classes: Sequence[Any] | None, reserved: Collection[str], is_dynamic: bool
) -> tuple[Outputs[str], Outputs[Any], TrainingCheck | None]:
    """Returns the graph's outputs, the module's own, and a check if it has anything to train. The module is unchanged.

    `reserved` holds the names that the caller may give to outputs.
    """
    module = _copy(model, graph.remarks)
    trained = find_trained(module)
    float_type = next((p.dtype for p in module.parameters() if p.is_floating_point()), torch.float32)
    tensors, keywords = _arguments(module, sample, float_type)
    call = Call(module, keywords)

    with torch.no_grad():
        expected = call.named(*tensors.values())

    # The exporter would fix the batch size if the example had a single row.
    example = [torch.cat([tensor[:1], tensor[-1:]]) for tensor in tensors.values()]
    layers = find_layers(module, lambda: call(*example), trained, graph.caveats)
    sequences = torch_lengths.find_sequences(call, example) if is_dynamic else []
    call.find_stops(example)
    graph.caveats += enable_dropout(module, lambda: call(*example), trained)
    modes = {child: child.training for child in module.modules()}

    exported, axes, shapes = _export(call, example, sequences, modes, graph.caveats)
    mark_padding(exported.model.graph, layers.padding)
    read_sizes_without_targets(exported.model.graph, expected)

    if isinstance(sample.original, pd.DataFrame):
        inputs = [sample.declare(graph).matrix(_onnx_type(tensors["input"]))]
    else:
        inputs = _declare_inputs(graph, tensors, axes, exported.model)
    results = _add(
        graph, module, layers, exported.model, inputs, {*reserved, *sample.arrays, *expected, LOSS, BATCH_LOSS}
    )
    outputs = dict(zip(expected, results, strict=True))

    # A training step is compared through the served outputs, of which a classifier has only the first.
    checked = [name for name, value in expected.items() if value.ndim] or list(expected)
    scores = {name: outputs[name] for name in (checked if classes is None else checked[:1])}
    scores = {name: tensor for name, tensor in scores.items() if expected[name].is_floating_point()}
    outputs, expected = detach_losses(graph, outputs, expected, inputs[0], len(next(iter(tensors.values()))))
    shapes = {name: shape for name, shape in shapes.items() if name in expected}

    first = next(iter(expected))
    if labels := find_labels(module, expected[first], classes):
        graph.metadata[LABELS_KEY] = json.dumps(labels)

    is_trained = scores and _has_gradients(call, example)
    check = TrainingCheck(call, list(tensors.values()), scores, modes) if is_trained else None

    if classes is None:
        values = {name: value.numpy() for name, value in expected.items()}
        return Outputs(values=outputs, shapes=shapes), Outputs(values=values), check
    if None in next(iter(shapes.values()), []):
        raise InvalidInputError("classes: the number of the module's scores varies with the sequence length.")
    return *_as_classifier(graph, outputs[first], expected[first].double(), classes), check


def _has_gradients(call: Call, example: list[Any]) -> bool:
    if not call.has_stops:
        return any(parameter.requires_grad for parameter in call.parameters())
    with torch.enable_grad():
        return any(output.requires_grad for output in call(*example))


def _copy(model: Any, remarks: list[str]) -> Any:
    """Widens 16-bit tensors, for which ONNX Runtime lacks most kernels on a CPU, and which would lose small updates."""
    module = copy.deepcopy(model).cpu()
    for tensor in (*module.parameters(), *module.buffers()):
        if tensor.dtype in _HALVES:
            tensor.data, tensor.grad = tensor.data.float(), None
            remarks.append("The module's 16-bit weights are stored and served in FP32.")

    for original, parameter in zip(model.parameters(), module.parameters(), strict=True):
        # The copy of a TorchScript module would pass its gradients on to the original.
        if not parameter.is_leaf:
            parameter.detach_().requires_grad_()
        # A copy loses the hooks that change gradients, such as those that keep pruned weights at zero.
        for hook in (original._backward_hooks or {}).values() if parameter.requires_grad else []:
            parameter.register_hook(hook)
    return module


def _is_arguments(module: Any, rows: Any) -> bool:
    """A tuple can also be a sequence of rows."""
    if not isinstance(rows, tuple) or not rows or not all(torch.is_tensor(tensor) and tensor.ndim for tensor in rows):
        return False
    return len(_positional_names(module, len(rows))) == len(rows) and (len(rows) > 1 or rows[0].ndim > 1)


def _parameters_of(module: Any) -> list[inspect.Parameter]:
    if isinstance(module, torch.jit.ScriptModule):
        names = [argument.name for argument in module.forward.schema.arguments[1:]]
        return [inspect.Parameter(name, inspect.Parameter.POSITIONAL_ONLY) for name in names]
    return list(inspect.signature(module.forward).parameters.values())


def _positional_names(module: Any, count: int) -> list[str]:
    names: list[str] = []
    for parameter in _parameters_of(module):
        if parameter.kind == parameter.VAR_POSITIONAL:
            names += [f"{parameter.name}_{i}" for i in range(count)]
        elif parameter.kind < parameter.VAR_POSITIONAL:
            names.append(parameter.name)
    return names[:count]


def _arguments(module: Any, sample: Sample, float_type: Any) -> tuple[dict[str, Any], list[str] | None]:
    """Returns the arguments of `forward` in its order, and their keywords unless they are positional."""
    if isinstance(sample.original, pd.DataFrame):
        return {"input": torch.tensor(sample.original.to_numpy(float)).to(float_type)}, None

    names, keywords = list(sample.arrays), None
    if isinstance(sample.original, Mapping):
        names = _positional_names(module, len(names))
        if set(names) != set(sample.arrays):
            names = keywords = _keywords(module, list(sample.arrays))

    tensors = {name: torch.tensor(sample.arrays[name]) for name in names}
    return {name: t.to(float_type) if t.is_floating_point() else t for name, t in tensors.items()}, keywords


def _keywords(module: Any, keys: list[str]) -> list[str]:
    try:
        inspect.Signature(_parameters_of(module)).bind(**dict.fromkeys(keys))
    except TypeError as error:
        names = [parameter.name for parameter in _parameters_of(module)]
        raise InvalidInputError(
            f"Expected the sample's keys to be parameters of forward, {names}; got {keys}: {error}."
        ) from None
    return keys


def _export(
    call: Call, example: list[Any], sequences: list[Axes], modes: Mapping[Any, bool], caveats: list[str]
) -> tuple[Exported, Axes, Shapes]:
    """Keeps dropout and dynamic lengths if the exporter can, and reports what it could not keep."""

    def attempt(axes: Axes) -> Exported:
        for child, is_training in modes.items():
            child.training = is_training
        try:
            return export(call, example, axes)
        finally:
            call.eval()

    if axes := [axis for group in sequences for axis in group]:
        try:
            exported = attempt(axes)
            if (shapes := torch_lengths.measure(call, example, sequences, exported)) is not None:
                return exported, axes, shapes
            reason = "the exported graph differs from the module at other lengths"
        except RuntimeError:
            reason = "the exporter cannot trace the module for other lengths"
        caveats.append(f"The version accepts only the sample's sequence length, because {reason}.")

    try:
        return attempt([]), [], {}
    except torch.onnx.OnnxExporterError:
        if not any(modes.values()):
            raise
    caveats.append("Fine-tuning on the cluster omits dropout, because the module cannot be exported in training mode.")
    return export(call, example, []), [], {}


def _declare_inputs(graph: Graph, tensors: dict[str, Any], axes: Axes, exported: onnx.ModelProto) -> list[str]:
    """Axes share a name only if the exporter found that they are always equal."""
    lengths: dict[str, str] = {}
    inputs = []
    for position, (name, tensor) in enumerate(tensors.items()):
        shape = list(tensor.shape)
        for axis, size in enumerate(exported.graph.input[position].type.tensor_type.shape.dim):
            if (position, axis) in axes:
                unused = f"sequence_{len(lengths) + 1}" if lengths else "sequence"
                shape[axis] = lengths.setdefault(size.dim_param, unused)
        inputs.append(graph.input(name, _onnx_type(tensor), shape[1:]))
    return inputs


def _add(
    graph: Graph, module: Any, layers: Layers, exported: onnx.ModelProto, inputs: list[str], reserved: set[str]
) -> list[str]:
    """Adds the exported graph with its own tensor names, lists its parameters, and returns its outputs."""
    escaped = {name: ESCAPE + name for name in reserved if name}
    rename(exported.graph, escaped | {v.name: name for v, name in zip(exported.graph.input, inputs, strict=True)})

    parameters = {name: tensor.requires_grad for name, tensor in module.named_parameters()} | layers.statistics
    if parameters:
        graph.metadata[PARAMETERS_KEY] = json.dumps(
            {escaped.get(name, name): flag for name, flag in parameters.items()}
        )
    graph.retained.update(escaped.get(name, name) for name in module.state_dict())
    return graph.merge(exported, exported.graph)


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
