"""Separates a module's scalar losses from the outputs that it serves."""

from typing import Any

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
