"""`scripts/soak appends`: measures the disk and CPU time that many small appends take. Needs Linux."""

import argparse
import datetime
import json
import random
import shutil
import statistics
import sys
import time
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

from silos import ROOT, Silo
from soak_retention import stream

FIRST_ROWS = 2_000
APPENDED_ROWS = 20
DISK_APPENDS = 300
MAX_DISK_MIB = 8
EARLY_APPEND = 20
MAX_SLOWDOWN = 2
# One append is too noisy to compare, so its time is the median of the appends around it.
NEIGHBORS = 10
START = datetime.datetime(2025, 1, 1, tzinfo=datetime.UTC)
KEYS = [str(uuid.uuid5(uuid.NAMESPACE_OID, str(number))) for number in range(9_000)]

Row = dict[str, object]


def order(number: int, generator: random.Random) -> Row:
    amount = generator.lognormvariate(3, 1)
    return {
        "at": (START + datetime.timedelta(minutes=3 * number)).isoformat(),
        "customer": f"C{generator.randrange(5_000):05}",
        "region": generator.choice(["north", "south", "east", "west"]),
        "items": generator.randrange(1, 50),
        "amount": amount,
        "y": amount > generator.lognormvariate(3, 1),
    }


def keyed(_: int, generator: random.Random) -> Row:
    x = generator.gauss(0, 1)
    return {"store": generator.choice(KEYS), "product": generator.choice(KEYS), "x": x, "y": x > generator.gauss(0, 1)}


def wide(number: int, generator: random.Random) -> Row:
    numbers = {f"x{column}": generator.gauss(0, 1) for column in range(9)}
    categories = {f"c{column}": f"v{generator.randrange(4**column)}" for column in range(1, 6)}
    return order(number, generator) | numbers | categories


TABLES: dict[str, Callable[[int, random.Random], Row]] = {"orders": order, "keys": keyed, "wide": wide}


class Dataset:
    """A dataset of generated rows. Creating it imports the first version."""

    def __init__(self, silo: Silo, name: str, table: str, rows: int = FIRST_ROWS, by_time: bool = False) -> None:
        self.silo, self.name, self.draw, self.rows = silo, name, TABLES[table], 0
        self.generator = random.Random(name)
        self._send(rows, "time=at" if by_time else "")

    def append(self) -> bytes:
        return self._send(APPENDED_ROWS, "append=true")

    def manifest(self, version: int) -> Any:
        return json.loads(stream(self.silo, f"datasets/{self.name}/versions/{version}"))

    def _send(self, count: int, query: str) -> bytes:
        rows = [self.draw(self.rows + number, self.generator) for number in range(count)]
        self.rows += count
        lines = [",".join(rows[0]), *(",".join(map(str, row.values())) for row in rows)]
        header = 'Content-Disposition: form-data; name="file"; filename="rows.csv"'
        form = "\r\n".join(["--b", header, "", *lines, "", "--b--", ""])
        path = f"datasets/{self.name}/import?{query}"
        return stream(self.silo, path, form.encode(), "multipart/form-data; boundary=b")


def disk_mib(folder: Path) -> float:
    return sum(file.stat().st_size for file in folder.rglob("*") if file.is_file()) / 2**20


def append_cpu_ms(dataset: Dataset) -> float:
    """Appends once, and returns the CPU time of all the silo's threads."""
    # Linux derives the ID of a process's CPU clock like this; see clock_getcpuclockid(3).
    clock = (~dataset.silo.process_id << 3) | 2
    before = time.clock_gettime(clock)
    dataset.append()
    return 1000 * (time.clock_gettime(clock) - before)


def measure(silo: Silo, options: argparse.Namespace) -> bool:
    old = Dataset(silo, "old", options.table, by_time=options.time)
    before = disk_mib(silo.data)
    cold = [append_cpu_ms(old) for _ in range(DISK_APPENDS)]
    growth = disk_mib(silo.data) - before
    print(f"disk: {growth:.1f} MiB more after {DISK_APPENDS} appends (at most {MAX_DISK_MIB})", flush=True)
    if options.appends <= DISK_APPENDS + NEIGHBORS:
        return growth <= MAX_DISK_MIB

    for _ in range(DISK_APPENDS + 1, options.appends - NEIGHBORS):
        old.append()

    # A new silo is still compiling, which would flatter the ratio. So the early appends go to a second dataset now.
    young = Dataset(silo, "young", options.table, by_time=options.time)
    for _ in range(1, EARLY_APPEND - NEIGHBORS):
        young.append()
    pairs = [(append_cpu_ms(young), append_cpu_ms(old)) for _ in range(2 * NEIGHBORS + 1)]
    early, late = map(statistics.median, zip(*pairs, strict=True))
    print(f"CPU: {early:.1f} ms for append {EARLY_APPEND}, {late:.1f} ms for append {options.appends}")
    first = statistics.median(cold[EARLY_APPEND - NEIGHBORS - 1 : EARLY_APPEND + NEIGHBORS])
    print(f"CPU: {first:.1f} ms for append {EARLY_APPEND} on the new silo")
    print(f"ratio: {late / early:.2f} (at most {MAX_SLOWDOWN})")
    return growth <= MAX_DISK_MIB and late <= MAX_SLOWDOWN * min(early, first)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--appends", type=int, default=2_000)
    parser.add_argument("--table", choices=TABLES, default="orders")
    parser.add_argument("--time", action="store_true", help="split by time")
    options = parser.parse_args()

    data = ROOT / "artifacts/soak/appends" / options.table
    shutil.rmtree(data, ignore_errors=True)
    data.parent.mkdir(parents=True, exist_ok=True)

    silo = Silo.start(data, {"Code:Enabled": "false", "OrleansMl:Reports:Automatic": "true"})
    try:
        passed = measure(silo, options)
    finally:
        silo.stop()

    print("passed" if passed else "FAILED")
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
