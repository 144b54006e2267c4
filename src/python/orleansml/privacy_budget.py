"""The privacy budget of a dataset."""

import pandas as pd

from ._display import Displayed
from ._transport import Json


class PrivacyBudget(Displayed):
    """What training runs may spend on a private dataset, and what they have spent."""

    def __init__(self, dataset: str, raw: Json) -> None:
        self.dataset = dataset
        self.raw = raw
        """The budget as the HTTP API returned it, with the public declarations under `policy`."""
        self.is_private = bool(raw["isPrivate"])
        self.epsilon = float(raw["policy"]["epsilon"])
        self.delta = float(raw["policy"]["delta"])
        self.spent_epsilon = float(raw["spentEpsilon"])
        self.spent_delta = float(raw["spentDelta"])

    @property
    def ledger(self) -> pd.DataFrame:
        """A row per run, oldest first."""
        return pd.DataFrame(self.raw["charges"], columns=["run", "version", "epsilon", "delta", "by", "at"])

    def _title(self) -> str:
        state = "private" if self.is_private else "no longer private"
        return f"{self.dataset} is {state}: epsilon {self.spent_epsilon:g} of {self.epsilon:g} spent"

    def _tables(self) -> list[pd.DataFrame]:
        return [self.ledger] if self.raw["charges"] else []
