"""`scripts/bench scale`: data jobs on a growing table, after new rows, and on several silos. Needs Linux."""

import argparse
import json
import shutil
import sys
import warnings
from dataclasses import asdict
from pathlib import Path

from silos import ROOT

from . import increments, jobs, sharing
from .results import Results

PARTS = {"jobs": jobs, "increments": increments, "silos": sharing}
JOBS = list(dict.fromkeys([*jobs.NEEDS, *increments.JOBS]))
SPLITS = ["hash", "time"]
CLUSTERS = ["1", "2", "4", "killed"]
MAX_SHARED_ROWS = 4_000_000
WARM_UP_ROWS = 1_000_000
OUTPUT = ROOT / "artifacts/bench"


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/bench scale", description=__doc__)
    parser.add_argument("--data", type=Path, default=OUTPUT / "scale-data", help="where generated files are kept")
    parser.add_argument("--only", nargs="+", choices=PARTS, default=list(PARTS))
    parser.add_argument("--rows", nargs="+", type=int, default=[1_000_000, 10_000_000], help="the table's sizes")
    parser.add_argument("--jobs", nargs="+", choices=JOBS, default=JOBS, help="the jobs that they need run too")
    parser.add_argument("--random-order", action="store_true", help="the table is not sorted by time")
    parser.add_argument("--no-peers", action="store_true", help="of `jobs`: skip DuckDB and LightGBM")
    parser.add_argument("--splits", nargs="+", choices=SPLITS, default=SPLITS, help="of `increments`")
    parser.add_argument("--silos", nargs="+", choices=CLUSTERS, default=CLUSTERS, help="of `silos`; 1 always runs")
    parser.add_argument(
        "--shared-rows", type=int, help=f"of `silos`; default: the largest size, to {MAX_SHARED_ROWS:,}"
    )
    parser.add_argument("--warm-up-rows", type=int, default=WARM_UP_ROWS, help="of `silos`: an unmeasured round")
    parser.add_argument("--set", nargs="+", default=[], metavar="OPTION=VALUE", help="settings for the silos")
    parser.add_argument("--checkout", type=Path, default=ROOT, help="another built checkout whose silos run")
    parser.set_defaults(logs=OUTPUT / "scale-logs")

    options = parser.parse_args()
    options.rows.sort()
    options.shared_rows = options.shared_rows or min(options.rows[-1], MAX_SHARED_ROWS)
    return options


def main() -> int:
    options = parse()
    warnings.simplefilter("ignore")
    shutil.rmtree(options.logs, ignore_errors=True)
    options.logs.mkdir(parents=True)

    results = Results()
    try:
        for part in options.only:
            PARTS[part].measure(options, results)
    finally:
        results.show()
        (OUTPUT / "scale.json").write_text(json.dumps(asdict(results), indent=1))

    missed = sum(not goal["met"] for goal in results.goals)
    print(f"{missed} of {len(results.goals)} goals missed")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
