"""Compares served predictions with those of the original model."""

from collections.abc import Sequence
from typing import Any

import numpy as np
import numpy.typing as npt

from .._transport import Json
from .converter import PROBABILITIES, Converted


class Comparison:
    """Labels must be equal. Numbers may differ by `tolerance`, relative to the output's largest value."""

    def __init__(self, converted: Converted, served: Sequence[Json], tolerance: float) -> None:
        self._converted = converted
        self._tolerance = tolerance
        self.differences: list[str] = []
        self.largest_difference = 0.0
        self.ties = 0
        """The rows that get another label because two classes are equally likely."""

        for name, expected in converted.expected.items():
            values = [prediction["outputs"][name] for prediction in served]
            if expected.dtype.kind == "f":
                self._compare_numbers(name, expected, np.array(values, float).reshape(expected.shape))
            else:
                self._compare_labels(name, expected, np.array(values, object).reshape(expected.shape))

    def _compare_numbers(self, name: str, expected: npt.NDArray[Any], served: npt.NDArray[Any]) -> None:
        is_same = (expected == served) | (np.isnan(expected) & np.isnan(served))
        with np.errstate(invalid="ignore"):
            errors = np.where(is_same, 0, np.nan_to_num(np.abs(expected - served), nan=np.inf))
        by_row = errors.reshape(len(errors), -1).max(axis=1)
        self.largest_difference = max(self.largest_difference, float(by_row.max()))

        allowed = self._tolerance * np.abs(expected[np.isfinite(expected)]).max(initial=0)
        if count := int((by_row > allowed).sum()):
            row = int(by_row.argmax())
            self.differences.append(
                f"{name!r} differs in {count} of {len(by_row)} rows, by up to {by_row[row]:.3g} "
                f"(allowed: {allowed:.3g}). {self._example(row, expected, served)}"
            )

    def _compare_labels(self, name: str, expected: npt.NDArray[Any], served: npt.NDArray[Any]) -> None:
        rows = np.flatnonzero((expected != served).reshape(len(expected), -1).any(axis=1)).tolist()
        differing = [row for row in rows if not self._is_tie(name, row)]
        self.ties += len(rows) - len(differing)

        if differing:
            self.differences.append(
                f"{name!r} differs in {len(differing)} of {len(expected)} rows. "
                f"{self._example(differing[0], expected, served)}"
            )

    def _is_tie(self, name: str, row: int) -> bool:
        probabilities = self._converted.expected.get(name + PROBABILITIES)
        if probabilities is None:
            return False
        second, first = np.sort(probabilities[row])[-2:]
        return bool(first - second <= self._tolerance)

    def _example(self, row: int, expected: npt.NDArray[Any], served: npt.NDArray[Any]) -> str:
        inputs = ", ".join(f"{name}={_show(values[row])}" for name, values in self._converted.inputs.items())
        return f"For {inputs[:500]}, the original gives {_show(expected[row])}, the cluster {_show(served[row])}."


def _show(value: Any) -> str:
    if isinstance(value, np.ndarray):
        return np.array2string(value, threshold=12, separator=", ", max_line_width=1000)
    return repr(value.item() if isinstance(value, np.generic) else value)
