"""`scripts/bench monitoring`: replays real tables with injected faults."""

import argparse
import json
import sys
import tempfile
import warnings
from pathlib import Path

import pandas as pd
from silos import ROOT, Silo

from . import canaries, imports, replay
from .replay import FAULTY_WINDOWS, SOUND_WINDOWS, Lane, Subject
from .tables import DESIGN, HELD_OUT, TABLES, WINDOWS, read

PARTS = ["alerts", "appends", "canaries", "imports"]
# A window is normal if its loss is below this multiple of the test score.
NORMAL = 1.25
DOUBLED = 2
LATE_WINDOWS = 3

# A count, the count that it is a part of, and the range of their ratio.
GOALS = [
    ("false alerts", "normal", 0, 0.05),
    ("warned", "appends", 0, 0.1),
    ("named", "faults", 0.85, 1),
    ("found", "faults", 0.95, 1),
    ("doubled found", "doubled", 0.9, 1),
    ("doubled found late", "doubled", 0.9, 1),
    ("copies rolled back", "copies", 0, 0.05),
    ("worse rolled back", "worse", 0.95, 1),
]


def is_named(alerts: list[dict], inputs: tuple[str, ...]) -> bool:
    return any(set(alert.get("inputs") or [alert.get("feature")]) & set(inputs) for alert in alerts)


def alerts(silo: Silo, subjects: list[Subject], options) -> list[dict]:
    untouched, faulty = [], []
    for subject in subjects:
        windows = [subject.table.window(number) for number in range(WINDOWS)]
        untouched.append((Lane(subject, windows), Lane(subject, windows, LATE_WINDOWS)))
        for fault, start, factor in subject.harmful_faults():
            rows = windows[start - SOUND_WINDOWS : start] + [*map(fault.apply, windows[start:][:FAULTY_WINDOWS])]
            faulty.append((fault, factor, Lane(subject, rows)))
    replay.run([silo], [*(lane for lanes in untouched for lane in lanes), *(lane for *_, lane in faulty)])

    rows = []
    for prompt, late in untouched:
        for window, loss in enumerate(prompt.subject.losses):
            ratio = loss / prompt.subject.test_loss
            found = prompt.alerts_of(window)
            row = {"table": prompt.subject.table.name, "window": window, "ratio": ratio, "alerts": found}
            if ratio < NORMAL:
                row |= {"normal": 1, "false alerts": bool(found)}
            if ratio >= DOUBLED:
                row |= {"doubled": 1, "doubled found": bool(found), "doubled found late": bool(late.alerts_of(window))}
            rows.append(row)
    for fault, factor, lane in faulty:
        found = lane.new_alerts(SOUND_WINDOWS)
        row = {"table": lane.subject.table.name, "fault": f"{fault.name} {fault.inputs}", "ratio": factor}
        row |= {"alerts": found, "faults": 1, "named": is_named(found, fault.inputs)}
        row["found"] = row["named"] or any(alert["kind"] in ("quality", "labels") for alert in found)
        rows.append(row)
    return rows


def appends(silo: Silo, subjects: list[Subject], _) -> list[dict]:
    rows = []
    for subject in subjects:
        name = subject.table.name
        with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
            print(silo.oml("dataset", "expect", name).stdout, file=file, flush=True)
            silo.oml("dataset", "expect", name, "--set", file.name)
        for window in range(WINDOWS):
            found = subject.client.append_dataset(name, subject.table.window(window)).raw["anomalies"]
            row = {"table": name, "window": window, "anomalies": found, "appends": 1, "warned": bool(found)}
            rows.append(row | {"blocked": any(anomaly["blocks"] for anomaly in found)})
    return rows


def rollouts(silo: Silo, subjects: list[Subject], options) -> list[dict]:
    subject = next(each for each in subjects if each.table.classes)
    return [
        end | {"table": subject.table.name, name: 1, f"{name} rolled back": end["phase"] == "rolledBack"}
        for name, drop in [("copies", 0), ("worse", 3 * canaries.ALLOWED_DROP)]
        for end in canaries.measure(silo, subject, options.canaries, drop)
    ]


def report(rows: list[dict]) -> bool:
    frame = pd.DataFrame(rows)
    counts = frame.drop(columns=["window", "ratio", "alerts", "anomalies", "fault", "phase"], errors="ignore")
    totals = counts.set_index("table").astype(float).groupby("table", sort=False).sum().astype(int)
    totals.loc["all"] = totals.sum()
    print(totals.to_string())

    is_met = True
    for part, whole, low, high in GOALS:
        if whole in totals:
            fraction = totals.at["all", part] / totals.at["all", whole]
            is_met &= low <= fraction <= high
            print(f"{part}: {fraction:.1%} of {totals.at['all', whole]} (goal: {low:.0%} to {high:.0%})")
    return is_met


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/bench monitoring", description=__doc__)
    parser.add_argument("--data", type=Path, required=True, help="the folder of the tables' CSV files")
    parser.add_argument("--only", nargs="+", choices=PARTS, default=PARTS)
    parser.add_argument("--tables", nargs="+", choices=[*TABLES, "design", "held-out"], default=["held-out"])
    parser.add_argument("--canaries", type=int, default=200, help="of each kind, on the first table with classes")
    parser.add_argument("--lanes", type=int, default=4, help="of four faults each, per table and kind of import")
    parser.add_argument("--out", type=Path, default=ROOT / "artifacts/bench/monitoring.json")
    options = parser.parse_args()
    warnings.simplefilter("ignore")

    groups = {"design": DESIGN, "held-out": HELD_OUT}
    tables = [read(name, options.data) for word in options.tables for name in groups.get(word, [word])]
    with tempfile.TemporaryDirectory() as data:
        silo = Silo.start(data, {"Code:Enabled": "false", "Silo:Slots": "cpu:0", **replay.SETTINGS})
        try:
            subjects = [Subject(silo, table) for table in tables]
            parts = dict(zip(PARTS, [alerts, appends, rollouts, imports.measure], strict=True))
            rows = [row for name in options.only for row in parts[name](silo, subjects, options)]
        finally:
            silo.stop()

    options.out.parent.mkdir(parents=True, exist_ok=True)
    options.out.write_text(json.dumps(rows, indent=1))
    return 0 if report(rows) else 1


if __name__ == "__main__":
    sys.exit(main())
