"""Continuous training on outcomes whose delay depends on their value, or whose reports get lost. Nothing drifts here."""

import time
import uuid

import numpy as np
import pandas as pd
import pytest
from test_continuous_training import IDS, Loop, until

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")

RATE = 0.21
MEAN_DAYS = 8.76


def draw_inputs(count, seed):
    random = np.random.default_rng(seed)
    return random, pd.DataFrame({"x": random.normal(size=count).round(3), "age": random.integers(0, 4, count)})


def draw_returns(count, seed):
    random, rows = draw_inputs(count, seed)
    return rows.assign(y=random.random(count) < 1 / (1 + np.exp(1.6 - rows.x)))


def draw_days(count, seed):
    random, rows = draw_inputs(count, seed)
    return rows.assign(y=np.exp(2 + 0.3 * rows.x + 0.5 * random.normal(size=count)).round(2))


def served_mean(loop):
    """Scores by version number, which stores no prediction."""
    version = f"{loop.name}@{loop.client.get_retraining(loop.name).champion}"
    scored = loop.client.predict(version, draw_inputs(2_000, 99)[1])
    return scored["prediction" if loop.field == "actual" else "probability_True"].mean()


def test_short_durations_that_arrive_first_do_not_lower_the_level(silo):
    loop = Loop(silo, draw_days(3_000, 0))
    served = []

    for tick in range(4):
        rows = loop.predict(draw_days(800, tick + 1))
        served.append(rows.assign(due=tick + np.minimum(rows.y // 4, 5)))
        loop.report(pd.concat(served).query(f"due == {tick}"))
        status = loop.cycle()

        assert served_mean(loop) == pytest.approx(MEAN_DAYS, rel=0.1)
    assert status.held_rows == 0


def test_negatives_that_arrive_a_period_late_are_waited_for(silo):
    loop = Loop(silo, draw_returns(3_000, 0))
    negatives = []

    for tick in range(1, 4):
        rows = loop.predict(draw_returns(900, tick))
        loop.report(pd.concat([rows[rows.y], *negatives[-1:]]))
        negatives.append(rows[~rows.y])
        status = loop.cycle()

        assert served_mean(loop) == pytest.approx(RATE, abs=0.03)
        # The first tick becomes the horizon, which must exceed the time that a later cycle takes to start.
        time.sleep(10 if tick == 1 else 0)
    young = loop.client.export_dataset(status.open_dataset)
    repeated = loop.cycle()

    assert (status.rows, status.held_rows) == (1_800, 0)
    # The horizon is one tick, so after a slow cycle the young outcomes count as pending again.
    assert status.waiting_outcomes + status.pending_outcomes == rows.y.sum()
    assert status.horizon_seconds > 0
    assert loop.rows().outcome_known_at.notna().all()
    assert set(young.prediction_id) == set(rows.prediction_id)
    assert young.fillna({"outcome_weight": 1}).groupby(IDS).outcome_weight.sum().to_numpy() == pytest.approx(1)
    assert repeated.rows == status.rows


def test_a_selection_waits_without_starting_cycles_until_the_rest_arrives(silo):
    loop = Loop(silo, draw_returns(3_000, 0), min_outcomes=100)
    rows = loop.predict(draw_returns(2_000, 1))
    is_early = rows.y | (rows.index < 190)

    def settle(is_done):
        return until(lambda: is_done(now := loop.client.get_retraining(loop.name)) and not now.running and now)

    loop.report(rows[is_early])
    waiting = settle(lambda status: status.pending_outcomes == 0)
    level = served_mean(loop)
    loop.report(rows[~is_early])
    complete = settle(lambda status: status.pending_outcomes == status.waiting_outcomes == 0)

    assert (waiting.rows, waiting.waiting_outcomes) == (0, is_early.sum())
    assert f"{is_early.sum()} outcomes wait" in waiting.summary
    assert (complete.rows, complete.open_dataset) == (2_000, None)
    # An update follows its newest rows, of which 18% are positive.
    assert [level, served_mean(loop)] == pytest.approx([RATE, RATE], abs=0.05)


def test_a_cohort_that_is_reported_shortest_first_keeps_its_level(silo):
    loop = Loop(silo, draw_days(3_000, 0))
    rows = loop.predict(draw_days(3_000, 1)).sort_values("y")

    for start in range(0, 3_000, 750):
        loop.report(rows[start : start + 750])
        status = loop.cycle()

        assert served_mean(loop) == pytest.approx(MEAN_DAYS, rel=0.1)
    assert (status.rows, status.held_rows) == (3_000, 0)


def test_a_class_that_is_always_reported_more_often_is_weighted(silo):
    loop = Loop(silo, draw_returns(3_000, 0))
    rows = loop.predict(draw_returns(3_000, 2))
    reported = rows[rows.y | (rows.index % 5 == 0)]
    loop.report(reported)
    loop.cycle()

    time.sleep(1)
    status = loop.cycle(continuous=True, wait="1s")

    stored = loop.rows().fillna({"outcome_weight": 1})
    assert (status.rows, status.held_rows) == (len(reported), 0)
    assert np.average(stored.y, weights=stored.outcome_weight) == pytest.approx(RATE, abs=0.04)
    assert served_mean(loop) == pytest.approx(RATE, abs=0.05)
    assert "reported more often" in status.summary


@pytest.mark.parametrize("cause", ["missing_keys", "unmatched_reports"])
def test_silence_is_no_outcome_where_no_report_could_arrive(silo, cause):
    loop = Loop(silo, draw_returns(1_000, 0), key="order", default_outcome=False, wait="1h")
    lost = draw_returns(600, 1).assign(order=[f"A-{row}" for row in range(600)])
    sound = draw_returns(300, 2).assign(order=[f"B-{row}" for row in range(300)])

    loop.predict(lost.drop(columns="order") if cause == "missing_keys" else lost.assign(order=lost.order.str.lower()))
    loop.report(lost[lost.y], key="order")
    # The predictions are older than the new waiting time once it has passed.
    time.sleep(1)
    loop.cycle(continuous=True, wait="1s")
    alerts = loop.alerts()
    assert len(loop.rows()) == 0

    loop.cycle(continuous=True, wait="1h")
    loop.predict(sound)
    loop.report(sound[sound.y], key="order")
    loop.cycle(continuous=True, wait="1s")
    until(lambda: loop.cycle().rows >= len(sound))

    assert [alert["cause"] for alert in alerts] == [cause]
    assert dict(zip(loop.rows().order, loop.rows().y)) == dict(zip(sound.order, sound.y))
    assert loop.alerts() == []


def test_a_failed_collection_is_repeated_and_becomes_an_alert(silo):
    project = f"full-{uuid.uuid4().hex[:8]}"
    silo.oml("project", "create", project)
    loop = Loop(silo, draw_days(500, 0), prefix=f"{project}.", min_outcomes=50)
    rows = loop.predict(draw_days(200, 1))

    silo.oml("project", "quota", project, "--storage", "1KB")
    loop.report(rows)
    (alert,) = until(loop.alerts)
    silo.oml("project", "quota", project, "--storage", "unlimited")
    until(lambda: loop.client.get_retraining(loop.name).rows == 200 and not loop.alerts())

    assert alert["cause"] == "collect_failed"
    assert "quota" in alert["message"]
