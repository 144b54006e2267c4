"""MLflow's tracking routes over plain HTTP: invalid input, projects, credentials and crashes."""

import base64
import http.client
import itertools
import json
import os
import secrets
import signal
import subprocess
import threading
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlencode

import pytest
from silos import ROOT

API = "/api/2.0/mlflow/"


class Api:
    def __init__(self, silo, key=None):
        self.silo, self.key = silo, key

    def post(self, route, status=200, /, **body):
        return self.check(self.silo.http("POST", API + route, body, self.key), status)

    def get(self, route, status=200, /, **query):
        return self.check(self.silo.http("GET", f"{API}{route}?{urlencode(query)}", key=self.key), status)

    def run(self, experiment="0"):
        return self.post("runs/create", experiment_id=experiment)["run"]["info"]["run_id"]

    def search(self, *experiments):
        return [run["info"]["run_id"] for run in self.post("runs/search", experiment_ids=experiments).get("runs", [])]

    @staticmethod
    def check(response, status):
        assert response[0] == status, response
        return response[1]


def point(value, step=0, key="loss"):
    return {"key": key, "value": value, "timestamp": 1, "step": step}


def new_project():
    return f"t{secrets.token_hex(4)}"


@pytest.mark.parametrize(
    ("route", "body", "reason"),
    [
        (
            "log-batch",
            {"metrics": [point(1), point("abc", 1), point(2, 2)]},
            "\"abc\" for parameter 'metrics[1].value'",
        ),
        ("log-batch", {"metrics": [point(1)], "params": [{"key": "depth", "value": "4"}]}, "Changing param values"),
        ("log-batch", {"metrics": [point(1), point(1, key="../x")]}, "'metrics[1].name'"),
        ("log-batch", {"metrics": [point(1, step) for step in range(1001)]}, "at most 1000 metrics"),
        ("log-metric", point(True), "expected a number"),
        ("log-metric", point(1, step=1.5), "expected a 64-bit integer"),
        ("set-tag", {"key": "a", "value": "\0"}, "U+0000"),
        ("update", {"status": "DONE", "run_name": "renamed"}, "expected one of RUNNING"),
    ],
)
def test_an_invalid_request_is_rejected_and_writes_nothing(silo, route, body, reason):
    api = Api(silo)
    run = api.run()
    api.post("runs/log-parameter", run_id=run, key="depth", value="3")
    before = api.get("runs/get", run_id=run)

    error = api.post(f"runs/{route}", 400, run_id=run, **body)

    assert error["error_code"] == "INVALID_PARAMETER_VALUE"
    assert reason in error["message"]
    assert api.get("runs/get", run_id=run) == before


def test_nan_and_the_infinities_round_trip(silo):
    api = Api(silo)
    run = api.run()
    points = [point(value, step) for step, value in enumerate(["NaN", "Infinity", "-Infinity", 0.1])]

    api.post("runs/log-batch", run_id=run, metrics=points)

    assert api.get("metrics/get-history", run_id=run, metric_key="loss") == {"metrics": points}


def test_two_projects_use_the_same_names_and_never_see_each_other(silo, project_key):
    shop_name = new_project()
    shop, ads, admin = Api(silo, project_key(shop_name)), Api(silo, project_key(new_project())), Api(silo)
    experiment = shop.post("experiments/create", name="My experiment")["experiment_id"]
    ads.post("experiments/create", name="My experiment")
    run, in_default = shop.run(experiment), shop.run()

    assert [each["name"] for each in ads.post("experiments/search")["experiments"]] == ["My experiment", "Default"]
    assert (shop.search("0"), ads.search("0", experiment)) == ([in_default], [])
    assert in_default not in admin.search("0")
    found = admin.get("experiments/get-by-name", experiment_name=f"{shop_name}.My experiment")
    assert found["experiment"]["experiment_id"] == experiment

    ads.get("experiments/get", 404, experiment_id=experiment)
    ads.get("experiments/get-by-name", 403, experiment_name=f"{shop_name}.My experiment")
    for route in ("runs/get", "metrics/get-history-bulk-interval"):
        ads.get(route, 404, run_id=run, run_ids=run, metric_key="loss")
    shop.post("runs/log-metric", run_id=run, **point(1))
    for route in ("metrics/get-history", "metrics/get-history-bulk"):
        assert shop.get(route, run_id=run, metric_key="loss")["metrics"]
        assert not ads.get(route, run_id=run, metric_key="loss").get("metrics")
        assert not shop.get(route, run_id="0" * 32, metric_key="loss").get("metrics")
    for route in ("create", "update", "delete", "restore", "set-tag", "delete-tag", "log-batch", "log-inputs"):
        ads.post(f"runs/{route}", 404, run_id=run, experiment_id=experiment, key="mlflow.runName")
    for route in ("update", "delete", "restore", "set-experiment-tag"):
        ads.post(f"experiments/{route}", 404, experiment_id=experiment, new_name="x", key="k")

    reader = Api(silo, project_key(shop_name, "reader"))
    assert reader.search(experiment) == [run]
    assert reader.post("runs/delete", 403, run_id=run)["error_code"] == "PERMISSION_DENIED"


def test_a_new_project_does_not_inherit_the_runs_of_a_deleted_one_of_its_name(silo, oml):
    api, project = Api(silo), new_project()
    oml("project", "create", project)
    experiment = api.post("experiments/create", name=f"{project}.Churn")["experiment_id"]
    run = api.run(experiment)
    assert silo.http("DELETE", f"/api/v1/projects/{project}")[0] == 409

    api.post("experiments/delete", experiment_id=experiment)
    assert silo.http("DELETE", f"/api/v1/projects/{project}")[0] == 200

    api.get("runs/get", 404, run_id=run)


def test_the_key_may_be_the_password_and_errors_have_mlflows_form(silo):
    password = base64.b64encode(f"ada:{silo.key}".encode()).decode()
    request = urllib.request.Request(f"{silo.url}{API}experiments/get?experiment_id=0")
    request.add_header("Authorization", f"Basic {password}")
    with urllib.request.urlopen(request, timeout=300) as response:
        assert json.load(response)["experiment"]["name"] == "Default"

    assert Api(silo, "wrong").get("experiments/search", 401)["error_code"] == "UNAUTHENTICATED"
    assert "does not support MLflow's traces" in Api(silo).post("traces", 404)["message"]


def test_kill_9_under_load_loses_no_acknowledged_batch_and_neither_does_a_backup(start_silo, tmp_path):
    silo = start_silo()
    api, enough = Api(silo), threading.Semaphore(0)
    runs = [api.run() for _ in range(6)]

    def log_until_killed(run):
        for step in itertools.count():
            try:
                api.post("runs/log-batch", run_id=run, metrics=[point(step, step, key) for key in ("a", "b")])
            except (OSError, http.client.HTTPException):
                return step
            if step == 30:
                enough.release()
        raise AssertionError

    with ThreadPoolExecutor(len(runs)) as pool:
        writers = pool.map(log_until_killed, runs)
        try:
            assert all(enough.acquire(timeout=300) for _ in runs)
        finally:
            os.kill(silo.process_id, signal.SIGKILL)
        acknowledged = list(writers)

    archive, restored = tmp_path / "backup.tar.gz", tmp_path / "restored"
    subprocess.run([ROOT / "scripts/backup", silo.data, "--to", archive], check=True)
    subprocess.run([ROOT / "scripts/restore", archive, "--to", restored], check=True)
    api = Api(start_silo(data=restored))

    for run, count in zip(runs, acknowledged, strict=True):
        a, b = (api.get("metrics/get-history", run_id=run, metric_key=key)["metrics"] for key in ("a", "b"))
        assert [each["step"] for each in a] in (list(range(count)), list(range(count + 1)))
        assert len(b) == len(a)
