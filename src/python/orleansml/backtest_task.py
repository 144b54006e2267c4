"""The handle of a backtest."""

import os
import tempfile
from html import escape
from pathlib import Path

import pandas as pd

from ._transport import Json
from .task import Task

_WAYS = {
    "served": "served",
    "rule": "rule",
    "constant": "constant",
    "neverUpdated": "never_updated",
    "retrained": "retrained",
}
_COUNTS = {"version": "version", "promotions": "promotions", "rollbacks": "rollbacks", "heldRows": "held_rows"}


class Backtest(Task, kinds=("backtest",)):
    """What continuous training would have served on a table. A notebook shows its plots."""

    @property
    def verdict(self) -> str | None:
        """Whether continuous training pays, and by how much; None until the task succeeds."""
        verdict: str | None = (self.result or {}).get("verdict")
        return verdict

    @property
    def total(self) -> dict[str, float]:
        """The columns of `periods` for all replayed rows."""
        return _flatten(self.result["total"]) if self.result else {}

    @property
    def periods(self) -> pd.DataFrame:
        """A row per period, by its start: the loss of `served`, `constant`, `never_updated` and `retrained`.

        A `rule` is scored too. If the training sets costs, the same names follow with the prefix `cost_`.
        """
        periods = (self.result or {}).get("periods", [])
        starts = pd.to_datetime([period["start"] for period in periods], format="ISO8601", utc=True)
        return pd.DataFrame([_flatten(period) for period in periods], index=starts.rename("period"))

    @property
    def events(self) -> pd.DataFrame:
        """A row per promotion, rejection, rollback, replacement and group of held rows."""
        columns = ["at", "kind", "version", "rows", "cause", "reason"]
        events = pd.DataFrame((self.result or {}).get("events", []), columns=columns)
        return events.assign(at=pd.to_datetime(events["at"], format="ISO8601", utc=True))

    def rows(self) -> pd.DataFrame:
        """Returns each replayed row's times, label and predictions, and the cause if it was held."""
        with tempfile.TemporaryDirectory() as folder:
            return pd.read_csv(self.download("rows.csv", Path(folder) / "rows.csv"))

    def save_html(self, path: str | os.PathLike[str]) -> Path:
        """Saves the plots and tables as one self-contained HTML file."""
        return self.download("backtest.html", path)

    def _repr_html_(self) -> str:
        if not self.result:
            return super()._repr_html_()
        with tempfile.TemporaryDirectory() as folder:
            page = self.save_html(Path(folder) / "backtest.html").read_text(encoding="utf-8")
        # A frame keeps the page's styles out of the notebook.
        return f'<iframe title="Backtest" sandbox width="100%" height="720" srcdoc="{escape(page)}"></iframe>'

    def _tables(self) -> list[pd.DataFrame]:
        return [self.periods]

    def _remarks(self) -> list[str]:
        if not (result := self.result):
            return self._failure()
        return [*(f"note: {note}" for note in result["notes"]), result["verdict"]]


def _flatten(period: Json) -> dict[str, float]:
    scores = {
        f"{prefix}{name}": period[measure][field]
        for measure, prefix in (("loss", ""), ("cost", "cost_"))
        for field, name in _WAYS.items()
        if (period.get(measure) or {}).get(field) is not None
    }
    return {"rows": period["rows"], **scores, **{name: period.get(field, 0) for field, name in _COUNTS.items()}}
