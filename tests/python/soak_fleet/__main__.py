"""Runs three months of a federated fleet, and compares its last model with pooled training on unseen people."""

import argparse
import logging
import os
import shutil
import sys
import tempfile
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

import numpy as np
import pandas as pd
from bench_federated.jobs import pooled_skill, served_skill
from bench_federated.tables import USER, Table, pick, plain
from soak_lifecycle.api import Api, StepError, require
from soak_lifecycle.cluster import Cluster

import orleansml

from .clock import Clock
from .months import Months
from .phones import MODEL, draw_phones

ROOT = Path(__file__).resolve().parents[3]
MIN_SKILL_RATIO = 0.95


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser("scripts/soak fleet", description=__doc__)
    parser.add_argument("--table", type=Path, required=True, help="a CSV file")
    parser.add_argument("--user", required=True, help="the column that identifies a person")
    parser.add_argument("--target", required=True, help="the column to predict; strings are classes")
    parser.add_argument("--inputs", required=True, help="the first app's columns, separated by commas")
    parser.add_argument("--new", required=True, help="the column that the app update adds")
    parser.add_argument("--people", type=int, default=320, help="the most people to use; a fifth stays unseen")
    parser.add_argument("--cohort", type=int, default=40, help="the jobs' cohort.size")
    parser.add_argument("--seed", type=int, default=1)
    return parser.parse_args()


def read_table(options: argparse.Namespace, rng: np.random.Generator) -> Table:
    inputs = [*options.inputs.split(","), options.new]
    rows = pd.read_csv(options.table, usecols=[options.user, options.target, *inputs]).dropna()
    numbers = [name for name in inputs if pd.api.types.is_numeric_dtype(rows[name])]
    categories = [name for name in inputs if name not in numbers]

    table = pick(MODEL, rows, rows[options.user], rows[options.target], " ".join(numbers), " ".join(categories))
    people = rng.permutation(np.array(table.rows[USER].unique()))[: options.people]
    return replace(table, rows=table.rows[table.rows[USER].isin(people)])


def soak(options: argparse.Namespace, logs: Path, cleanup: ExitStack) -> None:
    rng = np.random.default_rng(options.seed)
    table = read_table(options, rng)
    phones = draw_phones(table, Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="oml-fleet-"))), rng)

    clock = Clock(logs / "clock")
    os.environ.update(clock.environment())
    cluster = Cluster(ROOT, logs, silos=1, cleanup=cleanup, settings={})
    client = orleansml.Client(cluster.urls[0], cluster.key)
    pooled = pooled_skill(client, table, pd.concat(phone.examples for phone in phones))
    require(pooled > 0, "pooled training is no better than a constant on this table")

    api = Api(cluster.urls, cluster.key, logs / "journal.txt", warnings=[])
    months = Months(cluster, api, clock, table, phones, plain(options.new), options.cohort)
    months.run(rng)

    skills = [served_skill(client, table, f"{MODEL}@{version}") for version in months.champions]
    print(f"{sum(phone.updates_sent > 0 for phone in phones)} of {len(phones)} phones sent updates")
    print(f"skill on {table.test[USER].nunique()} unseen people: pooled {pooled:.4f}, champions {np.round(skills, 4)}")
    print(f"the last job's version has {served_skill(client, table, f'{MODEL}@latest') / pooled:.1%} of the pooled skill")
    print(f"the last champion has {skills[-1] / pooled:.1%} of the pooled skill")
    require(skills[-1] >= MIN_SKILL_RATIO * pooled, f"expected at least {MIN_SKILL_RATIO:.0%}")


def main() -> int:
    options = parse()
    logs = ROOT / "artifacts/soak" / f"fleet-{options.table.stem}-{options.seed}"
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir(parents=True)
    logging.basicConfig(filename=logs / "phones.log")
    try:
        with ExitStack() as cleanup:
            soak(options, logs, cleanup)
    except StepError as error:
        print(f"FAILED: {error}. See {logs}.")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
