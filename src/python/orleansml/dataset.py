"""A version of a dataset."""

import pandas as pd

from . import _frames
from ._display import Displayed
from ._transport import TRANSFER_TIMEOUT, Json, Transport, api


class Dataset(Displayed):
    """An immutable version of a dataset."""

    def __init__(self, transport: Transport, raw: Json) -> None:
        self._transport = transport
        self.raw = raw
        """The version's manifest as the HTTP API returned it."""
        self.notes: list[str] = list(raw.get("reading", []))
        """How the rows were read or joined."""

    @property
    def id(self) -> str:
        """The name and version, such as `customers@2`."""
        return str(self.raw["id"])

    @property
    def name(self) -> str:
        return self.id.rpartition("@")[0]

    @property
    def version(self) -> int:
        return int(self.id.rpartition("@")[2])

    @property
    def rows(self) -> int:
        return int(self.raw["rows"])

    @property
    def splits(self) -> dict[str, int]:
        """The number of rows in each split."""
        return {split["split"]: split["rows"] for split in self.raw["statistics"]}

    @property
    def columns(self) -> pd.DataFrame:
        """A row per column, with its kind and its number of missing values."""
        missing = dict.fromkeys((column["name"] for column in self.raw["schema"]), 0)
        for split in self.raw["statistics"]:
            for column in split["columns"]:
                missing[column["column"]] += column.get("missing", 0)
        kinds = [column["kind"] for column in self.raw["schema"]]
        if "policy" in self.raw:
            return pd.DataFrame({"kind": kinds}, index=list(missing))
        return pd.DataFrame({"kind": kinds, "missing": list(missing.values())}, index=list(missing))

    @property
    def personal_data(self) -> pd.DataFrame:
        """A row per column that looks like personal data or was treated as such, with its kinds and its action."""
        rows = [
            (found["column"], found.get("kinds", []), found.get("inText", False), found.get("action"))
            for found in self.raw.get("personalData") or []
        ]
        return pd.DataFrame(rows, columns=["column", "kinds", "in_text", "action"]).set_index("column")

    def to_pandas(self, split: str | None = None, *, split_column: str | None = None) -> pd.DataFrame:
        """Downloads all rows, or those of one split. `split_column` adds a column with each row's split."""
        content = self._transport.call(
            "GET",
            api("datasets", self.name, "versions", self.version, "export"),
            lambda response: response.read(),
            query={"format": "parquet", "split": split, "split-column": split_column},
            timeout=TRANSFER_TIMEOUT,
        )
        return _frames.from_parquet(content)

    def _title(self) -> str:
        if "policy" in self.raw:
            return f"{self.id}: private, about {self.rows:,} training rows"
        splits = ", ".join(f"{split} {rows:,}" for split, rows in self.splits.items())
        return f"{self.id}: {self.rows:,} rows ({splits})"

    def _tables(self) -> list[pd.DataFrame]:
        return [self.columns]

    def _remarks(self) -> list[str]:
        return [f"note: {note}" for note in self.notes]
