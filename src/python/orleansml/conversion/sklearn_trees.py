"""scikit-learn's forests and histogram boosting, with their native handling of missing values and categories."""

from dataclasses import replace
from functools import partial
from typing import Any

import numpy as np
from sklearn.base import is_classifier

from . import encoders
from .graph import DOUBLE, FLOAT
from .outputs import Outputs, classifier, logit_probabilities
from .table import Table
from .trees import Ensemble, Leaf, Split

_BITS_PER_WORD = 32


def convert_forest(model: Any, table: Table) -> Outputs[str]:
    graph = table.graph
    trees = [estimator.tree_ for estimator in getattr(model, "estimators_", [model])]

    ensemble = Ensemble(trees[0].value[0].size)
    for tree in trees:
        values = tree.value.reshape(tree.node_count, -1)
        if is_classifier(model):
            values = values / values.sum(axis=1, keepdims=True)

        missing_goes_left = getattr(tree, "missing_go_to_left", np.zeros(tree.node_count))
        fields = (tree.feature, tree.threshold, tree.children_left, tree.children_right, missing_goes_left)
        splits = list(zip(*(field.tolist() for field in fields), strict=True))
        ensemble.add(0, partial(_describe_node, splits, (values / len(trees)).tolist()))

    means = ensemble.sum(graph, graph.cast(table.matrix(FLOAT), DOUBLE))
    return classifier(graph, means, list(model.classes_)) if is_classifier(model) else Outputs(values={"": means})


def convert_histogram_boosting(model: Any, table: Table) -> Outputs[str]:
    graph, outputs = table.graph, model.n_trees_per_iteration_

    if getattr(model, "_preprocessor", None) is not None:
        # The model encodes its categorical columns, and moves them to the front.
        categorical = table.select(np.flatnonzero(model.is_categorical_).tolist())
        encoded = encoders.convert(model._preprocessor.named_transformers_["encoder"], categorical)
        numeric = table.select(np.flatnonzero(~model.is_categorical_).tolist())
        table = replace(table, blocks=[*encoded.blocks, *numeric.blocks])

    ensemble = Ensemble(outputs)
    for iteration in model._predictors:
        for output, tree in enumerate(iteration):
            ensemble.add(0, partial(_describe_histogram_node, tree, output))

    baseline = graph.constant(np.ravel(model._baseline_prediction), DOUBLE)
    scores = graph.op("Add", ensemble.sum(graph, table.matrix(DOUBLE)), baseline)
    if is_classifier(model):
        return classifier(graph, logit_probabilities(graph, scores, outputs), list(model.classes_))
    return Outputs(values={"": graph.op("Exp", scores) if model.loss in ("poisson", "gamma") else scores})


def _describe_node(splits: list[tuple[Any, ...]], values: list[list[float]], node: int) -> Split | Leaf:
    split = Split(*splits[node])
    if split.yes != -1:
        return split
    return {output: value for output, value in enumerate(values[node]) if value != 0} or {0: 0.0}


def _describe_histogram_node(tree: Any, output: int, position: int) -> Split | Leaf:
    node = tree.nodes[position]
    if node["is_leaf"]:
        return {output: float(node["value"])}

    test: float | list[int] = float(node["num_threshold"])
    if node["is_categorical"]:
        words = tree.raw_left_cat_bitsets[node["bitset_idx"]].tolist()
        bits = range(len(words) * _BITS_PER_WORD)
        test = [bit for bit in bits if words[bit // _BITS_PER_WORD] >> (bit % _BITS_PER_WORD) & 1]
    return Split(node["feature_idx"], test, node["left"], node["right"], node["missing_go_to_left"])
