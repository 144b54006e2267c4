"""Separates a module's scalar losses from the outputs that it serves."""

from collections.abc import Mapping
from typing import Any

import onnx

from .graph import INT64, Graph

LOSS = "loss"
BATCH_LOSS = "batch_loss"


def detach_losses(
    graph: Graph, tensors: dict[str, str], values: dict[str, Any], first_input: str, rows: int
) -> tuple[dict[str, str], dict[str, Any]]:
    """Stores each floating-point scalar for training, and returns the graph's and the module's other outputs.

    A model needs an output for each row, so a module that returns nothing else serves its loss once per row.
    """
    scalars = [name for name, value in values.items() if value.ndim == 0 and value.is_floating_point()]
    for name in scalars:
        is_unnamed = len(scalars) == 1 and (not name or name.startswith("output_")) and LOSS not in values
        graph.loss(LOSS if is_unnamed else name, tensors[name])

    if scalars and len(scalars) == len(values):
        name = LOSS if LOSS in scalars else scalars[0]
        count = graph.op("Gather", graph.op("Shape", first_input), graph.constant([0], INT64))
        return {BATCH_LOSS: graph.op("Expand", tensors[name], count)}, {BATCH_LOSS: values[name].expand(rows)}

    served = [name for name in values if name not in scalars]
    return {name: tensors[name] for name in served}, {name: values[name] for name in served}


def read_sizes_without_targets(graph: onnx.GraphProto, values: Mapping[str, Any]) -> None:
    """The exporter reads the batch size and lengths from any input, which would make predictions need the targets."""
    needed = {
        output.name
        for output, (name, value) in zip(graph.output, values.items(), strict=True)
        if value.ndim and name != LOSS
    }
    if len(needed) == len(values):
        return

    sizes = {
        value.name: [d.dim_param or d.dim_value for d in value.type.tensor_type.shape.dim] for value in graph.input
    }
    readers = [node for node in graph.node if node.op_type == "Shape" and node.input[0] in sizes]
    for node in reversed(graph.node):
        if needed.intersection(node.output) and node not in readers:
            needed.update(node.input)

    for node in (node for node in readers if node.input[0] not in needed):
        bounds = {attribute.name: attribute.i for attribute in node.attribute}
        axes = slice(bounds.get("start"), bounds.get("end"))
        equal = (name for name in sizes if name in needed and sizes[name][axes] == sizes[node.input[0]][axes])
        node.input[0] = next(equal, node.input[0])
