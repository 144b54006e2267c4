"""XGBoost's boosters and their scikit-learn wrappers."""

import json
from dataclasses import replace
from functools import partial
from typing import Any

import numpy as np

from ..errors import ConversionError
from .graph import DOUBLE, FLOAT, Graph
from .outputs import Outputs, classifier, logit_probabilities
from .table import Table, as_missing, category_codes
from .trees import Ensemble, Leaf, Split

_LOGISTIC = ("binary:logistic", "reg:logistic")
_EXPONENTIAL = ("count:poisson", "reg:gamma", "reg:tweedie", "survival:cox", "survival:aft")
_MULTICLASS = ("multi:softprob", "multi:softmax")


def convert(model: Any, table: Table) -> Outputs[str]:
    graph = table.graph
    booster = _booster_of(model)
    learner = json.loads(booster.save_raw("json"))["learner"]
    parameters, objective = learner["learner_model_param"], learner["objective"]["name"]
    outputs = max(int(parameters["num_class"]), int(parameters.get("num_target", 1)))

    matrix = _encode_categories(table, booster).matrix(FLOAT)
    if table.is_sparse:
        matrix = as_missing(graph, matrix, 0, FLOAT)
    if not np.isnan(missing := getattr(model, "missing", np.nan)):
        matrix = as_missing(graph, matrix, missing, FLOAT)

    sums = _read_trees(learner["gradient_booster"], outputs).sum(graph, graph.cast(matrix, DOUBLE))
    margins = graph.op("Add", sums, graph.constant(_base_margin(parameters["base_score"], objective), DOUBLE))
    return _apply_objective(graph, margins, outputs, objective, model)


def _booster_of(model: Any) -> Any:
    """After early stopping, the wrappers predict with the best iteration, but Booster.predict with all trees."""
    if not hasattr(model, "get_booster"):
        return model
    booster = model.get_booster()
    best = booster.attr("best_iteration")
    return booster if best is None else booster[: int(best) + 1]


def _read_trees(booster: dict[str, Any], outputs: int) -> Ensemble:
    if booster["name"] == "gblinear":
        raise ConversionError("XGBoost's linear booster is not supported. Use a linear model of scikit-learn.")

    model = booster.get("gbtree", booster)["model"]
    weights = booster.get("weight_drop") or model.get("weight_drop") or [1.0] * len(model["trees"])

    ensemble = Ensemble(outputs)
    for tree, output, weight in zip(model["trees"], model["tree_info"], weights, strict=True):
        if int(tree["tree_param"]["size_leaf_vector"]) > 1:
            raise ConversionError("Vector leaves are not supported. Train with multi_strategy='one_output_per_tree'.")

        segments = zip(tree["categories_nodes"], tree["categories_segments"], tree["categories_sizes"], strict=True)
        categories = {node: tree["categories"][start : start + size] for node, start, size in segments}
        ensemble.add(0, partial(_describe, tree, categories, output, weight))
    return ensemble


def _describe(
    tree: dict[str, Any], categories: dict[int, list[int]], output: int, weight: float, node: int
) -> Split | Leaf:
    left, right, value = tree["left_children"][node], tree["right_children"][node], tree["split_conditions"][node]
    if left == -1:
        return {output: value * weight}

    feature, missing_goes_left = tree["split_indices"][node], bool(tree["default_left"][node])
    if node in categories:
        return Split(feature, categories[node], right, left, not missing_goes_left)

    # XGBoost tests x < threshold on 32-bit floats.
    below = float(np.nextafter(np.float32(value), np.float32(-np.inf)))
    return Split(feature, below, left, right, missing_goes_left)


def _encode_categories(table: Table, booster: Any) -> Table:
    if all(block.categories is None for block in table.blocks):
        return table

    # Since 3.1, a model stores its categories. Earlier ones rely on the codes of the caller's dtype.
    stored = booster.get_categories(export_to_arrow=True).to_arrow() if hasattr(booster, "get_categories") else []

    blocks = table.columns()
    for i, block in enumerate(blocks):
        if block.categories is not None:
            categories = stored[i][1].to_pylist() if stored and stored[i][1] is not None else block.categories
            blocks[i] = category_codes(table.graph, block, categories)
    return replace(table, blocks=blocks)


def _base_margin(base_score: str, objective: str) -> Any:
    """The base score is stored on the scale of the predictions."""
    base = np.array(json.loads(base_score), np.float32).astype(float)
    if objective in _LOGISTIC:
        return np.log(base / (1 - base))
    return np.log(base) if objective in _EXPONENTIAL else base


def _apply_objective(graph: Graph, margins: str, outputs: int, objective: str, model: Any) -> Outputs[str]:
    is_wrapped_classifier = hasattr(model, "predict_proba")
    is_booster = not hasattr(model, "get_booster")
    is_binary = outputs == 1 and (objective == "binary:logistic" or (objective in _LOGISTIC and is_wrapped_classifier))

    if (is_binary or objective in _MULTICLASS) and (is_wrapped_classifier or is_booster):
        return classifier(graph, logit_probabilities(graph, margins, outputs), list(range(max(outputs, 2))))
    if is_wrapped_classifier or objective == "binary:hinge":
        raise ConversionError(
            f"XGBoost's objective {objective!r} with {outputs} output(s) is not supported for classification. "
            "Use binary:logistic or multi:softprob, with one target."
        )

    if objective in _LOGISTIC:
        return Outputs(values={"": graph.op("Sigmoid", margins)})
    return Outputs(values={"": graph.op("Exp", margins) if objective in _EXPONENTIAL else margins})
