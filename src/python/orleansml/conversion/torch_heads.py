"""Helps the cluster to find a module's final layer, and the meaning of its scores."""

from collections import Counter
from collections.abc import Sequence
from typing import Any

import onnx

from ..errors import InvalidInputError
from ..weights import ESCAPE, labels_of


def find_labels(module: Any, scores: Any, classes: Sequence[Any] | None) -> list[str]:
    """Returns the `id2label` of a Hugging Face classifier, if it describes the scores."""
    labels = labels_of(module)
    if scores.ndim != 2 or scores.shape[1] != len(labels):
        return []

    given = [] if classes is None else [str(label) for label in classes]
    if given != labels and sorted(given) == sorted(labels):
        raise InvalidInputError(f"classes: expected the order of the module's id2label, {labels}; got {given}.")
    return labels


def select_before_final_layer(graph: onnx.GraphProto) -> None:
    """Makes a decoder choose its last token before its classifier instead of after it, which is equivalent.

    Fine-tuning can only extend or replace a layer that comes last.
    """
    producers = {name: node for node in graph.node for name in node.output}
    shapes = {value.name: value.type.tensor_type.shape.dim for value in (*graph.value_info, *graph.output)}
    ranks = {name: len(shape) for name, shape in shapes.items()} | {t.name: len(t.dims) for t in graph.initializer}
    uses = Counter([*(name for node in graph.node for name in node.input), *(value.name for value in graph.output)])

    for output in graph.output:
        selection = producers.get(output.name)
        if selection is None or not _selects_tokens(selection, ranks):
            continue

        layer = [producers.get(selection.input[0], selection)]
        if layer[0].op_type == "Add" and ranks.get(layer[0].input[1]) == 1:
            layer.insert(0, producers.get(layer[0].input[0], selection))
        if layer[0].op_type != "MatMul" or ranks.get(layer[0].input[1]) != 2:
            continue
        if any(uses[node.output[0]] != 1 for node in layer):
            continue

        selection.input[0] = layer[0].input[0]
        tensor = selection.output[0] = f"{ESCAPE}{output.name}/selected"
        for node in layer:
            node.input[0] = tensor
            tensor = node.output[0] = output.name if node is layer[-1] else f"{tensor}/product"
            graph.node.remove(node)
        position = list(graph.node).index(selection) + 1
        for offset, node in enumerate(layer):
            graph.node.insert(position + offset, node)


def _selects_tokens(node: onnx.NodeProto, ranks: dict[str, int]) -> bool:
    """Recognizes a selection from [batch, tokens, scores] that leaves [batch, scores]."""
    if node.op_type not in ("Gather", "GatherND") or (ranks.get(node.input[0]), ranks.get(node.output[0])) != (3, 2):
        return False
    if node.op_type == "GatherND":
        return ranks.get(node.input[1]) == 2
    return any(attribute.name == "axis" and attribute.i == 1 for attribute in node.attribute)
