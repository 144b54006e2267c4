"""Loads a version's weights into a PyTorch module."""

import json
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from typing import Any

from ._warnings import warn
from .errors import DeploymentWarning, InvalidInputError

PARAMETERS_KEY = "orleansml.parameters"
"""The ONNX metadata that maps each parameter's initializer to its `requires_grad`."""

LABELS_KEY = "orleansml.labels"
"""The ONNX metadata that names the scores of a module that was deployed without `classes`."""

LOSS_KEY = "orleansml.loss"
"""The ONNX metadata with the nodes, inputs and outputs that only a module's scalar losses need."""

ESCAPE = "_oml/own/"
"""The prefix of a tensor whose own name is that of an input or output."""

_PLAN_KEY = "orleansml.plan"
_HEADS = "heads."
_NAMES_SHOWN = 8


@dataclass(frozen=True)
class LoadedWeights:
    """The result of `load_weights`."""

    loaded: list[str] = field(repr=False)
    """The names in the module's `state_dict` that now hold the version's values."""
    missing: list[str]
    """The module's tensors that the version lacks. They are unchanged."""
    unexpected: list[str]
    """The version's parameters that the module lacks, other than `heads`."""
    heads: dict[str, Any] = field(repr=False)
    """The tensors of the heads that fine-tuning added, such as `heads.label.0.weight` and `heads.label.0.bias`."""
    classes: dict[str, list[str]] = field(default_factory=dict)
    """The classes of each fine-tuned output, in the order of its scores."""


def load(version: str, file: bytes, module: Any, strict: bool) -> LoadedWeights:
    """Checks every name and shape first, so that an error leaves the module unchanged."""
    import onnx
    import torch

    model = onnx.load_from_string(file)
    stored = {tensor.name.removeprefix(ESCAPE): tensor for tensor in model.graph.initializer}
    metadata = {entry.key: entry.value for entry in model.metadata_props}
    declared = {name.removeprefix(ESCAPE) for name in json.loads(metadata.get(PARAMETERS_KEY, "{}"))}
    statistics = {name for node in model.graph.node if node.op_type == "BatchNormalization" for name in node.input[3:]}

    def read(name: str) -> Any:
        return torch.from_numpy(onnx.numpy_helper.to_array(stored[name]).copy())

    own = _tensors_of(module)
    sources = _find_sources(own, stored)
    missing = [name for name in own if name not in sources]
    foreign = [name for name in stored if name not in own]
    heads = [name for name in foreign if name.startswith(_HEADS) and name.endswith((".weight", ".bias"))]
    unexpected = [name for name in foreign if name not in heads and (name in declared or name in statistics)]

    if not sources:
        raise InvalidInputError(
            f"{version} has none of the module's tensors, such as {_quote(missing)}. "
            f"Its own are {_quote(unexpected or foreign)}. Pass a module of the class that was deployed."
        )
    _require_same_shapes(version, own, {name: stored[source].dims for name, source in sources.items()})
    _require_same_ties(version, own, sources, read)

    # A new head replaces the layers after the cut, and training drops the parameters that no output uses.
    unexplained = [] if heads else [name for name in missing if name not in declared]
    differences = _describe(missing, unexpected)
    if strict and (unexplained or unexpected):
        raise InvalidInputError(
            f"Nothing was loaded, because {version} does not match the module. {' '.join(differences)} "
            "To load the other tensors, pass strict=False."
        )

    with torch.no_grad():
        for name, source in sources.items():
            own[name].copy_(read(source))

    if heads:
        differences.insert(0, f"It has a new head, which the result's `heads` holds: {_quote(heads)}.")
    outputs = _outputs_of(metadata)
    classes = {output["name"]: output["classes"] for output, _ in outputs if output["classes"]}
    if not heads:
        differences += _compare_labels(labels_of(module), classes)
    if differences:
        warn(f"The module does not compute the same as {version}. {' '.join(differences)}", DeploymentWarning)

    like = next((tensor for tensor in own.values() if tensor.is_floating_point()), torch.zeros(()))
    added = _in_target_units({name: read(name).double() for name in heads}, outputs)
    return LoadedWeights(list(sources), missing, unexpected, {n: value.to(like) for n, value in added.items()}, classes)


def labels_of(module: Any) -> list[str]:
    """Returns the `id2label` of a Hugging Face classifier, also inside a wrapper, unless it is a placeholder."""
    for child in module.modules():
        # A backbone keeps the labels of its checkpoint, whatever head follows it.
        if child is module or type(child).__name__.endswith("Classification"):
            names = getattr(getattr(child, "config", None), "id2label", None)
            if isinstance(names, dict) and len(names) > 1:
                labels = [str(names[key]) for key in sorted(names, key=int)]
                is_named = labels != [f"LABEL_{i}" for i in range(len(labels))]
                return labels if is_named and len(set(labels)) == len(labels) else []
    return []


def _outputs_of(metadata: dict[str, str]) -> list[tuple[dict[str, Any], str]]:
    """Returns each fine-tuned output, with the prefix of its added layer if it has one."""
    plan = json.loads(metadata.get(_PLAN_KEY, "{}"))
    return [
        (head, _HEADS + head["name"] if head["layers"] else source["readout"]["tensor"].removesuffix(".scores"))
        for head, source in zip(plan.get("heads", []), plan.get("graph", {}).get("heads", []), strict=False)
    ]


def _in_target_units(heads: dict[str, Any], outputs: list[tuple[dict[str, Any], str]]) -> dict[str, Any]:
    """A new regression head is trained on a standardized target, whose scaling the version applies after it."""
    for output, layer in outputs:
        weight, bias = f"{layer}.0.weight", f"{layer}.0.bias"
        if weight in heads and bias in heads:
            scale, shift = float(output["targetScale"]), output["targetShift"] + output.get("targetOffset", 0)
            heads[weight], heads[bias] = heads[weight] * scale, heads[bias] * scale + shift
    return heads


def _compare_labels(labels: list[str], classes: dict[str, list[str]]) -> list[str]:
    own = [label.lower() for label in labels]
    return [
        f"Its scores for {name!r} belong to the classes {_quote(order)}, but the module's id2label has {_quote(labels)}."
        for name, order in classes.items()
        if (lowered := [label.lower() for label in order]) != own and sorted(lowered) == sorted(own)
    ]


def _tensors_of(module: Any) -> dict[str, Any]:
    """Returns the parameters and floating-point buffers. Integer buffers, such as a count of batches, are not trained."""
    import torch

    if not isinstance(module, torch.nn.Module):
        raise InvalidInputError(f"module: expected a torch.nn.Module, got {type(module).__name__}.")

    own = {
        name: value
        for name, value in module.state_dict(keep_vars=True).items()
        if isinstance(value, torch.nn.Parameter) or (torch.is_tensor(value) and value.is_floating_point())
    }
    if empty := [name for name, value in own.items() if value.is_meta or torch.nn.parameter.is_lazy(value)]:
        raise InvalidInputError(f"The module has no memory for {_quote(empty)}. Initialize it on a real device first.")
    return own


def _find_sources(own: dict[str, Any], stored: Collection[str]) -> dict[str, str]:
    """Returns the initializer of each tensor that has one. Tied tensors are stored under one of their names."""
    by_tensor = {id(tensor): name for name, tensor in own.items() if name in stored}
    found = {name: name if name in stored else by_tensor.get(id(tensor)) for name, tensor in own.items()}
    return {name: source for name, source in found.items() if source is not None}


def _require_same_shapes(version: str, own: dict[str, Any], shapes: dict[str, Any]) -> None:
    differing = [
        f"{name!r} is {list(shape)} in the version and {list(own[name].shape)} in the module"
        for name, shape in shapes.items()
        if list(shape) != list(own[name].shape)
    ]
    if differing:
        shown = "; ".join(differing[:_NAMES_SHOWN])
        raise InvalidInputError(f"Nothing was loaded, because {len(differing)} shape(s) of {version} differ: {shown}.")


def _require_same_ties(version: str, own: dict[str, Any], sources: dict[str, str], read: Callable[[str], Any]) -> None:
    first_names: dict[int, str] = {}
    for name, source in sources.items():
        first = first_names.setdefault(id(own[name]), name)
        if source != sources[first] and not read(source).equal(read(sources[first])):
            raise InvalidInputError(
                f"Nothing was loaded, because the module ties {first!r} to {name!r}, but they differ in {version}."
            )


def _describe(missing: list[str], unexpected: list[str]) -> list[str]:
    lacking = {"The version lacks": missing, "The module lacks": unexpected}
    return [f"{subject} {_quote(names)}." for subject, names in lacking.items() if names]


def _quote(names: list[str]) -> str:
    shown = ", ".join(map(repr, names[:_NAMES_SHOWN]))
    return shown + (f" and {len(names) - _NAMES_SHOWN:,} more" if len(names) > _NAMES_SHOWN else "")
