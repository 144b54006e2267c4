"""Backtests from Python, `oml` and the HTTP API."""

import json
import uuid

import numpy as np
import pandas as pd
import pytest

import orleansml

START = "2026-01-15"


def draw(count=1_200):
    """Fifty days of orders. The relation turns after twenty, and a label is known a day later."""
    random = np.random.default_rng(1)
    at = pd.date_range("2026-01-01", periods=count, freq="h")
    x = random.normal(size=count)
    y = np.interp(np.arange(count), [400, 800], [2, 0.5]) * x + 0.3 * random.normal(size=count)
    return pd.DataFrame({"at": at, "known": at.shift(24), "x": x, "y": y})


@pytest.fixture
def client(silo):
    return orleansml.Client(silo.url, silo.key)


@pytest.fixture
def name(client):
    name = f"replayed-{uuid.uuid4().hex[:8]}"
    client.import_dataset(name, draw())
    return name


def test_a_data_frame_is_replayed_plotted_and_deleted(client, tmp_path):
    backtest = client.backtest(data=draw(), target="y", known_at="known", start=START, every="4d", progress=False)

    assert backtest.verdict.startswith("Continuous training pays.")
    assert backtest.total["served"] < backtest.total["never_updated"]
    assert list(backtest.periods.rows) == [96] * 9
    assert backtest.periods.retrained.notna().all()
    assert (backtest.events.kind == "promoted").sum() > 0
    assert len(backtest.rows()) == 864
    assert "<svg" in backtest.save_html(tmp_path / "plot.html").read_text()
    assert "&lt;svg" in backtest._repr_html_()
    assert client.get_task(backtest.id).verdict == backtest.verdict
    assert not [each for each in client.list_datasets().index if "-backtest-" in each]


def test_a_model_is_replayed_with_its_own_training_and_settings_and_stays_as_it_is(silo, client, name, tmp_path):
    config = {"model": name, "dataset": name, "model_type": "trees", "time": "at", "outcomes": {"known_at": "known"}}
    client.train(config | {"input_features": "all", "output_features": [{"name": "y", "type": "number"}]})
    client.retrain(name, continuous=True, min_outcomes=400)
    before = [list(client.list_versions(name).index), list(client.list_datasets().index)]

    options = ["--start", START, "--no-retraining", "--plot", tmp_path / "plot.html", "--output", tmp_path / "rows.csv"]
    result = json.loads(silo.oml("model", "backtest", name, *options, "--json").stdout)
    text = silo.oml("task", "show", result["taskId"]).stdout

    # The labels of the last day before the start were still unknown.
    assert result["trainingRows"] in (312, 313)
    assert (result["model"], result["dataset"]) == (name, f"{name}@1")
    assert result["verdict"] in text
    assert "never updated" in text
    assert result["verdict"] in (tmp_path / "plot.html").read_text()
    assert len(pd.read_csv(tmp_path / "rows.csv")) == result["total"]["rows"] == 864
    assert [list(client.list_versions(name).index), list(client.list_datasets().index)] == before


def test_an_erasure_in_the_table_deletes_the_backtest(client):
    name, person = f"replayed-{uuid.uuid4().hex[:8]}", uuid.uuid4().hex
    client.import_dataset(name, draw(300).drop(columns="known").assign(replayed_person=[person] + ["other"] * 299))
    backtest = client.backtest(data=name, target="y", exclude="replayed_person", every="5d", retrain=False)

    client.erase("replayed_person", person)

    with pytest.raises(orleansml.NotFoundError):
        backtest.refresh()


def test_an_erasure_of_an_uploaded_column_deletes_the_backtest(client):
    column = f"person_{uuid.uuid4().hex[:8]}"
    rows = draw(300).drop(columns="known").assign(**{column: np.arange(300) % 7})
    backtest = client.backtest(data=rows, target="y", exclude=column, every="5d", retrain=False)

    client.erase(f"other_{column}", 3)
    backtest.refresh()
    client.erase(column, 3)

    with pytest.raises(orleansml.NotFoundError):
        backtest.refresh()


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ({}, "name the column .* are 'at', 'known'"),
        ({"time": "x"}, "Column 'x' .* expected timestamps"),
        ({"known_at": "knwon"}, "no column 'knwon'.*'known'"),
        ({"time": "at", "known_at": "at"}, "expected another column than the time"),
        ({"known_at": "known", "delay": "1d"}, "either known_at or delay"),
        ({"known_at": "known", "default_outcome": 0}, "needs a waiting time"),
        ({"known_at": "known", "model": "other"}, "exactly one of a model, a training configuration and a target"),
    ],
)
def test_a_request_that_cannot_work_is_rejected_before_it_is_queued(client, name, keys, message):
    with pytest.raises(orleansml.InvalidInputError, match=message):
        client.submit("backtest", {"dataset": name, "target": "y"} | keys)
