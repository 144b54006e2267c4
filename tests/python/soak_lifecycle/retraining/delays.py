"""How many windows late each row's outcome is reported."""

import numpy as np
import pandas as pd
from bench_increments.tables import TARGET, Table

KINDS = ["high-first", "high-last", "mixed", "independent"]
HIGH_FRACTION = 0.25
EARLY_FRACTION = 0.1
NEVER_FRACTION = 0.15


def rank(table: Table) -> pd.Series:
    """Returns how high each outcome is, from 0 to 1. The rarest class is the highest, and the others are the lowest."""
    target = table.rows[TARGET]
    return (target == target.value_counts().index[-1]).astype(float) if table.classes else target.rank(pct=True)


def draw(table: Table, kind: str | None, longest: int, reported: float, generator: np.random.Generator) -> pd.Series:
    """Returns each row's delay, or NaN if its outcome is never reported."""
    height, count = rank(table), len(table.rows)
    is_high = height > 1 - HIGH_FRACTION
    match kind:
        case "high-first":
            delays = np.where(is_high, 0, longest)
        case "high-last":
            delays = np.minimum(np.floor(height * (longest + 1)), longest)
        case "mixed":
            delays = np.where(is_high | (generator.random(count) < EARLY_FRACTION), 0, longest)
            reported *= 1 - NEVER_FRACTION
        case "independent":
            delays = generator.integers(0, longest, count, endpoint=True)
        case _:
            delays = np.full(count, longest)
    return keep_fraction(pd.Series(delays, table.rows.index, dtype=float), reported, generator)


def keep_fraction(delays: pd.Series, reported: float, generator: np.random.Generator) -> pd.Series:
    return delays.where(generator.random(len(delays)) < reported)


def check(delays: pd.Series) -> pd.Series:
    """Returns a table's own column of delays."""
    if not pd.api.types.is_numeric_dtype(delays) or ((delays.dropna() % 1 != 0) | (delays.dropna() < 0)).any():
        raise ValueError(f"expected integers of at least 0, or empty cells, in '{delays.name}'")
    return delays.astype(float)
