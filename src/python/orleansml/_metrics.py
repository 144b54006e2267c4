"""Tables of the metrics that training reports."""

from collections.abc import Sequence

import pandas as pd

from ._transport import Json
from ._warnings import warn
from .errors import TrainingWarning


def metrics_table(evaluations: Sequence[Json]) -> pd.DataFrame:
    """Returns a row per metric and a column per split, followed by the interval and baseline of the last split."""
    if not evaluations:
        return pd.DataFrame()

    columns = {e["split"]: {"rows": e["examples"], **e["metrics"]} for e in evaluations}
    last = evaluations[-1]
    intervals = last.get("confidenceIntervals") or {}
    columns["ci_low"] = {metric: interval["low"] for metric, interval in intervals.items()}
    columns["ci_high"] = {metric: interval["high"] for metric, interval in intervals.items()}
    columns["baseline"] = last.get("baseline") or {}
    return pd.DataFrame({name: values for name, values in columns.items() if values}, dtype=float).dropna(how="all")


def warning_texts(result: Json) -> list[str]:
    return [f"{warning['message']} [{warning['code']}]" for warning in result.get("warnings") or []]


def remarks(result: Json) -> list[str]:
    notes = [f"note: {note}" for note in result.get("notes") or []]
    return [*notes, *(f"warning: {text}" for text in warning_texts(result))]


def issue_warnings(result: Json) -> None:
    for text in warning_texts(result):
        warn(text, TrainingWarning)
