"""An online run continues from the version that is served, and never replaces it with older weights."""

import json
import os
import secrets
import signal
import time

import numpy as np
import pandas as pd
import pytest
from script_tasks import until

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning", "ignore::orleansml.TrainingWarning")

EVERY = 20
PASSES = {"when": ["accuracy >= 0"]}
FAILS = {"when": ["accuracy > 1"]}


def parcels(limit):
    km = np.random.default_rng(0).permutation(400)
    return pd.DataFrame({"km": km, "kg": km * 7 % 20 + 0.5, "status": np.where(km > limit, "late", "early")})


OLD = parcels(250)
NEW = parcels(100)


class Parcels:
    """A model, its dataset, a topic and an online run, all with one name."""

    def __init__(self, silo):
        self.silo = silo
        self.name = f"online-{secrets.token_hex(4)}"
        outputs = [{"name": "status", "type": "category"}]
        self.config = {"model": self.name, "dataset": self.name, "input_features": "all", "output_features": outputs}
        self.call("PUT", "topics", body={})
        self.train(OLD)

    @property
    def client(self):
        return orleansml.Client(self.silo.url, self.silo.key)

    def call(self, method, kind, path="", body=None):
        status, response = self.silo.http(method, f"/api/v1/{kind}/{self.name}{path}", body)
        assert status < 300, response
        return response

    def train(self, rows, **keys):
        self.client.import_dataset(self.name, rows)
        return int(self.client.train(self.config | keys, progress=False).model.partition("@")[2])

    def start(self, **keys):
        online = {"start_from": f"{self.name}@latest", "online": {"topic": self.name, "version_every": EVERY}}
        body = {"runId": self.name, "config": json.dumps(self.config | online | keys)}
        status, run = self.silo.http("POST", "/api/v1/runs", body)
        assert status < 300, run

    def publish(self, rows):
        self.call("POST", "topics", "/events", {"events": [{"data": row} for row in rows[:EVERY].to_dict("records")]})

    def promote(self, version, resume=True):
        self.call("PUT", "models", "/aliases/champion", {"version": version, "resume": resume})

    def run(self):
        run = self.call("GET", "runs")
        assert run["phase"] != "failed", run["error"]
        return run

    def latest(self):
        return self.call("GET", "models")["latestVersion"]

    def served(self):
        return self.call("GET", "models")["aliases"].get("champion") or self.latest()

    def parent_of(self, version):
        """Waits for the run to register a version, and returns the one that it continues."""
        until(lambda: self.run().get("version") == f"{self.name}@{version}", f"version {version}")
        return int(self.call("GET", "models", f"/versions/{version}")["lineage"]["parent"].partition("@")[2])

    def learn(self, rows):
        version = self.latest() + 1
        self.publish(rows)
        return self.parent_of(version)

    def wait_for_pause(self, cause):
        until(lambda: cause in (self.run()["online"].get("pausedReason") or ""), f"a pause for {cause}")
        assert cause in self.run()["notes"][0]

    def predict(self, **inputs):
        version = self.client.get_model(f"{self.name}@{self.served()}")
        outputs = version.predict(pd.DataFrame([{"km": 170, "kg": 5.5} | inputs])).iloc[0]
        return next(value for value in outputs if isinstance(value, str))


@pytest.fixture
def model(silo):
    created = Parcels(silo)
    yield created
    created.call("POST", "runs", "/cancel")


@pytest.mark.parametrize("rules", [{}, {"promotion": PASSES}], ids=["latest", "champion"])
def test_the_run_follows_a_retraining_and_a_rollback_but_no_rejected_version(model, rules):
    model.start(**rules)
    assert model.learn(OLD) == 1

    model.train(NEW, promotion=FAILS)
    assert model.learn(OLD) == 1
    assert (model.served(), model.predict()) == (4, "early")

    model.train(NEW, **rules)
    assert model.learn(NEW) == 5
    assert (model.served(), model.predict()) == (6, "late")

    model.start(**rules)
    model.promote(2)
    assert model.learn(OLD) == 2
    assert (model.served(), model.predict()) == (7, "early")

    model.promote(2, resume=False)
    model.publish(OLD)
    model.wait_for_pause("suspended")
    assert (model.served(), model.latest()) == (2, 7)

    model.promote(2)
    assert model.parent_of(8) == 2
    assert model.run()["spec"]["eventsBefore"] == 4 * EVERY


def test_a_run_does_not_start_from_a_rejected_latest_version(model):
    model.promote(1)
    model.train(NEW, promotion=FAILS)
    model.publish(OLD)

    model.start()

    assert model.parent_of(3) == 1
    assert model.served() == 3


def test_a_challenger_without_rules_follows_the_champion_and_leaves_it_alone(model):
    model.promote(1)
    model.start(start_from=f"{model.name}@champion")
    assert model.learn(OLD) == 1

    model.train(NEW, promotion=PASSES)

    assert model.learn(NEW) == 3
    assert model.served() == 3


@pytest.mark.parametrize(("action", "parent"), [("promote", 3), ("rollBack", 1)])
def test_the_run_waits_for_a_canary_and_loses_no_event(model, action, parent):
    model.start()
    model.learn(OLD)
    model.promote(2)
    model.train(NEW)
    model.call("PUT", "models", "/serving", {"policy": {"traffic": {"canary": {"version": "3"}}}})

    model.publish(NEW)
    model.wait_for_pause("canary")
    assert (model.served(), model.latest()) == (2, 3)

    model.call("POST", "models", "/traffic/canary", {"action": action})
    assert model.parent_of(4) == parent
    assert model.served() == 4


def test_trees_and_unknown_classes_pause_the_run_until_a_rollback(model):
    model.start()
    model.learn(OLD)

    model.train(NEW, model_type="trees", trees={"num_iterations": 5})
    model.publish(OLD)
    model.wait_for_pause("trees")
    assert model.served() == 3

    model.promote(2)
    assert model.parent_of(4) == 1
    assert not model.run()["online"].get("pausedReason")

    model.promote(model.train(NEW.replace({"late": "delayed", "early": "punctual"})))
    model.publish(OLD)
    model.wait_for_pause("unknown class")

    model.promote(4)
    assert model.learn(OLD) == 4
    assert model.served() == 6


@pytest.mark.parametrize("network", [{}, {"combiner": {"type": "concat", "hidden": [8]}}], ids=["linear", "network"])
def test_the_run_takes_new_inputs_words_and_classes_once_the_events_have_them(model, network):
    model.start()
    model.learn(OLD)
    rows = NEW.assign(
        sky=np.where(NEW.km % 3 == 0, "storm", "clear"), remark=[f"left at door {km % 7}" for km in NEW.km]
    )
    rows.loc[rows.sky == "storm", "status"] = "lost"
    types = {"km": "number", "kg": "number", "sky": "category", "remark": "text"}
    inputs = [{"name": name, "type": kind} for name, kind in types.items()]

    model.promote(model.train(rows, input_features=inputs, **network))
    model.publish(NEW)
    model.wait_for_pause("'sky'")
    assert model.latest() == 3

    assert model.learn(rows) == 3
    assert model.served() == 4
    assert model.predict(sky="storm", remark="left at door 1") == "lost"
    assert model.run()["online"]["skippedEvents"] == EVERY


def test_a_run_that_gave_up_its_slot_takes_it_again_only_for_new_events(start_silo):
    model = Parcels(start_silo({"Silo:Slots": "cpu:0"}))
    model.start()
    model.learn(OLD)

    # The pauses exceed the 5 s for which a run that yielded lets others go first.
    for _ in range(2):
        model.client.train(model.config | {"model": f"{model.name}-other"}, progress=False)
        time.sleep(6)
    run = model.run()
    assert (run["phase"], len(run["attempts"])) == ("queued", 1)
    assert "new events" in run["waitingReason"]

    model.learn(OLD)
    assert len(model.run()["attempts"]) == 2


def test_a_resumed_run_skips_its_backlog_and_keeps_the_retrained_version_after_a_kill(start_silo):
    silo = start_silo({"Silo:Slots": "cpu:0"})
    model = Parcels(silo)
    model.start(checkpoints={"every_steps": EVERY})
    model.learn(OLD)
    model.call("POST", "runs", "/cancel")
    until(lambda: model.run()["phase"] == "cancelled", "the cancellation")

    model.publish(OLD)
    model.train(NEW)
    model.call("POST", "runs", "/resume")
    assert model.learn(NEW) == 3
    assert model.run()["online"]["skippedEvents"] == EVERY

    os.kill(silo.process_id, signal.SIGKILL)
    silo.stop()
    model.silo = start_silo(data=silo.data, key=silo.key)
    assert model.learn(NEW) == 3
    assert (model.served(), model.predict()) == (5, "late")
