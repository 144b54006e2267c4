"""`scripts/bench federated --only tables`: the skill of default jobs on real tables, beside pooled training and tuned FedAvg."""

import argparse
import json
import sys
import tempfile
import warnings
from pathlib import Path

import pandas as pd
from silos import ROOT, Silo

from .jobs import Subject
from .tables import DESIGN, HELD_OUT, TABLES, read

FEDAVG_RATES = (0.03, 0.1, 0.3)
JOBS = {
    "default": lambda subject, seed: subject.federated(10, seed),
    "masked": lambda subject, seed: subject.masked(10, seed),
    "smallest": lambda subject, seed: subject.federated(100, seed, size=None),
    "private": lambda subject, seed: subject.private(30, seed),
    "private-masked": lambda subject, seed: subject.private(30, seed, is_masked=True),
    "private-100": lambda subject, seed: subject.private(100, seed),
    "fedavg": lambda subject, seed: subject.tuned_fedavg(10, seed, FEDAVG_RATES),
}

# The least fractions of the pooled model's skill.
MIN_MEAN = {"default": 0.95, "masked": 0.95, "private": 0.65}
MIN_TABLE = 0.8
MIN_LONG_PRIVATE = 0.9


def find_misses(frame: pd.DataFrame) -> list[str]:
    fractions = frame.groupby(["job", "table"]).fraction.mean()
    means = fractions.groupby("job").mean()
    misses = [f"mean of {job}" for job, least in MIN_MEAN.items() if means.get(job, least) < least]
    if "default" in means:
        misses += [f"default on {table}" for table, value in fractions["default"].items() if value < MIN_TABLE]
    if {"private", "private-100"} <= set(means.index) and means["private-100"] < MIN_LONG_PRIVATE * means["private"]:
        misses.append("100 private rounds")
    diverged = frame[(frame.job != "fedavg") & ~(frame.skill > 0)]
    return misses + [f"{row.job} diverged on {row.table}" for row in diverged.itertuples()]


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/bench federated --only tables", description=__doc__)
    parser.add_argument("--data", type=Path, required=True, help="the folder of the tables' CSV files")
    parser.add_argument("--tables", nargs="+", choices=[*TABLES, "design", "held-out"], default=list(TABLES))
    parser.add_argument("--jobs", nargs="+", choices=JOBS, default=list(JOBS))
    parser.add_argument("--seeds", nargs="+", type=int, default=[1])
    options = parser.parse_args()
    warnings.simplefilter("ignore")

    groups = {"design": DESIGN, "held-out": HELD_OUT}
    rows = []
    with tempfile.TemporaryDirectory() as data:
        silo = Silo.start(data, {"Code:Enabled": "false", "Silo:Slots": "cpu:0"})
        try:
            for name in [name for word in options.tables for name in groups.get(word, [word])]:
                subject = Subject(silo, read(name, options.data))
                pooled = subject.pooled()
                for job in options.jobs:
                    for seed in options.seeds:
                        skill = JOBS[job](subject, seed)
                        rows.append({"table": name, "job": job, "skill": skill, "fraction": skill / pooled})
                        print(f"{name}, {job}, seed {seed}: {skill:.3f} of {pooled:.3f} pooled", flush=True)
        finally:
            silo.stop()

    frame = pd.DataFrame(rows)
    print(frame.pivot_table("fraction", "table", "job", sort=False, margins=True, margins_name="mean").round(3))
    path = ROOT / "artifacts/bench/federated-tables.json"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps(rows, indent=1))
    misses = find_misses(frame)
    print(f"missed: {', '.join(misses)}" if misses else "all goals met")
    return 1 if misses else 0


if __name__ == "__main__":
    sys.exit(main())
