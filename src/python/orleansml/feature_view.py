"""A feature view."""

import pandas as pd

from ._display import Displayed
from ._transport import Json


class FeatureView(Displayed):
    """A version of a feature view's definition."""

    def __init__(self, raw: Json) -> None:
        self.raw = raw
        """The view as the HTTP API returned it."""

    @property
    def id(self) -> str:
        """The name and version, such as `carriers@1`."""
        return f"{self.raw['name']}@{self.raw['version']}"

    @property
    def keys(self) -> list[str]:
        return list(self.raw["keys"])

    @property
    def features(self) -> pd.DataFrame:
        """A row per feature, with its kind and definition."""
        rows = [(feature["name"], feature["kind"], feature.get("text")) for feature in self.raw["features"]]
        return pd.DataFrame(rows, columns=["name", "kind", "definition"]).set_index("name")

    def _title(self) -> str:
        return f"{self.id}: features by {', '.join(self.keys)}"

    def _tables(self) -> list[pd.DataFrame]:
        return [self.features]

    def _remarks(self) -> list[str]:
        return [f"note: {note['text']}" for note in (self.raw.get("published") or {}).get("notes", [])]
