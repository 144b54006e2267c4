"""`scripts/soak retention`: appends, retrains and promotes under "keep 10". Needs only the standard library."""

import argparse
import contextlib
import http.client
import json
import os
import random
import shutil
import sqlite3
import statistics
import sys
import threading
import time
import urllib.request
from pathlib import Path

from silos import ROOT, Silo

KEEP = 10
BASELINE_ROUND = 50
# One round is too noisy to compare, so a round's time is the median of the rounds that end with it.
WINDOW = 15
MAX_SLOWDOWN = 1.2
MAX_GROWTH = 1.5
CONFIG = {
    "model": "soak",
    "dataset": "soak",
    "combiner": {"hidden": [16]},
    "trainer": {"epochs": 1, "batch_size": 512},
    "input_features": [{"name": "x", "type": "number"}, {"name": "city", "type": "category"}],
    "output_features": [{"name": "y", "type": "binary"}],
}


def call(silo, method, path, body=None):
    status, response = silo.http(method, f"/api/v1/{path}", body)
    assert status < 300, f"{method} {path}: {status} {response}"
    return response


def stream(silo, path, body=None, content_type="text/plain"):
    headers = {"Authorization": f"Bearer {silo.key}", "Content-Type": content_type}
    request = urllib.request.Request(f"{silo.url}/api/v1/{path}", body, headers)
    with urllib.request.urlopen(request, timeout=600) as response:
        return response.read()


def run_round(silo, number, generator):
    # The dataset starts large, so that the rows to train on grow by only a fifth in 500 rounds.
    numbers = [generator.gauss(0, 1) for _ in range(10_000 if number == 1 else 4)]
    rows = "".join(f"{x:.4f},{generator.choice('abc')},{x > generator.gauss(0, 1)}\n" for x in numbers)
    parts = {'name="options"': json.dumps({"append": number > 1}), 'name="file"; filename="r.csv"': "x,city,y\n" + rows}
    form = "".join(f"--b\r\nContent-Disposition: form-data; {name}\r\n\r\n{text}\r\n" for name, text in parts.items())
    stream(silo, "datasets/soak/import", f"{form}--b--\r\n".encode(), "multipart/form-data; boundary=b")

    run = call(silo, "POST", "runs", {"config": json.dumps(CONFIG)})
    while run["phase"] not in ("succeeded", "failed", "cancelled"):
        stream(silo, f"runs/{run['id']}/events")
        run = call(silo, "GET", f"runs/{run['id']}")
    assert run.get("version") == f"soak@{number}", run

    call(silo, "PUT", "models/soak/aliases/champion", {"version": number})
    call(silo, "POST", "retention/apply")


class Predictions(threading.Thread):
    """Requests about five predictions per second from the champion, without retries."""

    def __init__(self, silo):
        super().__init__(daemon=True)
        self.silo, self.count, self.failures, self.stopping = silo, 0, [], threading.Event()

    def run(self):
        while not self.stopping.wait(0.2):
            self.count += 1
            try:
                call(self.silo, "POST", "models/soak/predict", {"instances": [{"x": 1.5, "city": "a"}]})
            except (AssertionError, OSError, ValueError, http.client.HTTPException) as error:
                self.failures.append(repr(error))


def read_clocks(silo):
    """Returns the wall time and the CPU times of the silo and its workers, in seconds."""
    clocks = {"seconds": time.monotonic(), "silo_cpu": 0, "worker_cpu": 0}
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            fields = (process / "stat").read_text().rpartition(")")[2].split()
            own, ended_children = (sum(map(int, fields[at : at + 2])) / os.sysconf("SC_CLK_TCK") for at in (11, 13))
            if int(process.name) == silo.process_id:
                clocks["silo_cpu"] = own
                clocks["worker_cpu"] += ended_children
            elif int(fields[1]) == silo.process_id:
                clocks["worker_cpu"] += own
    return clocks


def complete_reports(silo):
    """Automatic reports skip versions that follow quickly, but are most of the storage. Both measurements need all."""
    for item in call(silo, "GET", "models/soak/versions")["items"]:
        silo.oml("model", "report", item["key"])


def measure_storage(silo, copy):
    """Returns the bytes on disk by folder, without the rows, the audit log, the silo's log and the disk reserve."""
    complete_reports(silo)
    call(silo, "POST", "storage/gc")
    call(silo, "POST", "storage/compact")

    with contextlib.closing(sqlite3.connect(silo.data / "oml.db", timeout=60)) as database:
        database.execute("VACUUM INTO ?", [str(copy)])
    with contextlib.closing(sqlite3.connect(copy)) as database:
        database.executescript("DROP TABLE oml_audit; VACUUM")

    sizes = {"database": copy.stat().st_size}
    for folder in filter(Path.is_dir, silo.data.iterdir()):
        sizes[folder.name] = sum(file.stat().st_size for file in folder.rglob("*") if file.is_file())
    sizes["artifacts"] -= call(silo, "GET", "datasets/soak")["latest"]["bytes"]
    return sizes


def soak(silo, count, generator, output):
    call(silo, "PUT", "retention/project/default", {"keepLast": KEEP, "purge": True})
    predictions = Predictions(silo)
    rounds = []

    for number in range(1, count + 1):
        before = read_clocks(silo)
        run_round(silo, number, generator)
        record = {"round": number} | {name: round(now - before[name], 3) for name, now in read_clocks(silo).items()}
        if number == 1:
            predictions.start()
        if number in (BASELINE_ROUND, count):
            record["storage"] = measure_storage(silo, output / f"round-{number}.db")
        if number % BASELINE_ROUND == 0:
            print(json.dumps(record), flush=True)

        rounds.append(record | {"predictions": predictions.count, "failed": len(predictions.failures)})
        with (output / "rounds.jsonl").open("a") as journal:
            print(json.dumps(rounds[-1]), file=journal)

    predictions.stopping.set()
    predictions.join()
    return rounds, predictions


def report(rounds, predictions, versions):
    """Prints the results and returns whether every check passed."""
    print(f"predictions: {predictions.count}, failed: {len(predictions.failures)}", *predictions.failures[:3], sep="\n")
    print(f"versions kept: {versions}")
    if len(rounds) <= BASELINE_ROUND:
        print(f"inconclusive: the comparison needs more than {BASELINE_ROUND} rounds")
        return False

    def measure(name, end):
        if name == "storage":
            return sum(rounds[end - 1][name].values())
        return statistics.median(each[name] for each in rounds[end - WINDOW : end])

    ratios = {}
    for name in ("seconds", "silo_cpu", "worker_cpu", "storage"):
        first, last = measure(name, BASELINE_ROUND), measure(name, len(rounds))
        ratios[name] = last / max(first, 0.001)
        print(f"{name}: {first:,} in round {BASELINE_ROUND}, {last:,} in round {len(rounds)}, ratio {ratios[name]:.2f}")

    is_flat = ratios["seconds"] <= MAX_SLOWDOWN and ratios["storage"] <= MAX_GROWTH
    return is_flat and not predictions.failures and versions == KEEP


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=500)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--url", default="http://127.0.0.1:0", help="where the new silo listens")
    options = parser.parse_args()

    output = ROOT / "artifacts/soak/retention"
    shutil.rmtree(output, ignore_errors=True)
    output.mkdir(parents=True)

    settings = {"Code:Enabled": "false", "OrleansMl:Reports:Automatic": "true"}
    silo = Silo.start(output / "data", settings, url=options.url)
    try:
        rounds, predictions = soak(silo, options.rounds, random.Random(options.seed), output)
        passed = report(rounds, predictions, len(call(silo, "GET", "models/soak/versions")["items"]))
    finally:
        silo.stop()

    print("passed" if passed else "FAILED")
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
