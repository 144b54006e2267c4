"""Statistics and evaluations on devices, compared with the pooled rows in pandas and scikit-learn."""

import json
import os
import subprocess
import sys
import urllib.error
import urllib.request

import javascript_devices
import numpy as np
import pandas as pd
import pytest
import torch
import yaml
from federated_jobs import enrolment_token, snapshot, submit
from silos import ROOT, SETTINGS
from sklearn import metrics
from test_devices import run_together
from test_federated_lora import DOTNET_APP

import orleansml
from orleansml.device import Device

APPS = ["dotnet", "node", "python"]


def customers(count, seed):
    random = np.random.default_rng(seed)
    age, minutes = random.integers(18, 80, count), random.gamma(2, 300 + 60 * seed % 200, count).round(1)
    plan = random.choice(["free", "plus", "pro"], count, p=[0.6, 0.3, 0.1])
    risk = (45 - age) / 15 + (600 - minutes) / 400 + (plan == "free") - 1
    return pd.DataFrame({"age": age, "minutes": minutes, "plan": plan, "churned": random.logistic(risk) > 0})


def run_apps(url, job, token, training, held_out, folder):
    """Runs the guides' three apps until the job ends. Device i has the i-th list of each kind of examples."""
    node = folder / "node"
    if not node.exists():
        javascript_devices.link(node)
    commands = {
        "dotnet": ["dotnet", DOTNET_APP],
        "node": ["node", "device.mjs"],
        "python": [sys.executable, ROOT / "examples/federated-python/device.py"],
    }

    processes = []
    for index in range(len(training)):
        app = APPS[index % len(APPS)]
        files = [folder / f"{job}-{index}-{kind}.json" for kind in ("training", "held-out")]
        for file, examples in zip(files, (training[index], held_out[index]), strict=True):
            file.write_text(json.dumps(examples))
        command = [*commands[app], url, job, files[0], folder / f"{index}-store", files[1]]
        processes.append(subprocess.Popen(command, cwd=node, env=os.environ | {"OML_ENROLMENT_TOKEN": token}))

    try:
        assert [process.wait(300) for process in processes] == [0] * len(training)
    finally:
        for process in processes:
            process.kill()


def create(silo, key, job, folder):
    (folder / "job.yaml").write_text(json.dumps(job))
    silo.oml("federated-job", "create", folder / "job.yaml", key=key)


@pytest.mark.parametrize("three_silos", [SETTINGS], indirect=True)
def test_a_secure_job_without_central_rows_goes_from_statistics_to_a_promoted_version(three_silos, tmp_path):
    silo, url = three_silos[0], ",".join(each.url for each in three_silos)
    key, token = silo.project_key("telco", "operator"), enrolment_token(silo, "telco")
    text = (ROOT / "examples/federated/churn-without-data.yaml").read_text()
    job = yaml.safe_load(text.replace(": churn\n", ": telco.churn\n").replace(": churn-", ": telco.churn-"))
    create(silo, key, job | {"cohort": {"size": 5, "quorum": 5, "overprovision": 1}}, tmp_path)

    training = [customers(250 + 50 * index, seed=index) for index in range(5)]
    held_out = [customers(300 + 20 * index, seed=10 + index) for index in range(5)]
    for part in training:
        part.loc[1, "plan"], part.loc[2, "minutes"] = "legacy", 5000
    records = [[part.to_dict("records") for part in parts] for parts in (training, held_out)]
    run_apps(url, job["name"], token, *records, tmp_path)

    done, pooled = snapshot(silo, job["name"]), pd.concat(training)
    age, minutes, plan, churned = done["statistics"]["columns"]
    assert (done["phase"], done["statistics"]["examples"]) == ("succeeded", len(pooled))
    assert plan["counts"] == [sum(pooled.plan == value) for value in ("free", "plus", "pro")]
    assert churned["counts"] == [sum(~pooled.churned), sum(pooled.churned)]
    edges = [each["min"] for each in age["histogram"]] + [100]
    assert len(edges) > 20
    assert [each["count"] for each in age["histogram"]] == np.histogram(pooled.age, edges)[0].tolist()
    assert plan["other"] == 5
    assert (age["mean"], age["standardDeviation"]) == pytest.approx((pooled.age.mean(), pooled.age.std(ddof=0)), 1e-4)
    assert minutes["quantiles"]["p50"] == pytest.approx(pooled.minutes.median(), abs=30)
    assert "5 values of 'plan' are not among its listed values." in done["notes"]

    test, scores = pd.concat(held_out), done["evaluation"]
    served = orleansml.Client(silo.url, key).predict("telco.churn@champion", test.drop(columns="churned"))
    probabilities = served.iloc[:, -1].to_numpy()
    print("ROC AUC:", scores["metrics"]["roc_auc"], metrics.roc_auc_score(test.churned, probabilities))
    assert scores["metrics"]["f1"] == pytest.approx(metrics.f1_score(test.churned, probabilities > 0.5), abs=1e-4)
    assert scores["metrics"]["roc_auc"] == pytest.approx(metrics.roc_auc_score(test.churned, probabilities), abs=0.005)
    assert scores["metrics"]["log_loss"] == pytest.approx(metrics.log_loss(test.churned, probabilities), abs=1e-4)

    shown = silo.oml("federated-job", "show", job["name"], key=key).stdout
    assert f"statistics of {len(pooled):,} examples" in shown
    assert "roc_auc" in shown


def linear(client, name, weights):
    module = torch.nn.Linear(2, 1, bias=False).eval()
    module.weight.data = torch.tensor([weights])
    client.deploy(module, name, {"input": torch.zeros(2, 2)})


@pytest.fixture(scope="module")
def fares(silo):
    key = silo.project_key("fares", "operator")
    client = orleansml.Client(silo.url, key)
    linear(client, "fares.zero", [0.0, 0.0])
    linear(client, "fares.good", [3.0, 10.0])
    return client, key, enrolment_token(silo, "fares")


def model(start, job):
    return {"start": start, "register_as": job, "output_features": [{"name": "y", "type": "number"}]}


def test_three_sdks_compare_two_versions_without_training(silo, fares, tmp_path):
    _, key, token = fares
    random = np.random.default_rng(0)
    x = random.uniform(-1, 1, (3, 50))
    y = 3 * x + 10 + random.normal(size=x.shape)
    rows = [[{"input": [a, 1], "y": b} for a, b in zip(*each, strict=True)] for each in zip(x.tolist(), y.tolist())]
    evaluation = {"source": "devices", "compare_with": "fares.zero", "target_min": 0, "target_max": 20}
    submit(silo, key, "fares.compare", 3, 0, model=model("fares.good", "fares.good"), evaluation=evaluation)

    run_apps(silo.url, "fares.compare", token, rows, rows, tmp_path)

    scores, truth, predicted = snapshot(silo, "fares.compare")["evaluation"], y.ravel(), 3 * x.ravel() + 10
    mae = metrics.mean_absolute_error(truth, predicted)
    expected = {"mae": mae, "mae_gain": truth.mean() - mae, "r2": metrics.r2_score(truth, predicted)}
    assert {name: scores["metrics"][name] for name in expected} == pytest.approx(expected, abs=1e-3)
    assert scores["confidenceIntervals"]["mae_gain"]["low"] > 0


class Site:
    """A Flower client that adds a fixed step to every weight."""

    def __init__(self, step, trained, evaluated, scores, loss=1.0):
        self.step, self.trained, self.evaluation = step, trained, (loss, evaluated, scores)

    def get_parameters(self, config):
        return [np.zeros((1, 2), "f")]

    def fit(self, arrays, config):
        return [arrays[0] + self.step], self.trained, {}

    def evaluate(self, arrays, config):
        return self.evaluation


def test_metrics_are_weighted_like_flowers_and_never_cost_a_site_its_update(silo, fares, tmp_path):
    client, key, token = fares
    sites = [
        Site(1, 190_000, 10, {"accuracy": 0.9, "auc": 0.8}, loss=4e10),
        Site(4, 5_000, 990, {"accuracy": 0.1, "auc": float("nan")}, loss=2e10),
    ]
    sent = []

    def transport(method, url, headers, body):
        sent.append(method)
        request = urllib.request.Request(url.replace("http://backend", silo.url), body or None, headers, method=method)
        try:
            response = urllib.request.urlopen(request)
        except urllib.error.HTTPError as error:
            response = error
        with response:
            return response.status, response.headers, response.read()

    job = "fares.sites"
    submit(silo, key, job, 2, 1, model=model("fares.zero", job), evaluation={"devices_every": 1})
    options = {"enrolment_token": token, "transport": transport}
    devices = [Device("http://backend", job, tmp_path / str(id(site)), training=site, **options) for site in sites]
    run_together(*(device.run for device in devices))

    done = snapshot(silo, job)
    expected = {"accuracy": 0.108, "auc": 0.8, "loss": 2.02e10}
    assert {name: done["lastRound"]["result"]["deviceMetrics"][name] for name in expected} == pytest.approx(expected)
    assert "1 of 2 devices have more than 10,000 examples" in " ".join(done["notes"])
    assert "The mean of 'auc' leaves out 1 of 2 devices" in " ".join(done["notes"])

    module = torch.nn.Linear(2, 1, bias=False)
    client.load_weights(f"{job}@1", module)
    assert module.weight.tolist() == [pytest.approx([2, 2])]
    assert sent.count("PUT") == 2
