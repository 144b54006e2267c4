"""Serves models through a simulated year, and compares their errors with those of independent references."""

import argparse
import subprocess
import sys
import tempfile
from collections.abc import Callable, Collection
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from . import schedule
from .api import Api, StepError
from .application import Application
from .cluster import Cluster
from .forecast import Forecast
from .learner import Learner
from .online import Online
from .ranking import Ranking
from .subject import Subject
from .typed import Typed
from .verdict import Verdict
from .year import Year

ROOT = Path(__file__).resolve().parents[3]
PROJECTS = ["src/OrleansMl.Silo", "src/OrleansMl.Worker", "tests/OrleansMl.LifecycleApp"]
SUBJECTS: dict[str, Callable[..., Subject]] = {each.name: each for each in (Typed, Online, Learner, Forecast, Ranking)}


def parse_names(known: Collection[str], text: str) -> list[str]:
    names = text.split(",")
    if not set(names) <= set(known):
        raise argparse.ArgumentTypeError(f"expected some of {', '.join(known)}, got '{text}'")
    return names


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/soak lifecycle", description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--weeks", type=int, default=52, help="a shorter year still has every kind of step")
    parser.add_argument("--silos", type=int, choices=[1, 3], default=1, help="one on SQLite, or three on PostgreSQL")
    parser.add_argument("--only", type=partial(parse_names, SUBJECTS), help=f"some of {', '.join(SUBJECTS)}")
    parser.add_argument(
        "--steps",
        type=partial(parse_names, schedule.STEPS),
        help=f"one step per week instead of a drawn year, from {', '.join(schedule.STEPS)}",
    )
    parser.add_argument("--checkout", type=Path, help="another checkout to test, which must already be built")
    parser.add_argument("--no-build", action="store_true")

    options = parser.parse_args()
    steps = options.steps or []
    if options.weeks < schedule.MIN_WEEKS:
        parser.error(f"--weeks: expected at least {schedule.MIN_WEEKS}, got {options.weeks}")
    if "restore" in steps and "backup" not in steps[: steps.index("restore")]:
        parser.error("--steps: expected 'backup' before 'restore'")
    return options


def run(options: argparse.Namespace, logs: Path, verdicts: list[Verdict], cleanup: ExitStack) -> None:
    checkout = (options.checkout or ROOT).resolve()
    cluster = Cluster(checkout, logs, options.silos, cleanup)
    administrator = Api(cluster.urls, cluster.key, logs / "administrator.log", [])
    key = administrator.post("keys", {"name": "team", "roles": ["trainer", "operator"]})["secret"]

    subjects = []
    for verdict in verdicts:
        api = Api(cluster.urls, key, logs / f"{verdict.subject}.log", verdict.warnings)
        launch = partial(Application, checkout, api, verdict.subject, cleanup=cleanup)
        subjects.append(SUBJECTS[verdict.subject](api, verdict, options.seed, launch))

    weeks = [*([step] for step in options.steps), []] if options.steps else schedule.plan(options.seed, options.weeks)
    Year(cluster, administrator, subjects, options.seed).run(weeks)


def build(projects: list[str]) -> None:
    for project in projects:
        subprocess.run(["dotnet", "build", ROOT / project, "-c", "Release", "--nologo", "-v", "quiet"], check=True)


def create_logs(seed: int) -> Path:
    output = ROOT / "artifacts/soak"
    output.mkdir(parents=True, exist_ok=True)
    logs = Path(tempfile.mkdtemp(prefix=f"lifecycle-{seed}-", dir=output))
    print(f"logs: {logs}")
    return logs


def main() -> int:
    options = parse_options()
    if not options.no_build and not options.checkout:
        build(PROJECTS)

    logs = create_logs(options.seed)
    verdicts = [Verdict(name) for name in SUBJECTS if name in (options.only or SUBJECTS)]
    try:
        with ExitStack() as cleanup:
            run(options, logs, verdicts, cleanup)
        passed = not any(verdict.failures for verdict in verdicts)
    except StepError as error:
        print(f"FAILED cluster: {error}")
        passed = False

    print(*verdicts, "passed" if passed else "FAILED", sep="\n")
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
