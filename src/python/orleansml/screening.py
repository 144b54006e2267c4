"""The handle of a screening for mislabeled and poisoned rows."""

import tempfile
from pathlib import Path

import pandas as pd

from ._warnings import warn
from .errors import DataWarning
from .task import Task


class Screening(Task, kinds=("screen",)):
    """The rows of a dataset version, ranked by how likely they are mislabeled or poisoned."""

    @property
    def saved(self) -> str | None:
        """The dataset version without the flagged rows, such as `clean@1`; None unless `save_as` was given."""
        version: str | None = (self.result or {}).get("saved")
        return version

    def rows(self) -> pd.DataFrame:
        """Returns all ranked rows, most suspect first. `row` is the position in `Dataset.to_pandas()`."""
        labels = ["given_label", "suggested_label"]
        with tempfile.TemporaryDirectory() as folder:
            path = self.download("rows.csv", Path(folder) / "rows.csv")
            return pd.read_csv(path, converters=dict.fromkeys(labels, str))

    def _backdoors(self) -> list[str]:
        return [
            f"{found['rows']:,} rows labeled {found['label']!r} share a backdoor trigger in {found['column']!r}."
            for found in (self.result or {}).get("backdoors", [])
        ]

    def _issue_warnings(self) -> None:
        for text in self._backdoors():
            warn(text, DataWarning)

    def _tables(self) -> list[pd.DataFrame]:
        return [pd.DataFrame((self.result or {}).get("top", [])[:10])]

    def _remarks(self) -> list[str]:
        if not (result := self.result):
            return self._failure()
        summary = f"Of {result['rows']:,} rows, {result['mislabeled']:,} are flagged as mislabeled."
        return [summary, *self._backdoors(), *(f"note: {note}" for note in result["notes"])]
