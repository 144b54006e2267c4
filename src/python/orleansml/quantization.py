"""The handle of a quantization."""

import pandas as pd

from ._transport import Json
from ._warnings import warn
from .errors import DeploymentWarning
from .evaluation import Evaluation

_COSTS = {
    "bytes": ("bytes", "originalBytes"),
    "milliseconds": ("milliseconds", "originalMilliseconds"),
    "rows_per_second": ("rowsPerSecond", "originalRowsPerSecond"),
}


class Quantization(Evaluation, kinds=("quantize",)):
    """An INT8 version, compared with its original."""

    @property
    def model(self) -> str | None:
        """The INT8 version, such as "intents@2"; None until the task has succeeded."""
        return str(self.result["model"]) if self.result else None

    @property
    def promoted(self) -> bool:
        """Whether the promotion rules made the INT8 version the champion."""
        return bool(self._promotion.get("promoted"))

    @property
    def costs(self) -> pd.DataFrame:
        """The file size, the time for one row and the throughput in batches, with a column per version."""
        result = self.result
        if not result:
            return pd.DataFrame()
        rows = [[result.get(key) for key in keys] for keys in _COSTS.values()]
        return pd.DataFrame(rows, index=list(_COSTS), columns=[result["model"], result["original"]], dtype=float)

    @property
    def _comparison(self) -> Json:
        return (self.result or {}).get("comparison") or {}

    @property
    def _promotion(self) -> Json:
        return (self.result or {}).get("promotion") or {}

    def _issue_warnings(self) -> None:
        super()._issue_warnings()
        if self._promotion and not self.promoted:
            warn(f"{self.model} was not promoted: {self._promotion['reason']}", DeploymentWarning)

    def _data_warnings(self) -> list[str]:
        return list(dict.fromkeys([*super()._data_warnings(), *(self.result or {}).get("notes", [])]))

    def _title(self) -> str:
        return f"{self.model} is the INT8 version of {self.result['original']}" if self.result else super()._title()

    def _tables(self) -> list[pd.DataFrame]:
        return [self.costs, self.metrics] if self._comparison else [self.costs]
