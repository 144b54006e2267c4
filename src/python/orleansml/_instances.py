"""Arrays as the `instances` of a JSON request."""

import datetime
from collections.abc import Iterable, Mapping
from typing import Any

import numpy as np
import numpy.typing as npt
import pandas as pd

from ._bodies import plain_time
from .errors import InvalidInputError

Arrays = dict[str, npt.NDArray[Any]]
"""Arrays by input name. The empty name stands for a model's only input."""

# Well below the gateway's default limits of 10,000 instances and 32 MiB.
_MAX_ROWS = 2_000
_MAX_BYTES = 8 << 20
_BYTES_PER_NUMBER = 24

_TIMES = (np.datetime64, np.timedelta64, datetime.datetime, datetime.timedelta)


def to_numpy(values: Any) -> npt.NDArray[Any]:
    if hasattr(values, "detach"):
        values = values.detach().cpu()
        # NumPy has no bfloat16.
        values = values.float() if str(values.dtype) == "torch.bfloat16" else values
    elif hasattr(values, "toarray"):
        values = values.toarray()
    elif isinstance(values, list) and any(isinstance(value, str) for value in values):
        # NumPy would turn a NaN among strings into the string 'nan'.
        return np.array(values, dtype=object)
    elif isinstance(values, list | tuple) and len({np.shape(value) for value in values}) > 1:
        return ragged(values)
    return np.asarray(values)


def ragged(rows: Iterable[Any]) -> npt.NDArray[Any]:
    """Returns one nested list per row, for rows that differ in shape."""
    return np.fromiter((to_numpy(row).tolist() for row in rows), object)


def arrays_of(rows: Any) -> Arrays:
    named = rows if isinstance(rows, Mapping) else {"": rows}
    arrays = {name: to_numpy(values) for name, values in named.items()}

    if len({values.shape[:1] for values in arrays.values()}) != 1 or any(v.ndim == 0 for v in arrays.values()):
        shapes = ", ".join(str(values.shape) for values in arrays.values())
        raise InvalidInputError(
            f"Expected a DataFrame, a list of rows, or arrays with the same number of rows; got the shapes {shapes}. "
            "Pass a single row as a list: [row]."
        )
    return arrays


def count_rows(arrays: Arrays) -> int:
    return len(next(iter(arrays.values())))


def rows_per_request(arrays: Arrays) -> int:
    size = 0
    for name, values in arrays.items():
        cell = _BYTES_PER_NUMBER
        if values.dtype.kind in "OU":
            cell += max((len(str(value).encode()) for value in values.flat), default=0)
        size += len(name) + cell * int(np.prod(values.shape[1:]))
    return max(1, min(_MAX_ROWS, _MAX_BYTES // max(size, 1)))


def of(arrays: Arrays) -> list[Any]:
    columns = {name: _with_nulls(name, values) for name, values in arrays.items()}
    if list(columns) == [""]:
        return columns[""]
    return [dict(zip(columns, row, strict=True)) for row in zip(*columns.values(), strict=True)]


def _with_nulls(name: str, values: npt.NDArray[Any]) -> list[Any]:
    if values.dtype.kind == "f" and np.isinf(values).any():
        raise InvalidInputError(f"{name or 'The array'} has infinite values. Replace them with NaN or a number.")
    if values.dtype.kind in "MmO":
        # astype(object) would turn NumPy's dates and durations into bare counts of their unit.
        cells = (plain_time(value) if isinstance(value, _TIMES) else value for value in values.flat)
        objects = np.fromiter(cells, object, values.size).reshape(values.shape)
    else:
        objects = values.astype(object)

    objects[pd.isna(values)] = None
    return list(objects.tolist())
