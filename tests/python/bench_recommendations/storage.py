"""The size of a silo's data folder while continuous training updates a small recommender hundreds of times."""

import argparse
import tempfile
import time
from collections import Counter
from pathlib import Path

from silos import Silo
from soak_lifecycle.retraining.costs import measure_folder
from topic_loop import TopicLoop

BASELINE_CYCLE = 100
USERS_PER_CYCLE = 2
EVENTS_PER_USER = 5
MAX_GROWTH = 1.5
SHOWN_PARTS = 6
EVENTS = "artifacts/"
# The topic holds the events, and the audit log is kept on purpose.
UNBOUNDED = ["oml_block", "oml_event_id", "oml_audit"]


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--cycles", type=int, default=500, help=f"of `storage`; a multiple of {BASELINE_CYCLE}")


def measure_sizes(loop: TopicLoop) -> Counter[str]:
    """Returns the bytes by table and by folder, less one copy of the events in the dataset and in the view."""
    for action in ("gc", "compact"):
        loop.silo.oml("storage", action)
    sizes = measure_folder(loop.silo.data)
    sizes[EVENTS] -= loop.get(f"datasets/{loop.name}")["latest"]["bytes"]
    sizes[EVENTS] -= loop.get(f"features/{loop.name}-history")["published"]["bytes"]
    return sizes


def run_cycles(loop: TopicLoop, cycles: int) -> tuple[list[dict], bool]:
    rows: list[dict] = []
    promoted, champion, began = 0, 1, time.monotonic()
    for cycle in range(1, cycles + 1):
        status = loop.cycle(loop.draw(USERS_PER_CYCLE, EVENTS_PER_USER))
        promoted += status.champion != champion
        champion = status.champion
        if cycle % BASELINE_CYCLE:
            continue

        sizes = measure_sizes(loop)
        row = {
            "cycle": cycle,
            "promoted": promoted,
            "seconds": round(time.monotonic() - began),
            "rows": status.rows,
            "model_versions": len(loop.client.list_versions(loop.name)),
            "dataset_versions": len(loop.get(f"datasets/{loop.name}")["versions"]),
            "bytes": sum(size for name, size in sizes.items() if name not in UNBOUNDED),
        }
        print(row, flush=True)
        rows.append(row | {"sizes": dict(sizes)})
        first = Counter(rows[0]["sizes"])
        for name, _ in (sizes - first).most_common(SHOWN_PARTS):
            print(f"  {name}: {first[name]:,} to {sizes[name]:,}", flush=True)

    is_complete = status.rows == len(loop.first) + cycles * USERS_PER_CYCLE * EVENTS_PER_USER
    return rows, is_complete and len(rows) > 1 and rows[-1]["bytes"] <= MAX_GROWTH * rows[0]["bytes"]


def measure(options: argparse.Namespace) -> tuple[list[dict], bool]:
    with tempfile.TemporaryDirectory() as folder:
        silo = Silo.start(Path(folder) / "data")
        try:
            loop = TopicLoop(silo, "shop")
            loop.start()
            return run_cycles(loop, options.cycles)
        finally:
            silo.stop()
