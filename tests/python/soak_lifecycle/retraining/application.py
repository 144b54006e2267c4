"""An application that only predicts and reports outcomes, and remembers which of them were acknowledged."""

from dataclasses import dataclass
from typing import Any

import numpy as np
import pandas as pd
from bench_increments.tables import TARGET, Table

from ..api import Api
from .tables import KEY

MAX_ROWS = 1_000
IDS = ["prediction_id", "prediction_row"]


@dataclass
class Batch:
    """Served rows, of which `expected` must become dataset rows. A response counts unknown outcomes, but names none."""

    rows: pd.DataFrame
    expected: int


class Application:
    def __init__(self, api: Api, model: str, table: Table) -> None:
        self.api = api
        self.batches: list[Batch] = []
        self.unknown = 0
        self._model = model
        self._table = table

    def predict(self, rows: pd.DataFrame, columns: list[str]) -> tuple[pd.DataFrame, np.ndarray]:
        """Returns the rows with their prediction IDs, and the numbers or probabilities. Every silo gets a request."""
        requests = min(len(rows), max(len(self.api.urls), -(-len(rows) // MAX_ROWS)))
        ids, predictions = [], []
        for part in np.array_split(np.arange(len(rows)), requests):
            instances = rows.iloc[part][columns].to_dict("records")
            response = self.api.post(f"models/{self._model}/predict", {"instances": instances})
            ids += [(response["predictionId"], row) for row in range(len(part))]
            predictions += map(self._read, response["predictions"])
        return rows.join(pd.DataFrame(ids, rows.index, IDS)), np.array(predictions)

    def report(self, rows: pd.DataFrame, *, by_key: bool = False, unobservable: bool = False) -> int:
        """Returns how many outcomes were not acknowledged."""
        before = self.unknown
        for start in range(0, len(rows), MAX_ROWS):
            part = rows.iloc[start : start + MAX_ROWS]
            outcomes = [self._describe(row, by_key, unobservable) for row in part.to_dict("records")]
            response = self.api.post(f"models/{self._model}/feedback", {"outcomes": outcomes})
            unknown = response.get("late", 0) + (response.get("quality") or {}).get("unknown", 0)
            self.unknown += unknown
            self.batches.append(Batch(part, 0 if unobservable else len(part) - unknown))
        return self.unknown - before

    def _describe(self, row: Any, by_key: bool, unobservable: bool) -> dict[str, Any]:
        subject = {"key": str(row[KEY])} if by_key else {"prediction": row[IDS[0]], "row": row[IDS[1]]}
        if unobservable:
            return subject | {"unobservable": True}
        return subject | {"label" if self._table.classes else "actual": row[TARGET]}

    def _read(self, prediction: Any) -> Any:
        if self._table.classes is None:
            return prediction["value"]
        return [prediction["probabilities"].get(label, 0) for label in self._table.classes]


def find_wrong_rows(batches: list[Batch], stored: pd.DataFrame, columns: list[str], waiting: int = 0) -> list[str]:
    """Compares the datasets' outcome rows with what was served and acknowledged, of which `waiting` are not mature."""
    served = pd.concat([batch.rows.assign(batch=number) for number, batch in enumerate(batches)])
    pairs = stored.drop_duplicates(IDS).merge(served, on=IDS, suffixes=("", " served"))
    surplus = np.bincount(pairs["batch"], minlength=len(batches)) - [batch.expected for batch in batches]
    counts = {
        "rows are duplicates": stored.duplicated(IDS).sum(),
        "acknowledged outcomes have no row": -surplus.clip(max=0).sum() - waiting,
        "rows have no acknowledged outcome": surplus.clip(min=0).sum() + len(stored.drop_duplicates(IDS)) - len(pairs),
    }
    for name in columns:
        counts[f"rows have another value in '{name}'"] = count_differences(pairs[name], pairs[f"{name} served"])
    return [f"{count:,} {problem}" for problem, count in counts.items() if count]


def count_differences(stored: pd.Series, served: pd.Series) -> int:
    if served.dtype == object:
        return int((stored.astype(str) != served).sum())
    # A model takes 32-bit numbers.
    return int((~np.isclose(stored.astype(float), served, rtol=1e-6, atol=1e-30)).sum())
