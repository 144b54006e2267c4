"""What the models are told about a table, and the losses of their predictions."""

from dataclasses import dataclass

import numpy as np
import pandas as pd

MIN_PROBABILITY = 1e-15


def log_losses(probabilities: np.ndarray) -> np.ndarray:
    return -np.log(np.maximum(probabilities, MIN_PROBABILITY))


@dataclass(frozen=True)
class Schema:
    """Only the peers use `categories` and `texts`; OrleansMl must infer them. A regression has no `classes`."""

    target: str
    classes: list[str]
    categories: list[str]
    texts: list[str]

    def targets(self, rows: pd.DataFrame) -> np.ndarray:
        values = rows[self.target]
        return pd.Index(self.classes).get_indexer(values.astype(str)) if self.classes else values.to_numpy(float)

    def loss(self, predictions: np.ndarray, targets: np.ndarray) -> float:
        """Returns the log loss of probabilities, or the mean squared error of numbers."""
        if self.classes:
            return log_losses(predictions[np.arange(len(targets)), targets]).mean()
        return np.mean((predictions - targets) ** 2)
