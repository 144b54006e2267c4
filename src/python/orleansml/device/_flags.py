"""Finds the values of a usable example that are out of range, and its unknown categories."""

import numpy as np

from .._transport import Json
from ._training import Array, Tensors

_MISSING_INTEGER = np.iinfo(np.int64).min


class ExampleFlags:
    def __init__(self, columns: list[Json]) -> None:
        """Takes the inputs and targets of a manifest."""
        self._ranged = [column for column in columns if column.get("range")]
        self._categories = [(column, {"", *column["values"]}) for column in columns if column.get("values")]

    def find(self, row: Tensors) -> list[str]:
        """Returns the keys of the update's metadata under which an encoded example counts."""
        keys = []
        for column in self._ranged:
            numbers = _present(row[column["tensor"]]).astype(np.float64)
            if (numbers < column["range"]["min"]).any() or (numbers > column["range"]["max"]).any():
                keys.append(f"flagged.bounded.{column['name']}")
        for column, known in self._categories:
            if not known.issuperset(map(str, _present(row[column["tensor"]]).flat)):
                keys.append(f"flagged.unknown.{column['name']}")
        return list(dict.fromkeys(keys))


def _present(values: Array) -> Array:
    """Removes missing integers. NaN and the empty string are never flagged."""
    return values[values != _MISSING_INTEGER] if values.dtype == np.int64 else values
