"""orleansml.model_report on a deployed scikit-learn model, whose own metrics are the reference."""

import uuid

import numpy as np
import pandas as pd
import pytest
from sklearn.linear_model import LogisticRegression
from sklearn.metrics import accuracy_score, log_loss

import orleansml


@pytest.fixture(scope="module")
def deployed(silo):
    project = f"reports{uuid.uuid4().hex[:8]}"
    client = orleansml.Client(silo.url, silo.project_key(project, "admin"))
    random = np.random.default_rng(0)
    rows = pd.DataFrame({"a": random.normal(size=600), "b": random.normal(size=600)})
    rows["y"] = np.where(rows.a + random.normal(size=600) > 0, "stays", "leaves")
    train, test = rows[:400], rows[400:]

    model = LogisticRegression().fit(train[["a", "b"]], train.y)
    dataset = client.import_dataset(f"{project}.train", train)
    version = client.deploy(model, f"{project}.churn", train[["a", "b"]], dataset=dataset)
    return client, version, model, test


def test_a_deployed_model_gets_the_metrics_that_scikit_learn_computes(deployed):
    client, version, model, test = deployed

    report = client.model_report(version, test, label="y")

    values = report.metrics["value"]
    assert values["performance.accuracy"] == pytest.approx(accuracy_score(test.y, model.predict(test[["a", "b"]])))
    assert values["performance.log_loss"] == pytest.approx(
        log_loss(test.y, model.predict_proba(test[["a", "b"]])), 1e-5
    )
    assert "privacy.membership_auc" in values
    assert client.model_report(version).raw == report.raw
    assert report.compare(version.version)["difference"].eq(0).all()


def test_a_report_on_training_rows_warns_and_passes_no_rule(deployed):
    client, version, model, test = deployed
    name = f"{version.name}-seen"
    seen = client.deploy(model, name, test[["a", "b"]], dataset=version.raw["lineage"]["dataset"])

    report = client.model_report(seen, label="y")

    assert "not_held_out" in set(report.findings["code"])
    with pytest.warns(orleansml.OrleansMlWarning, match="evaluated training rows"):
        client.promote(seen, condition="any", when="performance.accuracy > 0", alias="next")

    holdout = f"{name}-holdout"
    client.import_dataset(holdout, test)
    rule = "performance.accuracy > 0"
    promotion = client.promote(seen, condition="any", when=rule, alias="next", dataset=holdout, split="all")
    assert promotion.promoted
    assert f"on all rows of {holdout}@1" in promotion.reason


def test_reading_a_report_needs_access_to_its_dataset(silo, deployed):
    client, version, _, test = deployed
    client.model_report(version, test, label="y")
    project = version.name.split(".")[0]
    guest = silo.project_key(f"{project}g", "reader")
    silo.oml("project", "share", "model", version.name, "--with", f"{project}g")

    path = f"/api/v1/models/{version.name}/versions/1"

    assert silo.http("GET", path, key=guest)[0] == 200
    assert silo.http("GET", f"{path}/report", key=guest)[0] == 403
