"""A federated job follows drift, and says when its model is useless."""

import json

import numpy as np
import pandas as pd
import pytest
from federated_jobs import enrolment_token, snapshot, submit
from script_tasks import until

import orleansml
from orleansml.device import Device

PHONES = 4
MODEL = "feeds.feed"
CHAMPION = f"{MODEL}@champion"
OLD, NEW, BAD = (0, 4), (4, 0), (2, 3)
WORK = {"epochs": 15, "learning_rate": 0.5}
FEATURES = {
    "input_features": [
        {"name": "x", "type": "number"},
        {"name": "z", "type": "number"},
        {"name": "kind", "type": "category"},
    ],
    "output_features": [{"name": "opened", "type": "binary"}],
}


def rows(seed, a, b, count=200):
    random = np.random.default_rng(seed)
    x, z, kind = random.normal(size=count), random.normal(size=count), random.choice(["news", "offer"], count)
    opened = random.random(count) < 1 / (1 + np.exp(-a * x - b * z))
    return pd.DataFrame({"x": x, "z": z, "kind": kind, "opened": opened})


@pytest.fixture(scope="module")
def feeds(silo):
    key = silo.project_key("feeds", "operator")
    client = orleansml.Client(silo.url, key)
    client.import_dataset(MODEL, rows(1, *OLD, 1000))
    client.train(model=MODEL, dataset=MODEL, **FEATURES)
    client.set_alias(f"{MODEL}@1")
    return client, key, enrolment_token(silo, "feeds")


def play(silo, job, phones, rounds, trained, held_out):
    for index, phone in enumerate(phones):
        phone.examples, phone.held_out_examples = rows(10 + index, *trained), rows(20 + index, *held_out)

    last = snapshot(silo, job).get("lastRound", {}).get("round", 0) + rounds
    for _ in range(rounds):
        for phone in phones:
            until(lambda phone=phone: phone.take_part().accepted, "a task")
    until(lambda: snapshot(silo, job).get("lastRound", {}).get("round") == last, "the round's result")
    return snapshot(silo, job)


def test_a_job_on_a_central_dataset_says_that_its_model_is_useless(silo, feeds, tmp_path):
    _, key, token = feeds
    job, model = "feeds.useless", {"start": f"{MODEL}@1", "register_as": "feeds.useless"}
    submit(silo, key, job, 1, 1, model=model, work=WORK, evaluation={"dataset": MODEL})

    done = play(silo, job, [Device(silo.url, job, tmp_path, enrolment_token=token)], 1, NEW, NEW)

    baseline = done["lastRound"]["result"]["evaluations"][0]["baseline"]
    assert baseline["log_loss"] == pytest.approx(np.log(2), abs=0.02)
    shown = silo.oml("federated-job", "show", job, key=key).stderr
    assert "no better than a constant" in shown
    assert "no better than the job's start" in shown


def test_a_job_without_a_model_promotes_its_first_version(silo, feeds, tmp_path):
    client, key, token = feeds
    job = "feeds.first"
    config = {"model": job, "dataset": MODEL, "trainer": {"epochs": 1, "max_steps": 1}} | FEATURES
    sections = {
        "model": {"config": json.dumps(config)},
        "evaluation": {"source": "devices", "compare_with": f"{job}@champion"},
        "promotion": {"when": ["accuracy_gain_low > 0"]},
    }
    submit(silo, key, job, 1, 1, work=WORK, **sections)

    done = play(silo, job, [Device(silo.url, job, tmp_path, enrolment_token=token)], 2, NEW, NEW)

    assert client.get_aliases(job) == {"champion": 2}, done["promotion"]


@pytest.mark.filterwarnings("ignore:federated job")
def test_a_long_job_follows_drift_and_keeps_a_better_champion(silo, feeds, tmp_path):
    client, key, token = feeds
    job = "feeds.long"
    sections = {
        "model": {"start": CHAMPION, "register_every": 1},
        "work": WORK,
        "evaluation": {"source": "devices", "every": 1, "compare_with": CHAMPION},
        "promotion": {"when": ["accuracy_gain_low > 0"]},
    }
    submit(silo, key, job, PHONES, 10_000, **sections)
    phones = [Device(silo.url, CHAMPION, tmp_path / str(index), enrolment_token=token) for index in range(PHONES)]

    def accuracy_after(trained, held_out):
        """Plays two training rounds with their evaluations, and scores the version that a phone then has."""
        state = play(silo, job, phones, 4, trained, held_out)
        phones[0].refresh()
        test = rows(99, *held_out, 2000)
        predicted = [each["opened"] for each in phones[0].predict(test.drop(columns="opened"))]
        accuracy = np.mean(predicted == test.opened)
        print(trained, held_out, accuracy, state["promotion"]["reason"], state.get("notes"))
        return accuracy

    assert accuracy_after(NEW, NEW) > 0.85
    good = client.get_aliases(MODEL)["champion"]
    assert accuracy_after(BAD, NEW) > 0.85

    client.set_alias(snapshot(silo, job)["version"])
    client.set_alias(f"{MODEL}@{good}", resume=True)
    assert accuracy_after(BAD, NEW) > 0.85
    assert accuracy_after(NEW, NEW) > 0.85
    assert accuracy_after(OLD, OLD) > 0.85
    silo.oml("federated-job", "cancel", job, key=key)
