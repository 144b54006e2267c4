"""`scripts/bench increments`: replays real tables batch by batch, beside six references and River's forest."""

import argparse
import dataclasses
import json
import subprocess
import sys
import tempfile
import warnings
from pathlib import Path

import numpy as np
import pandas as pd
from silos import ROOT, Silo

import orleansml

from . import large, references
from .replay import OVERFITTED, replay
from .tables import DESIGN, HELD_OUT, PERIODS, POSITION, TABLES, Table, read

PARTS = ["drift", "shuffled", "worse", "large"]
KINDS = ["trees", "linear"]
MAX_MEAN = {"trees": 1.00, "linear": 1.03}
MAX_TABLE = 1.08
MAX_CHAMPION = 1.03
MAX_SHUFFLED_MEAN = 1.05
WORSE = 1.1
MIN_JUDGING_ROWS = 500
# A fifth of a period judges an update.
JUDGING_PERIOD_ROWS = 2_700
MIN_PERIODS = 4
MIN_REJECTED = 0.95


def geometric_mean(values) -> float:
    return float(np.exp(np.mean(np.log(values))))


def report(row: dict) -> dict:
    print(
        "  ".join(f"{key}={value:.4g}" if isinstance(value, float) else f"{key}={value}" for key, value in row.items()),
        flush=True,
    )
    return row


def forest(table: Table, python: str) -> float:
    with tempfile.NamedTemporaryFile(suffix=".csv") as file:
        table.rows.drop(columns=POSITION).to_csv(file.name, index=False)
        starts = [str(period.index[0]) for period in table.periods()]
        script = Path(__file__).with_name("forest.py")
        output = subprocess.run([python, script, file.name, *starts], capture_output=True, check=True).stdout
    return table.loss([np.array(period) for period in json.loads(output)])


def drift(client, tables: list[Table], options) -> tuple[list[dict], bool]:
    rows = []
    for table in tables:
        for kind in options.kinds:
            losses = {strategy: references.replay(table, kind, strategy) for strategy in references.STRATEGIES}
            best = min(losses.values())
            if options.river and kind == "trees":
                losses["River"] = forest(table, options.river)
            report({"table": table.name, "model": kind, **losses})
            for by_time in (False, True):
                result = replay(client, table, kind, by_time)
                row = {
                    "table": table.name,
                    "model": kind,
                    "time": by_time,
                    "loss": result.latest,
                    "ratio": result.latest / best,
                }
                row["champion"] = result.champion / result.latest
                row["rejected"] = sum(not each.promoted for each in result.decisions)
                row["worse passed"] = sum(each.promoted and each.ratio > WORSE for each in result.decisions)
                rows.append(report(row) | losses)

    frame = pd.DataFrame(rows)
    means = frame.groupby(["model", "time"]).ratio.agg(geometric_mean)
    print(frame.groupby(["model", "time"])[["ratio", "champion"]].agg([geometric_mean, "max"]).round(3))
    is_good = all(mean <= MAX_MEAN[kind] for (kind, _), mean in means.items())
    return rows, is_good and frame.ratio.max() <= MAX_TABLE and frame.champion.max() <= MAX_CHAMPION


def shuffled(client, tables: list[Table], options) -> tuple[list[dict], bool]:
    rows = []
    for table in map(Table.shuffled, tables):
        for kind in options.kinds:
            ratio = replay(client, table, kind, by_time=False).latest / references.replay(
                table, kind, references.RETRAINED
            )
            rows.append(report({"shuffled": table.name, "model": kind, "ratio": ratio}))

    ratios = pd.DataFrame(rows).groupby("model").ratio.agg([geometric_mean, "max"])
    print(ratios.round(3))
    return rows, ratios.geometric_mean.max() <= MAX_SHUFFLED_MEAN and ratios["max"].max() <= MAX_TABLE


def worse(client, tables: list[Table], _) -> tuple[list[dict], bool]:
    """Promotes overfitted updates. The rows are shuffled, so that the following period shows how much worse each really is."""
    rows = []
    for table in map(Table.shuffled, tables):
        table = dataclasses.replace(table, period_count=min(PERIODS, len(table.rows) // JUDGING_PERIOD_ROWS))
        if table.period_count < MIN_PERIODS:
            continue
        for rate in (0.1, 0.5):
            keys = {"trees": OVERFITTED | {"learning_rate": rate}}
            rows += [
                vars(each) | {"table": table.name} for each in replay(client, table, "trees", False, keys).decisions
            ]

    frame = pd.DataFrame(rows).query("ratio >= @WORSE")
    judged = frame[frame.rows >= MIN_JUDGING_ROWS]
    report({"worse": len(frame), "passed": int(frame.promoted.sum())})
    report({f"worse on {MIN_JUDGING_ROWS} rows": len(judged), "passed": int(judged.promoted.sum())})
    return rows, len(judged) > 0 and judged.promoted.sum() <= (1 - MIN_REJECTED) * len(judged)


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/bench increments", description=__doc__)
    parser.add_argument("--data", type=Path, help="the folder of the tables' CSV files; without it, only `large` runs")
    parser.add_argument("--only", nargs="+", choices=PARTS, default=PARTS)
    parser.add_argument("--tables", nargs="+", choices=[*TABLES, "design", "held-out"], default=list(TABLES))
    parser.add_argument("--kinds", nargs="+", choices=KINDS, default=KINDS)
    parser.add_argument("--river", metavar="PYTHON", help="an interpreter that has River 0.13")
    parser.add_argument("--rows", type=int, default=1_000_000, help="of `large`")
    parser.add_argument("--updates", type=int, default=100, help="of `large`")
    options = parser.parse_args()
    warnings.simplefilter("ignore")

    groups = {"design": DESIGN, "held-out": HELD_OUT}
    names = [name for word in options.tables for name in groups.get(word, [word])]
    tables = [read(name, options.data) for name in names] if options.data else []
    results = {}
    with tempfile.TemporaryDirectory() as data:
        silo = Silo.start(data, {"Code:Enabled": "false", "Silo:Slots": "cpu:0"})
        try:
            client = orleansml.Client(silo.url, silo.key)
            for part in (drift, shuffled, worse):
                if tables and part.__name__ in options.only:
                    results[part.__name__] = part(client, tables, options)
            for kind in options.kinds if "large" in options.only else []:
                results[f"large {kind}"] = large.measure(silo, client, kind, options.rows, options.updates)
                report({"large": kind} | results[f"large {kind}"][0])
        finally:
            silo.stop()

    path = ROOT / "artifacts/bench/increments.json"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps({part: rows for part, (rows, _) in results.items()}, indent=1))
    missed = [part for part, (_, is_met) in results.items() if not is_met]
    print(f"missed: {', '.join(missed)}" if missed else "all goals met")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
