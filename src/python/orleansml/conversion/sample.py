"""The sample rows, which define a model's inputs."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

import numpy as np
import numpy.typing as npt
import pandas as pd

from .. import _frames, _instances
from ..errors import InvalidInputError
from .graph import BOOL, DOUBLE, FLOAT, STRING, Graph
from .table import UNSUPPORTED, Block, Table

_NUMERIC = {"floating", "integer", "mixed-integer-float", "decimal", "boolean"}


class Sample:
    """A DataFrame gets an input per column; an array gets one input."""

    def __init__(self, rows: Any, trained_on: Sequence[Any] | None = None) -> None:
        self.arrays: _instances.Arrays
        """The rows as the served model receives them, by input name."""

        if isinstance(rows, pd.DataFrame):
            self._all_rows = _select(rows, trained_on)
            self.original: Any = _limit(self._all_rows)
            """The rows as the original model receives them."""
            self._columns = _frames.columns_of(self.original.reset_index(drop=True))
            self.arrays = {name: _served_values(values) for name, values in self._columns.items()}
        else:
            self.original, self._columns = _limit(rows), {}
            self.arrays = _named_arrays(self.original)

        if not self.arrays or _instances.count_rows(self.arrays) == 0:
            raise InvalidInputError("The sample is empty. Pass some rows of the model's inputs, such as X_test.")

    def declare(self, graph: Graph) -> Table:
        """Adds the inputs to the graph, and returns them as a table."""
        if self._columns:
            blocks = (self._declare_column(graph, name) for name in self._columns)
            return Table(graph, [replace(block, source=self._all_rows.iloc[:, i]) for i, block in enumerate(blocks)])

        (name, values), *others = self.arrays.items()
        if values.ndim == 1 and _kind(values) == "string":
            return Table(graph, [Block(graph.input(name, STRING, [1]), STRING, name="the sample")])
        if others or values.ndim != 2 or _kind(values) not in _NUMERIC:
            raise InvalidInputError(
                "Expected the sample to be a DataFrame, a 2-dimensional array of numbers or a list of strings; "
                f"got an array of {values.dtype} with the shape {values.shape}."
            )

        dtype = FLOAT if values.dtype == np.float32 else DOUBLE
        tensor = graph.input(name, dtype, values.shape[1:])
        return Table(graph, [Block(tensor, dtype, values.shape[1])], hasattr(self.original, "toarray"))

    def with_missing(self, names: Sequence[str]) -> Any:
        """Returns the first row in the original's form, with missing values in these numeric inputs."""
        if not self._columns:
            return np.full(next(iter(self.arrays.values()))[:1].shape, np.nan)

        row = self.original.iloc[:1].copy()
        for position, name in enumerate(self._columns):
            if name in names:
                row.isetitem(position, row.iloc[:, position].mask([True]))
        return row

    def _declare_column(self, graph: Graph, name: str) -> Block:
        column, values = self._columns[name], self.arrays[name]
        described = f"column {name!r}"
        categories = list(column.cat.categories) if isinstance(column.dtype, pd.CategoricalDtype) else None

        if values.dtype == bool:
            return Block(graph.cast(graph.input(name, BOOL, [1]), DOUBLE), DOUBLE, 1, described, categories)
        if values.dtype == float:
            # The input is always 64-bit, so that the signature does not depend on how the sample was loaded.
            dtype = FLOAT if column.dtype == np.float32 else DOUBLE
            return Block(graph.cast(graph.input(name, DOUBLE, [1]), dtype), dtype, 1, described, categories)
        if _kind(values) in ("string", "empty"):
            return Block(graph.input(name, STRING, [1]), STRING, 1, described, categories)
        return Block(name, UNSUPPORTED, 1, f"{described}, which holds {_kind(values)} values")


def _kind(values: Any) -> str:
    return str(pd.api.types.infer_dtype(np.ravel(values), skipna=True))


def _served_values(column: "pd.Series[Any]") -> npt.NDArray[Any]:
    if column.dtype == bool:
        return column.to_numpy()

    values = column.astype(object).to_numpy(object, copy=True)
    values[pd.isna(values)] = None
    is_category = isinstance(column.dtype, pd.CategoricalDtype)
    kind = _kind(column.cat.categories if is_category else values)
    return values.astype(float) if kind in _NUMERIC or pd.api.types.is_numeric_dtype(column) else values


def _named_arrays(rows: Any) -> _instances.Arrays:
    arrays = _instances.arrays_of(rows)
    if isinstance(rows, Mapping):
        return arrays
    if isinstance(rows, pd.Series) and isinstance(rows.name, str):
        return {rows.name: arrays[""]}
    return {"text" if _kind(arrays[""][:100]) == "string" else "input": arrays[""]}


def _select(frame: pd.DataFrame, trained_on: Sequence[Any] | None) -> pd.DataFrame:
    """Returns the training columns in their order. Other columns, such as the target, are not inputs."""
    if trained_on is None:
        return frame

    # LightGBM replaces the spaces in column names.
    names = {str(name).replace(" ", "_"): name for name in frame.columns} | {str(n): n for n in frame.columns}
    if absent := [str(name) for name in trained_on if str(name) not in names]:
        raise InvalidInputError(f"The sample lacks the column(s) {absent}, which the model was trained on.")
    return frame[[names[str(name)] for name in trained_on]]


def _limit(sample: Any) -> Any:
    """Returns as many rows as one request takes, spread evenly over the sample."""
    if isinstance(sample, pd.DataFrame):
        arrays = {f"{name} {i}": sample.iloc[:, i].to_numpy() for i, name in enumerate(sample.columns)}
        rows, limit = len(sample), _instances.rows_per_request(arrays)
    elif hasattr(sample, "tocsr"):
        sample = sample.tocsr()
        rows, limit = sample.shape[0], _instances.rows_per_request(_instances.arrays_of(sample[:1]))
    else:
        arrays = _instances.arrays_of(sample)
        rows, limit = _instances.count_rows(arrays), _instances.rows_per_request(arrays)

    if rows <= limit:
        return sample
    return _take(sample, np.linspace(0, rows - 1, limit).astype(int).tolist())


def _take(sample: Any, positions: list[int]) -> Any:
    if isinstance(sample, Mapping):
        return {name: _take(values, positions) for name, values in sample.items()}
    if isinstance(sample, list | tuple):
        return [sample[position] for position in positions]
    return getattr(sample, "iloc", sample)[positions]
