"""Replays real tables through continuous training, and compares the served loss with six references."""

import argparse
import random
import statistics
import sys
import time
import warnings
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import numpy as np
import pandas as pd
from bench_increments.tables import PERIODS, TARGET, Table

import orleansml

from ..__main__ import ROOT, build, create_logs
from ..api import Api, StepError
from ..cluster import Cluster
from . import delays, tables, timeline
from .costs import CYCLE_ROWS, MIN_CYCLES
from .replay import Replay, Setup

PROJECTS = ["src/OrleansMl.Silo", "src/OrleansMl.Worker"]
SETTINGS = {"Membership:ProbeTimeoutSeconds": "4"}
MAX_MEAN_RATIO = 1.05
MAX_RATIO = 1.12
MAX_FAULT_RATIO = 1.05
MAX_RATE_ERROR = 0.1
CLUSTER_RESTARTS = 6


def create_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="scripts/soak lifecycle", description=__doc__)
    add = parser.add_argument
    add("--table", type=Path, nargs="+", required=True, metavar="FILE", help="CSV files in time order")
    add("--target", default=TARGET, help="the column to predict; strings are classes (default: y)")
    add("--windows", type=int, default=45, help="the windows after the first tenth (default: 45)")
    add("--delay", type=int, default=1, help="how many windows late outcomes are, at most (default: 1)")
    add("--delays", choices=delays.KINDS, help="draw each outcome's delay; with 'mixed', some are never reported")
    add("--known", metavar="COLUMN", help="a column with each outcome's delay in windows, which is empty for never")
    add("--reported", type=float, default=1, metavar="FRACTION", help="report only this fraction, at random")
    add("--backtest", action="store_true", help="compare the loss with a backtest of the same rows and times")
    add("--no-references", action="store_true", help="only print the served loss")
    add("--seed", type=int, default=1)
    add("--faults", action="store_true", help="replay again with an upstream fault in a tenth of the windows")
    add("--silos", type=int, choices=[1, 3], default=1, help="one on SQLite, or three on PostgreSQL")
    add(
        "--restarts", type=int, help=f"kills and restarts per replay (default: 0, or {CLUSTER_RESTARTS} of three silos)"
    )
    add("--positives", action="store_true", help="report only the rarer of two classes, by the application's key")
    add("--block", type=float, default=0, metavar="FRACTION", help="report the riskiest rows as unobservable")
    add("--pace", type=float, default=3, help="the seconds per window with --positives, --block or --backtest (default: 3)")
    add("--erase", action="store_true", help="erase a person in the middle of the replay")
    add("--cycles", type=int, help=f"measure the costs of this many cycles of {CYCLE_ROWS} rows instead of the loss")
    add("--set", action="append", default=[], metavar="KEY=VALUE", help="a setting of the silos")
    add("--checkout", type=Path, help="another checkout to test, which must already be built")
    add("--no-build", action="store_true")
    return parser


def parse_options() -> tuple[argparse.Namespace, list[tuple[Table, pd.Series]]]:
    parser = create_parser()
    options = parser.parse_args()
    has_default = options.positives or options.block
    if options.restarts is None:
        options.restarts = CLUSTER_RESTARTS if options.silos > 1 and not has_default and not options.cycles else 0
    try:
        pairs = [tables.load(path, options.target, options.known) for path in options.table]
    except (OSError, ValueError) as error:
        parser.error(f"--table: {error}")

    loaded = [table for table, _ in pairs]
    options.is_drawn = bool(options.delays or options.known or options.reported < 1)
    rules = {
        "--reported: expected a fraction above 0, and at most 1": 0 < options.reported <= 1,
        "--delays excludes --known": not (options.delays and options.known),
        "--delays, --known, --reported and --backtest exclude --positives, --block, --cycles and --erase": not (
            (options.is_drawn or options.backtest) and (has_default or options.cycles or options.erase)
        ),
        "--table: expected files with different names": len({table.name for table in loaded}) == len(loaded),
        "--windows: expected at least 2, and a row for each": 2
        <= options.windows
        <= min(len(each.rows) for each in loaded) * (PERIODS - 1) // PERIODS,
        "--delay: expected at least 0": options.delay >= 0,
        "--restarts: expected 0 to less than the number of windows": 0 <= options.restarts < options.windows,
        "--block: expected a fraction below 1": 0 <= options.block < 1,
        "--pace: expected a positive number": options.pace > 0,
        "--set: expected KEY=VALUE": all("=" in setting for setting in options.set),
        f"--cycles: expected at least {MIN_CYCLES}": options.cycles is None or options.cycles >= MIN_CYCLES,
        "--positives and --block need tables with two classes": not has_default
        or all(len(table.classes or []) == 2 for table in loaded),
        "--positives, --block and --cycles exclude --faults, --restarts and --erase": not (
            has_default or options.cycles
        )
        or not (options.faults or options.restarts or options.erase),
        "--cycles excludes --positives and --block": not (has_default and options.cycles),
    }
    for message in (message for message, holds in rules.items() if not holds):
        parser.error(message)
    return options, [(table, choose_delays(options, table, known)) for table, known in pairs]


def choose_delays(options: argparse.Namespace, table: Table, known: pd.Series | None) -> pd.Series:
    generator = np.random.default_rng(options.seed)
    if known is not None:
        return delays.keep_fraction(known, options.reported, generator)
    return delays.draw(table, options.delays, options.delay, options.reported, generator)


def start(options: argparse.Namespace, logs: Path, cleanup: ExitStack) -> Setup:
    settings = SETTINGS | dict(setting.split("=", 1) for setting in options.set)
    cluster = Cluster((options.checkout or ROOT).resolve(), logs, options.silos, cleanup, settings)
    operator = Api(cluster.urls, cluster.key, logs / "operator.log", [])
    key = operator.post("keys", {"name": "application", "roles": ["backend"]})["secret"]
    application = Api(cluster.urls, key, logs / "application.log", [])
    return Setup(options, cluster, orleansml.Client(",".join(cluster.urls), cluster.key), operator, application)


def run(replay: Replay) -> Replay:
    begun = time.monotonic()
    replay.run()
    print(
        f"{replay.model}: {len(replay.windows)} windows in {time.monotonic() - begun:.0f} s", *replay.notes, sep="\n  "
    )
    return replay


def compare_with_references(loss: float, prompt: dict[str, float], late: dict[str, float]) -> float:
    """Prints their losses, and returns the ratio to the best reference that gets its labels without a delay."""
    for title, losses in (("references", prompt), ("with late labels", late)):
        listed = ", ".join(f"{name} {value:.4g}" for name, value in losses.items())
        print(f"  {title}: {listed}; ratio to the best {loss / min(losses.values()):.3f}")
    return loss / min(prompt.values())


def compare_with_backtest(replay: Replay, loss: float) -> None:
    other = replay.measure_backtest()
    print(f"  backtest: {other:.5g}; ratio to the live replay {other / loss:.4f}")
    if abs(other / loss - 1) > timeline.MAX_DIFFERENCE:
        replay.failures.append(f"the backtest's loss differs by more than {timeline.MAX_DIFFERENCE:.0%}")


def compare_with_rate(replay: Replay) -> None:
    rows, predicted = replay.predictions()
    label = tables.rarer_class(replay.table)
    mean, rate = predicted[:, replay.table.classes.index(label)].mean(), (rows[TARGET] == label).mean()
    print(f"  mean probability of '{label}': {mean:.4f}, true rate {rate:.4f}, ratio {mean / rate:.3f}")
    if abs(mean / rate - 1) > MAX_RATE_ERROR:
        replay.failures.append(f"the mean probability is more than {MAX_RATE_ERROR:.0%} off the true rate")


def compare_with_clean(faulty: Replay, clean: Replay) -> None:
    held = faulty.held["window"].value_counts()
    for window, fault in faulty.faults.items():
        what = f"window {window}, {fault.name} ({', '.join(fault.inputs)})"
        print(f"  {what}: {held.get(window, 0):,} of {len(faulty.windows[window]):,} rows held")

    rows, _ = faulty.predictions()
    is_sound = ~rows["window"].isin(faulty.faults).to_numpy()
    loss, before = (each.table.loss_on(rows[is_sound], each.predictions()[1][is_sound]) for each in (faulty, clean))
    print(f"  sound rows held: {held.drop(list(faulty.faults), errors='ignore').sum():,}")
    print(f"  loss in the other windows: {loss:.4g}, without faults {before:.4g}, ratio {loss / before:.3f}")
    if loss > MAX_FAULT_RATIO * before:
        faulty.failures.append(f"the loss in the other windows is above {MAX_FAULT_RATIO} times that without faults")


def replay_table(setup: Setup, table: Table, late: pd.Series, ratios: list[float]) -> list[Replay]:
    options = setup.options
    if options.cycles:
        return [run(Replay(setup, table, table.name, tables.repeat(table, options.cycles, CYCLE_ROWS), late, {}))]

    windows = tables.cut(table, options.windows)
    with ThreadPoolExecutor(1) as pool:
        late_rows = [] if options.no_references else [0, int(late.max()) * len(windows[0])]
        references = pool.map(tables.reference_losses, [table] * 2, late_rows)
        clean = run(Replay(setup, table, table.name, windows, late, {}))
    loss = table.loss_on(*clean.predictions())
    print(f"  served {'log loss' if table.classes else 'RMSE'}: {loss:.5g}")
    if not options.no_references:
        ratio = compare_with_references(loss, *references)
        if not (options.positives or options.block or options.is_drawn):
            ratios.append(ratio)
    if options.positives and not options.block:
        compare_with_rate(clean)
    if options.backtest:
        compare_with_backtest(clean, loss)
    if not options.faults:
        return [clean]

    faults = tables.draw_faults(table, len(windows), random.Random(f"{options.seed} {table.name}"))
    faulty = run(Replay(setup, table, f"{table.name}-faults", windows, late, faults))
    compare_with_clean(faulty, clean)
    return [clean, faulty]


def replay_tables(setup: Setup, loaded: list[tuple[Table, pd.Series]]) -> bool:
    """Returns whether every check passed."""
    ratios: list[float] = []
    passed = True
    for table, late in loaded:
        try:
            replays = replay_table(setup, table, late, ratios)
            failures = [f"{each.model}: {failure}" for each in replays for failure in each.failures]
        except (StepError, orleansml.OrleansMlError) as error:
            failures = [f"{table.name}: {error}"]
            setup.cluster.start_missing()
        for failure in failures:
            print(f"FAILED {failure}")
        passed &= not failures
    if not ratios:
        return passed

    mean = statistics.geometric_mean(ratios)
    print(
        f"geometric mean of the ratios {mean:.3f} (goal {MAX_MEAN_RATIO}), maximum {max(ratios):.3f} (goal {MAX_RATIO})"
    )
    return passed and mean <= MAX_MEAN_RATIO and max(ratios) <= MAX_RATIO


def main() -> int:
    options, loaded = parse_options()
    warnings.simplefilter("ignore", orleansml.OrleansMlWarning)
    if not options.no_build and not options.checkout:
        build(PROJECTS)

    logs = create_logs(options.seed)
    try:
        with ExitStack() as cleanup:
            passed = replay_tables(start(options, logs, cleanup), loaded)
    except StepError as error:
        print(f"FAILED cluster: {error}")
        passed = False

    print("passed" if passed else "FAILED")
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
