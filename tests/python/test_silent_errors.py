"""Imported classifiers, blocked data, ended A/B tests and references that match nothing, through the HTTP API and oml."""

import json

import numpy as np
import pandas as pd
import pytest
from scipy.stats import ttest_ind
from sklearn.linear_model import LogisticRegression
from sklearn.metrics import recall_score

import orleansml


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


@pytest.fixture(scope="module")
def rows(client):
    random = np.random.default_rng(0)
    rows = pd.DataFrame({"x": random.normal(size=400), "age_group": random.choice(["p", "q"], 400)})
    rows["Age Group"] = np.where(rows.x > 0, "old", "young")
    rows["y"] = np.where(rows.x + random.normal(size=400) > 1.2, "fraud", "ok")
    client.import_dataset("silent-rows", rows)
    return rows


@pytest.fixture(scope="module")
def model(client, rows):
    model = LogisticRegression().fit(rows[["x"]], rows.y)
    client.deploy(model, "silent-m", rows[["x"]], target="y")
    client.deploy(model, "silent-m", rows[["x"]], target="y", positive_class="ok")
    return model


@pytest.mark.parametrize(("version", "positive"), [("silent-m@1", "fraud"), ("silent-m@2", "ok")])
def test_the_positive_class_is_the_rarer_or_the_named_one(silo, client, rows, model, tmp_path, version, positive):
    recall = pytest.approx(recall_score(rows.y, model.predict(rows[["x"]]), pos_label=positive))
    rows.to_csv(tmp_path / "rows.csv", index=False)

    served = json.loads(silo.oml("model", "evaluate", version, tmp_path / "rows.csv", "--json").stdout)
    evaluation = client.evaluate(version, "silent-rows", split="all")
    report = client.model_report(version, data="silent-rows")

    assert (served["positiveClass"], served["metrics"]["recall"]) == (positive, recall)
    assert f"positive class {positive!r}" in repr(evaluation)
    assert report.metrics.value["performance.recall"] == recall


def test_an_unknown_positive_class_and_clashing_group_columns_are_rejected(client, rows, model):
    with pytest.raises(orleansml.InvalidInputError, match="'fruad' is not a class"):
        client.deploy(model, "silent-m", rows[["x"]], positive_class="fruad")
    with pytest.raises(orleansml.InvalidInputError, match="'Age Group' and 'age_group'"):
        client.model_report("silent-m@1", data="silent-rows", groups=["Age Group", "age_group"])


def test_blocked_rows_cause_a_warning_even_if_they_were_evaluated_before(silo, client, rows, model):
    client.import_dataset("silent-broken", rows)
    client.evaluate("silent-m@1", "silent-broken@1")
    client.model_report("silent-m@1", data="silent-broken@1")
    silo.oml("dataset", "block", "silent-broken@1", "--reason", "wrong labels")
    blocked = "silent-broken@1 is blocked"

    rule = {"when": "performance.accuracy > 0.5", "dataset": "silent-broken@1", "split": "all"}
    assert blocked in repr(client.promote("silent-m@1", condition="any", alias="checked", **rule))
    with pytest.warns(orleansml.DataWarning, match=blocked):
        client.evaluate("silent-m@1", "silent-broken@1")
    assert blocked in json.dumps(client.model_report("silent-m@1", data="silent-broken@1").raw)
    assert blocked in silo.oml("model", "evaluate", "silent-m@1", "--dataset", "silent-broken@1").stderr


def test_an_ended_test_of_large_outcomes_can_be_compared(silo, model):
    path = "/api/v1/models/silent-m"
    old, new = 1e9 + np.random.default_rng(1).normal([[0], [0.5]], size=(2, 100))
    outcomes = [
        {"version": v, "id": f"{v}-{i}", "value": x} for v, xs in [(1, old), (2, new)] for i, x in enumerate(xs)
    ]
    split = ["model", "traffic", "set", "silent-m", "--split", "1=1", "--split", "2=1", "--outcome", "number"]
    silo.oml(*split)
    assert silo.http("POST", f"{path}/feedback", {"outcomes": outcomes})[0] == 200

    silo.oml("model", "traffic", "set", "silent-m", "--none")
    _, ended = silo.http("GET", f"{path}/traffic/comparison")
    silo.oml(*split)

    assert ended["endedAt"] is not None
    assert ended["metrics"][0]["pValue"] == pytest.approx(ttest_ind(new, old, equal_var=False).pvalue, rel=1e-3)
    assert silo.http("GET", f"{path}/traffic/comparison")[0] == 404
    assert silo.http("GET", f"{path}/traffic/comparison?experiment={ended['experiment']}") == (200, ended)


def test_names_in_a_serving_policy_that_match_nothing_cause_warnings(silo, client, rows, model):
    client.deploy(model, "silent-watched", rows[["x"]])
    watch = {
        "reference": "silent-rows@9",
        "columns": {"x": "x", "u": "x"},
        "alerts": [{"name": name, "measure": "psi", "feature": name, "above": 0.25} for name in ["x", "v"]],
        "payloads": {"exclude": ["x", "w"]},
    }

    _, response = silo.http("PUT", "/api/v1/models/silent-watched/serving", {"policy": {"watch": watch}})

    for name, warning in zip(["'v'", "'u'", "'w'", "silent-rows@9"], response["warnings"], strict=True):
        assert name in warning


def test_an_ambiguous_date_in_a_query_is_rejected(silo):
    assert silo.http("GET", "/api/v1/audit?from=10/01/2026")[0] == 400
    assert silo.http("GET", "/api/v1/audit?from=10/13/2026")[0] == 200
