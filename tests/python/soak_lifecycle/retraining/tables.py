"""A table in time order, its windows, and the upstream faults that apply to it."""

import itertools
import random
import re
from collections.abc import Iterator
from pathlib import Path

import numpy as np
import pandas as pd
from bench_increments import references
from bench_increments.tables import TARGET, Table, numbered
from bench_monitoring import tables as monitored
from bench_monitoring.faults import Fault, faults_of

from . import delays, timeline

KEY = "case_key"
PERSON = "person"
RESERVED = [TARGET, monitored.TIME, KEY, PERSON, timeline.TIME, timeline.KNOWN]
INPUT_FAULTS = ["Fahrenheit", "cents", "-9999", "frozen", "swapped", "upper case", "UTC", "shifted"]
FAULTY_FRACTION = 0.1
PROBE_ROWS = 300


def load(path: Path, target: str, known: str | None) -> tuple[Table, pd.Series | None]:
    """Returns a table and its column of delays. Leaves out rows with missing values, which the references do not take."""
    rows = pd.read_csv(path)
    if missing := [name for name in (target, known) if name and name not in rows]:
        raise ValueError(f"expected a column '{missing[0]}' in {path}, got {', '.join(rows)}")
    rows = rows.dropna(subset=[name for name in rows if name != known]).reset_index(drop=True)
    late = delays.check(rows.pop(known)) if known else None
    rows = rows.astype(dict.fromkeys(rows.select_dtypes(bool), str))
    names = {name: f"{name}_input" for name in RESERVED} | {target: TARGET}
    return numbered(re.sub("[^a-z0-9]+", "-", path.stem.lower()), rows.rename(columns=names)), late


def cut(table: Table, count: int) -> list[pd.DataFrame]:
    """Returns the windows that follow the first period."""
    rest = pd.concat(table.periods()[1:])
    return [rest.iloc[part] for part in np.array_split(np.arange(len(rest)), count)]


def repeat(table: Table, count: int, size: int) -> list[pd.DataFrame]:
    """Returns windows of one size, and starts over at the table's end."""
    first = len(table.periods()[0])
    positions = np.arange(first, first + count * size)
    rows = table.rows.iloc[positions % len(table.rows)].set_axis(positions)
    return [rows.iloc[start : start + size] for start in range(0, len(rows), size)]


def rarer_class(table: Table) -> str:
    return table.rows[TARGET].value_counts().index[-1]


def reference_losses(table: Table, late_rows: int) -> dict[str, float]:
    return {name: references.replay(table, "trees", name, late_rows) for name in references.STRATEGIES}


def draw_faults(table: Table, windows: int, generator: random.Random) -> dict[int, Fault]:
    """Returns the fault of each faulty window."""
    faults = [*find_worst_input_faults(table), create_label_fault(table)]
    generator.shuffle(faults)
    faulty = generator.sample(range(windows), max(1, int(FAULTY_FRACTION * windows + 0.5)))
    return dict(zip(sorted(faulty), itertools.cycle(faults), strict=False))


def create_label_fault(table: Table) -> Fault:
    if table.classes is None:
        return Fault("rescaled labels", (TARGET,), lambda values: values * 100)
    following = dict(zip(table.classes, table.classes[1:] + table.classes[:1], strict=True))
    return Fault("inverted labels", (TARGET,), lambda values: values.map(following))


def find_worst_input_faults(table: Table) -> list[Fault]:
    """Returns each kind of fault for the column in which it harms a reference model most."""
    candidates = [fault for fault in list_input_faults(table) if fault.name in INPUT_FAULTS]
    probe = table.rows.sample(min(PROBE_ROWS, len(table.rows)), random_state=0)
    changed = pd.concat([fault.apply(probe) for fault in candidates])
    predicted = np.split(references.predict(table, "trees", table.rows, changed, table.inputs), len(candidates))
    ranked = sorted(zip(candidates, predicted, strict=True), key=lambda pair: table.loss_on(probe, pair[1]))
    worst = {fault.name: fault for fault, _ in ranked if not fault.apply(probe).equals(probe)}
    return [worst[name] for name in INPUT_FAULTS if name in worst]


def list_input_faults(table: Table) -> Iterator[Fault]:
    faults = list(faults_of(monitored.Table(table.name, table.rows, window_rows=1)))
    yield from faults
    for name in (fault.inputs[0] for fault in faults if fault.name == "cents"):
        step = np.array(2 * table.rows[name].std()).astype(table.rows[name].dtype)
        yield Fault("shifted", (name,), lambda values, step=step: values + step)
