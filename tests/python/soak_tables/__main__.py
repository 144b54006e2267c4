"""Compares default models with scikit-learn and LightGBM on drawn tables, from the import to served predictions."""

import argparse
import shlex
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from silos import ROOT, Silo
from soak_lifecycle.cluster import Cluster

import orleansml

from . import real, schedule, shapes
from .experiment import Experiment

PROJECTS = ["src/OrleansMl.Silo", "src/OrleansMl.Worker"]


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/soak tables", description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--tables", type=int, default=200, help="the number of tables to draw (default 200)")
    parser.add_argument(
        "--only",
        type=lambda text: set(text.split(",")),
        default=set(),
        help=f"table numbers, models ({', '.join(schedule.MODELS)}) or shapes ({', '.join(shapes.BY_NAME)}); "
        "with --data, table names",
    )
    parser.add_argument("--data", type=Path, help="a folder of real tables with tables.tsv, instead of drawn tables")
    parser.add_argument("--checkout", type=Path, help="another checkout to test, which must already be built")
    parser.add_argument("--no-build", action="store_true")

    options = parser.parse_args()
    if options.seed < 0 or options.tables < 1:
        parser.error(f"expected --seed >= 0 and --tables >= 1, got {options.seed} and {options.tables}")
    if options.data and not (options.data / "tables.tsv").is_file():
        parser.error(f"--data: expected a folder with tables.tsv, got {options.data}")

    if options.data:
        names = {name: {name} for name in real.list_tables(options.data)}
    else:
        cases = [schedule.plan(options.seed, number + 1) for number in range(options.tables)]
        names = {case: {str(case.number), case.shape, case.model} for case in cases}
    if unknown := options.only.difference(*names.values()):
        parser.error(f"--only: none of the {len(names)} tables matches {', '.join(sorted(unknown))}")
    options.selected = [table for table in names if not options.only or options.only & names[table]]
    return options


def check(silo: Silo, case: schedule.Case, logs: Path, checkout: Path | None = None) -> bool:
    started = time.monotonic()
    experiment = Experiment(case)
    try:
        summary = experiment.run(silo)
    except (orleansml.OrleansMlError, TimeoutError) as error:
        summary = "no predictions"
        experiment.failures.append(str(error))

    print(
        f"{'FAILED' if experiment.failures else 'ok':6} {case.number} {case.shape}, {len(experiment.rows):,} rows, "
        f"{case.task}, {case.model}, {case.change}: {summary} ({time.monotonic() - started:.0f} s)"
    )
    if not experiment.failures:
        return True

    experiment.rows.to_parquet(logs / f"{case.number}.parquet")
    (logs / f"{case.number}.txt").write_text("".join(f"{remark}\n" for remark in experiment.remarks))
    command = f"scripts/soak tables --seed {case.seed} --tables {case.number} --only {case.number}"
    if checkout:
        command += f" --checkout {shlex.quote(str(checkout))}"
    for line in [*experiment.failures, f"reproduce: {command}"]:
        print(f"       {line}")
    return False


def main() -> int:
    options = parse_options()
    if not options.no_build and not options.checkout:
        for project in PROJECTS:
            subprocess.run(["dotnet", "build", ROOT / project, "-c", "Release", "--nologo", "-v", "quiet"], check=True)

    output = ROOT / "artifacts/soak"
    output.mkdir(parents=True, exist_ok=True)
    logs = Path(tempfile.mkdtemp(prefix=f"tables-{options.seed}-", dir=output))
    print(f"logs: {logs}")

    with ExitStack() as cleanup:
        cluster = Cluster((options.checkout or ROOT).resolve(), logs, 1, cleanup, settings={})
        silo = Silo(cluster.urls[0], cluster.key)
        if options.data:
            passes = [real.compare(silo, options.data, name, options.seed) for name in options.selected]
        else:
            passes = [check(silo, case, logs, options.checkout) for case in options.selected]

    print(f"{sum(passes)} passed, {len(passes) - sum(passes)} failed")
    return 0 if all(passes) else 1


if __name__ == "__main__":
    sys.exit(main())
