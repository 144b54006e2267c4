"""Records where a module's gradients end, which ONNX cannot express, as metadata of the graph's nodes."""

import inspect
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import onnx
import torch
from torch.nn import functional
from torch.utils._pytree import tree_leaves, tree_map_only

MARKER = "oml_stop_gradient"
"""A boolean buffer. `Where(MARKER, x, x)` survives both exporters and the optimizer, and then becomes a marked node."""

_STOP_KEY = "orleansml.stop_gradient"
_PADDING_KEY = "orleansml.padding_index"


class Stops(torch.overrides.TorchFunctionMode):  # type: ignore[misc]
    """Passes each result of `detach` or `no_grad` through the marker, once it is used with gradients enabled."""

    def __init__(self, marker: Any) -> None:
        super().__init__()
        self._marker = marker
        # The tensors are kept alive, so that their IDs stay unique.
        self._detached: dict[int, Any] = {}
        self.replacements: dict[int, Any] = {}

    def __torch_function__(self, func: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        args, kwargs = tree_map_only(torch.Tensor, self.resolve, (args, kwargs or {}))
        # The exporter cannot trace these other spellings.
        if func in (torch.Tensor.data.__get__, torch.Tensor.detach_):
            return self._detach(args[0], in_place=func is torch.Tensor.detach_)

        is_cut = func in (torch.detach, torch.Tensor.detach) or not torch.is_grad_enabled()
        inputs = _floats((args, kwargs)) if is_cut else []
        result = func(*args, **kwargs)

        if any(tensor.requires_grad or id(tensor) in self._detached for tensor in inputs):
            given = {id(tensor) for tensor in inputs}
            self._detached |= {id(tensor): tensor for tensor in _floats(result) if id(tensor) not in given}
        return result

    def _detach(self, tensor: Any, in_place: bool) -> Any:
        result = self.resolve(self.__torch_function__(torch.Tensor.detach, (), (tensor,)))
        if in_place:
            self._detached[id(tensor)], self.replacements[id(tensor)] = tensor, result
        return result

    def resolve(self, tensor: Any) -> Any:
        # The forward of a custom autograd function also runs without gradients, but its result has one afterwards.
        key = id(tensor)
        is_new = key in self._detached and key not in self.replacements
        if is_new and torch.is_grad_enabled() and not tensor.requires_grad:
            self.replacements[key] = torch.where(self._marker, tensor, tensor)
        return self.replacements.get(key, tensor)


@dataclass
class Layers:
    """What a module asks of its embeddings and batch normalization in training mode, by `state_dict` name."""

    padding: dict[str, set[int | None]] = field(default_factory=dict)
    statistics: dict[str, bool] = field(default_factory=dict)
    """Whether a running statistic is updated, where the layer's scale does not say so."""
    frozen: list[str] = field(default_factory=list)
    """The layers whose statistics PyTorch updates although their parameters are frozen."""


class _Observer(torch.overrides.TorchFunctionMode):  # type: ignore[misc]
    def __init__(self, module: Any) -> None:
        super().__init__()
        self._names = {id(tensor): name for name, tensor in (*module.named_parameters(), *module.named_buffers())}
        self.layers = Layers()

    def __torch_function__(self, func: Any, types: Any, args: Any = (), kwargs: Any = None) -> Any:
        if func not in (functional.embedding, functional.batch_norm):
            return func(*args, **(kwargs or {}))

        given = inspect.signature(func).bind(*args, **(kwargs or {})).arguments
        weight = given.get("weight")
        if func is functional.embedding and weight is not None and id(weight) in self._names:
            row = given.get("padding_idx")
            self.layers.padding.setdefault(self._names[id(weight)], set()).add(row and row % len(weight))
        elif id(given.get("running_mean")) in self._names:
            names = [self._names[id(given[key])] for key in ("running_mean", "running_var")]
            self._record(names, weight, given.get("training", False))
            given["training"] = False
        return func(**given)

    def _record(self, names: list[str], scale: Any, is_training: bool) -> None:
        if is_training == (scale is None):
            self.layers.statistics |= dict.fromkeys(names, is_training)
        elif is_training and id(scale) in self._names and not scale.requires_grad:
            self.layers.frozen.append(names[0].rpartition(".")[0])


def observe(module: Any, run: Callable[[], Sequence[Any]]) -> Layers:
    """Calls the module, without updating its running statistics."""
    observer = _Observer(module)
    with torch.no_grad(), observer:
        run()
    return observer.layers


def mark_stops(graph: onnx.GraphProto) -> None:
    for node in _nodes(graph):
        if node.op_type == "Where" and node.input[0] == MARKER:
            node.op_type = "Identity"
            node.input[:] = [node.input[1]]
            node.metadata_props.add(key=_STOP_KEY, value="true")


def mark_padding(graph: onnx.GraphProto, padding: Mapping[str, set[int | None]]) -> None:
    """Leaves out a table whose lookups disagree, which the comparison of a training step then reports."""
    for node in _nodes(graph):
        rows = list(padding.get(node.input[0], [])) if node.op_type == "Gather" else []
        if len(rows) == 1 and rows[0] is not None:
            node.metadata_props.add(key=_PADDING_KEY, value=str(rows[0]))


def _floats(values: Any) -> list[Any]:
    return [value for value in tree_leaves(values) if torch.is_tensor(value) and value.is_floating_point()]


def _nodes(graph: onnx.GraphProto) -> Iterator[onnx.NodeProto]:
    for node in graph.node:
        yield node
        for attribute in node.attribute:
            yield from _nodes(attribute.g)
