"""Comparisons and promotions count the sample weights that a version was trained with."""

import numpy as np
import pandas as pd
import pytest
from sklearn.metrics import accuracy_score, log_loss, mean_squared_error, r2_score

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore")


def orders():
    """A tenth of the rows has nearly all the weight, and the opposite slope."""
    random = np.random.default_rng(0)
    x = random.normal(size=1500).round(3)
    is_large = random.random(1500) < 0.1
    y = 1000 + np.where(is_large, -x, x) + random.normal(scale=0.3, size=1500)
    value = np.where(is_large, 50, random.integers(0, 2, 1500))
    return pd.DataFrame({"x": x, "y": y, "late": y > 1000, "value": value, "split": ["train"] * 1000 + ["test"] * 500})


ROWS = orders()
TEST = ROWS[1000:]


@pytest.fixture(scope="module")
def client(silo):
    client = orleansml.Client(silo.url, silo.key)
    client.import_dataset("weighted-orders", ROWS, split_by="split", validation=0)
    return client


def train(client, model, **output):
    keys = {"model": model, "dataset": "weighted-orders", "input_features": [{"name": "x", "type": "number"}]}
    return client.get_model(client.train(keys | {"output_features": [output]}, progress=False).model)


def test_a_weighted_regression_wins_by_the_weighted_error(client):
    plain = train(client, "order-size", name="y", type="number")
    weighted = train(client, "order-size", name="y", type="number", sample_weight="value")

    evaluation = client.evaluate(weighted, against=plain, progress=False)

    for version in (plain, weighted):
        predicted = client.predict(version, TEST[["x"]]).iloc[:, 0]
        metrics = evaluation.metrics[version.id]
        squared_error = mean_squared_error(TEST.y, predicted, sample_weight=TEST.value)
        assert metrics["rmse"] ** 2 == pytest.approx(squared_error, rel=1e-4)
        assert metrics["r2"] == pytest.approx(r2_score(TEST.y, predicted, sample_weight=TEST.value), abs=1e-3)
    client.promote(plain, condition="any", progress=False)
    assert client.promote(weighted, condition="no_regression", progress=False).promoted
    assert not client.promote(plain, condition="no_regression", progress=False).promoted
    with pytest.raises(orleansml.OrleansMlError, match="sample weight of at least 0 in 'value'"):
        client.evaluate(weighted, TEST.drop(columns="split").assign(value=-1), progress=False)


def test_a_weighted_classifier_is_scored_by_the_weighted_log_loss(client):
    weighted = train(client, "order-delay", name="late", type="binary", sample_weight="value")

    metrics = client.evaluate(weighted, progress=False).metrics[weighted.id]

    late = client.predict(weighted, TEST[["x"]]).iloc[:, -1]
    assert metrics["log_loss"] == pytest.approx(log_loss(TEST.late, late, sample_weight=TEST.value), rel=1e-4)
    assert metrics["accuracy"] == pytest.approx(accuracy_score(TEST.late, late > 0.5, sample_weight=TEST.value))
