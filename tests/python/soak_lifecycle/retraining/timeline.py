"""The times of a live replay, from which a backtest repeats it."""

import pandas as pd
from bench_increments.tables import POSITION, TARGET, Table

import orleansml

TIME = "predicted"
KNOWN = "known"
MAX_DIFFERENCE = 0.02


def now() -> pd.Timestamp:
    return pd.Timestamp.now("UTC").tz_localize(None).floor("ms")


class Timeline:
    """The first table gets the times that it would have had in windows of `pace` seconds."""

    def __init__(self, table: Table, delays: pd.Series, window_rows: int, pace: float) -> None:
        self._table = table
        self._first = table.periods()[0].index
        self._start = now()
        windows = pd.Series((self._first - len(self._first)) // window_rows, self._first)
        predicted = self._start + pd.to_timedelta(windows * pace, "s")
        known = predicted + pd.to_timedelta(delays[self._first] * pace, "s")
        self._times = pd.DataFrame({TIME: predicted, KNOWN: known.where(known < self._start)}, table.rows.index)

    def first_table(self) -> pd.DataFrame:
        """Returns the first rows, without the labels that were still open."""
        rows = self._table.rows.drop(columns=POSITION).join(self._times).loc[self._first]
        return rows.assign(**{TARGET: rows[TARGET].where(rows[KNOWN].notna())})

    def note(self, column: str, rows: pd.DataFrame) -> None:
        self._times.loc[rows.index, column] = now()

    def backtest(self, client: orleansml.Client, model: str) -> pd.DataFrame:
        """Returns the backtest's predictions, with the index of the table's rows."""
        rows = self._table.rows.drop(columns=POSITION).join(self._times)
        result = client.backtest(model, rows, start=self._start.isoformat(), retrain=False, progress=False)
        predicted = result.rows()
        return predicted.set_axis(rows.index[predicted["row"] - 1])
