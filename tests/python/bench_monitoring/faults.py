"""Upstream faults, each of which changes one input or swaps two."""

import itertools
from collections.abc import Callable, Iterator
from dataclasses import dataclass

import numpy as np
import pandas as pd

from .tables import Table

Change = Callable[[pd.Series], object]


def some(values: pd.Series, fraction: float, value) -> pd.Series:
    return values.mask(np.random.default_rng(0).random(len(values)) < fraction, value)


NUMBERS: dict[str, Change] = {
    "Fahrenheit": lambda values: values * 1.8 + 32,
    "kilometres": lambda values: values * 1.609344,
    "cents": lambda values: values * 100,
    "fraction": lambda values: values / 100,
}
ALL_NUMBERS: dict[str, Change] = {
    "-9999": lambda values: some(values, 0.1, -9999),
    "zero": lambda values: values * 0,
    "some zeros": lambda values: some(values, 0.3, 0),
}
FLAGS: dict[str, Change] = {"zero": lambda values: values * 0, "negated": lambda values: 1 - values}
HOURS: dict[str, Change] = {"UTC": lambda values: (values + 5) % 24}
CATEGORIES: dict[str, Change] = {
    "upper case": lambda values: values.str.upper(),
    "recoded": lambda values: "new-" + values,
}
ALL: dict[str, Change] = {
    "missing": lambda values: some(values, 0.6, None),
    "frozen": lambda values: values.dropna().iloc[0] if values.notna().any() else values,
    "shuffled": lambda values: np.random.default_rng(0).permutation(values),
}


@dataclass(frozen=True)
class Fault:
    name: str
    inputs: tuple[str, ...]
    change: Change | None = None

    def apply(self, rows: pd.DataFrame) -> pd.DataFrame:
        if self.change is None:
            first, second = self.inputs
            return rows.assign(**{first: rows[second], second: rows[first]})
        return rows.assign(**{self.inputs[0]: self.change(rows[self.inputs[0]])})


def faults_of(table: Table) -> Iterator[Fault]:
    measured = []
    for name in table.inputs:
        values = table.history[name]
        if values.dtype == object:
            changes = CATEGORIES
        elif set(values.dropna()) == {0, 1}:
            changes = FLAGS
        elif name in ("hour", "weekday", "month"):
            changes = ALL_NUMBERS | (HOURS if name == "hour" else {})
        else:
            changes = NUMBERS | ALL_NUMBERS
            measured.append(name)
        yield from (Fault(kind, (name,), change) for kind, change in (changes | ALL).items())
    yield from (Fault("swapped", pair) for pair in itertools.pairwise(measured))
