"""The state of a model's continuous training."""

from ._display import Displayed
from ._transport import Json


class Retraining(Displayed):
    """What a model's continuous training did last, and what it waits for."""

    def __init__(self, raw: Json) -> None:
        self.raw = raw
        """The status as the HTTP API returned it."""

    @property
    def summary(self) -> str:
        return str(self.raw["summary"])

    @property
    def continuous(self) -> bool:
        """Whether continuous training is on."""
        return self.raw.get("policy") is not None

    @property
    def running(self) -> bool:
        """Whether a cycle is running or about to start."""
        return bool(self.raw["isRunning"])

    @property
    def champion(self) -> int | None:
        return self.raw.get("champion")

    @property
    def dataset(self) -> str:
        """The dataset with the first training's rows, followed by the predictions that have outcomes."""
        return str(self.raw["dataset"])

    @property
    def held_dataset(self) -> str:
        """The dataset with the rows that are held back. It exists only while there are any."""
        return str(self.raw["heldDataset"])

    @property
    def rows(self) -> int:
        """The outcomes that are rows of `dataset`."""
        return int(self.raw["rows"])

    @property
    def held_rows(self) -> int:
        return int(self.raw["heldRows"])

    @property
    def pending_outcomes(self) -> int:
        """The outcomes that have arrived or matured since the last cycle, counted up to 100,000."""
        return int(self.raw["pendingOutcomes"])

    @property
    def waiting_outcomes(self) -> int:
        """The other outcomes that are no rows yet, because their predictions are not mature."""
        return int(self.raw.get("waitingOutcomes", 0))

    @property
    def horizon_seconds(self) -> float | None:
        """The estimated age of a prediction after which its outcome no longer arrives."""
        return self.raw.get("horizonSeconds")

    @property
    def open_dataset(self) -> str | None:
        """The dataset version with the young predictions that updates learn, if there are any."""
        return self.raw.get("openDataset")

    @property
    def unknown_outcomes(self) -> int:
        """The reported outcomes whose prediction was unknown or too old."""
        return int(self.raw["unknownOutcomes"])

    @property
    def ambiguous_outcomes(self) -> int:
        """The reports by key without an ID that counted as repeated, although their key had been predicted again."""
        return int(self.raw.get("ambiguousOutcomes", 0))

    @property
    def mismatched_outcomes(self) -> int:
        """The unknown outcomes that named another label than their prediction's."""
        return int(self.raw.get("mismatchedOutcomes", 0))

    @property
    def lead_over_constant(self) -> float | None:
        """The fraction by which the served loss on recent outcomes is below a constant's; None if it is unknown."""
        return self.raw.get("leadOverConstant")

    @property
    def lead_over_first_version(self) -> float | None:
        """Like `lead_over_constant`, for your own latest training."""
        return self.raw.get("leadOverFirstVersion")

    def _title(self) -> str:
        return f"{self.raw['model']}: {self.summary}"
