"""Turns an app's raw examples into the tensors that a job's graphs take."""

import datetime
import numbers
import reprlib
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from .._transport import Json
from .._warnings import warn
from ..errors import DataWarning, InvalidInputError
from ._flags import ExampleFlags
from ._images import resize_image, resize_mask
from ._tasks import IGNORED_LABEL, TASK_ENCODERS, InvalidColumnError, encode_prompt, for_prediction
from ._text import TextTokenizer
from ._training import Array, Tensors
from ._values import Vocabulary, format_date, normalize, to_boolean, to_date, to_integer, to_number

Examples = Sequence[Mapping[str, Any]]

_EPOCH = datetime.datetime.fromisoformat("1970-01-01")
_DTYPES = {"FP16": "float16", "FP32": "float32", "FP64": "float64", "BYTES": "object"}
_MISSING = {"float32": np.nan, "float64": np.nan, "int64": -(2**63), "object": ""}


def as_examples(given: Examples | pd.DataFrame) -> Examples:
    if isinstance(given, pd.DataFrame):
        return [{str(name): value for name, value in row.items()} for row in given.to_dict("records")]
    if isinstance(given, Mapping | str) or not (hasattr(given, "__len__") and hasattr(given, "__getitem__")):
        raise InvalidInputError(f"examples: expected a DataFrame or a list of dicts, got {type(given).__name__}.")
    return given


class ExampleError(InvalidInputError):
    """One example does not fit the model."""

    def __init__(self, message: str, example: Any = None, column: str | None = None) -> None:
        super().__init__(message)
        self.column = column
        self.is_absent = column is not None and column not in example
        self.is_missing = column is not None and is_missing(example.get(column))


def required_columns(manifest: Json) -> set[str]:
    """Returns the columns without which a model cannot predict."""
    inputs = [column for column in manifest["inputs"] if not column.get("lossOnly")]
    return {name for column in inputs for name in _required(column, for_prediction(column.get("encoding")))}


def _required(column: Json, encoding: Json | None) -> list[str]:
    if encoding:
        return list(encoding["columns"])
    return [] if column.get("optional") else [column["name"]]


class ExampleEncoder:
    def __init__(self, manifest: Json, path_of: Callable[[Json], Path]) -> None:
        self._inputs: list[Json] = manifest["inputs"]
        self._targets: list[Json] = manifest["targets"]
        self._classes = {target["tensor"]: Vocabulary(target.get("classes") or []) for target in self._targets}
        self._categories = {column["name"]: Vocabulary(column.get("values") or []) for column in self._inputs}
        self._warned: set[str] = set()
        self.flags = ExampleFlags(self._inputs + self._targets)
        self.optional_columns: list[str] = [column["name"] for column in self._inputs if column.get("optional")]

        texts = [column for column in self._inputs if column["type"] == "text"]
        self._tokenizers = {text["ids"]: TextTokenizer(text, path_of(text["tokenizer"])) for text in texts}
        self._padding: dict[str, int] = {}
        self._loss_padding: dict[str, int] = {}
        for text in texts:
            padding = _named(text, ids=text.get("padId", 0), mask=0, typeIds=0, labels=IGNORED_LABEL)
            # Without a mask, padding would change the results, except for the loss of a causal model.
            if text.get("mask"):
                self._padding |= padding
            elif text.get("encoding"):
                self._loss_padding |= padding

    def encode(self, example: Any, index: int, with_targets: bool) -> Tensors:
        if not isinstance(example, Mapping):
            raise ExampleError(f"Example {index}: expected a dict of columns, got {type(example).__name__}.")

        tensors: Tensors = {}
        for column in self._inputs + (self._targets if with_targets else []):
            if column.get("lossOnly") and not with_targets:
                continue
            encoding = column.get("encoding") if with_targets else for_prediction(column.get("encoding"))
            for name in _required(column, encoding):
                if name not in example:
                    message = f"Example {index} lacks the column {name!r}; it has {reprlib.repr(list(example))}."
                    raise ExampleError(message, example, name)

            try:
                tensors |= self._encode_task(column, encoding, example) if encoding else self._encode(column, example)
            except InvalidInputError as error:
                name = error.column if isinstance(error, InvalidColumnError) else column["name"]
                message = f"Example {index}, column {name!r}: {error}, got {_describe(example.get(name))}."
                raise ExampleError(message, example, name) from None
        return tensors

    def pad(self, rows: Sequence[Tensors], indices: Sequence[int]) -> None:
        """Extends the tensors that have a pad value to the batch's longest example."""
        for tensor, value in self._loss_padding.items():
            for row, padded in zip(rows, _stack([row[tensor] for row in rows], value), strict=True):
                row[tensor] = padded

        lengths: dict[tuple[int, str], tuple[str, int]] = {}
        for column in (column for column in self._inputs if column.get("padValue") is not None):
            name, tensor = column["name"], column["tensor"]
            longest = np.max([row[tensor].shape for row in rows], axis=0)
            for index, row in zip(indices, rows, strict=True):
                shape = row[tensor].shape
                for dimension, length in zip(column.get("dimensions") or [], shape, strict=False):
                    other, expected = lengths.setdefault((index, dimension), (name, length))
                    if dimension and length != expected:
                        raise InvalidInputError(
                            f"Example {index}, column {name!r}: expected the length {expected} of {other!r}, "
                            f"got {length}."
                        )
                widths = [(0, int(longest[axis]) - length) for axis, length in enumerate(shape)]
                row[tensor] = np.pad(row[tensor], widths, constant_values=column["padValue"])

    def batch(self, rows: Sequence[Tensors], names: Sequence[str]) -> list[tuple[list[int], Tensors]]:
        """Stacks the named tensors. Returns one part for each set of rows whose shapes fit together."""
        groups: dict[object, list[int]] = {}
        for index, row in enumerate(rows):
            groups.setdefault(tuple(row[name].shape for name in names if name not in self._padding), []).append(index)
        return [
            (group, {name: _stack([rows[index][name] for index in group], self._padding.get(name)) for name in names})
            for group in groups.values()
        ]

    def _encode(self, column: Json, example: Mapping[str, Any]) -> Tensors:
        value = example.get(column["name"])
        if column.get("classes"):
            return {column["tensor"]: _label(self._classes[column["tensor"]], value)}

        datatype = column.get("datatype") or "FP32"
        dtype = np.dtype(_DTYPES.get(datatype, datatype.lower()))
        if dtype.kind != "O" and column.get("type", "tensor") == "tensor":
            value = parse(value, is_boolean=dtype.kind == "b" or bool(column.get("boolean")))
        if "type" not in column:
            return {column["tensor"]: _tensor(value, dtype, column.get("shape") or [], is_optional=False)}
        if column.get("date") and not is_missing(value):
            value = _microseconds(value)
        if column["type"] == "text":
            return self._tokenize(column, value, dtype)
        if column["type"] == "mask":
            return {column["tensor"]: resize_mask(value, example[column["maskEncoding"]["image"]], column)}
        if column["type"] == "image":
            return {column["tensor"]: resize_image(value, column["resize"]).astype(dtype)}

        tensor = _tensor(value, dtype, column["shape"], column.get("optional", False))
        if dtype.kind == "O":
            tensor = np.vectorize(lambda text: self._spell(column, text), otypes=[object])(tensor)
        return {column["tensor"]: tensor}

    def _spell(self, column: Json, text: str) -> str:
        """Returns the string that the graph receives."""
        name, known = column["name"], self._categories[column["name"]]
        if (index := known.index(text)) is not None:
            return known.values[index]

        if known.values and normalize(text) and name not in self._warned:
            self._warned.add(name)
            warn(f"Column {name!r} has values that the model does not know, such as {reprlib.repr(text)}.", DataWarning)
        return normalize(text) if column.get("normalized") else text

    def _tokenize(self, column: Json, value: Any, dtype: np.dtype[Any]) -> Tensors:
        text = "" if column.get("optional") and is_missing(value) else value
        if not isinstance(text, str):
            raise InvalidInputError("expected a text")

        tokenizer = self._tokenizers[column["ids"]]
        is_prompt = (column.get("encoding") or {}).get("type") == "causal_lm"
        ids = np.array(encode_prompt(tokenizer, text) if is_prompt else tokenizer.encode(text).ids, dtype)
        return _named(column, ids=ids, mask=np.ones_like(ids), typeIds=np.zeros_like(ids))

    def _encode_task(self, column: Json, encoding: Json, example: Mapping[str, Any]) -> Tensors:
        values = [None if is_missing(example[name]) else example[name] for name in encoding["columns"]]
        encoded = TASK_ENCODERS[encoding["type"]](encoding, self._tokenizers[column["ids"]], values)
        ids, labels, types = (np.array(tokens, column["datatype"].lower()) for tokens in encoded)
        return _named(column, ids=ids, mask=np.ones_like(ids), typeIds=types, labels=labels)


def _stack(values: list[Array], padding: int | None) -> Array:
    if padding is None:
        return np.stack(values)

    padded = np.full((len(values), max(1, *map(len, values))), padding, values[0].dtype)
    for row, value in zip(padded, values, strict=True):
        row[: len(value)] = value
    return padded


def _named(text: Json, **roles: Any) -> dict[str, Any]:
    """Returns the values under the names of a text's graph inputs, without those that the graph does not have."""
    return {text[role]: value for role, value in roles.items() if text.get(role)}


def parse(value: Any, *, is_boolean: bool) -> Any:
    """Returns the number that a string stands for in a tensor, or None if it is blank. Other values are unchanged."""
    if not isinstance(value, str):
        return value
    if not normalize(value):
        return None

    readings = (to_boolean(value) if is_boolean else None, to_integer(value), to_number(value))
    return next((reading for reading in readings if reading is not None), value)


def _microseconds(value: Any) -> int:
    moment = to_date(value) if isinstance(value, str) else value
    if not isinstance(moment, datetime.date | np.datetime64):
        raise InvalidInputError("expected a date, or a text such as 2026-03-01T12:00:00Z")
    return int(pd.Timestamp(moment).as_unit("us").asm8.astype(np.int64))


def _label(classes: Vocabulary, value: Any) -> Array:
    if is_missing(value) or (index := classes.index(as_text(value))) is None:
        raise InvalidInputError(f"expected one of the classes {reprlib.repr(classes.values)}")
    return np.array(index, np.int64)


def _tensor(value: Any, dtype: np.dtype[Any], shape: list[int], is_optional: bool) -> Array:
    if is_missing(value):
        if not is_optional or dtype.name not in _MISSING:
            raise InvalidInputError("expected a value")
        return np.full([abs(size) for size in shape], _MISSING[dtype.name], dtype)

    try:
        given = np.asarray(value, object if dtype.kind == "O" else None)
    except ValueError:
        raise InvalidInputError(f"expected the shape {shape}") from None

    if dtype.kind == "O":
        return _reshape(np.vectorize(as_text, otypes=[object])(given), shape)
    if given.dtype.kind not in "biuf":
        raise InvalidInputError("expected true or false" if dtype.kind == "b" else "expected numbers")

    with np.errstate(invalid="ignore", over="ignore"):
        array = given.astype(dtype)
    is_valid = np.isfinite(array) | (np.isnan(array) & is_optional) if dtype.kind == "f" else array == given
    if not is_valid.all():
        raise InvalidInputError(f"expected finite values of the type {dtype}")
    return _reshape(array, shape)


def _reshape(array: Array, shape: list[int]) -> Array:
    """Accepts flat values and omitted axes of length 1, but never reorders axes."""
    if array.ndim == len(shape) and all(size in (-1, actual) for size, actual in zip(shape, array.shape, strict=True)):
        return array

    is_flat = array.ndim <= 1 and -1 not in shape and array.size == np.prod(shape)
    if not is_flat and list(array.squeeze().shape) != [size for size in shape if size != 1]:
        raise InvalidInputError(f"expected the shape {shape}")
    return array.reshape(shape)


def as_text(value: Any) -> str:
    if isinstance(value, str):
        return value
    if isinstance(value, bool | np.bool_):
        return str(value).lower()
    if isinstance(value, numbers.Real):
        return str(value).removesuffix(".0")
    if isinstance(value, datetime.date | np.datetime64):
        return format_date(_EPOCH + datetime.timedelta(microseconds=_microseconds(value)))
    raise InvalidInputError("expected a text, a number or a boolean")


def is_missing(value: Any) -> bool:
    return pd.api.types.is_scalar(value) and bool(pd.isna(value))


def _describe(value: Any) -> str:
    return f"{value.dtype} {list(value.shape)}" if getattr(value, "ndim", 0) else reprlib.repr(value)
