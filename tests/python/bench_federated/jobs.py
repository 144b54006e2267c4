"""Runs pooled training and simulated jobs on one table."""

import itertools
import json
import tempfile
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import pandas as pd
from silos import Silo

import orleansml

from .tables import TARGET, USER, Table

COHORT = 100
NAMES = (f"job-{number}" for number in itertools.count())


def declare(table: Table) -> dict:
    """Lists the features with the ranges and values that an app's developer would know."""
    rows = table.rows

    def number(name):
        return {"name": name, "type": "number", "min": float(rows[name].min()), "max": float(rows[name].max())}

    return {
        "input_features": [
            *map(number, table.numbers),
            *({"name": name, "type": "category", "values": sorted(rows[name].unique())} for name in table.categories),
            *({"name": name, "type": "text"} for name in table.texts),
        ],
        "output_features": [
            {"name": TARGET, "type": "category", "classes": table.classes} if table.classes else number(TARGET)
        ],
    }


def served_skill(client: orleansml.Client, table: Table, model: str) -> float:
    predicted = client.predict(model, table.test[table.inputs])
    if table.classes is None:
        return table.skill(predicted.prediction.to_numpy(float))
    columns = [f"probability_{label}" for label in table.classes]
    return table.skill(predicted.reindex(columns=columns, fill_value=0).to_numpy())


def pooled_skill(client: orleansml.Client, table: Table, rows: pd.DataFrame) -> float:
    name = f"{table.name}-pooled"
    client.import_dataset(name, rows, test=0)
    declared = declare(table)
    config = {key: [{"name": each["name"], "type": each["type"]} for each in declared[key]] for key in declared}
    return served_skill(client, table, client.train({"model": name, "dataset": name} | config, progress=False).model)


@dataclass
class Subject:
    """A table whose training users are in a dataset."""

    silo: Silo
    table: Table
    job: str | None = None
    """The name of the latest job."""

    def __post_init__(self):
        self.client = orleansml.Client(self.silo.url, self.silo.key)
        self.devices = self.table.train[USER].nunique()
        self.client.import_dataset(self.table.name, self.table.train, validation=0, test=0)

    def skill(self, model: str) -> float:
        return served_skill(self.client, self.table, model)

    def pooled(self) -> float:
        """Trains the default model on all training users' rows."""
        return pooled_skill(self.client, self.table, self.table.train.drop(columns=USER))

    def federated(
        self,
        rounds: int,
        seed: int,
        size: int | None = COHORT,
        start: str | None = None,
        drop_out: float = 0,
        may_fail: bool = False,
        **sections,
    ) -> float:
        """Runs a job that starts from a version or from its features. Each job has its own devices, which a label selects."""
        name = self.job = next(NAMES)
        cohort = {"labels": {"fleet": [name]}} | ({"size": size, "overprovision": 1, "quorum": size} if size else {})
        model = {"start": start, "register_as": name} if start else declare(self.table)
        job = {"name": name, "model": model, "stop": {"rounds": rounds}} | sections
        job["cohort"] = cohort | sections.get("cohort", {})
        data = {"type": "dataset", "name": self.table.name, "split": "train", "inputs": self.table.inputs}
        simulation = {
            "job": "job.json",
            "data": data | {"target": TARGET},
            "devices": self.devices,
            "partition": {"type": "column", "column": USER},
            "labels": {"fleet": name},
            "pacing": "skip",
            "drop_out": drop_out,
            "seed": seed,
        }
        with tempfile.TemporaryDirectory() as folder:
            for file, content in (("job.json", job), ("simulation.json", simulation)):
                Path(folder, file).write_text(json.dumps(content))
            self.silo.oml("federated-job", "simulate", Path(folder, "simulation.json"), check=not may_fail)
        return self.skill(name)

    def masked(self, rounds: int, seed: int, **sections) -> float:
        """Runs a job with the masks, quorum and over-provisioning that real devices get, of which 15% drop out."""
        cohort = {"size": COHORT, "deadline_seconds": 120} | sections.pop("cohort", {})
        return self.federated(rounds, seed, None, drop_out=0.15, cohort=cohort, secure={"enabled": True}, **sections)

    def private(self, rounds: int, seed: int, is_masked: bool = False) -> float:
        """Runs a job with ε = 8, in which half of the devices sit out."""
        return (self.masked if is_masked else self.federated)(
            rounds,
            seed,
            cohort={"sit_out_rounds": max(1, self.devices // (2 * COHORT))},
            privacy={"type": "central", "mechanism": "ftrl", "epsilon": 8},
        )

    def tuned_fedavg(self, rounds: int, seed: int, rates: tuple[float, ...]) -> float:
        """Returns the best skill among the learning rates, chosen with hindsight."""
        # Devices whose training has diverged send no update, and the job would wait for them indefinitely.
        sections = {
            "strategy": {"type": "fedavg"},
            "cohort": {"deadline_seconds": 60},
            "stop": {"rounds": rounds, "failed_rounds": 1, "fail_without_devices": True},
        }
        skills = [self.federated(rounds, seed, may_fail=True, work={"learning_rate": r}, **sections) for r in rates]
        return float(np.nanmax(skills))
