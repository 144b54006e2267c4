"""Deletion, the trash and retention policies, checked against the silo's database and files."""

import contextlib
import os
import signal
import sqlite3
import time

import numpy as np
import pandas as pd
import pytest
import tiny_encoders

import orleansml

pytestmark = pytest.mark.usefixtures("silo_environment")

MLFLOW = "/api/2.0/mlflow"
FEATURES = {
    "input_features": [{"name": "x", "type": "number"}],
    "output_features": [{"name": "y", "type": "category"}],
}


def rows(seed):
    x = np.random.default_rng(seed).normal(size=80)
    return pd.DataFrame({"key": [f"k{seed}-{row}" for row in range(80)], "x": x, "y": ["a", "b"] * 40})


def query(silo, sql):
    with contextlib.closing(sqlite3.connect(silo.data / "oml.db", timeout=60)) as database:
        return database.execute(sql).fetchall()


def send(silo, method, path, body=None):
    status, result = silo.http(method, path if path.startswith("/") else f"/api/v1/{path}", body)
    assert status < 300, result
    return result


def wait_until(condition):
    deadline = time.monotonic() + 300
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.01)


def create_everything(silo):
    """Creates a resource of every kind in the project "doomed", and returns the routes that show them."""
    name = "doomed.it"
    send(silo, "POST", "projects", {"name": "doomed"})
    orleansml.import_dataset(name, rows(0))
    run = orleansml.train({"model": name, "dataset": name, "trainer": {"epochs": 1}, **FEATURES}).wait()
    orleansml.set_alias(f"{name}@1", "champion")
    orleansml.save_feature_view(name, {"dataset": name, "keys": ["key"], "features": ["x"]})
    orleansml.save_labeling(name, {"dataset": name, "classes": ["a", "b"]})
    task = orleansml.submit("evaluate", {"model": f"{name}@1", "dataset": name}).wait()

    batch = {"model": name, "dataset": name}
    job = send(silo, "POST", "jobs", batch)["id"]
    send(silo, "PUT", f"schedules/{name}", {"cron": "0 0 1 7 *", "batch": batch})
    send(silo, "PUT", f"flows/{name}", {"steps": {"score": {"do": "score", "with": batch}}})
    send(silo, "PUT", f"topics/{name}", {})
    send(silo, "POST", f"topics/{name}/events", {"events": [{"id": "e1", "data": 1}]})
    send(silo, "PUT", f"models/{name}/serving", {"policy": {"traffic": {"split": [{"version": "1", "weight": 1}]}}})
    federated = {"name": name, "model": {"start": f"{name}@1"}, "cohort": {"size": 3}, "stop": {"rounds": 1}}
    send(silo, "POST", "federated/jobs", federated)
    experiment = send(silo, "POST", f"{MLFLOW}/experiments/create", {"name": "doomed.My/tries"})
    send(silo, "POST", f"{MLFLOW}/runs/create", experiment)

    collections = ["models", "features", "labelings", "schedules", "flows", "topics", "federated/jobs"]
    routes = [f"{collection}/{name}" for collection in collections]
    return [*routes, f"datasets/{name}/versions/1", f"runs/{run.id}", f"work/{task.id}", f"jobs/{job}"]


def test_a_project_with_every_kind_is_restored_and_then_purged_without_a_trace(silo):
    if silo.data is None:
        pytest.skip("needs the silo's database")
    routes = create_everything(silo)
    predictions = orleansml.predict("doomed.it", rows(1)[["x"]])

    def statuses():
        return {route: silo.http("GET", f"/api/v1/{route}")[0] for route in routes}

    for kind, name, user in [
        ("model", "doomed.it@1", "champion.*schedule.*federated job.*traffic"),
        ("dataset", "doomed.it", "model/doomed.it@1"),
        ("federated-job", "doomed.it", "unfinished"),
        ("project", "doomed", "not empty"),
    ]:
        assert orleansml.delete(kind, name, dry_run=True).is_blocked
        with pytest.raises(orleansml.ConflictError, match=user):
            orleansml.delete(kind, name)
    for mistake in "resources/flow/doomed.it?dry_run=true", "flows/doomed.it?dryRun=true":
        assert silo.http("DELETE", f"/api/v1/{mistake}")[0] == 400

    orleansml.delete("project", "doomed", force=True)
    assert statuses() == dict.fromkeys(routes, 404)
    assert "deletedAt" in send(silo, "GET", "lineage/model/doomed.it@1")["steps"][0]
    assert orleansml.restore("project", "doomed").notes == []
    assert statuses() == dict.fromkeys(routes, 200)
    assert orleansml.predict("doomed.it@champion", rows(1)[["x"]]).equals(predictions)
    assert len(send(silo, "GET", "topics/doomed.it/events")["events"]) == 1

    files = query(silo, "SELECT artifact FROM oml_artifact_reference WHERE owner LIKE 'model/doomed.%'")
    orleansml.delete("experiment", "doomed.My/tries")
    assert orleansml.delete("project", "doomed", force=True, purge=True).bytes > 0
    assert silo.http("GET", "/api/v1/projects/doomed")[0] == 404
    assert {silo.http("GET", f"/api/v1/artifacts/{file}")[0] for (file,) in files} == {404}

    # The audit log is permanent, and the mirror's queue empties itself.
    tables = {table for (table,) in query(silo, "SELECT name FROM sqlite_master WHERE type = 'table'")}
    for table in tables - {"oml_audit", "oml_mirror_queue", "OrleansStorage"}:
        assert [row for row in query(silo, f"SELECT * FROM {table}") if "doomed." in str(row)] == [], table

    # Only version counters and the name of the federated job remain.
    states = query(silo, "SELECT GrainTypeString FROM OrleansStorage WHERE GrainIdExtensionString LIKE 'doomed.%'")
    assert {state for (state,) in states} == {"model", "dataset", "feature-view", "labeling", "federated-job"}


def test_a_policy_keeps_the_newest_recent_and_pinned_versions(silo, project_key):
    client = orleansml.Client(key=project_key("tidy", "operator"))
    client.import_dataset("tidy.rows", rows(0))
    for seed in range(1, 5):
        client.append_dataset("tidy.rows", rows(seed))

    def versions_after_retention():
        client.apply_retention()
        return send(silo, "GET", "datasets/tidy.rows")["versions"]

    assert versions_after_retention() == [1, 2, 3, 4, 5]
    client.pin("dataset", "tidy.rows@2")
    client.set_retention("dataset", "tidy.rows", keep_last=1, keep_days=1)
    client.set_retention("project", "tidy", keep_last=2)
    assert versions_after_retention() == [1, 2, 3, 4, 5]

    client.remove_retention("dataset", "tidy.rows")
    assert versions_after_retention() == [2, 4, 5]
    assert client.list_retention()["pinned"].tolist() == [False, True]
    assert client.list_trash().query("kind == 'dataset'")["name"].tolist() == ["tidy.rows@3", "tidy.rows@1"]

    client.purge("dataset", "tidy.rows@1")
    steps = send(silo, "GET", "lineage/data/tidy.rows@5")["steps"]
    assert ["deletedAt" in step for step in steps] == [False, False, True, False, True]
    assert len(client.export_dataset("tidy.rows")) == 400


@pytest.mark.filterwarnings("ignore::orleansml.TrainingWarning")
def test_what_a_flow_schedule_or_labeling_needs_is_deleted_only_with_force(silo, tmp_path):
    send(silo, "POST", "projects", {"name": "needs"})
    (tmp_path / "words.onnx").write_bytes(tiny_encoders.text_encoder())
    for model in "words", "inherited", "item":
        orleansml.import_model(f"needs.{model}", tmp_path / "words.onnx")
    for dataset in "arrivals", "holdout", "nightly", "unlabeled", "profiles":
        orleansml.import_dataset(f"needs.{dataset}", rows(0))
    orleansml.save_feature_view("needs.view", {"dataset": "needs.profiles", "keys": ["key"], "features": ["x"]})

    def training(model, dataset, encoder=None):
        text = {"name": "key", "type": "text"}
        inputs = [text | {"encoder": {"type": "pretrained", "model": encoder}} if encoder else text]
        return FEATURES | {"model": model, "dataset": dataset, "input_features": inputs, "trainer": {"epochs": 1}}

    for model in "needs.base", "needs.churn", "needs.judge":
        orleansml.train(training(model, "needs.profiles", "needs.inherited"))
    train = training("needs.churn", "${dataset}", "${parameters.encoder}") | {"features": ["needs.view"]}
    steps = {
        "train": {"do": "train", "with": train},
        "tune": {"do": "train", "with": training("needs.tuned", "needs.arrivals") | {"start_from": "needs.base"}},
        "check": {"do": "evaluate", "after": ["train"], "with": {"model": "needs.churn", "dataset": "needs.holdout"}},
        "score": {"do": "score", "for_each": ["needs.item"], "with": {"model": "${item}", "dataset": "${dataset}"}},
    }
    flow = {"triggers": [{"dataset": "needs.arrivals"}], "parameters": {"encoder": "needs.words"}, "steps": steps}
    send(silo, "PUT", "flows/needs.flow", flow)
    batch = {"model": "needs.judge", "dataset": "needs.nightly"}
    send(silo, "PUT", "schedules/needs.schedule", {"cron": "0 0 1 7 *", "batch": batch})
    orleansml.save_labeling("needs.labels", {"dataset": "needs.unlabeled", "classes": ["a", "b"]})

    for kind, name, user in [
        ("model", "needs.words", "flow"),
        ("model", "needs.words@1", "flow"),
        ("model", "needs.base", "flow"),
        ("model", "needs.inherited@1", "flow"),
        ("model", "needs.item", "flow"),
        ("feature-view", "needs.view", "flow"),
        ("dataset", "needs.holdout", "flow"),
        ("dataset", "needs.nightly@1", "schedule"),
        ("dataset", "needs.unlabeled", "labeling"),
    ]:
        with pytest.raises(orleansml.ConflictError, match=f"used by.*{user}"):
            orleansml.delete(kind, name, purge=True)

    # The flow creates its model and waits for its data, and any version of the encoder will do.
    orleansml.import_model("needs.words", tmp_path / "words.onnx")
    for kind, name in [("model", "needs.churn"), ("dataset", "needs.arrivals"), ("model", "needs.words@2")]:
        orleansml.delete(kind, name)
    orleansml.delete("project", "needs", force=True, purge=True)


@pytest.mark.filterwarnings("ignore::orleansml.TrainingWarning")
def test_a_policy_keeps_the_tasks_of_the_versions_that_it_keeps(silo, project_key):
    client = orleansml.Client(key=project_key("cited", "operator"))
    tasks = []
    for seed in range(3):
        client.import_dataset("cited.rows", rows(seed))
        client.train({"model": "cited.it", "dataset": "cited.rows", "trainer": {"epochs": 1}, **FEATURES})
        tasks.append(client.submit("promote", {"model": "cited.it@latest", "alias": f"a{seed}"}).wait().id)
    send(silo, "DELETE", "models/cited.it/aliases/a1")

    client.set_retention("model", "cited.it", keep_last=1)
    client.set_retention("dataset", "cited.rows", keep_last=1)
    client.apply_retention()

    assert [silo.http("GET", f"/api/v1/work/{task}")[0] for task in tasks] == [200, 404, 200]
    assert sorted(client.list_trash().query("kind != 'task'")["name"]) == ["cited.it@2"]
    imports = [task["summary"] for task in send(silo, "GET", "work?limit=500")["items"]]
    assert {f"cited.rows@{n}" for n in (1, 2, 3)} <= {task.get("subject") for task in imports}


def test_the_trash_expires_and_a_purge_resumes_after_a_kill(start_silo):
    settings = {"OrleansMl:Deletion:SweepSeconds": "1", "OrleansMl:Deletion:TrashDays": "0.00001"}
    silo = start_silo(settings)
    client = orleansml.Client(silo.url, silo.key, retries=0)
    for name, seed in [("kept", 0), *(("gone", seed) for seed in range(20))]:
        client.import_dataset(name, rows(seed))

    client.delete("dataset", "gone")
    wait_until(lambda: len(query(silo, "SELECT 1 FROM OrleansStorage WHERE GrainIdExtensionString LIKE 'gone@%'")) < 20)
    os.kill(silo.process_id, signal.SIGKILL)

    silo = start_silo(settings, silo.data, key=silo.key)
    wait_until(lambda: not query(silo, "SELECT 1 FROM oml_catalogue WHERE kind = 'trash'"))
    assert not query(silo, "SELECT 1 FROM oml_artifact_reference WHERE owner LIKE 'dataset/gone%'")
    assert len(orleansml.Client(silo.url, silo.key).export_dataset("kept")) == 80
