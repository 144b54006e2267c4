"""The receipt of an erasure."""

from collections.abc import Sequence

import pandas as pd

from ._display import Displayed
from ._transport import Json


class ErasureReceipt(Displayed):
    """Lists what an erasure removed, what remains, and what it did not search."""

    def __init__(self, raw: Json) -> None:
        self.raw = raw
        """The receipt as the HTTP API returned it."""

    @property
    def id(self) -> str:
        return str(self.raw["id"])

    @property
    def complete(self) -> bool:
        """Whether a final search found nothing, and every affected model version is deleted."""
        return bool(self.raw["isComplete"])

    @property
    def erased(self) -> pd.DataFrame:
        """The places that were rewritten or deleted. In a dry run, the places that would be."""
        return pd.DataFrame(self.raw["erased"], columns=["kind", "name", "detail"])

    @property
    def remaining(self) -> pd.DataFrame:
        """The places that still hold the values or could not be checked, apart from `models`."""
        return pd.DataFrame(self.raw["remaining"], columns=["kind", "name", "detail"])

    @property
    def models(self) -> pd.DataFrame:
        """The model versions that were trained on the rows or contain the values."""
        columns = ["version", "reason", "replacement", "isDeleted", "notes"]
        return pd.DataFrame(self.raw["models"], columns=columns).rename(columns={"isDeleted": "deleted"})

    @property
    def out_of_reach(self) -> list[str]:
        return list(self.raw["outOfReach"])

    def _title(self) -> str:
        if "finishedAt" not in self.raw:
            return f"erasure {self.id}: not finished"
        if self.raw["isDryRun"]:
            return f"erasure {self.id}: dry run, nothing was changed"
        return f"erasure {self.id}: {'complete' if self.complete else 'incomplete'}"

    def _tables(self) -> Sequence[pd.DataFrame]:
        return [self.erased, self.models]

    def _remarks(self) -> Sequence[str]:
        return [
            *("remaining: {kind} {name}: {detail}".format(**place) for place in self.raw["remaining"]),
            *(f"out of reach: {place}" for place in self.out_of_reach),
        ]
