"""A short run of `scripts/soak tables`, and its tolerances."""

import numpy as np
import pytest
from soak_tables import schedule
from soak_tables.__main__ import check
from soak_tables.tolerances import loss_limit, score_range


@pytest.mark.parametrize("case", [schedule.plan(1, number) for number in (1, 2, 3, 4)], ids=lambda case: case.shape)
def test_the_default_path_matches_its_peer_and_its_reported_score(silo, case, tmp_path):
    assert check(silo, case, tmp_path)


def test_the_score_range_allows_for_a_rare_class_but_not_for_a_split_without_it():
    probabilities = np.tile([0.99, 0.01], (5_000, 1))
    losses = -np.log(probabilities)
    common, rare = losses[0]
    scores = common + (rare - common) * np.random.default_rng(1).binomial(100, 0.01, 10_000) / 100

    low, high = score_range(losses, probabilities, 100)

    assert low <= scores.min() and scores.max() <= high
    assert score_range(losses, probabilities, 2_000)[0] > common


def test_one_huge_loss_is_not_taken_for_sampling_error():
    reference = np.ones(5_000)
    losses = np.append(reference[1:], 1e6)

    assert losses.mean() > loss_limit(losses, reference, split_variance=0)
