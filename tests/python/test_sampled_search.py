"""Searches whose trials run on a sample."""

import numpy as np
import pandas as pd
import pytest

import orleansml

ROWS = 12_000
SAMPLE_ROWS = 1_500

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.TrainingWarning")


def draw() -> pd.DataFrame:
    random = np.random.default_rng(3)
    x = random.uniform(-3, 3, (2, ROWS))
    noise = random.normal(0, 0.1, ROWS)
    return pd.DataFrame(
        {
            "at": pd.date_range("2025-01-01", periods=ROWS, freq="h"),
            "customer": np.arange(ROWS) // 4,
            "a": x[0],
            "b": x[1],
            "y": np.sin(3 * x[0]) * np.cos(2 * x[1]) + noise,
            "odd": (np.abs(x) > 2.7).all(axis=0),
        }
    )


@pytest.mark.parametrize("split", [{}, {"time": "at"}, {"group": "customer"}], ids=["random", "time", "group"])
def test_the_winner_of_trials_on_a_sample_is_trained_on_all_rows(silo, request, split):
    client, name = orleansml.Client(silo.url, silo.key), f"sampled-{request.node.callspec.id}"
    dataset = client.import_dataset(name, draw(), **split)

    search = client.auto(
        dataset,
        "y",
        exclude="odd",
        budget="1h",
        trials=3,
        parallel=1,
        sample_rows=SAMPLE_ROWS,
        exclude_models=["kernel", "network"],
        progress=False,
    )

    state = search.result
    assert not [trial["error"] for trial in state["trials"] if trial.get("error")]
    assert any("trials ran on a random sample" in note for note in search.notes)
    assert state["scoredRows"] <= SAMPLE_ROWS
    assert state["test"]["metrics"]["rmse"] < state["scores"]["rmse"]
    assert client.get_run(state["run"]).raw["evaluations"][0]["examples"] > 0.7 * ROWS


def test_an_anomaly_model_is_searched_on_a_sample(silo):
    client = orleansml.Client(silo.url, silo.key)
    client.import_dataset("sampled-anomalies", draw()[["a", "b", "odd"]])
    training = {
        "model": "sampled-anomalies",
        "dataset": "sampled-anomalies",
        "input_features": {"except": ["odd"]},
        "output_features": [{"name": "odd", "type": "anomaly", "column": "odd"}],
        "trees": {"num_iterations": {"choices": [10, 20]}},
    }

    state = (
        client.submit("search", {"training": training, "budget": "1h", "trials": 2, "sample_rows": SAMPLE_ROWS})
        .wait(progress=False)
        .result
    )

    assert state["scoredRows"] <= SAMPLE_ROWS
    assert state["scores"]["roc_auc"] > 0.9
