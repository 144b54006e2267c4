"""Compares one training step of a module with the cluster's."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

import numpy as np
import onnx
import torch

from .. import _instances
from ..weights import ESCAPE
from .torch_export import Call
from .torch_training import WithoutDropout, is_batch_norm, restoring_generators

Step = dict[str, Any]
"""Each parameter's gradient and the change of each running statistic, by `state_dict` name."""

_ROWS = 4
_TOLERANCE = 1e-2
"""The largest error, as a fraction of a tensor's norm."""
_ROUNDING_FLOOR = 1e-6
"""Some gradients are zero but for rounding, such as that of a bias before a normalization."""
_ROUNDING = 2e-6
"""A relative change of the weights that is as small as the differences between two runtimes' kernels."""
_SENSITIVITY_FACTOR = 10
"""How many times the effect of that change an error may be."""
_POINTS = 3
"""A value next to the kink of a ReLU may fall on either side, but a real difference shows at every point."""


@dataclass(frozen=True)
class TrainingCheck:
    """Holds a private copy of the module, whose weights the comparison changes."""

    call: Call
    arguments: list[Any]
    outputs: dict[str, str]
    """The graph's tensor for each floating-point output of the module."""
    modes: Mapping[Any, bool]
    """Whether each submodule was exported in training mode."""

    @property
    def rows(self) -> list[int]:
        count = len(self.arguments[0])
        return list(np.linspace(0, count - 1, min(count, _ROWS)).astype(int).tolist())

    def compare(self, file: bytes, step: bytes, inputs: _instances.Arrays) -> str | None:
        """Returns a warning that names every tensor that differs.

        `step` is the graph that the cluster derived from `file`, and `inputs` holds the sample's `rows`.
        """
        with restoring_generators(), torch.inference_mode(False), torch.enable_grad():
            torch.manual_seed(0)
            module, cluster = _ModuleSteps(self), _ClusterSteps(file, step, inputs)
            differences = _find_differences(module, cluster)
        if not differences:
            return None

        listed = ", ".join(f"{name!r} ({difference})" for name, difference in differences.items())
        cause = (
            f" ONNX has no backward functions, so the cluster differentiates the forward of {', '.join(names)}."
            if (names := sorted(module.custom_functions))
            else ""
        )
        return f"Fine-tuning on the cluster differs from PyTorch. One training step differs for {listed}.{cause}"


class _ModuleSteps:
    def __init__(self, check: TrainingCheck) -> None:
        self._check = check
        self._module = check.call.module.train()
        # Layers that the cluster is known to keep in evaluation mode have their own warnings.
        for child in self._module.modules():
            if not is_batch_norm(child):
                child.training = check.modes.get(child, False)
            elif getattr(child, "weight", None) is not None and not child.weight.requires_grad:
                child.training = False

        self.parameters = {name: value for name, value in self._module.named_parameters() if value.requires_grad}
        self.seeds: list[Any] = []
        self.custom_functions: set[str] = set()
        # With momentum=None, PyTorch averages all batches, which has its own warning too.
        self.averaged = {
            f"{name}.{statistic}".lstrip(".")
            for name, child in self._module.named_modules()
            if is_batch_norm(child) and getattr(child, "momentum", 0) is None
            for statistic in ("running_mean", "running_var")
        }

    def run(self) -> Step:
        stored = self._module.state_dict(keep_vars=True)
        buffers = {name: value for name, value in self._module.named_buffers() if name in stored}
        before = {name: value.clone() for name, value in buffers.items()}
        self._module.zero_grad()

        with WithoutDropout():
            named = self._check.call.named(*(tensor[self._check.rows] for tensor in self._check.arguments))
        outputs = [named[name] for name in self._check.outputs]
        self.seeds = self.seeds or [torch.randn(output.shape) for output in outputs]
        loss = sum((output * seed).sum() for output, seed in zip(outputs, self.seeds, strict=True))
        if loss.requires_grad:
            self.custom_functions = _custom_functions(loss.grad_fn)
            loss.backward()

        step = {name: value.grad.to_dense() for name, value in self.parameters.items() if value.grad is not None}
        for name, value in buffers.items():
            if value.is_floating_point() and value.shape == before[name].shape and not value.equal(before[name]):
                step[name] = value.detach() - before[name]
            value.data = before[name]
        return {name: value.float().numpy() for name, value in step.items()}


class _ClusterSteps:
    def __init__(self, file: bytes, step: bytes, inputs: _instances.Arrays) -> None:
        from .._onnx_runtime import onnxruntime

        options = onnxruntime.SessionOptions()
        options.log_severity_level = 4
        options.graph_optimization_level = onnxruntime.GraphOptimizationLevel.ORT_DISABLE_ALL
        self._session = onnxruntime.InferenceSession(step, options, ["CPUExecutionProvider"])

        self._inputs = {}
        self.weights: dict[str, Any] = {}
        """The arrays that the graph reads, by `state_dict` name."""
        stored = {tensor.name: tensor for tensor in onnx.load_from_string(file).graph.initializer}
        for value in onnx.load_from_string(step).graph.input:
            dtype = onnx.helper.tensor_dtype_to_np_dtype(value.type.tensor_type.elem_type)
            if value.name in stored:
                array = onnx.numpy_helper.to_array(stored[value.name]).astype(dtype)
                self._inputs[value.name] = self.weights[value.name.removeprefix(ESCAPE)] = array
            elif value.name in inputs:
                # A DataFrame's column is a matrix of one column.
                array = inputs[value.name].astype(dtype)
                self._inputs[value.name] = (
                    array[:, None] if len(value.type.tensor_type.shape.dim) > array.ndim else array
                )

    def run(self, seeds: list[Any]) -> Step:
        inputs = self._inputs | {f"seed/{i}": seed.numpy() for i, seed in enumerate(seeds)}
        results = self._session.run(None, {value.name: inputs[value.name] for value in self._session.get_inputs()})

        step = {}
        for output, result in zip(self._session.get_outputs(), results, strict=True):
            kind, _, tensor = output.name.partition("/")
            name = tensor.removeprefix(ESCAPE)
            if kind in ("gradient", "statistic"):
                step[name] = result - self.weights[name] if kind == "statistic" else result
        return step


def _find_differences(module: _ModuleSteps, cluster: _ClusterSteps) -> dict[str, str]:
    def move(change: Callable[[Any], Any]) -> None:
        for name, parameter in module.parameters.items():
            delta = change(parameter.detach())
            parameter.data += delta
            if name in cluster.weights:
                cluster.weights[name] += delta.float().numpy()

    # A layer of zeros, such as a new classifier, would hide the gradients of all layers before it.
    move(lambda value: torch.randn_like(value) * (0 if value.any() else 0.02))

    differences: dict[str, str] | None = None
    for _ in range(_POINTS):
        expected = module.run()
        actual = cluster.run(module.seeds)
        names = [name for name in differences or expected | actual if name not in module.averaged]
        floor = _ROUNDING_FLOOR * max((_norm(expected.get(name, 0)) for name in module.parameters), default=0)

        # Written so that a NaN of the cluster is a difference, and one of the module is not.
        errors = {name: np.nan_to_num(_distance(expected, actual, name), nan=np.inf) for name in names}
        names = [name for name in names if errors[name] > _TOLERANCE * _norm(expected.get(name, 0)) + floor]
        if names:
            move(lambda value: value * torch.randn_like(value) * _ROUNDING)
            nearby = module.run()
            names = [name for name in names if errors[name] > _SENSITIVITY_FACTOR * _distance(expected, nearby, name)]
        if not names:
            return {}

        differences = {
            name: _describe(_norm(expected.get(name, 0)), _norm(actual.get(name, 0)), errors[name]) for name in names
        }
        move(lambda value: value * torch.randn_like(value) * 0.01)
    return differences or {}


def _describe(expected: float, actual: float, error: float) -> str:
    if expected <= _ROUNDING_FLOOR * error:
        return "changes only on the cluster"
    return "changes only in PyTorch" if actual == 0 else f"by {error / expected:.0%}"


def _custom_functions(root: Any) -> set[str]:
    seen, pending = {root}, [root]
    while pending:
        following = {node for node, _ in pending.pop().next_functions if node is not None} - seen
        seen |= following
        pending += following
    custom = [node for node in seen if isinstance(node, torch.autograd.function.BackwardCFunction)]
    return {type(node).__name__.removesuffix("Backward") for node in custom}


def _distance(first: Step, second: Step, name: str) -> float:
    return _norm(first.get(name, 0) - second.get(name, 0))


def _norm(values: Any) -> float:
    return float(np.linalg.norm(np.ravel(values).astype(np.float64)))
