"""Decides whether two losses differ by more than a margin plus sampling error."""

import numpy as np
from scipy.optimize import minimize_scalar
from scipy.special import logsumexp

MARGIN = 0.03
STANDARD_ERRORS = 4


def loss_limit(losses: np.ndarray, reference: np.ndarray, split_variance: float) -> float:
    """Returns the highest acceptable mean of `losses`, given a reference's losses on the same rows."""
    row_variance = np.var(losses - reference) / len(losses)
    # A few huge losses would otherwise excuse themselves by their own variance.
    row_variance = min(row_variance, np.mean(reference**2) / len(losses))
    return (1 + MARGIN) * reference.mean() + STANDARD_ERRORS * np.sqrt(row_variance + split_variance)


def score_range(losses: np.ndarray, probabilities: np.ndarray, test_rows: float) -> tuple[float, float]:
    """Returns the acceptable mean losses of a test split, given each fresh row's possible losses.

    With a rare class or a long tail, that mean is far from normal. Chernoff's bound follows its skew, and gives
    STANDARD_ERRORS on each side for normal losses.
    """
    weights = probabilities / len(losses)
    mean = np.sum(weights * losses)
    exponent = STANDARD_ERRORS**2 / 2 * (1 / test_rows + 1 / len(losses))

    def upper_bound(values: np.ndarray) -> float:
        def bound(log_tilt: float) -> float:
            tilt = np.exp(log_tilt) / mean
            return (logsumexp(tilt * values, b=weights) + exponent) / tilt

        return minimize_scalar(bound, bounds=(-12, 6), options={"xatol": 0.05}).fun

    return -upper_bound(-losses) - MARGIN * mean, upper_bound(losses) + MARGIN * mean
