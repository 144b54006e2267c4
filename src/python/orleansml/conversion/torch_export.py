"""Exports a module so that the cluster can train it: with its dropout, and its parameters under their own names."""

import contextlib
import io
import logging
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np
import onnx
import torch
from onnx import helper, numpy_helper

from ..errors import ConversionError
from ..weights import ESCAPE
from .graph import BOOL, OPSETS
from .torch_heads import select_before_final_layer
from .torch_marks import MARKER, Stops, mark_stops

Axes = Collection[tuple[int, int]]
"""Pairs of an input's position and one of its axes."""

_PREFIX = "module."
_SCOPES = "pkg.torch.onnx.name_scopes"
_LONGEST_PROBE = 4096


class Call(torch.nn.Module):  # type: ignore[misc]
    """Calls a module with tensors, by position or by keyword, and returns a tuple of tensors."""

    def __init__(self, module: Any, keywords: Sequence[str] | None) -> None:
        super().__init__()
        self.module = module
        self.keywords = keywords
        self.training = False
        self.has_stops = False
        """Whether the module uses `detach` or `no_grad`, and computes the same with their results marked."""
        self.marks_stops = False
        self.register_buffer(MARKER, torch.tensor(True))

    def forward(self, *tensors: Any) -> tuple[Any, ...]:
        return self._with_stops(tensors)[0] if self.marks_stops else tuple(self.named(*tensors).values())

    def find_stops(self, tensors: Sequence[Any]) -> None:
        try:
            with torch.enable_grad():
                marked, count = self._with_stops([tensor.clone() for tensor in tensors])
        except RuntimeError:
            # Some modules run only without gradients, for example because they overwrite a parameter.
            return

        if count:
            with torch.no_grad():
                pairs = zip(marked, self(*tensors), strict=True)
                self.has_stops = all(torch.allclose(a, b, 1e-3, 1e-5, equal_nan=True) for a, b in pairs)

    def _with_stops(self, tensors: Sequence[Any]) -> tuple[tuple[Any, ...], int]:
        stops = Stops(getattr(self, MARKER))
        with stops:
            outputs = self.named(*tensors).values()
        return tuple(map(stops.resolve, outputs)), len(stops.replacements)

    def named(self, *tensors: Any) -> dict[str, Any]:
        """Returns the outputs by name. The empty name stands for the only one."""
        if self.keywords is None:
            result = self.module(*tensors)
        else:
            result = self.module(**dict(zip(self.keywords, tensors, strict=True)))

        if isinstance(result, Mapping):
            # The cache of a Hugging Face decoder is state for generating text, not a prediction.
            named = {str(name): value for name, value in result.items() if name != "past_key_values"}
        elif isinstance(result, tuple | list):
            named = {f"output_{i}": value for i, value in enumerate(result)}
        else:
            named = {"": result}

        if not all(isinstance(value, torch.Tensor) for value in named.values()):
            raise ConversionError("Expected forward to return a tensor, or a flat tuple or dict of tensors.")
        return named


@dataclass(frozen=True)
class Exported:
    model: onnx.ModelProto
    untraced_lengths: list[int]
    """Sequence lengths just outside the ranges for which the exporter traced the module."""


def export(call: Call, example: Sequence[Any], dynamic: Axes) -> Exported:
    """Exports the module in its current mode, as a graph for inference."""
    names = [f"{ESCAPE}input_{i}" for i in range(len(example))]
    exported = _trace_with_stops(call, example, names, dynamic) or _trace(call, example, names, dynamic)

    state = _state_of(call.module)
    _name_state(exported.model.graph, call.module, state)
    model = _optimize(exported.model, state)
    model.graph.initializer.extend(numpy_helper.from_array(tensor.numpy(), name) for name, tensor in state.items())
    select_before_final_layer(model.graph)
    return Exported(model, exported.untraced_lengths)


def rename(graph: onnx.GraphProto, names: Mapping[str, str]) -> None:
    """Renames tensors, also in subgraphs."""
    for declarations in (graph.input, graph.output, graph.value_info, graph.initializer):
        for value in declarations:
            value.name = names.get(value.name, value.name)

    for node in graph.node:
        node.input[:] = [names.get(name, name) for name in node.input]
        node.output[:] = [names.get(name, name) for name in node.output]
        for attribute in node.attribute:
            if attribute.HasField("g"):
                rename(attribute.g, names)


def _trace_with_stops(call: Call, example: Sequence[Any], names: list[str], dynamic: Axes) -> Exported | None:
    """Returns None if there are no stops, or if they prevent the export. The comparison of a step then shows that."""
    if not call.has_stops:
        return None
    try:
        with torch.enable_grad():
            call.marks_stops = True
            return _trace(call, example, names, dynamic)
    except RuntimeError:
        return None
    finally:
        call.marks_stops = False


def _trace(call: Call, example: Sequence[Any], names: list[str], dynamic: Axes) -> Exported:
    """Prefers the older exporter for recurrent layers, which torch.export unrolls for one length or fails on."""
    is_script = isinstance(call.module, torch.jit.ScriptModule)
    if is_script or any(isinstance(child, torch.nn.RNNBase) for child in call.modules()):
        try:
            return Exported(_export_script(call, example, names, dynamic), [])
        except (RuntimeError, ConversionError):
            if is_script or dynamic:
                raise

    return _export_program(call, example, names, dynamic)


def _export_script(call: Call, example: Sequence[Any], names: list[str], dynamic: Axes) -> onnx.ModelProto:
    axes = {name: {0: "batch"} for name in names}
    for position, axis in dynamic:
        axes[names[position]][axis] = f"length_{position}_{axis}"

    is_script = isinstance(call.module, torch.jit.ScriptModule)
    buffer = io.BytesIO()
    torch.onnx.export(
        call.module if is_script else call,
        tuple(example),
        buffer,
        dynamo=False,
        input_names=names,
        dynamic_axes=axes,
        opset_version=OPSETS[""],
        training=torch.onnx.TrainingMode.EVAL if is_script else torch.onnx.TrainingMode.PRESERVE,
        # Otherwise the exporter folds parameters, and merges those that are equal.
        do_constant_folding=False,
        keep_initializers_as_inputs=True,
    )

    model = onnx.load_from_string(buffer.getvalue())
    declared = {value.name: value for value in model.graph.input}
    if not declared.keys() >= set(names):
        raise ConversionError("The module does not use all of the sample's inputs. Remove those that it ignores.")

    _keep(model.graph.input, [declared[name] for name in names])
    if is_script:
        rename(model.graph, {name: _PREFIX + name for name in call.module.state_dict()})
    for node in model.graph.node:
        node.name = node.name.replace("/module/", "/", 1)
    return model


def _export_program(call: Call, example: Sequence[Any], names: list[str], dynamic: Axes) -> Exported:
    batch = torch.export.Dim("batch")
    shapes = [{0: batch} for _ in example]
    for position, axis in dynamic:
        shapes[position][axis] = torch.export.Dim.AUTO

    options = {"dynamic_shapes": (tuple(shapes),), "opset_version": OPSETS[""], "optimize": False, "verbose": False}
    with _quiet():
        program = torch.onnx.export(call, tuple(example), dynamo=True, input_names=names, **options)

    model: onnx.ModelProto = program.model_proto
    for node in model.graph.node:
        # The other entries hold stack traces, with the paths of the caller's files.
        _keep(node.metadata_props, [entry for entry in node.metadata_props if entry.key == _SCOPES])
        for entry in node.metadata_props:
            entry.value = entry.value.replace("'module', ", "", 1).replace(f"'{_PREFIX}", "'")

    ranges = program.exported_program.range_constraints.values()
    beyond = {bound for known in ranges for bound in (known.lower - 1, known.upper + 1)}
    return Exported(model, sorted(int(length) for length in beyond if 1 < length <= _LONGEST_PROBE))


def _state_of(module: Any) -> dict[str, Any]:
    """Returns the parameters and the floating-point buffers of `state_dict`. A tied tensor has its first name."""
    stored = module.state_dict()
    buffers = {name: value for name, value in module.named_buffers() if name in stored and value.is_floating_point()}
    return {name: tensor.detach() for name, tensor in (dict(module.named_parameters()) | buffers).items()}


def _name_state(graph: onnx.GraphProto, module: Any, state: Mapping[str, Any]) -> None:
    """Gives the module's tensors their `state_dict` names, and removes their initializers."""
    first_names: dict[int, str] = {}
    tensors = [*module.named_parameters(remove_duplicate=False), *module.named_buffers(remove_duplicate=False)]
    names = {_PREFIX + name: first_names.setdefault(id(tensor), name) for name, tensor in tensors}
    names = {exported: name for exported, name in names.items() if name in state}

    _keep(graph.initializer, [tensor for tensor in graph.initializer if tensor.name not in names])
    _keep(graph.value_info, [value for value in graph.value_info if value.name not in names])
    rename(graph, {name: ESCAPE + name for name in state} | names)


def _optimize(model: onnx.ModelProto, state: Mapping[str, Any]) -> onnx.ModelProto:
    """The optimizer folds and merges constants, and removes dropout, so these and the marker become graph inputs."""
    import onnxscript.optimizer

    count = len(model.graph.input)
    _keep(model.graph.initializer, [tensor for tensor in model.graph.initializer if tensor.name != MARKER])
    model.graph.input.append(helper.make_tensor_value_info(MARKER, BOOL, []))
    for name, tensor in state.items():
        dtype = helper.np_dtype_to_tensor_dtype(np.dtype(tensor.numpy().dtype))
        model.graph.input.append(helper.make_tensor_value_info(name, dtype, tensor.shape))
    for i, node in enumerate(_dropouts(model.graph)):
        node.input[1:] = [node.input[1] if len(node.input) > 1 else "", f"{ESCAPE}training_{i}"]
        model.graph.input.append(helper.make_tensor_value_info(node.input[2], BOOL, []))

    with _quiet():
        optimized: onnx.ModelProto = onnxscript.optimizer.optimize(model)

    del optimized.graph.input[count:]
    for node in _dropouts(optimized.graph):
        del node.input[2:]
    mark_stops(optimized.graph)
    return optimized


def _dropouts(graph: onnx.GraphProto) -> Iterator[onnx.NodeProto]:
    for node in graph.node:
        if node.op_type == "Dropout":
            yield node
        for attribute in node.attribute:
            yield from _dropouts(attribute.g)


def _keep(field: Any, kept: list[Any]) -> None:
    del field[:]
    field.extend(kept)


@contextlib.contextmanager
def _quiet() -> Iterator[None]:
    """The exporter reports its optimizations, and optional packages that it did not find."""
    levels = {logger: logger.level for logger in map(logging.getLogger, ("torch.onnx", "onnxscript", "onnx_ir"))}
    for logger in levels:
        logger.setLevel(logging.ERROR)
    try:
        with contextlib.redirect_stdout(io.StringIO()):
            yield
    finally:
        for logger, level in levels.items():
            logger.setLevel(level)
