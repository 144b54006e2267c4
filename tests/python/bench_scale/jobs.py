"""Each job on one silo, beside DuckDB or LightGBM."""

import tempfile
from collections.abc import Callable
from pathlib import Path

from soak_lifecycle.cluster import Cluster

from . import peers
from .meter import Cost
from .results import Results
from .steps import Steps, start, start_meter
from .table import Table

# The job that each job needs, in the order in which they run.
NEEDS = {
    "import": None,
    "import-time": None,
    "view": "import-time",
    "training-set": "view",
    "trees": "import",
    "evaluation": "trees",
    "scoring": "trees",
}
PEERS = {"import": "copy", "import-time": "copy", "training-set": "join"} | {
    job: job for job in ("trees", "evaluation", "scoring")
}
MAX_PEER_RATIOS = {"import": 3, "import-time": 3, "training-set": 1.5, "trees": 1.3}
MAX_CPU_PER_ROW = 1.2
MAX_MEMORY = 1.5
WARM_UP_ROWS = 60_000
# The smallest size for which the goals are set; below it, fixed costs dominate.
MIN_JUDGED_ROWS = 1_000_000


def with_needed(jobs: list[str]) -> list[str]:
    chosen = set(jobs)
    for job in reversed(NEEDS):
        if job in chosen:
            chosen.add(NEEDS[job])
    return [job for job in NEEDS if job in chosen]


def plan(cluster: Cluster, name: str, file: Path) -> tuple[dict[str, Callable[[], object]], Steps]:
    plain, timed = Steps(cluster, name), Steps(cluster, f"{name}-timed")
    return {
        "import": lambda: plain.import_files([file]),
        "import-time": lambda: timed.import_files([file], by_time=True),
        "view": timed.create_view,
        "training-set": timed.join,
        "trees": plain.train,
        "evaluation": plain.evaluate,
        "scoring": plain.score,
    }, plain


def measure_size(options, rows: int, results: Results) -> dict[str, Cost]:
    jobs, costs, of_peers = with_needed(options.jobs), {}, {}
    file = Table(options.data, rows, options.random_order).file()
    with start(options) as cluster, tempfile.TemporaryDirectory() as scratch:
        warm_up, _ = plan(cluster, "warm-up", Table(options.data, WARM_UP_ROWS).file())
        for job in jobs:
            warm_up[job]()

        meter = start_meter(cluster)
        steps, plain = plan(cluster, "events", file)
        for job in jobs:
            costs[job] = meter.measure(steps[job])
            more = {"auc": plain.auc} if job == "trees" else {}
            if (peer := PEERS.get(job)) and not options.no_peers:
                if peer not in of_peers:
                    of_peers[peer] = peers.measure(peer, file, Path(scratch))
                more |= {f"peer_{name}": value for name, value in of_peers[peer].items()}
            results.add("jobs", job, rows, costs[job], **more)

    for job, limit in MAX_PEER_RATIOS.items():
        if job in jobs and not options.no_peers and rows >= MIN_JUDGED_ROWS:
            together = ["view", job] if job == "training-set" else [job]
            ratio = sum(costs[each].cpu for each in together) / of_peers[PEERS[job]]["cpu"]
            results.at_most(f"{' and '.join(together)}, {rows:,} rows: CPU time over the peer's", ratio, limit)
    return costs


def measure(options, results: Results) -> None:
    costs = [measure_size(options, rows, results) for rows in options.rows]
    growth = options.rows[-1] / options.rows[0]
    for job in costs[0] if growth > 1 else []:
        small, large = costs[0][job], costs[-1][job]
        results.at_most(f"{job}, {growth:g} times the rows: CPU time", large.cpu / small.cpu, MAX_CPU_PER_ROW * growth)
        results.at_most(f"{job}, {growth:g} times the rows: silo's memory", large.silo_mib / small.silo_mib, MAX_MEMORY)
