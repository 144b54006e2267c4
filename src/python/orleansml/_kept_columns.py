"""The columns that continuous training stores with a model's inputs: its key, and those that it keeps."""

from datetime import datetime
from typing import Any

import numpy as np
import pandas as pd

from . import _frames
from ._bodies import plain_time
from ._transport import Json

_LARGEST_EXACT_INTEGER = 2**53


def text_of(value: Any) -> str | None:
    """Returns the same text for 7 and 7.0, because one missing value turns a column of integers into floats."""
    if pd.isna(value) is True:
        return None
    if isinstance(value, bool | np.bool_):
        return str(value).lower()
    if isinstance(value, float | np.floating) and abs(float(value)) <= _LARGEST_EXACT_INTEGER and value == int(value):
        return str(int(value))
    return str(plain_time(value) if isinstance(value, datetime | np.datetime64) else value)


def prepare(frame: pd.DataFrame, signature: Json) -> tuple[pd.DataFrame, set[str]]:
    """Returns the rows to send, and their kept columns. Those that are no input become text."""
    columns = _frames.columns_of(frame) if signature.get("keptColumns") else {}
    kept = set(signature.get("keptColumns") or []) & set(columns)
    if not kept:
        return frame, kept

    for name in kept - {tensor.get("column") or tensor["name"] for tensor in signature["inputs"]}:
        columns[name] = pd.Series([text_of(value) for value in columns[name]], dtype=object)
    return pd.DataFrame({name: values.reset_index(drop=True) for name, values in columns.items()}), kept
