"""What a model with continuous training was worth in a period."""

from collections.abc import Sequence

import pandas as pd

from ._display import Displayed
from ._transport import Json

_BASELINES = {"rule": "rule", "first_version": "firstVersion", "constant": "constant"}
_COLUMNS = {"rows": "rows", "loss": "loss", "cost": "cost", "served_loss": "servedLoss", "served_cost": "servedCost"}


class RetrainingReport(Displayed):
    """A period's cycles and held rows, and its loss and cost against the baselines."""

    def __init__(self, raw: Json) -> None:
        self.raw = raw
        """The report as the HTTP API returned it."""

    @property
    def verdict(self) -> str:
        """One sentence that compares the served predictions with the rule, or else with a constant."""
        return str(self.raw["verdict"])

    @property
    def counts(self) -> dict[str, int]:
        """The period's cycles, changes of the champion, predictions and outcomes."""
        fields = {
            "cycles": "cycles",
            "failed_cycles": "failedCycles",
            "promotions": "promotions",
            "rejections": "rejections",
            "rollbacks": "rollbacks",
            "predictions": "predictions",
            "open_predictions": "openPredictions",
            "outcomes": "outcomes",
            "waiting_outcomes": "waitingOutcomes",
            "scored": "scored",
        }
        return {name: int(self.raw[field]) for name, field in fields.items()}

    @property
    def held_rows(self) -> dict[str, int]:
        """The outcomes that are held back from training, by their cause."""
        return dict(self.raw["heldRows"])

    @property
    def metric(self) -> str:
        """The metric of every loss: "rmse", "pinball" or "log_loss"."""
        return str(self.raw["metric"])

    @property
    def loss(self) -> float | None:
        """The loss of the served predictions; None without scored outcomes."""
        return self.raw.get("loss")

    @property
    def cost(self) -> float | None:
        """The mean cost of a served prediction; None unless the model has costs."""
        return self.raw.get("cost")

    @property
    def baselines(self) -> pd.DataFrame:
        """The loss and cost of "rule", "first_version" and "constant", each with the served ones on the same rows."""
        known = {name: score for name, field in _BASELINES.items() if (score := self.raw.get(field))}
        rows = [[*map(score.get, _COLUMNS.values()), score["isDifferenceClear"]] for score in known.values()]
        table = pd.DataFrame(rows, index=list(known), columns=[*_COLUMNS, "clear"])
        return table.astype({"cost": float, "served_cost": float})

    def _title(self) -> str:
        return f"{self.raw['model']}: {self.verdict}"

    def _tables(self) -> Sequence[pd.DataFrame]:
        return [self.baselines.dropna(axis="columns", how="all"), pd.DataFrame([self.counts], index=["count"]).T]

    def _remarks(self) -> Sequence[str]:
        return [f"Rows held for {cause}: {rows:,}" for cause, rows in self.held_rows.items()]
