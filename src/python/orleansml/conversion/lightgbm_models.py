"""LightGBM's boosters and their scikit-learn wrappers."""

from dataclasses import replace
from functools import partial
from typing import Any

from ..errors import ConversionError
from .graph import DOUBLE, Graph
from .outputs import Outputs, classifier, logit_probabilities
from .table import Table, as_missing, category_codes
from .trees import Ensemble, Leaf, Split


def convert(model: Any, table: Table) -> Outputs[str]:
    graph = table.graph
    dump = getattr(model, "booster_", model).dump_model()
    outputs, trees = dump["num_tree_per_iteration"], dump["tree_info"]
    scale = outputs / len(trees) if dump["average_output"] else 1.0

    ensemble = Ensemble(outputs)
    missing_types: set[str] = set()
    for i, tree in enumerate(trees):
        ensemble.add(tree["tree_structure"], partial(_describe, i % outputs, scale, missing_types))

    matrix = _encode_categories(table, dump.get("pandas_categorical") or []).matrix(DOUBLE)
    if "Zero" in missing_types:
        matrix = as_missing(graph, matrix, 0, DOUBLE)
    return _apply_objective(graph, ensemble.sum(graph, matrix), outputs, dump.get("objective", "custom"), model)


def _describe(output: int, scale: float, missing_types: set[str], node: dict[str, Any]) -> Split | Leaf:
    if "leaf_coeff" in node:
        raise ConversionError("LightGBM's linear trees are not supported. Train with linear_tree=False.")
    if "leaf_value" in node:
        return {output: node["leaf_value"] * scale}

    feature, threshold, children = node["split_feature"], node["threshold"], (node["left_child"], node["right_child"])
    if node["decision_type"] == "==":
        return Split(feature, [int(category) for category in str(threshold).split("||")], *children, False)

    # A feature without missing values in training treats them as 0.
    missing_types.add(node["missing_type"])
    goes_left = threshold >= 0 if node["missing_type"] == "None" else node["default_left"]
    return Split(feature, threshold, *children, goes_left)


def _encode_categories(table: Table, trained: list[list[Any]]) -> Table:
    """LightGBM stores the categories of each pandas category column, in column order."""
    found = sum(block.categories is not None for block in table.blocks)
    if found == 0 or not trained:
        return table
    if found != len(trained):
        raise ConversionError(
            f"The model was trained on {len(trained)} column(s) of dtype category, but the sample has {found}. "
            "Give the sample the dtypes of the training data."
        )

    remaining = iter(trained)
    blocks = [b if b.categories is None else category_codes(table.graph, b, next(remaining)) for b in table.blocks]
    return replace(table, blocks=blocks)


def _apply_objective(graph: Graph, scores: str, outputs: int, objective: str, model: Any) -> Outputs[str]:
    name, *options = objective.split()
    for option in options:
        if option.startswith("sigmoid:"):
            scores = graph.op("Mul", scores, graph.constant(float(option.removeprefix("sigmoid:")), DOUBLE))

    classes = list(getattr(model, "classes_", range(max(outputs, 2))))
    if name in ("binary", "multiclass") or (name == "cross_entropy" and hasattr(model, "classes_")):
        return classifier(graph, logit_probabilities(graph, scores, outputs), classes)
    if name == "multiclassova":
        return classifier(graph, graph.op("Sigmoid", scores), classes)
    if hasattr(model, "classes_") or name == "cross_entropy_lambda":
        raise ConversionError(f"LightGBM's objective {name!r} is not supported. Use binary or multiclass.")

    if name in ("poisson", "gamma", "tweedie"):
        scores = graph.op("Exp", scores)
    elif name == "cross_entropy":
        scores = graph.op("Sigmoid", scores)
    elif "sqrt" in options:
        scores = graph.op("Mul", scores, graph.op("Abs", scores))
    return Outputs(values={"": scores})
