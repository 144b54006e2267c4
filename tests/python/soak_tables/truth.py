"""Draws labeled rows, and scores predictions against the true distribution of their labels."""

from dataclasses import dataclass

import numpy as np
import pandas as pd
from numpy.random import Generator
from scipy.special import softmax

from .columns import Sampler
from .schema import Schema, log_losses

TARGET = "y"
TEXT = "body"
ID = "product_id"
OUTCOMES_PER_ROW = 50
RARE_FRACTION = 0.015


@dataclass(frozen=True)
class Sample:
    """`probabilities` has a column per class or, for a regression, per possible target in `outcomes`."""

    rows: pd.DataFrame
    probabilities: np.ndarray
    outcomes: np.ndarray | None = None

    def possible_losses(self, predictions: np.ndarray) -> np.ndarray:
        return log_losses(predictions) if self.outcomes is None else (self.outcomes - predictions[:, None]) ** 2

    def expected_losses(self, predictions: np.ndarray) -> np.ndarray:
        """Returns each row's loss without the noise of its one drawn label."""
        return (self.probabilities * self.possible_losses(predictions)).sum(axis=1)


class Truth:
    def __init__(self, design: Generator, columns: dict[str, Sampler], outputs: int, *, skewed: bool) -> None:
        """One output gives a regression. A `skewed` target has a rare class or a long tail."""
        self._columns = columns
        self._skewed = skewed
        self._unit = 10 ** design.uniform(-2, 4)
        is_boolean = outputs == 2 and design.random() < 0.5
        self._labels = np.array([False, True] if is_boolean else [f"c{index}" for index in range(outputs)])

        _, scores = self._draw_inputs(design, 2000)
        self._bias = -scores.mean(axis=0)
        while skewed and outputs > 1 and softmax(scores + self._bias, axis=1)[:, -1].mean() > RARE_FRACTION:
            self._bias[-1] -= 0.5
        self.schema = Schema(TARGET, list(map(str, self._labels)) if outputs > 1 else [], [ID], [TEXT])

    def draw(self, rng: Generator, count: int) -> Sample:
        rows, scores = self._draw_inputs(rng, count)
        scores += self._bias
        if self.schema.classes:
            rows[TARGET] = self._labels[np.argmax(scores + rng.gumbel(size=scores.shape), axis=1)]
            return Sample(rows, softmax(scores, axis=1))

        latent = scores + rng.normal(size=(count, OUTCOMES_PER_ROW))
        # Rounding lets whole rows repeat, with their targets.
        outcomes = self._unit * (np.exp(latent / 2) if self._skewed else 10 + np.round(latent))
        rows[TARGET] = outcomes[:, 0]
        return Sample(rows, np.full(outcomes.shape, 1 / OUTCOMES_PER_ROW), outcomes)

    def _draw_inputs(self, rng: Generator, count: int) -> tuple[pd.DataFrame, np.ndarray]:
        values, scores = zip(*(sample(rng, count) for sample in self._columns.values()), strict=True)
        return pd.DataFrame(dict(zip(self._columns, values, strict=True))), sum(scores)
