"""Builds a DataFrame from the predictions of the HTTP API."""

from collections import defaultdict
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd

from . import _masks
from ._transport import Json

_BOOLEANS = {"false": False, "true": True}
_ROUNDING_ERROR = 1e-6


class PredictionFrame:
    """A model with one target gets the columns `prediction` and `probability_CLASS`; others a column per output."""

    def __init__(self, signature: Json | None, training_data: Json | None) -> None:
        self._outputs: dict[str, Json] = {output["name"]: output for output in (signature or {}).get("outputs", [])}
        self._hidden = {name for name in self._outputs if _is_hidden(name, signature or {})}
        self._kinds = {column["name"]: column["kind"] for column in (training_data or {}).get("schema", [])}
        self._values: dict[str, list[Any]] = defaultdict(list)
        self._probabilities: dict[str, list[float]] = defaultdict(list)
        self._labels: list[str] = []

    def add(self, prediction: Json) -> None:
        for name, value in prediction["outputs"].items():
            if name in self._hidden:
                continue
            is_sequence = self._outputs.get(name, {}).get("shape", [])[1:2] == [-1]
            is_single = isinstance(value, list) and len(value) == 1 and not is_sequence
            self._values[name].append(value[0] if is_single else value)
        for label, probability in prediction.get("probabilities", {}).items():
            self._probabilities[label].append(probability)
        if "label" in prediction:
            self._labels.append(prediction["label"])

    def build(self) -> pd.DataFrame:
        if not self._values:
            return pd.DataFrame({"prediction": []})

        columns = {name: self._column(name, values) for name, values in self._values.items()}
        if self._labels and len(columns) <= 2:
            return self._classes(columns)
        if len(columns) == 1:
            return pd.DataFrame({"prediction": next(iter(columns.values()))})
        return pd.DataFrame(columns)

    def _classes(self, columns: dict[str, Any]) -> pd.DataFrame:
        # With a single output of scores, only the server's text of the label exists.
        name = next((name for name, values in self._values.items() if _is_label(values[0])), None)
        labels, classes = self._labels, list[Any](self._probabilities)
        if len(columns) > 1 and name is not None:
            labels = columns.pop(name)
            if isinstance(self._values[name][0], bool):
                classes = [_BOOLEANS.get(label, label) for label in classes]
            classes = self._decode(name, classes)

        if not classes or any(len(values) != len(labels) for values in self._probabilities.values()):
            return pd.DataFrame({"prediction": labels, **columns})
        probabilities = zip(classes, _without_rounding_error(list(self._probabilities.values())), strict=True)
        return pd.DataFrame({"prediction": labels} | {f"probability_{label}": p for label, p in probabilities})

    def _column(self, name: str, values: list[Any]) -> Any:
        if _masks.is_mask(values[0]):
            return pd.Series([_masks.decode(value) for value in values], dtype=object)

        # JSON does not distinguish 1.0 from 1, and has no number for NaN.
        is_float = self._outputs.get(name, {}).get("datatype", "").startswith("FP")
        dtype = float if is_float else None
        if isinstance(values[0], list):
            return pd.Series([np.array(value, dtype) for value in values], dtype=object)
        return np.array(values, float) if is_float else self._decode(name, values)

    def _decode(self, output: str, labels: list[Any]) -> list[Any]:
        """Returns the labels as the target column had them. Training turns them into strings or booleans."""
        kind = self._kinds.get(self._outputs.get(output, {}).get("column") or output)

        parsers: dict[str | None, Callable[[Any], Any]] = {
            "integer": int,
            "number": float,
            "date": pd.Timestamp,
            "boolean": _BOOLEANS.__getitem__,
        }
        try:
            decoded = {label: parsers[kind](label) for label in set(labels)}
        except (KeyError, ValueError, TypeError):
            return labels
        return [decoded[label] for label in labels]


def is_task(signature: Json) -> bool:
    """Whether the model does more than predict a column, as a forecast or a ranking does."""
    return bool(signature.get("objective") or signature.get("horizon"))


def _is_hidden(name: str, signature: Json) -> bool:
    """Auxiliary outputs are left out, except those that describe a task's prediction, such as a forecast's interval."""
    outputs = {output["name"]: output for output in signature["outputs"]}
    describes = is_task(signature) and name.startswith(f"{next(iter(outputs))}_")
    return bool(outputs[name].get("auxiliary")) and not (describes and outputs[name]["shape"] == [-1])


def _without_rounding_error(by_class: list[list[float]]) -> list[Any]:
    """Probabilities computed in 32 bits sum to 1 too loosely for scikit-learn's metrics, which then warn."""
    probabilities = np.array(by_class, float)
    sums = probabilities.sum(axis=0)
    return list(probabilities / np.where(abs(sums - 1) < _ROUNDING_ERROR, sums, 1))


def _is_label(value: object) -> bool:
    return isinstance(value, str | int)
