"""A year of events with 20 mixed columns, as Parquet files."""

import tempfile
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import pyarrow as pa
import pyarrow.parquet as pq

KEY, TIME, AMOUNT, TARGET = "id", "at", "amount", "y"
WINDOW_DAYS = 30
KEYS = 50_000
LEVELS = (4, 12, 30, 60)
NUMBERS = 8
GROUP_ROWS = 125_000
START_MICROSECONDS = 1_735_689_600 * 10**6
HOUR_MICROSECONDS = 3_600 * 10**6
YEAR_MICROSECONDS = 365 * 24 * HOUR_MICROSECONDS
LATE_FRACTION = 0.02
MISSING_FRACTION = 0.05
KEY_NAMES = pa.array([f"C{key:05}" for key in range(KEYS)])
KEY_EFFECTS = np.random.default_rng(0).normal(0, 0.5, KEYS)


@dataclass(frozen=True)
class Table:
    """The rows are in time order, except that a few arrive up to an hour late. Files are kept in `folder`."""

    folder: Path
    rows: int
    is_shuffled: bool = False

    def file(self) -> Path:
        return self._write(0, self.rows)

    def files(self, count: int) -> list[Path]:
        return [self._write(self.rows * part // count, self.rows * (part + 1) // count) for part in range(count)]

    def later(self, batch: int, rows: int) -> Path:
        """A batch of the rows that follow the table."""
        return self._write(self.rows + batch * rows, self.rows + (batch + 1) * rows)

    def _write(self, start: int, end: int) -> Path:
        path = self.folder / f"{'random' if self.is_shuffled else 'ordered'}-{self.rows}" / f"{start:010}-{end}.parquet"
        if not path.exists():
            path.parent.mkdir(parents=True, exist_ok=True)
            with tempfile.TemporaryDirectory(dir=path.parent) as scratch:
                unfinished = Path(scratch) / path.name
                with pq.ParquetWriter(unfinished, self._draw(0, 1).schema) as writer:
                    for first in range(start, end, GROUP_ROWS):
                        writer.write_table(self._draw(first, min(end, first + GROUP_ROWS)))
                unfinished.replace(path)
        return path

    def _draw(self, start: int, end: int) -> pa.Table:
        random, count = np.random.default_rng([self.rows, start]), end - start
        is_random = self.is_shuffled and start < self.rows
        positions = random.uniform(0, self.rows, count) if is_random else np.arange(start, end)
        delays = (random.random(count) < LATE_FRACTION) * random.integers(HOUR_MICROSECONDS, size=count)
        times = START_MICROSECONDS + (positions * (YEAR_MICROSECONDS / self.rows)).astype(np.int64) - delays

        keys = random.integers(KEYS, size=count)
        amounts = random.lognormal(3, 1, count).round(2)
        x = random.normal(size=(NUMBERS, count)).round(4)
        counts = [random.poisson(3, count), random.integers(18, 90, count), random.integers(10_000, size=count)]
        codes = [random.integers(levels, size=count) for levels in LEVELS]
        flags = random.random(count) < 0.3

        score = x[0] * x[1] + np.sin(2 * x[2]) + np.abs(x[3]) + 0.3 * x[4:7].sum(axis=0) + KEY_EFFECTS[keys] - 2
        score += sum(0.5 * np.sin(code) for code in codes) + 0.1 * counts[0] + 0.3 * flags * np.log(amounts + 1)

        columns = {KEY: KEY_NAMES.take(keys), TIME: pa.array(times, pa.timestamp("us")), AMOUNT: amounts}
        columns |= {f"x{i}": values for i, values in enumerate(x)}
        columns["x4"] = pa.array(x[4], mask=random.random(count) < MISSING_FRACTION)
        columns |= {f"n{i}": values for i, values in enumerate(counts)}
        for i, levels in enumerate(LEVELS):
            columns[f"c{i}"] = pa.array([f"level-{level}" for level in range(levels)]).take(codes[i])
        return pa.table(columns | {"flag": flags, TARGET: score + random.logistic(size=count) > 0})
