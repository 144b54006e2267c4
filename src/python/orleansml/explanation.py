"""The explanation of a stored prediction."""

from collections.abc import Sequence

import pandas as pd

from ._display import Displayed
from ._transport import Json


class Explanation(Displayed):
    """A stored prediction, explained with the version and the inputs that it had."""

    def __init__(self, raw: Json) -> None:
        self.raw = raw
        """The explanation as the HTTP API returned it."""

    @property
    def version(self) -> int:
        """The version that made the prediction."""
        return int(self.raw["version"])

    @property
    def at(self) -> pd.Timestamp:
        return pd.Timestamp(self.raw["at"])

    @property
    def by_rule(self) -> bool:
        """Whether the application's rule made the prediction. It then has inputs, but no contributions."""
        return bool(self.raw.get("isRule"))

    @property
    def prediction(self) -> str | float | None:
        """The class or number that the version returned."""
        served = self.raw["served"]
        value: str | float | None = served.get("number") if served.get("label") is None else served["label"]
        return value

    @property
    def probabilities(self) -> dict[str, float]:
        """The version's probability of each class. `raw["calibrated"]` has those of a calibrated application."""
        return dict(self.raw["served"].get("probabilities") or {})

    @property
    def explained_class(self) -> str | None:
        """The class that positive contributions favor; None for a number."""
        return self.raw.get("explainedClass")

    @property
    def baseline(self) -> float | None:
        """The explained value of a typical row; None if there are no contributions."""
        return self.raw.get("baseline")

    @property
    def inputs(self) -> pd.DataFrame:
        """Each input's `value`, as text, and its `contribution`, the largest first."""
        frame = pd.DataFrame(self.raw["inputs"], columns=["name", "value", "contribution"])
        return frame.astype({"contribution": float}).set_index("name")

    @property
    def notes(self) -> list[str]:
        """What is missing from the explanation, and why."""
        return list(self.raw["notes"])

    def _title(self) -> str:
        source = f"{'the rule of ' if self.by_rule else ''}{self.raw['model']}@{self.version}"
        return f"{self.at:%Y-%m-%d %H:%M:%S} UTC: {source} predicted {self.prediction!r}"

    def _tables(self) -> Sequence[pd.DataFrame]:
        return [self.inputs]

    def _remarks(self) -> Sequence[str]:
        return self.notes
