"""Reports the outcomes of predictions."""

import json
import uuid
from collections.abc import Mapping, Sequence
from typing import Any, TypeAlias

import numpy as np
import numpy.typing as npt
import pandas as pd

from . import _frames, _kept_columns
from ._bodies import json_body, plain_time
from ._predictions import ID_COLUMNS
from ._transport import Json, Transport, api
from ._warnings import warn
from .errors import DataWarning, InvalidInputError

Column: TypeAlias = "str | pd.Series[Any] | npt.NDArray[Any] | Sequence[Any]"

_PER_REQUEST = 1_000
_GROUND_TRUTH = {"label", "actual", "spans"}
_NO_OUTCOME = {"query", "key", "id"}
_NOT_RECORDED = {
    "skipped": "{} row(s) have no prediction ID or no outcome",
    "unknown": "{} outcome(s) have the wrong type or match no stored prediction",
    "late": "{} outcome(s) arrived after the feedback window",
}


def report(
    transport: Transport,
    name: str,
    predictions: pd.DataFrame,
    fields: Mapping[str, Column],
    correct: bool,
    label_name: str | None,
) -> dict[str, int]:
    shared: Json = {"correction": True} if correct else {}
    if label_name is not None:
        shared["labelName"] = label_name
    outcomes = [outcome | shared for outcome in _outcomes_of(predictions, fields)]
    totals = dict.fromkeys(["joined", "counted", "repeated", "unknown", "late"], 0)
    totals["skipped"] = len(predictions) - len(outcomes)

    ignores_truth = False
    reason = None
    for start in range(0, len(outcomes), _PER_REQUEST):
        chunk = outcomes[start : start + _PER_REQUEST]
        result = transport.send("POST", api("models", name, "feedback"), json_body({"outcomes": chunk}))
        quality = result.get("quality") or {}
        for key in ("joined", "counted", "unknown", "late"):
            totals[key] += result.get(key, 0) + quality.get(key, 0)
        # An outcome with both a value and a ground truth is repeated in both counts.
        totals["repeated"] += max(result.get("repeated", 0), quality.get("repeated", 0))
        if correct:
            corrected = max(result.get("corrected", 0), quality.get("corrected", 0))
            totals["corrected"] = totals.get("corrected", 0) + corrected
        if label_name is not None:
            totals["mismatched"] = totals.get("mismatched", 0) + quality.get("mismatched", 0)
        ignores_truth |= not quality and not result.get("late") and any(_GROUND_TRUTH & set(o) for o in chunk)
        reason = reason or quality.get("warning")

    problems = [text.format(f"{totals[key]:,}") for key, text in _NOT_RECORDED.items() if totals[key]]
    if reason:
        problems.append(reason.rstrip("."))
    if ignores_truth:
        problems.append("the ground truth was ignored, because the serving policy has no watch.quality section")
    if problems:
        warn(f"Not everything was recorded: {'; '.join(problems)}.", DataWarning)
    return totals


def _outcomes_of(predictions: pd.DataFrame, fields: Mapping[str, Column]) -> list[Json]:
    if not isinstance(predictions, pd.DataFrame) or not (
        "key" in fields or set(ID_COLUMNS) <= set(predictions.columns)
    ):
        raise InvalidInputError(
            f"predictions: expected a DataFrame with the columns {ID_COLUMNS}. Call predict with ids=True, "
            "or pass key= for a model whose continuous training has a key."
        )
    if not set(fields) - _NO_OUTCOME or len(_GROUND_TRUTH & set(fields)) > 1:
        raise InvalidInputError(
            "Expected label (the true class) or actual (the true number) or spans (the true entities), a value, or both."
        )

    columns = {field: _values_of(field, column, predictions) for field, column in fields.items()}
    outcomes = []
    for i, subject in enumerate(_subjects_of(predictions, columns.get("key"))):
        known = {field: values[i] for field, values in columns.items() if values[i] is not None}
        if "unobservable" in known:
            known = {field: value for field, value in known.items() if field not in _GROUND_TRUTH}
        # An ID keeps a retry from labeling the key's next case. A value counts once per ID, so it keeps its prediction's.
        if "key" in subject and "value" not in known:
            known.setdefault("id", uuid.uuid4().hex)
        if subject and set(known) - _NO_OUTCOME:
            outcomes.append(subject | known)
    return outcomes


def _subjects_of(predictions: pd.DataFrame, keys: list[str | None] | None) -> list[Json]:
    """Returns the fields that identify each row's prediction; none if it has no ID or key."""
    if keys is not None:
        return [{"key": key} if key else {} for key in keys]

    # A prediction ID covers many rows, and values are deduplicated by `id`, whose default is that ID.
    return [
        {}
        if pd.isna(prediction)
        else {"prediction": prediction, "row": int(row)} | ({"id": f"{prediction}/{int(row)}"} if row else {})
        for prediction, row in zip(*(predictions[name] for name in ID_COLUMNS), strict=True)
    ]


def _values_of(field: str, column: Column, predictions: pd.DataFrame) -> list[Any]:
    if isinstance(column, str):
        if column not in predictions.columns and column not in predictions.index.names:
            raise InvalidInputError(f"{field}: the predictions have no column {column!r}.")
        column = predictions[column] if column in predictions.columns else _frames.columns_of(predictions)[column]
    if isinstance(column, pd.Series) and not column.index.equals(predictions.index):
        if not (column.index.is_unique and predictions.index.is_unique):
            raise InvalidInputError(f"{field}: a repeated index cannot be aligned. Pass an array instead.")
        column = column.astype(object).reindex(predictions.index)
    if field == "spans":
        column = pd.Series([_spans(cell) for cell in column], dtype=object)
    if np.ndim(column) != 1 or len(column) != len(predictions):
        raise InvalidInputError(f"{field}: expected {len(predictions):,} values, got the shape {np.shape(column)}.")

    if field == "spans":
        return list(column)
    if field in ("key", "id"):
        return [_kept_columns.text_of(value) for value in column]
    if field == "unobservable":
        return [None if pd.isna(value) else _flag(field, value) or None for value in column]
    is_text = field in ("label", "query")
    return [None if pd.isna(value) else _label(value) if is_text else _number(field, value) for value in column]


def _spans(cell: Any) -> list[Json] | None:
    if pd.api.types.is_scalar(cell) and pd.isna(cell):
        return None
    try:
        spans = json.loads(cell) if isinstance(cell, str) else cell
        triples = [(s["start"], s["end"], s["label"]) if isinstance(s, Mapping) else s for s in spans]
        return [{"start": int(start), "end": int(end), "label": str(label)} for start, end, label in triples]
    except (KeyError, TypeError, ValueError) as error:
        raise InvalidInputError(f"spans: expected a list of (start, end, label) per row, got {cell!r}.") from error


def _label(value: Any) -> str:
    if isinstance(value, bool | np.bool_):
        return str(value).lower()
    return str(plain_time(value) if isinstance(value, pd.Timestamp | np.datetime64) else value)


def _flag(field: str, value: Any) -> bool:
    if value not in (True, False):
        raise InvalidInputError(f"{field}: expected booleans, got {value!r}.")
    return bool(value)


def _number(field: str, value: Any) -> float:
    if not isinstance(value, int | float | np.number | np.bool_) or not np.isfinite(value):
        raise InvalidInputError(f"{field}: expected finite numbers, got {value!r}.")
    return float(value)
