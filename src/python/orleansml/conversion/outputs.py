"""What a model computes, in the graph and in Python."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any, Generic, TypeVar

from .graph import DOUBLE, Graph

T = TypeVar("T")


@dataclass(frozen=True)
class Outputs(Generic[T]):
    """Holds tensor names for the converted model, and arrays for the original's predictions."""

    classes: Sequence[Any] | None = None
    class_index: T | None = None
    probabilities: T | None = None
    values: dict[str, T] = field(default_factory=dict)
    """Outputs other than classes. The empty name stands for the main prediction."""
    shapes: dict[str, list[int | None]] = field(default_factory=dict)
    """The shape of one row of `values`, with None for a size that varies. By default it is that of the sample."""


def classifier(graph: Graph, probabilities: str, classes: Sequence[Any]) -> Outputs[str]:
    return Outputs(classes, graph.op("ArgMax", probabilities, axis=1), probabilities)


def binary_probabilities(graph: Graph, positive: str) -> str:
    return graph.concat([graph.op("Sub", graph.constant(1, DOUBLE), positive), positive])


def logit_probabilities(graph: Graph, logits: str, width: int) -> str:
    if width == 1:
        return binary_probabilities(graph, graph.op("Sigmoid", logits))
    return graph.op("Softmax", logits, axis=1)
