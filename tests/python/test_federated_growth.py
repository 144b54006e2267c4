"""A model that gets a new feature and a new category while old apps remain."""

import json
import time
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pandas as pd
import pytest
from federated_jobs import enrolment_token, snapshot

import orleansml
from orleansml.device import Device

X = {"name": "x", "type": "number", "min": -4, "max": 4}
Z = {"name": "z", "type": "number", "min": -4, "max": 4}
PUSH = {"name": "push", "type": "binary"}
OUTPUTS = [{"name": "opened", "type": "binary"}]
NEW = ["z", "push"]
DEVICES = 6


def kinds(*values):
    return {"name": "kind", "type": "category", "values": values}


def habits(seed, count=200):
    random = np.random.default_rng(seed)
    rows = pd.DataFrame({"x": random.normal(size=count), "z": random.normal(size=count)})
    rows = rows.assign(kind=random.choice(["news", "offer", "video", "poll"], count), push=random.random(count) < 0.5)
    logits = rows.x + 3 * rows.z + 2 * (rows.push - 0.5) + 2 * (rows.kind == "video")
    return rows.assign(opened=random.logistic(logits) > 0)


class Fleet:
    """Python devices that follow a model's champion, in a project of their own."""

    def __init__(self, silo, folder, project):
        self.silo, self.folder, self.project = silo, folder, project
        self.model = f"{project}.feed"
        self.key = silo.project_key(project, "operator")
        self.token = enrolment_token(silo, project)

    def create(self, month, model, rule, check=True, **sections):
        job = {
            "name": f"{self.project}.{month}",
            "model": {"register_as": self.model, "output_features": OUTPUTS} | model,
            "cohort": {"size": DEVICES, "quorum": DEVICES, "overprovision": 1},
            "evaluation": {"source": "devices", "every": 10},
            "stop": {"rounds": 3},
            "promotion": {"when": [rule]},
        }
        (self.folder / "job.json").write_text(json.dumps(job | sections))
        return self.silo.oml("federated-job", "create", self.folder / "job.json", key=self.key, check=check)

    def run(self, month, old_apps):
        """Returns the ended job, and an old app."""
        name = f"{self.project}.{month}"
        devices = [
            Device(self.silo.url, name, self.folder / f"{i}", enrolment_token=self.token) for i in range(DEVICES)
        ]
        for index, device in enumerate(devices):
            rows = habits(index).drop(columns=NEW if index < old_apps else []).to_dict("records")
            device.examples, device.held_out_examples = rows[:150], rows[150:]

        def take_part(device):
            while not device.take_part().ended:
                time.sleep(0.1)

        with ThreadPoolExecutor(DEVICES) as pool:
            list(pool.map(take_part, devices))
        return snapshot(self.silo, name)

    def loss(self, version, rows):
        client = orleansml.Client(self.silo.url, self.silo.key)
        predicted = client.predict(f"{self.model}@{version}", rows.drop(columns="opened")).probability_True
        return -np.mean(np.log(np.where(rows.opened, predicted, 1 - predicted)))


def test_a_champion_grows_and_is_compared_with_and_without_its_new_columns(silo, tmp_path):
    fleet = Fleet(silo, tmp_path, "growth")
    rule = "log_loss < champion.log_loss"
    fleet.create("may", {"input_features": [X, kinds("news", "offer")]}, rule)
    assert fleet.run("may", old_apps=DEVICES)["promotion"]["promoted"]

    grown = {"input_features": [Z, kinds("news", "offer", "video"), PUSH]}
    assert "Add 'model.start" in fleet.create("unrelated", grown, rule, check=False).stderr
    fleet.create("june", grown | {"start": f"{fleet.model}@champion"}, rule)
    job = fleet.run("june", old_apps=2)

    held_out = pd.concat(habits(index).drop(columns=NEW if index < 2 else [])[150:] for index in range(DEVICES))
    lacking = held_out.drop(columns=NEW)
    metrics = job["evaluation"]["metrics"]
    assert job["promotion"]["promoted"], job["promotion"]["reason"]
    assert job["lastRound"]["result"]["compared"]["metrics"]["log_loss"] == pytest.approx(fleet.loss(1, lacking), 1e-3)
    assert metrics["log_loss"] == pytest.approx(fleet.loss("champion", held_out), 1e-3)
    assert metrics["log_loss_without_new"] == pytest.approx(fleet.loss("champion", lacking), 1e-3)

    unseen = habits(99, 2000)
    assert fleet.loss(2, unseen) < 0.7 * fleet.loss(1, unseen.drop(columns=NEW))
    assert fleet.loss(2, unseen.drop(columns=NEW)) < 1.01 * fleet.loss(1, unseen.drop(columns=NEW))

    old_app = Device(silo.url, f"{fleet.model}@champion", tmp_path / "0", enrolment_token=fleet.token)
    old_app.refresh()
    video, poll = old_app.predict([{"x": 0, "kind": "video"}, {"x": 0, "kind": "poll"}])
    assert video["opened_probability"] > poll["opened_probability"] + 0.05


def test_a_network_grows_and_a_central_dataset_scores_it_without_its_new_column(silo, tmp_path):
    fleet = Fleet(silo, tmp_path, "layers")
    rows = habits(99, 1000)
    orleansml.Client(silo.url, fleet.key).import_dataset("layers.rows", rows, validation=0, test=0)
    central = {"evaluation": {"dataset": "layers.rows", "split": "train"}}
    fleet.create("may", {"input_features": [X], "hidden": [4]}, "train.log_loss < 1", **central)
    fleet.run("may", old_apps=DEVICES)

    fleet.create("june", {"input_features": [X, Z], "start": fleet.model}, "train.log_loss < 1", **central)
    result = fleet.run("june", old_apps=2)["lastRound"]["result"]

    metrics, rows = result["evaluations"][0]["metrics"], rows[["x", "z", "opened"]]
    assert result["startMetrics"]["log_loss"] == pytest.approx(fleet.loss(1, rows.drop(columns="z")), 1e-4)
    assert metrics["log_loss"] == pytest.approx(fleet.loss(2, rows), 1e-4)
    assert metrics["log_loss"] < metrics["log_loss_without_new"]
    assert metrics["log_loss_without_new"] == pytest.approx(fleet.loss(2, rows.drop(columns="z")), 1e-4)
