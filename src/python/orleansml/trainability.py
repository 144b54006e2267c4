"""Whether a version can be fine-tuned."""

import pandas as pd

from ._display import Displayed
from ._transport import Json


class Trainability(Displayed):
    """Whether `start_from` can name a version, and the parts that `start_from.rates` can address."""

    def __init__(self, raw: Json) -> None:
        self.raw = raw
        """The result as the HTTP API returned it."""

    @property
    def is_trainable(self) -> bool:
        return bool(self.raw["isTrainable"])

    @property
    def reason(self) -> str | None:
        """Why the version is not trainable."""
        return self.raw.get("reason")

    @property
    def groups(self) -> pd.DataFrame:
        """A row per parameter group. The size of a graph's `trunk` and `heads` is missing: it depends on the target."""
        rows = [(group["name"], group.get("parameters"), group["frozenParameters"]) for group in self.raw["groups"]]
        return pd.DataFrame(rows, columns=["group", "parameters", "frozen"]).set_index("group").astype("Int64")

    def _title(self) -> str:
        return f"trainable ({self.raw['kind']})" if self.is_trainable else f"not trainable: {self.reason}"

    def _tables(self) -> list[pd.DataFrame]:
        return [self.groups]

    def _remarks(self) -> list[str]:
        omitted = self.raw["omittedGroups"]
        return [f"{omitted:,} smaller groups are not listed."] if omitted else []
