"""Finds the converter for the final step of a pipeline."""

from collections.abc import Callable
from typing import Any

import numpy as np
from sklearn.base import is_classifier
from sklearn.pipeline import Pipeline

from ..errors import ConversionError
from . import skl2onnx_steps, sklearn_trees
from .graph import DOUBLE, INT64, STRING
from .libraries import convert_booster, is_booster
from .outputs import Outputs, classifier
from .table import Block, Table, positions_in
from .transformers import apply_function, require_width, transform


def convert(model: Any, table: Table) -> Outputs[str]:
    if hasattr(model, "best_estimator_"):
        return convert(model.best_estimator_, table)
    if not hasattr(model, "predict"):
        return Outputs(values={"": transform(model, table).matrix(DOUBLE)})
    if isinstance(model, Pipeline):
        for _, step in model.steps[:-1]:
            table = transform(step, table)
        return convert(model.steps[-1][1], table)

    require_width(model, table)
    if is_booster(model):
        return convert_booster(model, table)
    if is_classifier(model) and np.ndim(model.classes_[0]) > 0:
        raise ConversionError("Classifiers with several targets are not supported. Deploy one model per target.")
    if type(model).__module__.startswith("sklearn.") and type(model).__name__ in _CONVERTERS:
        return _CONVERTERS[type(model).__name__](model, table)
    return _through_skl2onnx(model, table)


def _through_skl2onnx(model: Any, table: Table) -> Outputs[str]:
    graph = table.graph
    first, *others = skl2onnx_steps.convert(model, table)

    if not is_classifier(model):
        distances = {"distances": others[0].name} if others and hasattr(model, "cluster_centers_") else {}
        return Outputs(values={"": first.name, **distances})

    # The label is not always the likeliest class: SVC, for one, calibrates its probabilities separately.
    label, classes = graph.reshape(first.name, -1, 1), list(model.classes_)
    block = Block(label, STRING) if first.dtype == STRING else Block(graph.cast(label, DOUBLE), DOUBLE)
    probabilities = graph.cast(others[0].name, DOUBLE) if hasattr(model, "predict_proba") else None
    return Outputs(classes, positions_in(graph, block, classes, 0, 0), probabilities)


def _transformed_target(model: Any, table: Table) -> Outputs[str]:
    graph, transformer = table.graph, model.transformer_
    prediction = graph.cast(convert(model.regressor_, table).values[""], DOUBLE)

    if type(transformer).__name__ == "FunctionTransformer":
        return Outputs(values={"": apply_function(graph, transformer.inverse_func, prediction, DOUBLE)})
    if type(transformer).__name__ not in ("StandardScaler", "RobustScaler", "MinMaxScaler"):
        raise ConversionError(f"A target transformed by {type(transformer).__name__} is not supported. Use a scaler.")

    offset, unit = transformer.inverse_transform(np.outer([0.0, 1.0], np.ones(transformer.n_features_in_)))
    scaled = graph.op("Mul", prediction, graph.constant(unit - offset, DOUBLE))
    return Outputs(values={"": graph.op("Add", scaled, graph.constant(offset, DOUBLE))})


def _voting(model: Any, table: Table) -> Outputs[str]:
    graph = table.graph
    if is_classifier(model) and model.voting == "hard":
        return _through_skl2onnx(model, table)

    weights = np.array(model._weights_not_none or [1] * len(model.estimators_), float)
    terms = []
    for member, weight in zip(model.estimators_, weights / weights.sum(), strict=True):
        outputs = convert(member, table)
        scores = outputs.probabilities or graph.reshape(outputs.values[""], -1, 1)
        terms.append(graph.op("Mul", graph.cast(scores, DOUBLE), graph.constant(weight, DOUBLE)))

    mean = graph.op("Sum", *terms)
    return classifier(graph, mean, list(model.classes_)) if is_classifier(model) else Outputs(values={"": mean})


def _thresholded(model: Any, table: Table) -> Outputs[str]:
    graph = table.graph
    inner = convert(getattr(model, "estimator_", model.estimator), table)
    if inner.probabilities is None or inner.classes is None or model.response_method == "decision_function":
        raise ConversionError(f"{type(model).__name__} is supported only with response_method='predict_proba'.")

    is_tuned = hasattr(model, "best_threshold_")
    threshold = model.best_threshold_ if is_tuned else model.threshold
    label = model._curve_scorer._get_pos_label() if is_tuned else model.pos_label
    positive = 1 if label is None else list(inner.classes).index(label)

    probability = graph.op("Gather", inner.probabilities, graph.constant(positive, INT64), axis=1)
    limit = graph.constant(0.5 if threshold == "auto" else threshold, DOUBLE)
    choices = graph.constant(positive, INT64), graph.constant(1 - positive, INT64)
    index = graph.op("Where", graph.op("GreaterOrEqual", probability, limit), *choices)
    return Outputs(inner.classes, index, inner.probabilities)


_FORESTS = ("DecisionTree", "ExtraTree", "RandomForest", "ExtraTrees")
_CONVERTERS: dict[str, Callable[[Any, Table], Outputs[str]]] = {
    **{kind + task: sklearn_trees.convert_forest for kind in _FORESTS for task in ("Classifier", "Regressor")},
    "HistGradientBoostingClassifier": sklearn_trees.convert_histogram_boosting,
    "HistGradientBoostingRegressor": sklearn_trees.convert_histogram_boosting,
    "TransformedTargetRegressor": _transformed_target,
    "VotingClassifier": _voting,
    "VotingRegressor": _voting,
    "FixedThresholdClassifier": _thresholded,
    "TunedThresholdClassifierCV": _thresholded,
    "FrozenEstimator": lambda model, table: convert(model.estimator, table),
}
