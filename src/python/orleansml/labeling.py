"""A labeling, its analysis, and the dataset that it labeled."""

import pandas as pd

from ._display import Displayed
from ._transport import Json, Transport
from .dataset import Dataset


class Labeling(Displayed):
    """A version of a labeling's definition."""

    def __init__(self, raw: Json) -> None:
        self.raw = raw
        """The labeling as the HTTP API returned it."""

    @property
    def id(self) -> str:
        """The name and version, such as `spam@1`."""
        return f"{self.raw['name']}@{self.raw['version']}"

    @property
    def classes(self) -> list[str]:
        return list(self.raw["classes"])

    @property
    def functions(self) -> pd.DataFrame:
        """A row per labeling function, with its own version and its rule."""
        rows = [(function["name"], function["id"], function["text"]) for function in self.raw["functions"]]
        return pd.DataFrame(rows, columns=["name", "version", "rule"]).set_index("name")

    def _title(self) -> str:
        return f"{self.id}: labels {self.raw['dataset']} as {', '.join(self.classes)}"

    def _tables(self) -> list[pd.DataFrame]:
        return [self.functions]


class LabelingAnalysis(Displayed):
    """How the functions of a labeling vote on a dataset version."""

    def __init__(self, raw: Json) -> None:
        self.raw = raw
        """The analysis as the HTTP API returned it."""
        self.computed: list[str] = list(raw["computed"])
        """The functions whose votes were not cached."""
        self.notes: list[str] = list(raw["notes"])

    @property
    def coverage(self) -> float:
        """The fraction of rows with at least one vote."""
        return float(self.raw["coveredRows"] / self.raw["rows"])

    @property
    def functions(self) -> pd.DataFrame:
        """A row per function. Coverage, overlaps and conflicts are fractions of all rows.

        The accuracy and its 95% interval are NaN if the function votes on no row that people labeled.
        """
        measures = ["coverage", "overlaps", "conflicts", "correct", "incorrect", "accuracy"]
        rows = [
            [function["name"], function["classes"], *(function.get(measure) for measure in measures)]
            + [(function.get("accuracyInterval") or {}).get(bound) for bound in ("low", "high")]
            for function in self.raw["functions"]
        ]
        frame = pd.DataFrame(rows, columns=["name", "classes", *measures, "accuracy_low", "accuracy_high"])
        return frame.astype(dict.fromkeys(["accuracy", "accuracy_low", "accuracy_high"], "float64")).set_index("name")

    @property
    def examples(self) -> pd.DataFrame:
        """Rows on which each function votes: wrong votes first, then conflicts. `values` is a dict by column."""
        rows = [
            (function["name"], row["row"], row["vote"], row.get("label"), row["isConflict"], row["values"])
            for function in self.raw["functions"]
            for row in function["examples"]
        ]
        return pd.DataFrame(rows, columns=["function", "row", "vote", "label", "conflict", "values"])

    @property
    def correlated(self) -> pd.DataFrame:
        """The pairs of functions that do not provide independent evidence."""
        return pd.DataFrame(self.raw["correlated"], columns=["first", "second", "correlation"])

    def _title(self) -> str:
        return f"{self.raw['labeling']} on {self.raw['dataset']}: {self.coverage:.1%} of the rows have a vote"

    def _tables(self) -> list[pd.DataFrame]:
        return [self.functions, self.correlated]

    def _remarks(self) -> list[str]:
        return [f"note: {note}" for note in self.notes]


class LabeledDataset(Dataset):
    """A dataset version with probabilistic labels. Its `notes` say which label model was chosen, and why."""

    def __init__(self, transport: Transport, raw: Json, result: Json) -> None:
        super().__init__(transport, raw)
        self.result = result
        """The labeling task's result, with the numbers of rows by class and by the source of their label."""

    @property
    def label_model(self) -> str | None:
        """One of majority, generative and weighted; None if no function voted."""
        model: str | None = self.result.get("labelModel")
        return model

    @property
    def scores(self) -> pd.DataFrame:
        """The cross-validated scores of the label models; empty if people labeled too few rows."""
        rows = [(score["model"], score["accuracy"], score["logLoss"]) for score in self.result["scores"]]
        return pd.DataFrame(rows, columns=["model", "accuracy", "log_loss"]).set_index("model")
