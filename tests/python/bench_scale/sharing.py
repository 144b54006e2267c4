"""One job on several silos, each pinned to one core."""

import signal
from collections.abc import Callable
from dataclasses import dataclass

from soak_lifecycle.cluster import Cluster

from .meter import Cost
from .results import Results
from .steps import Steps, start, start_meter
from .table import KEY, TIME, Table

JOBS = ["import", "training-set", "scoring"]
FILES = 16
MODEL_ROWS = 60_000
# A method is compiled again after 30 and 60 calls, which delays a job on a pinned silo. Many small files and shards
# take the code that runs once for each past that, on every silo.
PIECES = 160
# More than OrleansMl:Shards:MinSharedRows, so that every silo takes part.
PIECES_ROWS = 320_000
# The sampling takes its time from the silos' cores.
SAMPLE_SECONDS = 0.5
MIN_GAIN_OF_TWO = 1.6
MAX_TOTAL_OF_FOUR = 1.25
# Repeating all that the killed silo did would add 0.35, and starting again 0.7.
KILLED_AFTER = 0.7
MAX_TOTAL_WITH_KILL = 1.2
# The standalone server's default. A killed silo would take its files with it, so that part stores them in PostgreSQL.
LOCAL_STORE = {"Storage:Artifacts:Kind": "Local", "Storage:Artifacts:Peers:Secret": "benchmark-peer-secret"}


@dataclass(frozen=True)
class Outcome:
    cost: Cost
    shards: list[str] | None


def plan(steps: Steps, table: Table, model: str | None, jobs: list[str]) -> dict[str, tuple[Callable, str | None]]:
    """Returns each job with the dataset that it creates."""
    files = table.files(FILES)
    planned = {"import": (lambda: steps.import_files(files), steps.name)}
    if "training-set" in jobs:
        planned |= {"view": (steps.create_view, None), "training-set": (steps.join, steps.joined)}
    if "scoring" in jobs:
        planned["scoring"] = (lambda: steps.score(model=model), steps.scored)
    return planned


def warm_up(options, cluster: Cluster) -> str | None:
    """Returns the model that scores."""
    small = Steps(cluster, "small")
    if "scoring" in options.jobs:
        small.import_files([Table(options.data, MODEL_ROWS).file()])
        small.train()

    pieces = Steps(cluster, "pieces")
    pieces.import_files(Table(options.data, PIECES_ROWS).files(PIECES))
    if "scoring" in options.jobs:
        pieces.score(model=small.model, keep=[KEY, TIME], chunk_rows=PIECES_ROWS // PIECES)
    if "training-set" in options.jobs:
        pieces.create_view()
        pieces.join(pieces.scored if "scoring" in options.jobs else None)

    # One more row makes it another table, because a store takes another path for a file that it has.
    table = Table(options.data, options.warm_up_rows + 1)
    for action, _ in plan(Steps(cluster, "warm-up"), table, small.model, options.jobs).values():
        action()
    return small.model


def kill_after(cluster: Cluster, limit: float) -> Callable[[float], None]:
    def on_progress(cpu: float) -> None:
        if cpu >= limit and len(cluster.process_ids) == len(cluster.urls):
            cluster.stop(len(cluster.urls) - 1, signal.SIGKILL)

    return on_progress


def run(
    options, silos: int, store: dict[str, str] | None, undisturbed: dict[str, Outcome] | None = None
) -> dict[str, Outcome]:
    """With `undisturbed`, the last silo is killed during each job, and started again after it."""
    outcomes = {}
    with start(options, silos, store) as cluster:
        model = warm_up(options, cluster)
        meter = start_meter(cluster, SAMPLE_SECONDS)
        steps = Steps(cluster, "events")
        table = Table(options.data, options.shared_rows, options.random_order)
        for job, (action, dataset) in plan(steps, table, model, options.jobs).items():
            kills = undisturbed and job in options.jobs and job in JOBS
            cost = meter.measure(
                action, kill_after(cluster, KILLED_AFTER * undisturbed[job].cost.cpu) if kills else None
            )
            outcomes[job] = Outcome(cost, dataset and steps.list_shards(dataset))
            if kills:
                assert len(cluster.process_ids) < silos, f"{job} ended before the silo was killed"
                cluster.start_missing()
                meter = start_meter(cluster, SAMPLE_SECONDS)
    return outcomes


def measure(options, results: Results) -> None:
    runs: dict[str, dict[str, Outcome]] = {}
    for name in ["1", *(each for each in ("2", "4", "killed") if each in options.silos)]:
        if name == "killed":
            runs["undisturbed"] = run(options, 2, store=None)
            runs[name] = run(options, 2, store=None, undisturbed=runs["undisturbed"])
        else:
            runs[name] = run(options, int(name), LOCAL_STORE)
        for job, outcome in runs[name].items():
            results.add("silos", job, options.shared_rows, outcome.cost, silos=name)

    alone = runs.pop("1")
    for job in (each for each in JOBS if each in options.jobs):
        cpu = alone[job].cost.cpu
        if two := runs.get("2"):
            gain = alone[job].cost.elapsed / two[job].cost.elapsed
            results.at_least(f"{job}: elapsed time of 1 silo over that of 2", gain, MIN_GAIN_OF_TWO)
        if four := runs.get("4"):
            results.at_most(f"{job}: 4 silos together", four[job].cost.cpu / cpu, MAX_TOTAL_OF_FOUR)
        if killed := runs.get("killed"):
            ratio = killed[job].cost.cpu / runs["undisturbed"][job].cost.cpu
            results.at_most(f"{job}: with a killed silo, over without", ratio, MAX_TOTAL_WITH_KILL)
        different = sum(outcomes[job].shards != alone[job].shards for outcomes in runs.values())
        results.at_most(f"{job}: results that differ from one silo's", different, 0)
