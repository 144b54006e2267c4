"""The CPU time and the storage of many small cycles."""

import contextlib
import sqlite3
import tempfile
from collections import Counter
from pathlib import Path

from silos import Silo
from soak_retention import BASELINE_ROUND, MAX_GROWTH, MAX_SLOWDOWN, read_clocks

from ..api import Api
from ..cluster import Cluster
from .loop import Loop

CYCLE_ROWS = 50
COMPARED = 20
MIN_CYCLES = BASELINE_ROUND + COMPARED // 2
ROWS = "rows"
# The audit log is kept on purpose, and predictions stay for a waiting time that does not pass here.
UNBOUNDED = ["oml_audit", "oml_block", "oml_outcome_block", "oml_block_index"]
SHOWN_PARTS = 6
SQLITE_SIZES = "SELECT tbl_name, sum(pgsize) FROM dbstat JOIN sqlite_master USING (name) GROUP BY tbl_name"
POSTGRES_SIZES = "SELECT relname, pg_total_relation_size(relid) FROM pg_stat_user_tables"


class Costs:
    def __init__(self, cluster: Cluster, api: Api) -> None:
        self._cluster = cluster
        self._api = api
        self._cycles: list[Counter[str]] = []
        self._storage: list[Counter[str]] = []
        self._clocks = self._read_clocks()

    def note_cycle(self, loop: Loop, is_last: bool) -> None:
        self._cycles.append(self._read_clocks() - self._clocks)
        if is_last or len(self._cycles) == BASELINE_ROUND:
            self._storage.append(self._measure_storage(loop))
        self._clocks = self._read_clocks()

    def judge(self, notes: list[str], failures: list[str]) -> None:
        spans = self._cycles[MIN_CYCLES - COMPARED : MIN_CYCLES], self._cycles[-COMPARED:]
        early, late = (
            [sum(each[name] for each in span) / COMPARED for name in ("silo_cpu", "worker_cpu")] for span in spans
        )
        slowdown = sum(late) / sum(early)
        notes.append(
            f"CPU seconds per cycle, silos + workers: {early[0]:.2f} + {early[1]:.2f} in cycles 41 to 60, "
            f"{late[0]:.2f} + {late[1]:.2f} in the last {COMPARED}, ratio {slowdown:.2f}"
        )

        first, last = self._storage
        before, after = (sum(size for name, size in sizes.items() if name not in UNBOUNDED) for sizes in self._storage)
        notes.append(
            f"bytes without the rows, the stored predictions and the audit log: {before:,} after cycle "
            f"{BASELINE_ROUND}, {after:,} after cycle {len(self._cycles)}, ratio {after / before:.2f}"
        )
        notes += [f"  {name}: {first[name]:,} to {last[name]:,}" for name, _ in (last - first).most_common(SHOWN_PARTS)]
        if slowdown > MAX_SLOWDOWN:
            failures.append(f"a cycle's CPU time grew more than {MAX_SLOWDOWN} times")
        if after > MAX_GROWTH * before:
            failures.append(f"the storage grew more than {MAX_GROWTH} times")

    def _read_clocks(self) -> Counter[str]:
        clocks: Counter[str] = Counter()
        for process in self._cluster.process_ids:
            clocks.update(read_clocks(Silo("", "", process_id=process)))
        return clocks

    def _measure_storage(self, loop: Loop) -> Counter[str]:
        """Returns the bytes by table and by folder, less those of the rows."""
        self._api.post("storage/gc")
        self._api.post("storage/compact")
        sizes = self._measure_postgres() if len(self._cluster.urls) > 1 else measure_folder(self._cluster.folder_of(0))
        status = loop.status()
        for dataset in [status["dataset"], status["heldDataset"]][: 2 if status["heldRows"] else 1]:
            sizes[ROWS] -= self._api.get(f"datasets/{dataset}")["latest"]["bytes"]
        return sizes

    def _measure_postgres(self) -> Counter[str]:
        self._cluster.query("VACUUM FULL")
        lines = (line.split("|") for line in self._cluster.query(POSTGRES_SIZES).splitlines())
        return Counter({table: int(size) for table, size in lines})


def measure_folder(data: Path) -> Counter[str]:
    with tempfile.TemporaryDirectory() as temporary:
        copy = Path(temporary) / "copy.db"
        with contextlib.closing(sqlite3.connect(data / "oml.db", timeout=60)) as database:
            database.execute("VACUUM INTO ?", [str(copy)])
        with contextlib.closing(sqlite3.connect(copy)) as database:
            sizes = Counter(dict(database.execute(SQLITE_SIZES)))

    for folder in filter(Path.is_dir, data.iterdir()):
        sizes[f"{folder.name}/"] = sum(file.stat().st_size for file in folder.rglob("*") if file.is_file())
    return sizes
