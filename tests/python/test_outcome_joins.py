"""Predictions are stored before they are answered, and a key's outcomes find their cases, on a real silo."""

import os
import signal
import sqlite3
from contextlib import closing

import pytest
from test_continuous_training import Loop, draw, until

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")

# Nothing is stored merely because time passes.
NO_BACKGROUND_WRITES = {"OrleansMl:Watch:PredictionPeriod": "01:00:00"}


def predict(loop, case, a=1.0):
    body = {"instances": [{"a": a, "b": 0.0, "shop": "north", "case": case}]}
    return loop.silo.http("POST", f"/api/v1/models/{loop.name}/predict", body)


def report(loop, case, actual, **fields):
    body = {"outcomes": [{"key": case, "actual": actual} | fields]}
    return loop.silo.http("POST", f"/api/v1/models/{loop.name}/feedback", body)[1]["quality"]


def test_a_killed_silo_loses_no_answered_prediction(start_silo):
    loop = Loop(start_silo(NO_BACKGROUND_WRITES | {"OrleansMl:Watch:MaxStorageWait": "00:01:00"}), draw(300, 0))
    predicted = loop.predict(draw(40, 1))

    os.kill(loop.silo.process_id, signal.SIGKILL)
    restarted = start_silo(data=loop.silo.data)

    client = orleansml.Client(restarted.url, restarted.key)
    assert client.report_outcomes(loop.name, predicted, actual="y")["joined"] == 40


def test_a_stalled_database_delays_no_prediction_for_long_and_loses_none(silo):
    loop = Loop(silo, draw(300, 0), key="case")
    predict(loop, "before")

    with closing(sqlite3.connect(silo.data / "oml.db", timeout=30)) as database:
        database.execute("BEGIN IMMEDIATE")
        responses = [predict(loop, f"stalled-{index}") for index in range(3)]

    assert [status for status, _ in responses] == [200] * 3
    assert all("did not store" in body["predictions"][0]["notes"][0] for _, body in responses)
    assert [report(loop, f"stalled-{index}", 10)["joined"] for index in range(3)] == [1] * 3
    until(lambda: "notes" not in predict(loop, "after")[1]["predictions"][0])


@pytest.mark.parametrize("durable", [None, False])
def test_a_report_belongs_to_the_latest_prediction_even_if_that_is_not_stored_yet(silo, durable):
    loop = Loop(silo, draw(300, 0), key="case", durable=durable)
    predict(loop, "first")

    for case in range(10):
        predict(loop, f"{case}.0", a=-1.0)
        report(loop, "unknown", 10)
        predict(loop, f"{case}.0", a=1.0)
        assert report(loop, case, 12)["joined"] == 1
    loop.cycle()

    assert list(loop.rows().a) == [1.0] * 10


def test_a_key_has_further_cases_and_an_ambiguous_report_is_an_alert(silo):
    loop = Loop(silo, draw(300, 0), key="case")
    predict(loop, "customer", a=0.0)
    report(loop, "customer", 10)
    loop.cycle()
    predict(loop, "customer", a=1.0)

    retry = report(loop, "customer", 10)
    status = loop.cycle()
    (alert,) = loop.alerts()
    report(loop, "customer", 10, id="second")
    loop.cycle()

    assert (retry["repeated"], retry["ambiguous"], status.ambiguous_outcomes) == (1, 1, 1)
    assert (alert["cause"], loop.alerts()) == ("ambiguous_reports", [])
    assert list(loop.rows().a) == [0.0, 1.0]


def test_a_report_replaces_a_default_after_that_setting_is_removed(silo):
    loop = Loop(silo, draw(300, 0), key="case", wait=1, default_outcome=10)
    predict(loop, "order")
    until(lambda: loop.cycle().rows == 1)

    loop.client.retrain(loop.name, continuous=True, default_outcome="")

    assert report(loop, "order", 12)["joined"] == 1


def test_durability_has_a_default_to_which_an_empty_string_returns(silo):
    loop = Loop(silo, draw(300, 0))
    found = [loop.get("/serving")["policy"]["retraining"].get("durable")]

    for option in (["--durable"], ["--durable", "false"], [], ["--durable", ""]):
        silo.oml("model", "retrain", loop.name, "--continuous", *option)
        found.append(loop.get("/serving")["policy"]["retraining"].get("durable"))

    assert found == [None, True, False, False, None]
