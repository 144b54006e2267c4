"""The checks of `scripts/soak lifecycle --table`."""

import numpy as np
import pandas as pd
import pytest
from bench_increments.tables import numbered
from soak_lifecycle.retraining import delays
from soak_lifecycle.retraining.application import Batch, find_wrong_rows
from soak_lifecycle.retraining.loop import is_due

SERVED = pd.DataFrame({"prediction_id": "p", "prediction_row": [0, 1], "a": [0.1, 2.0], "y": ["up", "down"]})


@pytest.mark.parametrize(
    ("stored", "acknowledged", "problems"),
    [
        (SERVED.astype({"a": "float32"}), 2, []),
        (SERVED[:1], 1, []),
        (SERVED[:1], 2, ["1 acknowledged outcomes have no row"]),
        (SERVED, 0, ["2 rows have no acknowledged outcome"]),
        (SERVED.assign(prediction_id="q"), 0, ["2 rows have no acknowledged outcome"]),
        (SERVED.iloc[[0, 0, 1]], 2, ["1 rows are duplicates"]),
        (SERVED.assign(a=[0.1, None]), 2, ["1 rows have another value in 'a'"]),
        (SERVED.assign(y="up"), 2, ["1 rows have another value in 'y'"]),
    ],
)
def test_each_acknowledged_outcome_must_be_one_row_as_it_was_served(stored, acknowledged, problems):
    assert find_wrong_rows([Batch(SERVED, acknowledged)], stored, ["a", "y"]) == problems


@pytest.mark.parametrize(("pending", "expected"), [(1_199, False), (1_200, True)])
def test_a_cycle_is_due_once_the_summary_has_enough_outcomes(pending, expected):
    summary = f"Added 3 of 4 rows. Waiting for outcomes: {pending:,} of 1,200, or until 2027-01-05 03:17 UTC."

    assert is_due({"summary": summary, "pendingOutcomes": pending}) == expected


@pytest.mark.parametrize(
    ("kind", "lowest", "highest", "never"),
    [("high-first", 3, 0, 0), ("high-last", 0, 3, 0), ("mixed", 2.7, 0, 0.15), ("independent", 1.5, 1.5, 0)],
)
def test_drawn_delays_depend_on_the_outcome_as_their_kind_says(kind, lowest, highest, never):
    table = numbered("rising", pd.DataFrame({"y": np.arange(8_000.0)}))

    drawn = delays.draw(table, kind, longest=3, reported=1, generator=np.random.default_rng(1))

    assert [drawn[:1_900].mean(), drawn[-1_900:].mean()] == pytest.approx([lowest, highest], abs=0.1)
    assert drawn.isna().mean() == pytest.approx(never, abs=0.02)
