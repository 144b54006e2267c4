"""Takes a model through a table's periods on a silo, as a user would."""

import contextlib
import itertools
import os
from dataclasses import dataclass, field
from pathlib import Path

import numpy as np
import pandas as pd

import orleansml

from .tables import POSITION, TARGET, Table

# Trees that memorize their rows.
OVERFITTED = {"num_leaves": 255, "min_data_in_leaf": 1, "learning_rate": 0.5, "lambda_l2": 0, "num_iterations": 40}
NAMES = (f"replay{number}" for number in itertools.count())


def worker_seconds(silo_process: int) -> float:
    """The CPU time of a silo's running and ended workers. Needs Linux."""
    ticks = 0
    for path in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            fields = [0 if text.isalpha() else int(text) for text in path.read_text().rpartition(")")[2].split()]
            if fields[1] == silo_process:
                ticks += sum(fields[11:15])
            elif int(path.parent.name) == silo_process:
                ticks += sum(fields[13:15])
    return ticks / os.sysconf("SC_CLK_TCK")


@dataclass
class Subject:
    """A dataset and the model that is trained on it."""

    client: orleansml.Client
    table: Table
    kind: str
    dataset: str = field(default_factory=lambda: next(NAMES))

    def train(self, model: str | None = None, **keys) -> orleansml.ModelVersion:
        config = {
            "model": model or self.dataset,
            "dataset": self.dataset,
            "input_features": {"except": [POSITION]},
            "output_features": [{"name": TARGET, "type": "category" if self.table.classes else "number"}],
        }
        if self.kind == "trees":
            config["model_type"] = "trees"
        return self.client.get_model(self.client.train(config | keys, progress=False).model)

    def update(self, start: orleansml.ModelVersion, **keys) -> orleansml.ModelVersion:
        return self.train(start_from=start.id, rows="new", **keys)

    def predict(self, version: orleansml.ModelVersion, rows: pd.DataFrame) -> np.ndarray:
        predicted = version.predict(rows[self.table.inputs])
        if self.table.classes is None:
            return predicted.prediction.to_numpy(float)
        return predicted.reindex(
            columns=[f"probability_{label}" for label in self.table.classes], fill_value=0
        ).to_numpy()


@dataclass
class Decision:
    """A promotion, with the ratio of the candidate's loss to the champion's on the following period."""

    promoted: bool
    ratio: float
    rows: int


@dataclass
class Replay:
    latest: float
    champion: float
    decisions: list[Decision]


def replay(client: orleansml.Client, table: Table, kind: str, by_time: bool, spoil: dict | None = None) -> Replay:
    """Trains on the first period, and then appends, updates and promotes. `spoil` adds keys to a rival of each update."""
    subject = Subject(client, table, kind)
    periods = table.periods()
    client.import_dataset(subject.dataset, periods[0], time=POSITION if by_time else None)
    latest = champion = subject.train()
    client.set_alias(champion)

    of_latest, of_champion, decisions = [], [], []
    for learned, following in itertools.pairwise(periods[1:]):
        client.append_dataset(subject.dataset, learned)
        start, latest = latest, subject.update(latest)
        candidate = subject.update(start, **spoil) if spoil else latest
        predicted, before = subject.predict(candidate, following), subject.predict(champion, following)
        promoted = client.promote(candidate, progress=False).promoted
        ratio = table.loss_on(following, predicted) / table.loss_on(following, before)
        decisions.append(Decision(promoted, ratio, candidate.raw["judged"]["rows"]))

        champion = latest if promoted or spoil else champion
        client.set_alias(champion)
        of_latest.append(predicted)
        of_champion.append(predicted if promoted else before)
    return Replay(table.loss(of_latest), table.loss(of_champion), decisions)
