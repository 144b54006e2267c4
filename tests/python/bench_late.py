"""`scripts/bench late`: backtests real tables with late outcomes, beside four references that know the right waiting time."""

import argparse
import statistics
import sys
import tempfile
import warnings
from collections.abc import Callable
from pathlib import Path

import lightgbm
import numpy as np
import pandas as pd
from bench_increments.tables import TARGET, Table
from silos import Silo

import orleansml

TIME, KNOWN, PERIOD = "t", "known", "period_number"
PERIODS, FIRST_PERIODS, LATE_PERIODS, RECENT_PERIODS = 24, 8, 3, 4
DAY = pd.Timedelta(1, "D")
LEAVES = [8, 31]
MAX_MEAN, MAX_RATIO = 0.97, 1.05


def high_first(ranks: np.ndarray, _: np.random.Generator) -> np.ndarray:
    return np.where(ranks > 0.75, 0.0, LATE_PERIODS)


def high_last(ranks: np.ndarray, _: np.random.Generator) -> np.ndarray:
    return np.minimum(np.floor(ranks * (LATE_PERIODS + 1)), LATE_PERIODS)


def mixed(ranks: np.ndarray, random: np.random.Generator) -> np.ndarray:
    delays = np.where(random.random(len(ranks)) < 0.1, 0, high_first(ranks, random))
    return np.where(random.random(len(ranks)) < 0.15, np.nan, delays)


def independent(ranks: np.ndarray, random: np.random.Generator) -> np.ndarray:
    return random.integers(0, LATE_PERIODS + 1, len(ranks)).astype(float)


# Each returns the delays in periods, from the ranks of the outcomes between 0 and 1. The rarest class is the high one.
DELAYS: dict[str, Callable[[np.ndarray, np.random.Generator], np.ndarray]] = {
    "high-first": high_first,
    "high-last": high_last,
    "mixed": mixed,
    "independent": independent,
}


def draw_times(rows: pd.DataFrame, delays: str) -> pd.DataFrame:
    """Spreads the rows evenly over periods of a day."""
    labels = rows[TARGET]
    ranks = labels == labels.value_counts().index[-1] if labels.dtype == object else labels.rank(pct=True)
    times = (pd.Timestamp("2026-01-05") + pd.Series(np.arange(len(rows)) * PERIODS / len(rows)) * DAY).dt.floor("s")
    late = DELAYS[delays](ranks.to_numpy(float), np.random.default_rng(0))
    return rows.assign(**{TIME: times, KNOWN: times + pd.to_timedelta(late, "D")})


def predict(table: Table, train: pd.DataFrame, test: pd.DataFrame, leaves: int) -> np.ndarray:
    """Without leaves, the prediction is the best constant."""
    if not leaves:
        if table.classes is None:
            return np.full(len(test), train[TARGET].mean())
        return np.tile(train[TARGET].value_counts(normalize=True).reindex(table.classes, fill_value=0), (len(test), 1))

    inputs = table.rows.columns.drop([TARGET, TIME, KNOWN, PERIOD])
    types = {name: pd.CategoricalDtype(sorted(train[name].unique())) for name in inputs if train[name].dtype == object}
    kind = lightgbm.LGBMClassifier if table.classes else lightgbm.LGBMRegressor
    model = kind(num_leaves=leaves, n_jobs=1, verbose=-1).fit(train[inputs].astype(types), train[TARGET])
    return (model.predict_proba if table.classes else model.predict)(test[inputs].astype(types))


def reference_losses(table: Table, starts: pd.DatetimeIndex) -> dict[str, float]:
    """Each reference is refitted at the start of each period, and has the better of two sizes."""
    rows = table.rows
    # With a longer wait, hardly any row of the first table would be mature.
    wait = min((rows[KNOWN] - rows[TIME]).quantile(0.99), starts[FIRST_PERIODS // 2] - starts[0])
    mature = [rows[(rows[TIME] + wait < start) & (rows[KNOWN] < start)] for start in starts[FIRST_PERIODS:]]
    served = [rows[rows[PERIOD] == period] for period in range(FIRST_PERIODS, PERIODS)]
    recent = [each[each[PERIOD] > each[PERIOD].max() - RECENT_PERIODS] for each in mature]
    everything = pd.concat(served)

    def replay(trains: list[pd.DataFrame], tests: list[pd.DataFrame], leaves: int) -> float:
        pairs = [(train, test) for train, test in zip(trains, tests, strict=True) if len(test)]
        return table.loss_on(everything, np.concatenate([predict(table, *pair, leaves) for pair in pairs]))

    return {
        "constant": replay(mature, served, 0),
        "never updated": min(replay(mature[:1], [everything], leaves) for leaves in LEAVES),
        "all mature": min(replay(mature, served, leaves) for leaves in LEAVES),
        "recent mature": min(replay(recent, served, leaves) for leaves in LEAVES),
    }


def compare(client: orleansml.Client, name: str, rows: pd.DataFrame) -> float:
    """Returns the served loss over that of the best reference."""
    first = rows[TIME].min()
    period = ((rows[TIME].max() - first) / PERIODS).ceil("h")
    starts = pd.date_range(first, periods=PERIODS, freq=period)
    table = Table(name, rows.assign(**{PERIOD: np.minimum((rows[TIME] - first) // period, PERIODS - 1)}))
    losses = reference_losses(table, starts)

    schedule = {"start": starts[FIRST_PERIODS], "every": period, "retrain": False, "progress": False}
    backtest = client.backtest(data=rows, target=TARGET, exclude=TIME, time=TIME, known_at=KNOWN, **schedule)
    total = backtest.total
    ratio = total["served"] / min(losses.values())
    listed = ", ".join(f"{reference} {loss:.4g}" for reference, loss in losses.items())
    events = ", ".join(f"{kind} {count}" for kind, count in backtest.events.kind.value_counts().items())
    print(f"{name}: ratio {ratio:.3f}; served {total['served']:.4g}, {listed}")
    print(f"  first version {total['never_updated']:.4g}; {events}; held rows {total['held_rows']}")
    return ratio


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/bench late", description=__doc__)
    parser.add_argument(
        "tables",
        type=Path,
        nargs="+",
        metavar="FILE",
        help=f"CSV files in time order with the target '{TARGET}', and with '{TIME}' and '{KNOWN}' if delays are real",
    )
    parser.add_argument("--delays", nargs="+", choices=DELAYS, default=list(DELAYS)[:3], help="for the other files")
    options = parser.parse_args()
    warnings.simplefilter("ignore")

    drawn, real = [], []
    with tempfile.TemporaryDirectory() as data:
        silo = Silo.start(data, {"Code:Enabled": "false", "Silo:Slots": "cpu:0"})
        try:
            client = orleansml.Client(silo.url, silo.key)
            for path in options.tables:
                rows = pd.read_csv(path)
                if KNOWN in rows:
                    times = {column: pd.to_datetime(rows[column]) for column in (TIME, KNOWN)}
                    real.append(compare(client, path.stem, rows.assign(**times).dropna()))
                    continue
                rows = rows.dropna(ignore_index=True)
                drawn += [compare(client, f"{path.stem}-{each}", draw_times(rows, each)) for each in options.delays]
        finally:
            silo.stop()

    mean = statistics.geometric_mean(drawn) if drawn else 0
    worst = max(drawn + real)
    print(f"geometric mean with drawn delays {mean:.3f} (goal {MAX_MEAN}), maximum {worst:.3f} (goal {MAX_RATIO})")
    return 0 if mean <= MAX_MEAN and worst <= MAX_RATIO else 1


if __name__ == "__main__":
    sys.exit(main())
