"""What follows 1,000 new rows: the append, the view's refresh, the training set, an update and their scores."""

from collections.abc import Callable
from functools import partial

from .meter import Cost
from .results import Results
from .steps import Steps, start, start_meter
from .table import TIME, Table

JOBS = ["append", "view", "training-set", "update", "scoring"]
NEW_ROWS = 1_000
# The first cycle is not counted, because the silo compiles its code.
CYCLES = 4
# The first version's size does not matter here, and would take most of the time.
FIRST_TREES = 20
MAX_GROWTH = 2


def with_needed(jobs: list[str]) -> list[str]:
    chosen = {"append", *jobs} | ({"view"} if {"training-set", "update", "scoring"} & {*jobs} else set())
    return [job for job in JOBS if job in chosen]


def prepare(steps: Steps, table: Table, by_time: bool, jobs: list[str]) -> dict[str, Callable[[], object]]:
    """Runs each job on all rows, and returns what follows an append."""
    features = {"features": [steps.name], "time": TIME}

    def score_new() -> None:
        scored = steps.score(rows="new")
        assert scored == NEW_ROWS, f"rows: new scored {scored} rows instead of {NEW_ROWS}"

    steps.import_files([table.file()], by_time)
    if "view" in jobs:
        steps.create_view()
    if "training-set" in jobs:
        steps.join()
    if "update" in jobs or "scoring" in jobs:
        steps.train(trees={"num_iterations": FIRST_TREES}, **features)
    if "scoring" in jobs:
        steps.score(rows="new")
    return {
        "view": steps.refresh_view,
        "training-set": steps.join,
        "update": lambda: steps.train(start_from=steps.model, rows="new", **features),
        "scoring": score_new,
    }


def measure_cycle(options, rows: int, by_time: bool) -> dict[str, Cost]:
    """Returns the cycle with the median CPU time."""
    table, jobs, cycles = Table(options.data, rows, options.random_order), with_needed(options.jobs), []
    with start(options) as cluster:
        steps = Steps(cluster, "events")
        actions = prepare(steps, table, by_time, jobs)
        meter = start_meter(cluster)
        for cycle in range(CYCLES):
            actions["append"] = partial(steps.append, table.later(cycle, NEW_ROWS))
            cycles.append({job: meter.measure(actions[job]) for job in jobs})

    counted = sorted(cycles[1:], key=lambda costs: sum(cost.cpu for cost in costs.values()))
    return counted[len(counted) // 2]


def measure(options, results: Results) -> None:
    for split in options.splits:
        cycles = []
        for rows in options.rows:
            cycles.append(measure_cycle(options, rows, by_time=split == "time"))
            for job, cost in cycles[-1].items():
                results.add("increments", job, rows, cost, split=split)

        growth = options.rows[-1] / options.rows[0]
        for name, label in (("cpu", "CPU time"), ("written_mib", "bytes written")) if growth > 1 else ():
            small, large = (sum(getattr(cost, name) for cost in cycle.values()) for cycle in (cycles[0], cycles[-1]))
            results.at_most(
                f"new rows, split by {split}, {growth:g} times the rows: {label}", large / small, MAX_GROWTH
            )
