"""DataFrames to and from Parquet. A conversion that loses information is reported."""

import io
import json
from collections import Counter
from collections.abc import Mapping
from itertools import takewhile
from numbers import Integral
from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.parquet as pq

from ._instances import to_numpy
from ._warnings import warn
from .errors import DataWarning, InvalidInputError

_TYPES = {
    "number": pa.float64(),
    "integer": pa.int64(),
    "boolean": pa.bool_(),
    "date": pa.timestamp("us"),
    "text": pa.string(),
}
# The cluster joins such lists to a text with spans.
_WORD_LISTS = ("tokens", "words")
_TOKEN_LISTS = (*_WORD_LISTS, "ner_tags", "tags", "labels", "ner", "bio_tags", "label", "upos", "pos_tags")
_NULLABLE: dict[Any, Any] = {pa.int64(): pd.Int64Dtype(), pa.bool_(): pd.BooleanDtype()}


def to_dataset(frame: pd.DataFrame, kinds: Mapping[str, str], time: str | None = None) -> bytes:
    """Returns the Parquet file for an import, and warns of everything that an export would not give back.

    A column without any value has no reliable dtype, so it gets its kind from `kinds`. Periods become their first
    days in a column of dates, and in the column `time`, by which the rows are split.
    """
    changes: list[str] = []
    tokens = _TOKEN_LISTS if any(name in _WORD_LISTS for name in frame.columns) else ()
    columns = {}
    for name, values in columns_of(frame).items():
        is_date = isinstance(values.dtype, pd.PeriodDtype) and (kinds.get(name) == "date" or name == time)
        columns[name] = _to_arrow(name, values.dt.start_time if is_date else values, changes, tokens)
    for name, column in columns.items():
        if column.null_count == len(column) and kinds.get(name) in _TYPES:
            columns[name] = pa.nulls(len(column), _TYPES[kinds[name]])

    if renamed := [name for name in frame.columns if not isinstance(name, str)]:
        changes.append(f"Column names are stored as strings: {renamed[0]!r} is {_name_of(renamed[0])!r}.")
    for level, level_name in enumerate(frame.index.names):
        if level_name is None and not pd.api.types.is_integer_dtype(frame.index.get_level_values(level)):
            changes.append("The unnamed index is not stored. To keep it, name it: frame.rename_axis('id').")

    for change in dict.fromkeys(changes):
        warn(change, DataWarning)
    return to_parquet(pa.table(columns))


def to_scoring_table(frame: pd.DataFrame) -> tuple[Any, list[str]]:
    """Returns the Arrow table to score, and why columns were left out. Most models read only some columns."""
    columns, left_out = {}, []
    for name, values in columns_of(frame).items():
        try:
            columns[name] = _to_arrow(name, values, [], ())
        except InvalidInputError as error:
            left_out.append(str(error))
            continue
        if count := _count_infinite(columns[name]):
            warn(_infinite_text(name, count), DataWarning)

    if not columns:
        raise InvalidInputError(" ".join(["The DataFrame has no usable column.", *left_out]))
    return pa.table(columns), left_out


def columns_of(frame: pd.DataFrame) -> dict[str, "pd.Series[Any]"]:
    """Returns the named index levels and the columns, by their names as strings."""
    names = [_name_of(name) for name in frame.columns]
    if repeated := [name for name, count in Counter(names).items() if count > 1]:
        raise InvalidInputError(f"Column names must be unique, but {repeated[0]!r} is repeated. Rename one column.")
    columns = {name: values for name, (_, values) in zip(names, frame.items(), strict=True)}

    levels: dict[str, pd.Series[Any]] = {}
    for i, level in enumerate(frame.index.names):
        if level is None:
            continue
        name, values = _name_of(level), pd.Series(frame.index.get_level_values(i), index=frame.index)
        twin = columns.get(name, levels.get(name))
        if twin is None:
            levels[name] = values
        elif not twin.equals(values):
            raise InvalidInputError(f"The index and a column are both named {name!r}, but differ. Rename one.")
    return levels | columns


def to_parquet(table: Any) -> bytes:
    buffer = io.BytesIO()
    pq.write_table(table, buffer, row_group_size=65_536)
    return buffer.getvalue()


def from_parquet(content: bytes) -> pd.DataFrame:
    """Integers and booleans with missing values get nullable dtypes, instead of becoming floats and objects."""
    # With read_table, one of Arrow's threads may release `content` after the call has returned. If the interpreter is
    # exiting by then, the process hangs (https://github.com/apache/arrow/issues/33975).
    table = pq.ParquetFile(pa.BufferReader(content), pre_buffer=False).read(use_threads=False)
    return pd.DataFrame(
        {
            name: column.to_pandas(types_mapper=_NULLABLE.get if column.null_count else None)
            for name, column in zip(table.column_names, table.columns, strict=True)
        }
    )


def _name_of(name: object) -> str:
    if isinstance(name, tuple):
        return "_".join(str(part) for part in name if part != "")
    return str(name)


def _to_arrow(name: str, values: "pd.Series[Any]", changes: list[str], tokens: tuple[str, ...]) -> Any:
    if isinstance(values.dtype, pd.SparseDtype):
        values = pd.Series(np.asarray(values))
    if isinstance(values.dtype, pd.PeriodDtype):
        changes.append(f"Column {name!r} holds periods, which are stored as text.")
        values = values.astype(str).where(values.notna())
    try:
        if values.dtype == object and (records := _records_of(values)):
            changes.append(f"Column {name!r} holds {records}, which are stored as JSON strings.")
            values = values.map(lambda items: json.dumps(items, default=_to_plain), na_action="ignore")
        if values.dtype == object and any(getattr(value, "ndim", 0) for value in values.dropna().head(1)):
            values = values.map(_to_nested)
        column = pa.array(values, from_pandas=True)
        if pa.types.is_dictionary(column.type):
            if column.type.ordered:
                changes.append(f"Column {name!r} is stored without the order of its categories.")
            column = column.cast(column.type.value_type)
    except (pa.ArrowException, OverflowError, TypeError) as error:
        raise _unsupported(name, values) from error

    kind = column.type
    if pa.types.is_null(kind):
        return column.cast(pa.string())
    if pa.types.is_float16(kind):
        return column.cast(pa.float32())
    if pa.types.is_timestamp(kind):
        return _to_microseconds(name, column, changes)
    if name in tokens:
        return column
    if not _is_supported(column):
        raise _unsupported(name, values)

    if pa.types.is_duration(kind):
        changes.append(f"Column {name!r} holds durations, which are stored as numbers of seconds.")
    elif pa.types.is_decimal(kind) and kind.scale != 0:
        changes.append(f"Column {name!r} holds decimals, which are stored as 64-bit floats, or as text if too long.")
    elif pa.types.is_time(kind):
        changes.append(f"Column {name!r} holds times of day, which are stored as text.")
    elif pa.types.is_uint64(kind) and (pc.max(column).as_py() or 0) >= 2**63:
        changes.append(f"Column {name!r} has integers of 2**63 or more, so it is stored as text.")
    elif _is_list(kind) and pa.types.is_float64(_elements_of(column).type):
        changes.append(f"Column {name!r} holds vectors, which are stored as 32-bit floats.")
    elif count := _count_infinite(column):
        changes.append(_infinite_text(name, count))
    return column


def _records_of(values: "pd.Series[Any]") -> str | None:
    """Returns "spans" or "messages" if the first list that is not empty starts with one."""
    lists = takewhile(lambda value: isinstance(value, list | tuple | np.ndarray), values.dropna())
    match next((value[0] for value in lists if getattr(value, "ndim", 1) and len(value)), None):
        case {"start": _, "end": _, "label": str()} | [Integral(), Integral(), str()]:
            return "spans"
        case {"start_offset": _, "end_offset": _, "label": str()}:
            return "spans"
        case {"role": str(), "content": _} | {"from": str(), "value": _}:
            return "messages"
        case _:
            return None


def _to_plain(value: object) -> Any:
    if not isinstance(value, np.ndarray | np.generic):
        raise TypeError(f"{type(value).__name__} cannot be stored as JSON.")
    return value.tolist()


def _to_microseconds(name: str, column: Any, changes: list[str]) -> Any:
    zone = column.type.tz
    if zone is not None:
        changes.append(
            f"Column {name!r} is stored in UTC; only forecasts use its time zone ({zone}). "
            "To store local times, pass column.dt.tz_localize(None)."
        )

    rounded = column.cast(pa.timestamp("us", zone), safe=False)
    if not rounded.cast(column.type).equals(column):
        changes.append(f"Column {name!r} has nanoseconds, but times are stored to the microsecond.")
    return rounded


def _is_supported(column: Any) -> bool:
    kind, types = column.type, pa.types
    if _is_list(kind):
        elements = _elements_of(column)
        is_numeric = any(test(elements.type) for test in (types.is_integer, types.is_floating, types.is_boolean))
        return bool(is_numeric and elements.null_count == 0)

    if types.is_struct(kind):
        # An exported image.
        return [field.name for field in kind] == ["bytes", "path"]

    tests = (types.is_integer, types.is_floating, types.is_decimal, types.is_boolean, types.is_string)
    is_time = types.is_temporal(kind) and not types.is_interval(kind)
    return bool(any(test(kind) for test in tests) or types.is_large_string(kind) or is_time)


def _to_nested(value: Any) -> Any:
    """Arrow converts only one-dimensional NumPy arrays."""
    if not getattr(value, "ndim", 0):
        return value
    array = to_numpy(value)
    if array.ndim > 1:
        return [_to_nested(part) for part in array]
    return array.astype(np.float32) if array.dtype == np.float16 else array


def _elements_of(column: Any) -> Any:
    while _is_list(column.type):
        column = pc.list_flatten(column)
    return column


def _is_list(kind: Any) -> bool:
    return bool(pa.types.is_list(kind) or pa.types.is_large_list(kind) or pa.types.is_fixed_size_list(kind))


def _count_infinite(column: Any) -> int:
    if not pa.types.is_floating(column.type):
        return 0
    return int(np.isinf(column.to_numpy(zero_copy_only=False)).sum())


def _infinite_text(name: str, count: int) -> str:
    return f"Column {name!r} has {count} infinite value(s), which are treated as missing."


def _unsupported(name: str, values: "pd.Series[Any]") -> InvalidInputError:
    found = ", ".join(sorted({type(value).__name__ for value in values.dropna().head(10_000)}))
    return InvalidInputError(
        f"Column {name!r} holds values of type {found}. Expected one of: numbers, booleans, strings, dates, or "
        f"lists of numbers. Convert it, for example with frame[{name!r}].astype('string'), or drop it."
    )
