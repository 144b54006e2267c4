"""The CPU time of a typed call in a silo, with its history lookup, beside a scan of item factors in NumPy."""

import argparse
import json
import statistics
import subprocess
import time

import numpy as np
from silos import ROOT

APP = ROOT / "tests/OrleansMl.Benchmarks/bin/Release/net11.0/OrleansMl.Benchmarks.dll"
DATABASES = ["Sqlite", "PostgreSql"]
FACTORS = 100
TOP = 10
CALLS = 3_000
CALLERS = [1, 16]
SCANS = 200
WARM_UP_ROUNDS = 4
MAX_RATIO = 0.2


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--items", type=int, default=100_000, help="of `serving`")
    parser.add_argument("--users", type=int, default=20_000, help="of `serving`; each has 50 events")
    parser.add_argument("--rounds", type=int, default=7, help="of `serving`")
    parser.add_argument("--databases", nargs="+", choices=DATABASES, default=DATABASES, help="of `serving`")


def scan(items: np.ndarray, users: np.ndarray) -> float:
    """Returns the microseconds of CPU time for one user's best items, without a history to look up or to filter by."""
    began = time.process_time()
    for user in users:
        scores = items @ user
        best = np.argpartition(scores, -TOP)[-TOP:]
        best[np.argsort(-scores[best])]
    return (time.process_time() - began) / len(users) * 1e6


def call(app: subprocess.Popen, callers: int) -> dict:
    print(CALLS, callers, file=app.stdin, flush=True)
    return json.loads(app.stdout.readline())


def summarize(rounds: list[dict]) -> dict[str, float]:
    ratios = [each["Total"] / each["NumPy"] for each in rounds]
    times = {
        f"{key.lower()}_us": statistics.median(each[key] for each in rounds) for key in ("Silo", "Database", "NumPy")
    }
    return times | {"ratio": statistics.median(ratios), "max_ratio": max(ratios)}


def measure(options: argparse.Namespace) -> tuple[list[dict], bool]:
    random = np.random.default_rng(0)
    items = random.standard_normal((options.items, FACTORS), dtype=np.float32)
    users = random.standard_normal((SCANS, FACTORS), dtype=np.float32)

    rows = []
    for database in options.databases:
        command = ["dotnet", APP, "child", "recommender-app", database, str(options.items), str(options.users)]
        with subprocess.Popen(command, cwd=ROOT, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as app:
            for callers in CALLERS:
                for _ in range(WARM_UP_ROUNDS):
                    call(app, callers)
                # The two sides alternate, so that they see the same load on the machine.
                row = summarize([call(app, callers) | {"NumPy": scan(items, users)} for _ in range(options.rounds)])
                print(database, f"callers={callers}", *(f"{key}={value:.4g}" for key, value in row.items()), sep="  ")
                rows.append({"database": database, "callers": callers} | row)

    return rows, all(row["ratio"] <= MAX_RATIO for row in rows)
