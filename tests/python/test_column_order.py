"""Versions that take the same columns in another order never receive each other's values."""

import time
import uuid

import numpy as np
import pandas as pd
import pytest

onnx = pytest.importorskip("onnx")

from test_converters import upload

import orleansml

ROW = {"age": 3, "income": 5}
WEIGHTS = {"age": 1, "income": 10, "height": 100}


def weighted_sum(columns):
    """Builds a model that predicts 53 for ROW."""
    weights = ", ".join(str(WEIGHTS[column]) for column in columns)
    return onnx.parser.parse_model(f"""
        <ir_version: 8, opset_import: ["" : 17]>
        sum (float[N, 2] X) => (float[N, 1] y) <float[2, 1] w = {{{weights}}}> {{ y = MatMul(X, w) }}""")


@pytest.fixture
def model(silo):
    """Version 1 is the champion, version 2 has the other order, and version 3 has another column."""
    name = uuid.uuid4().hex[:8]
    for columns in (["age", "income"], ["income", "age"], ["age", "height"]):
        status, version = upload(silo, name, {"model.onnx": weighted_sum(columns).SerializeToString()}, column=columns)
        assert status == 201, version
    return f"converted-{name}"


def predict(silo, name, row):
    status, body = silo.http("POST", f"/api/v1/models/{name}/predict", {"instances": [row]})
    return np.ravel(body["predictions"][0]["outputs"]["y"])[0] if status == 200 else body["error"]


def set_traffic(silo, model, **traffic):
    return silo.http("PUT", f"/api/v1/models/{model}/serving", {"policy": {"traffic": traffic}})


def test_a_dataframe_that_is_matched_by_position_causes_a_warning(silo):
    name = uuid.uuid4().hex[:8]
    assert upload(silo, name, {"model.onnx": weighted_sum(["income", "age"]).SerializeToString()})[0] == 201

    with pytest.warns(orleansml.DataWarning, match="no column names.*'age', 'income'"):
        orleansml.Client(silo.url, silo.key).predict(f"converted-{name}", pd.DataFrame([ROW]))


def test_versions_with_different_column_orders_cannot_share_traffic(silo, model):
    status, error = set_traffic(silo, model, split=[{"version": "1", "weight": 1}, {"version": "2", "weight": 1}])

    assert status == 400
    assert "another order" in error["error"]


def test_a_shadow_gets_its_own_order(silo, model):
    assert set_traffic(silo, model, shadow={"version": "2", "share": 1})[0] == 200

    deadline = time.monotonic() + 120
    while not (shadows := silo.http("GET", f"/api/v1/models/{model}/traffic")[1]["shadows"]):
        assert predict(silo, model, ROW) == 53
        assert time.monotonic() < deadline
        time.sleep(0.5)

    assert shadows[0]["numbers"] > 0
    assert shadows[0]["largestDistance"] == 0


def test_a_promotion_leaves_the_alias(silo, model):
    client = orleansml.Client(silo.url, silo.key)

    with pytest.warns(orleansml.OrleansMlWarning, match="another order"):
        assert not client.promote(f"{model}@2", condition="any").promoted

    assert client.get_aliases(model) == {"champion": 1}


def test_each_step_of_a_pipeline_gets_its_own_order_after_an_alias_moves(silo, model):
    client = orleansml.Client(silo.url, silo.key)
    steps = [
        {"name": "a", "model": f"{model}@champion"},
        {"name": "b", "model": f"{model}@2"},
        {"name": "mean", "type": "average", "of": ["a.y", "b.y"]},
    ]
    for name in ("used", "unused"):
        document = {"steps": steps, "outputs": {"y": "mean.output"}}
        status, saved = silo.http("PUT", f"/api/v1/pipelines/{model}-{name}", document)
        assert status < 300, saved
    assert predict(silo, f"{model}-used", ROW) == 53

    with pytest.warns(orleansml.OrleansMlWarning, match="can break callers"):
        client.set_alias(f"{model}@2")
    for name in ("used", "unused"):
        assert [predict(silo, f"{model}-{name}", row) for row in (ROW, [3, 5])] == [53, 53]

    with pytest.warns(orleansml.OrleansMlWarning) as warnings:
        client.set_alias(f"{model}@3")
    assert any(f"The pipeline stays on {model}@2" in str(warning.message) for warning in warnings)
    assert predict(silo, f"{model}-used", ROW) == 53
