"""The sums of a statistics or evaluation round. docs/reference/device-protocol.md gives their layout."""

import datetime
import math
import numbers
from collections.abc import Mapping, Sequence
from typing import Any

import numpy as np
from safetensors.numpy import save

from .._transport import Json
from ._examples import Examples, as_text, is_missing, parse
from ._graphs import Graphs
from ._interruption import Declined, Interruption
from ._privacy import add_noise
from ._screening import UsableExamples
from ._training import Array, Tensors
from ._values import Vocabulary

_BATCH = 16
_MAX_LOGIT = 16


def count_columns(plan: Json, examples: Examples, interruption: Interruption) -> bytes:
    """Returns the update of a statistics round."""
    columns = plan["measure"]["columns"]
    chosen = _choose(plan["measure"], len(examples))
    cells: list[list[Any]] = [[] for _ in columns]
    for position, index in enumerate(chosen):
        if position % 1024 == 0:
            interruption.check()
        example = examples[index] if isinstance(examples[index], Mapping) else {}
        for column, values in zip(columns, cells, strict=True):
            values.append(example.get(column["name"]))

    sums = [_count_column(column, values) for column, values in zip(columns, cells, strict=True)]
    return _as_update(plan, len(examples), sums, {})


def score_models(
    plan: Json, graphs: Graphs, models: Sequence[Tensors], examples: UsableExamples, interruption: Interruption
) -> bytes:
    """Returns the update of an evaluation round. `models` holds the job's weights, and then the compared version's."""
    scoring, target = plan["measure"]["scoring"], graphs.manifest["targets"][0]["tensor"]
    chosen = _choose(plan["measure"], len(examples))
    actual = np.array(
        [graphs.encoder.encode(examples[index], index, with_targets=True)[target].item() for index in chosen]
    )
    scale = 0.25 / plan["measure"]["maxExamples"]

    sums, all_scores = [], []
    for weights in models:
        outputs = _predict(graphs, weights, examples, chosen, scoring["output"], interruption)
        scores, losses, outcomes = (_score_classes if scoring["classes"] else _score_numbers)(scoring, actual, outputs)
        total = scores.sum()
        sums += [np.array([total, losses.sum(), losses @ losses, scale * total**2, scale * total * len(chosen)])]
        sums += outcomes
        all_scores.append(scores)

    if len(models) == 2:
        sums.append(np.array([np.square(all_scores[0] - all_scores[1]).sum()]))
    return _as_update(plan, len(examples), sums, examples.metadata(plan))


def _choose(measure: Json, examples: int) -> list[int]:
    """Returns evenly spaced indices if the device has more examples than it may count."""
    count = min(examples, measure["maxExamples"])
    return [index * examples // count for index in range(count)]


def _as_update(plan: Json, examples: int, sums: list[Array], metadata: dict[str, str]) -> bytes:
    limit = plan["measure"]["maxExamples"]
    count = min(examples, limit)
    values = np.concatenate([[count, examples > count, 0.25 / limit * count**2], *sums]).astype(np.float32)
    if indicators := plan["measure"].get("indicators"):
        values[-indicators:] = values[:indicators] != 0

    if plan.get("secure"):
        return save({"values": values, "weight": np.array(1)})
    if (plan.get("privacy") or {}).get("noise"):
        values = add_noise(values, plan["privacy"])
    return save({"measurement": values}, metadata | {"examples": "1"})


def _count_column(column: Json, cells: list[Any]) -> Array:
    present = [cell for cell in cells if not is_missing(parse(cell, is_boolean=False))]
    missing = len(cells) - len(present)

    if column.get("min") is None:
        known = Vocabulary(column["values"])
        found = np.array([_category(known, cell) for cell in present], np.int64)
        return np.concatenate([[missing], np.bincount(found, minlength=len(known.values) + 1)])

    parsed = (parse(cell, is_boolean=False) for cell in present)
    values = np.array([cell for cell in parsed if isinstance(cell, numbers.Real | np.bool_)], np.float64)
    values = values[np.isfinite(values)]
    low, high = column["min"], column["max"]
    histogram = _histogram((values - low) / (high - low), column["bins"])
    return np.concatenate([[missing, len(present) - len(values)], _moments(values, low, high), histogram])


def _category(known: Vocabulary, cell: Any) -> int:
    """Returns the position of a value's count, where 0 stands for all other values."""
    index = known.index(as_text(cell)) if isinstance(cell, str | numbers.Real | np.bool_ | datetime.date) else None
    return 0 if index is None else index + 1


def _predict(
    graphs: Graphs, weights: Tensors, examples: Examples, chosen: list[int], output: str, interruption: Interruption
) -> Array:
    rows: dict[int, Array] = {}
    for start in range(0, len(chosen), _BATCH):
        for part, outputs in graphs.run("inference", weights, examples, chosen[start : start + _BATCH], interruption):
            rows |= {start + position: row.ravel() for position, row in zip(part, outputs[output], strict=True)}

    values = np.array([rows[position] for position in range(len(chosen))], np.float64)
    if not np.isfinite(values).all():
        raise Declined("The model's predictions are infinite or NaN, so it cannot be evaluated.")
    return values


def _score_classes(scoring: Json, actual: Array, outputs: Array) -> tuple[Array, Array, list[Array]]:
    probabilities = np.hstack([1 - outputs, outputs]) if outputs.shape[1] == 1 else outputs
    classes = len(scoring["classes"])
    predicted = probabilities[:, 1] > scoring["threshold"] if classes == 2 else probabilities.argmax(axis=1)
    outcomes = [np.bincount(actual * classes + predicted, minlength=classes**2)]

    with np.errstate(divide="ignore"):
        logarithms = np.log(probabilities)
    if classes == 2:
        logits = logarithms[:, 1] - logarithms[:, 0]
        positions = np.copysign(np.sqrt(np.minimum(1, np.abs(logits) / _MAX_LOGIT)), logits)
        outcomes += [_histogram((1 + positions[actual == label]) / 2, scoring["bins"]) for label in (0, 1)]

    losses = np.clip(-logarithms[np.arange(len(actual)), actual] / scoring["max"], 0, 1)
    return (predicted == actual).astype(np.float64), losses, outcomes


def _score_numbers(scoring: Json, actual: Array, outputs: Array) -> tuple[Array, Array, list[Array]]:
    low, high = scoring["min"], scoring["max"]
    errors = np.abs(outputs[:, 0] - actual) / (high - low)
    scores = np.minimum(1, errors)
    return scores, scores**2, [_moments(actual, low, high, errors > 1)]


def _moments(values: Array, low: float, high: float, is_outside: Array | bool = False) -> Array:
    scaled = np.clip(2 * (values - low) / (high - low) - 1, -1, 1)
    return np.array([((values < low) | (values > high) | is_outside).sum(), math.fsum(scaled), scaled @ scaled])


def _histogram(fractions: Array, bins: int) -> Array:
    return np.bincount(np.clip(np.floor(fractions * bins), 0, bins - 1).astype(np.int64), minlength=bins)
