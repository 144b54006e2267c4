"""Python's forecasts and rankings under a traffic policy, and the monitoring of learners."""

import re

import numpy as np
import pandas as pd
import pytest
from sklearn.linear_model import LinearRegression, LogisticRegression
from sklearn.metrics import log_loss
from waiting import eventually

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")

MONITORED = {"traffic": {}, "watch": {"quality": {}}}


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


def set_policy(silo, model, policy):
    status, body = silo.http("PUT", f"/api/v1/models/{model}/serving", {"policy": policy})
    assert status == 200, body


def monitored(silo, model, section, count, least, version=1):
    """Waits until a version's total in a section of the monitoring report has reached a count."""

    def find():
        entries = silo.http("GET", f"/api/v1/models/{model}/watch")[1][section]
        return [each["total"] for each in entries if each.get("version") == version and each["total"][count] >= least]

    return eventually(find)[0]


def measures(quality):
    return {each["measure"]: each["value"] for each in quality["metrics"]}


def learner_of(client, name, estimator, y):
    x = pd.DataFrame({"x": [-1.0, 1.0]})
    for _ in range(2):
        client.deploy(estimator.fit(x, y), name, x)
    client.set_alias(f"{name}@1")
    return client.save_learner(name, "own", {"model": name, "target": "y", "online": {"per_key": "k"}})


def events(count, seed):
    random = np.random.default_rng(seed)
    k, x = np.arange(count) % 40, random.normal(size=count)
    return pd.DataFrame({"k": k, "x": x, "y": 10 + 2 * x + np.linspace(-5, 5, 40)[k] + random.normal(0, 0.5, count)})


@pytest.mark.parametrize("task", ["forecast", "ranking"])
def test_forecast_and_rank_follow_the_policy_of_a_name(silo, client, task_versions, task):
    versions, name = task_versions(task), f"entry-{task}"
    versions.copy(name, (1, 2))
    client.set_alias(f"{name}@1")
    set_policy(silo, name, MONITORED | {"traffic": {"split": [{"version": "2", "weight": 1}]}})
    rows = versions.rows[:8].reset_index(drop=True)

    def call(reference, **options):
        model = client.get_model(reference)
        return model.rank(rows, **options) if task == "ranking" else model.forecast({"store": rows.store[0]}, **options)

    eventually(lambda: call(name).attrs["model"] == f"{name}@2")
    result = call(name, ids=True)

    assert list(result.prediction_row) == list(result.index if task == "ranking" else range(len(result)))
    client.report_outcomes(name, result, actual=result.prediction_row % 3)
    assert monitored(silo, name, "quality", "outcomes", 1, version=2)["outcomes"] == len(result)
    assert call(f"{name}@1").attrs["model"] == f"{name}@1"
    with pytest.raises(orleansml.InvalidInputError, match="no prediction IDs"):
        call(f"{name}@1", ids=True)


def test_monitoring_has_a_learners_served_values_and_recent_error(silo, client):
    name = "entry-keys"
    learner = learner_of(client, name, LinearRegression(), [8, 12])
    learner.publish(events(2000, seed=0))
    before = learner.wait()["scores"][0]["perKey"] ** 2 * 2000
    set_policy(silo, name, MONITORED)

    served = learner.predict(39, pd.DataFrame({"x": [0.0]})).value[0]
    features = monitored(silo, name, "versions", "rows", 1)["features"]
    assert served == pytest.approx(15, abs=0.5)
    assert [each["mean"] for each in features if each["output"]] == pytest.approx([served])

    learner.publish(events(400, seed=1).eval("y = y + 50"))
    assert learner.wait()["limited"] > 0
    after = before + sum(learner.history(key).eval("(actual - predicted) ** 2").sum() for key in range(40))
    quality = monitored(silo, name, "quality", "outcomes", 400)
    assert measures(quality)["rootMeanSquareError"] == pytest.approx(np.sqrt((after - before) / 400))
    page = silo.http("GET", "/metrics")[1].decode()
    assert float(re.search(rf'oml_learner_loss_total{{.*"{name}".*}} (\S+)', page)[1]) == pytest.approx(after)

    set_policy(silo, name, MONITORED | {"traffic": {"canary": {"version": "2", "holdSeconds": 1}}})
    eventually(lambda: "no part in the model's canary" in str(learner.status()["warnings"]))
    eventually(lambda: "through a learner" in silo.oml("model", "traffic", "show", name).stdout)

    # The rebuild for another version replays all events, which are not new outcomes.
    set_policy(silo, name, MONITORED)
    client.set_alias(f"{name}@2")
    eventually(lambda: learner.status()["version"] == 2)
    learner.publish(events(40, seed=2))
    assert monitored(silo, name, "quality", "outcomes", 40, version=2)["outcomes"] == 40


@pytest.mark.parametrize("classes", [("no", "yes"), (3, 7)])
def test_a_keys_corrected_class_is_scored_by_its_id_and_by_its_event(silo, client, classes):
    name = f"entry-keys-{classes[0]}"
    learner = learner_of(client, name, LogisticRegression(), classes)
    learner.publish(events(2000, seed=0).assign(y=lambda rows: np.take(classes, rows.k % 2)))
    learner.wait()
    set_policy(silo, name, MONITORED)

    served = learner.predict(1, pd.DataFrame({"x": [-1.0]}), ids=True)
    client.report_outcomes(name, served, label=[classes[1]])
    learner.learn(1, {"x": -1.0, "y": classes[1]})

    quality = measures(monitored(silo, name, "quality", "outcomes", 2))
    assert served.shared[0] < 0.5 < served.value[0]
    assert quality["accuracy"] == 1
    assert quality["logLoss"] == pytest.approx(log_loss([1], served.value, labels=[0, 1]), rel=1e-4)
