"""Tree ensembles with 64-bit thresholds, missing values and categorical splits."""

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from itertools import count
from typing import Any, NamedTuple

import numpy as np
from onnx import numpy_helper

from .graph import DOUBLE, ML, Graph


class Split(NamedTuple):
    """A row goes to `yes` if its feature is at most `test`, or is one of `test` if that is a list."""

    feature: int
    test: float | Sequence[int]
    yes: Any
    no: Any
    missing_goes_yes: bool


Leaf = Mapping[int, float]
"""What a leaf adds to each output, by the output's position."""


class Ensemble:
    def __init__(self, outputs: int) -> None:
        self._outputs = outputs
        self._trees = 0
        self._nodes: dict[str, list[Any]] = defaultdict(list)
        self._leaves: dict[str, list[Any]] = defaultdict(list)

    def add(self, root: Any, describe: Callable[[Any], Split | Leaf]) -> None:
        """Adds a tree. `describe` translates a node of the library's own representation."""
        ids = count()
        pending = [(next(ids), root)]
        while pending:
            node_id, node = pending.pop()
            described = describe(node)
            if not isinstance(described, Split):
                self._add_leaf(node_id, described)
                continue

            yes, no = next(ids), next(ids)
            pending += [(yes, described.yes), (no, described.no)]
            if not isinstance(described.test, Sequence):
                self._add_node(node_id, "BRANCH_LEQ", described.test, yes, no, described)
                continue

            # A set of categories is a chain of tests that share their `yes` child.
            categories = described.test or [-1]
            chain = [node_id, *(next(ids) for _ in categories[1:]), no]
            for i, category in enumerate(categories):
                self._add_node(chain[i], "BRANCH_EQ", category, yes, chain[i + 1], described)
        self._trees += 1

    def sum(self, graph: Graph, matrix: str) -> str:
        """Returns the sums of the trees' leaves for a matrix of doubles, as doubles of shape [rows, outputs]."""
        attributes: dict[str, Any] = {f"nodes_{key}": values for key, values in self._nodes.items()}
        attributes |= {f"target_{key}": values for key, values in self._leaves.items()}
        for key in ("nodes_values", "target_weights"):
            attributes[f"{key}_as_tensor"] = numpy_helper.from_array(np.array(attributes.pop(key), np.float64))

        sums = graph.op("TreeEnsembleRegressor", matrix, domain=ML, n_targets=self._outputs, **attributes)
        return graph.cast(sums, DOUBLE)

    def _add_node(self, node_id: int, mode: str, value: float, yes: int, no: int, split: Split | None) -> None:
        nodes = self._nodes
        nodes["treeids"].append(self._trees)
        nodes["nodeids"].append(node_id)
        nodes["modes"].append(mode)
        nodes["values"].append(value)
        nodes["truenodeids"].append(yes)
        nodes["falsenodeids"].append(no)
        nodes["featureids"].append(int(split.feature) if split else 0)
        nodes["missing_value_tracks_true"].append(int(split.missing_goes_yes) if split else 0)

    def _add_leaf(self, node_id: int, leaf: Leaf) -> None:
        self._add_node(node_id, "LEAF", 0, 0, 0, None)
        for output, weight in leaf.items():
            self._leaves["treeids"].append(self._trees)
            self._leaves["nodeids"].append(node_id)
            self._leaves["ids"].append(int(output))
            self._leaves["weights"].append(weight)
