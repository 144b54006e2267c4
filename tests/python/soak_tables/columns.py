"""Input columns with a known effect on the target.

Each function fixes a column's effects, and returns a sampler of its values and their scores (one per class).
"""

import string
from collections.abc import Callable

import numpy as np
import pandas as pd
from numpy.random import Generator

Sampler = Callable[[Generator, int], tuple[pd.Series, np.ndarray]]

# Without a bound, one row that no sample is likely to hold could dominate a linear model's squared error.
MAX_DEVIATIONS = 2.5
ENDINGS = ("", "s", "ed", "ing")


def zipf(count: int, exponent: float) -> np.ndarray:
    weights = np.arange(1.0, count + 1) ** -exponent
    return weights / weights.sum()


def number(design: Generator, outputs: int, *, long_tail: bool = False, zeros: float = 0) -> Sampler:
    slope = design.normal(0, 0.7, outputs)
    step = design.normal(0, 0.5, outputs)
    unit = 10 ** design.uniform(-3, 5)

    def sample(rng: Generator, rows: int) -> tuple[pd.Series, np.ndarray]:
        latent = np.fmod(rng.normal(size=rows), MAX_DEVIATIONS)
        latent[rng.random(rows) < zeros] = 0
        values = np.expm1(2 * latent) if long_tail else latent
        return pd.Series(unit * values), np.outer(latent, slope) + np.outer(latent > 0.5, step)

    return sample


def category(
    design: Generator, outputs: int, count: int, *, skew: float = 0, strength: float = 0.7, integers: bool = False
) -> Sampler:
    effects = design.normal(0, strength, (count, outputs))
    codes = pd.Series(design.permutation(count) + 1000)
    names = codes if integers else "K" + codes.astype(str)

    def sample(rng: Generator, rows: int) -> tuple[pd.Series, np.ndarray]:
        drawn = rng.choice(count, rows, p=zipf(count, skew))
        return names.iloc[drawn].reset_index(drop=True), effects[drawn]

    return sample


def text(design: Generator, outputs: int, stems: int, *, length: int, skew: float) -> Sampler:
    """As in real text, the forms of a word share its meaning."""
    letters = design.choice(list(string.ascii_lowercase), (stems, 6))
    words = np.array([["".join(stem) + ending for ending in ENDINGS] for stem in letters], dtype=object)
    frequencies = zipf(stems, skew)
    effects = design.normal(0, 2.5 / np.sqrt(length), (stems, outputs))
    effects -= frequencies @ effects

    def sample(rng: Generator, rows: int) -> tuple[pd.Series, np.ndarray]:
        drawn = rng.choice(stems, (rows, length), p=frequencies)
        endings = rng.integers(len(ENDINGS), size=drawn.shape)
        return pd.Series(map(" ".join, words[drawn, endings])), effects[drawn].sum(axis=1)

    return sample


def with_missing(design: Generator, outputs: int, complete: Sampler) -> Sampler:
    """Being missing has an effect of its own."""
    fraction = design.choice([0.02, 0.2, 0.7])
    effect = design.normal(0, 0.5, outputs)

    def sample(rng: Generator, rows: int) -> tuple[pd.Series, np.ndarray]:
        values, scores = complete(rng, rows)
        missing = rng.random(rows) < fraction
        scores[missing] = effect
        return values.mask(missing), scores

    return sample
