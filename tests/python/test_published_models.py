"""What a device's token reaches of a model, over the raw protocol."""

import hashlib
import json
import secrets

import numpy as np
import pandas as pd
import pytest
from federated_jobs import enrolment_token, snapshot, submit
from script_tasks import until
from test_devices import run_together

import orleansml
from orleansml.device import Device

PROJECT, MODEL = "published", "published.push"
CHAMPION = f"{MODEL}@champion"
ROUTE, SETTING = f"/fl/v1/models/{CHAMPION}", f"/api/v1/models/{MODEL}/devices/champion"
ROWS = [{"hour": hour % 24, "opened": hour % 24 > 11} for hour in range(120)]
START, FEDERATED, CENTRAL, TREES = 1, 2, 3, 4


def register(silo, project=PROJECT, app="2"):
    body = {"secret": secrets.token_urlsafe(32), "labels": {"app": app}}
    return silo.http("POST", "/fl/v1/devices", body, key=enrolment_token(silo, project))[1]["token"]


def version_of(silo, token):
    status, found = silo.http("GET", ROUTE, key=token)
    return found.get("version") if status == 200 else status


def move(silo, version):
    """Moves the alias, and returns the outcomes for devices."""
    status, moved = silo.http("PUT", f"/api/v1/models/{MODEL}/aliases/champion", {"version": version})
    assert status == 200, moved
    return [effect["outcome"] for effect in moved.get("effects", []) if "devices that name" in json.dumps(effect)]


@pytest.fixture(scope="module")
def key(silo, tmp_path_factory):
    """Creates the four versions, and returns an operator's key."""
    folder, key = tmp_path_factory.mktemp("published"), silo.project_key(PROJECT, "operator")
    pd.DataFrame(ROWS).to_csv(folder / "rows.csv", index=False)
    silo.oml("dataset", "import", MODEL, folder / "rows.csv", key=key)

    def train(**settings):
        config = {
            "model": MODEL,
            "dataset": MODEL,
            "input_features": [{"name": "hour", "type": "number"}],
            "output_features": [{"name": "opened", "type": "binary"}],
        }
        (folder / "run.yaml").write_text(json.dumps(config | settings))
        silo.oml("train", folder / "run.yaml", "--follow", key=key)

    train(trainer={"epochs": 1})
    move(silo, START)
    phone = register(silo)
    assert version_of(silo, phone) == 404

    job, cohort = f"{PROJECT}.june", {"size": 1, "quorum": 1, "labels": {"app": ["2"]}}
    submit(silo, key, job, 1, 1, model={"start": CHAMPION, "register_as": MODEL}, cohort=cohort)
    during = silo.http("GET", ROUTE, key=phone)[1]
    assert (during["version"], during["job"]) == (START, job)
    assert version_of(silo, register(silo, app="1")) == 404

    device = Device(
        silo.url, job, folder / "phone", enrolment_token=enrolment_token(silo, PROJECT), labels={"app": "2"}
    )
    device.examples = ROWS
    run_together(lambda cancel: device.run(cancel=cancel))
    assert snapshot(silo, job)["phase"] == "succeeded"
    silo.oml("federated-job", "delete", job, "--purge", key=key)

    train(trainer={"epochs": 2})
    train(model_type="trees")
    return key


def test_a_job_publishes_only_its_own_versions_and_only_to_its_devices(silo, key):
    phone, old_app = register(silo), register(silo, app="1")

    assert move(silo, FEDERATED) == ["follows"]
    found = silo.http("GET", ROUTE, key=phone)[1]
    weights = f"{ROUTE}/files/{found['weights']['sha256']}"
    assert (found["version"], found.get("job")) == (FEDERATED, None)
    assert hashlib.sha256(silo.http("GET", weights, key=phone)[1]).hexdigest() == found["weights"]["sha256"]
    assert silo.http("GET", weights, key=old_app)[0] == 404
    assert silo.http("GET", f"/fl/v1/models/{MODEL}@{CENTRAL}", key=phone)[0] == 404

    assert (move(silo, CENTRAL), version_of(silo, phone)) == (["stays"], 404)
    assert (move(silo, START), version_of(silo, phone)) == (["follows"], START)
    assert silo.http("GET", weights, key=phone)[0] == 404


def test_a_published_alias_reaches_the_project_until_it_is_unpublished(silo, key):
    silo.project_key("unpublished")
    old_app, foreign = register(silo, app="1"), register(silo, "unpublished")
    move(silo, START)
    silo.oml("model", "devices", "publish", CHAMPION, key=key)

    assert move(silo, CENTRAL) == ["follows"]
    until(lambda: version_of(silo, old_app) == CENTRAL, "the packaged version")
    assert version_of(silo, foreign) == 404
    assert (move(silo, TREES), version_of(silo, old_app)) == (["stays"], None)
    assert silo.http("PUT", SETTING, {})[0] == 400

    silo.oml("model", "devices", "unpublish", CHAMPION, key=key)
    assert (move(silo, FEDERATED), version_of(silo, register(silo))) == ([], 404)


def test_a_canary_keeps_its_devices_and_ends_when_the_alias_moves(silo, key):
    phones = [register(silo) for _ in range(60)]

    def on_canary():
        return {phone for phone in phones if version_of(silo, phone) == FEDERATED}

    move(silo, START)
    assert silo.http("PUT", SETTING, {"canary": FEDERATED, "fraction": 25})[0] == 400
    silo.http("PUT", SETTING, {"canary": FEDERATED, "fraction": 0.25})
    few = on_canary()
    silo.http("PUT", SETTING, {"canary": FEDERATED, "fraction": 0.75})
    assert set() < few < on_canary() < set(phones)
    assert len(few) < len(phones) / 2
    deletion = silo.oml("model", "delete", f"{MODEL}@{FEDERATED}", "--dry-run", key=key, check=False)
    assert "staged rollout" in deletion.stdout + deletion.stderr

    move(silo, FEDERATED)
    move(silo, START)
    assert not on_canary()


def test_an_exported_version_from_central_training_predicts_as_the_cluster_does(silo, key, tmp_path):
    move(silo, CENTRAL)
    silo.http("PUT", SETTING, {})
    silo.oml("model", "devices", "export", CHAMPION, tmp_path / "push.omld", key=key)

    hours = [{"hour": hour} for hour in range(24)]
    device = Device(silo.url, CHAMPION, tmp_path / "phone", bundled_model=tmp_path / "push.omld")
    predicted = np.ravel([row["opened_probability"] for row in device.predict(hours)])
    served = orleansml.Client(silo.url, key).predict(f"{MODEL}@{CENTRAL}", pd.DataFrame(hours))
    assert predicted == pytest.approx(served.iloc[:, -1].tolist(), abs=1e-5)


@pytest.mark.usefixtures("key")
def test_idle_devices_wait_for_idle_seconds_with_jitter(silo):
    move(silo, FEDERATED)
    token = register(silo)

    waits = {silo.http("GET", ROUTE, key=token)[1]["retryAfterSeconds"] for _ in range(5)}

    # The tests' silo has an IdleSeconds of 1.
    assert len(waits) == 5 and min(waits) >= 0.5 and max(waits) <= 1.5
