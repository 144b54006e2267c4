"""Continuous training from Python."""

import json
import uuid
from datetime import timedelta

import numpy as np
import pandas as pd
import pytest
from waiting import eventually

import orleansml
from orleansml import _outcomes
from orleansml._bodies import json_body


def draw(count, first=0):
    random = np.random.default_rng(first)
    a, b = random.normal(size=(2, count))
    late = np.where(a - b + random.normal(size=count) > 0, "late", "early")
    return pd.DataFrame({"a": a, "b": b, "y": late, "order": first + np.arange(count)})


@pytest.fixture
def client(silo):
    return orleansml.Client(silo.url, silo.key)


@pytest.fixture
def model(client):
    name = f"retrained-{uuid.uuid4().hex[:8]}"
    client.import_dataset(name, draw(500).drop(columns="order"))
    config = {"model": name, "dataset": name, "model_type": "trees", "input_features": {"except": []}}
    client.train(config | {"output_features": [{"name": "y", "type": "category"}]}, progress=False)
    return name


def test_settings_that_are_not_named_stay(client, model):
    assert not client.get_retraining(model).continuous

    client.retrain(model, continuous=True, key="order", keep="user", wait="2h", default_outcome="early")
    assert not client.stop_retraining(model).continuous
    status = client.retrain(model, continuous=True, wait=timedelta(days=1), default_outcome="", min_outcomes=70)

    policy = status.raw["policy"]
    named = [policy.get(name) for name in ("key", "keep", "waitSeconds", "defaultOutcome", "minOutcomes")]
    assert named == ["order", ["user"], 86_400, None, 70]
    assert repr(status).startswith(f"{model}: Last cycle")


@pytest.mark.parametrize("role", ["admin", "backend"])
def test_outcomes_by_key_become_rows_unless_they_are_unobservable(silo, client, model, role):
    client.retrain(model, continuous=True, key="order", keep=["user"], min_outcomes=10_000)
    secret = silo.http("POST", "/api/v1/keys", {"name": model, "roles": [role]})[1]["secret"]
    application = orleansml.Client(silo.url, secret)
    # More rows than one JSON request takes.
    rows = draw(2_100, first=1_000).assign(user=7.0, declined=lambda frame: frame.order % 10 == 0)

    predicted = application.predict(model, rows.astype({"order": float}).set_index("order")[["a", "b", "user"]])
    counts = application.report_outcomes(model, rows, key="order", label="y", unobservable="declined")
    status = client.retrain(model)

    assert list(predicted.index) == list(rows.order)
    assert counts["unknown"] == counts["skipped"] == 0
    stored = client.export_dataset(status.dataset).dropna(subset="prediction_id")
    observed = rows[~rows.declined]
    assert dict(zip(stored.order, stored.y)) == dict(zip(observed.order.astype(str), observed.y))
    assert set(stored.user) == {"7"}
    assert status.rows == len(observed)


def test_a_public_key_speaks_only_for_its_own_predictions(silo, client, model):
    client.retrain(model, continuous=True, key="order", min_outcomes=10_000)
    created = silo.http("POST", "/api/v1/keys", {"name": model, "roles": ["predictor"], "models": [model]})[1]
    page = orleansml.Client(silo.url, created["secret"])
    case = pd.DataFrame({"a": [0.25], "b": [0.5], "order": [7_001]})
    client.predict(model, case)

    # The visitor names that case later, in a table and in a JSON request.
    [in_table] = page.predict(model, case.assign(a=1.0), ids=True).prediction_id
    body = json_body({"instances": [{"a": 1.5, "b": 0.5, "order": "7001"}]})
    in_json = page._transport.send("POST", f"/api/v1/models/{model}/predict", body)["predictionId"]

    def report(**outcome):
        body = json_body({"outcomes": [outcome | {"label": "early", "correction": True}]})
        return page._transport.send("POST", f"/api/v1/models/{model}/feedback", body)

    assert [report(prediction=own)["quality"]["joined"] for own in (in_table, in_json)] == [1, 1]
    client.report_outcomes(model, case.assign(y="late"), key="order", label="y")
    for foreign in ({"key": "7001"}, {"prediction": in_json[:-1] + ("1" if in_json[-1] == "0" else "0")}):
        with pytest.raises(orleansml.PermissionDeniedError, match="only by the prediction IDs"):
            report(**foreign)

    stored = client.export_dataset(client.retrain(model).dataset).dropna(subset="prediction_id").sort_values("a")
    rows = list(zip(stored.a, stored.order.fillna(""), stored.y))
    assert rows == [(0.25, "7001", "late"), (1.0, "", "early"), (1.5, "", "early")]


def test_a_report_scores_the_served_probabilities_and_the_status_names_held_rows(client, oml, model):
    client.retrain(model, continuous=True, key="order", min_outcomes=10_000)
    since = pd.Timestamp.now("Asia/Tokyo")
    rows = draw(300, first=1_000)
    predicted = client.predict(model, rows.drop(columns="y"))
    client.report_outcomes(model, rows.assign(y=rows.y.mask(rows.index == 0, "lost")), key="order", label="y")
    client.retrain(model)

    report = client.get_retraining_report(model, since)
    text = oml("model", "retrain", model, "--report", "--since", since.isoformat()).stdout

    right = predicted.probability_late.where(rows.y == "late", predicted.probability_early)
    assert report.loss == pytest.approx(-np.log(right[1:]).mean(), rel=1e-4)
    assert [report.counts[name] for name in ("predictions", "outcomes", "scored")] == [300, 300, 299]
    assert report.held_rows == {"unknown_labels": 1}
    assert list(report.baselines.index) == ["first_version", "constant"]
    assert "better than a constant" in repr(report)
    assert "Held rows: 1 unknown_labels." in text
    assert text.rstrip().endswith(report.verdict)
    assert "1 row is held in the dataset" in oml("model", "retrain", model, "--status").stdout
    assert client.get_retraining_report(model, until=since).counts["predictions"] == 0
    assert not any("scores" in name for name in client.export_dataset(f"{model}-outcomes").columns)


def test_monitoring_prints_dates_as_dates(client, oml):
    name = f"dated-{uuid.uuid4().hex[:8]}"
    rows = draw(300).drop(columns="order").assign(day=pd.date_range("2011-01-01", periods=300))
    client.import_dataset(name, rows)
    inputs = [{"name": "a", "type": "number"}, {"name": "day", "type": "date"}]
    config = {"model": name, "dataset": name, "model_type": "trees", "input_features": inputs}
    client.train(config | {"output_features": [{"name": "y", "type": "category"}]}, progress=False)
    client.retrain(name, continuous=True)
    client.predict(name, rows[["a", "day"]][:3])

    eventually(lambda: "2011-01-02 00:00:00Z" in oml("model", "monitoring", name).stdout)

    [version] = json.loads(oml("model", "monitoring", name, "--json").stdout)["versions"]
    [day] = [feature for feature in version["total"]["features"] if feature.get("isDate")]
    assert all("2011-" in each["label"] for each in day["histogram"])


def test_each_report_by_key_has_an_id():
    rows = pd.DataFrame({"order": [7, 7], "y": [True, True], "receipt": [41.0, None]})

    def ids(**fields):
        return [outcome["id"] for outcome in _outcomes._outcomes_of(rows, {"key": "order", "label": "y"} | fields)]

    assert len({*ids(), *ids()}) == 4
    assert set(ids(id="receipt")) & set(ids(id="receipt")) == {"41"}


def test_a_missing_or_unknown_key_is_counted(client, model):
    client.retrain(model, continuous=True, key="order")
    client.predict(model, draw(2).drop(columns="y"))

    with pytest.warns(orleansml.DataWarning):
        counts = client.report_outcomes(model, pd.DataFrame({"order": [1, None, 9]}), key="order", unobservable=True)

    assert (counts["skipped"], counts["unknown"]) == (1, 1)


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"key": "order"}, "needs continuous=True"),
        ({"continuous": True, "accept": True}, "not both"),
        ({"continuous": True, "wait": "soon"}, "expected a duration"),
    ],
)
def test_invalid_arguments_are_rejected(client, arguments, message):
    with pytest.raises(orleansml.InvalidInputError, match=message):
        client.retrain("anything", **arguments)


@pytest.mark.parametrize("wrong", [999_999, -9_999, 9_999])
def test_an_implausible_label_is_held_and_counted_apart_from_the_live_metrics(client, wrong):
    def amounts(count, first):
        rows = draw(count, first).drop(columns="order")
        return rows.assign(y=(750 + 200 * rows.a + 150 * rows.b).clip(0, 1_500))

    name = f"amounts-{uuid.uuid4().hex[:8]}"
    client.import_dataset(name, amounts(500, 0))
    config = {"model": name, "dataset": name, "input_features": {"except": []}}
    client.train(config | {"output_features": [{"name": "y", "type": "number"}]}, progress=False)
    client.retrain(name, continuous=True, min_outcomes=10_000)
    rows = amounts(100, 1_000)
    predicted = client.predict(name, rows[["a", "b"]], ids=True)

    client.report_outcomes(name, predicted, actual=rows.y.mask(rows.index == 50, wrong))
    status = client.retrain(name)

    quality = client.get_quality(name).loc[1]
    errors = (predicted.prediction - rows.y).drop(50)
    assert (quality.outcomes, quality.implausible_labels) == (100, 1)
    assert quality.rmse == pytest.approx(np.sqrt(np.mean(errors**2)), rel=1e-3)
    assert list(client.export_dataset(status.raw["heldDataset"]).y) == [wrong]


def test_a_classifier_whose_name_contains_the_step_of_a_recommender_has_an_ordinary_loop(client):
    name = f"learn-events-{uuid.uuid4().hex[:8]}"
    client.import_dataset(name, draw(500).drop(columns="order"))
    config = {"model": name, "dataset": name, "input_features": {"except": []}}
    client.train(config | {"output_features": [{"name": "y", "type": "category"}]}, progress=False)
    client.retrain(name, continuous=True, key="order")
    client.retrain(name, continuous=True, min_outcomes=10_000)
    rows = draw(60, first=1_000)

    client.predict(name, rows.drop(columns="y"))
    client.report_outcomes(name, rows, key="order", label="y")

    assert client.retrain(name).rows == 60
