"""Phones on a real silo, which predict whether a push notification is opened."""

import json
import secrets
import time
from functools import partial

import numpy as np
import pandas as pd
from federated_jobs import snapshot
from script_tasks import until

import orleansml

from .network import Request, forward
from .phones import Phone

KINDS = {"news": 0, "offer": -1.5, "friend": 1.5}
COLUMNS = [
    {"name": "hour", "min": 0, "max": 24},
    {"name": "idle_days", "min": 0, "max": 60},
    {"name": "kind", "values": list(KINDS)},
    {"name": "opened", "values": ["false", "true"]},
]
WORK = {"epochs": 5, "batch": 20, "learning_rate": 0.1, "max_examples": 400}


def rows(seed, count=60, flip=False):
    random, examples = np.random.default_rng(seed), []
    for _ in range(count):
        hour = float(random.integers(0, 24))
        days = round(float(random.exponential(8)), 1)
        kind = str(random.choice(list(KINDS)))
        logit = 0.25 * (hour - 12) - 0.2 * (days - 8) + KINDS[kind]
        opened = bool(random.random() < 1 / (1 + np.exp(-logit)))
        examples.append({"hour": hour, "idle_days": days, "kind": kind, "opened": opened != flip})
    return examples


def without(column, examples):
    return [{name: value for name, value in row.items() if name != column} for row in examples]


def probabilities(phone, examples):
    return phone.predict(examples, "opened_probability")


def accuracy(phone, flip=False):
    test = rows(999, 500, flip)
    return np.mean((probabilities(phone, test) > 0.5) == [row["opened"] for row in test])


def contribute(phone):
    """Wakes a phone until its update is accepted, and returns that outcome."""
    deadline = time.monotonic() + 120
    while not (outcome := phone.take_part())["accepted"]:
        assert time.monotonic() < deadline and not outcome["ended"], outcome
        time.sleep(0.2)
    return outcome


def version_of(fleet, model, alias):
    return fleet.api("GET", f"models/{model}")["aliases"][alias]


def follow(phone, version):
    until(lambda: phone.refresh() == version, f"version {version}")


def assert_predicts_as_served(fleet, phone, reference, examples=None):
    examples = without("opened", examples or rows(999, 20))
    table = pd.DataFrame(examples, columns=["hour", "idle_days", "kind"])
    served = orleansml.Client(fleet.silo.url, fleet.silo.key).predict(reference, table)
    np.testing.assert_allclose(probabilities(phone, examples), served.iloc[:, -1], atol=1e-4)


class Fleet:
    """One scenario's phones and jobs. A label keeps other scenarios' devices out. `name` is also its first job's name."""

    def __init__(self, silo, backend, network, driver_of, folder):
        self.name = f"kit-{secrets.token_hex(4)}"
        self.silo = silo
        self.backend = backend
        self.network = network
        self.driver_of = driver_of
        self.folder = folder
        self.jobs = []

    def api(self, method, path, body=None):
        status, response = self.silo.http(method, f"/api/v1/{path}", body)
        assert status < 300, response
        return response

    def phone(self, examples, name=None, labels=None, process=0, **options):
        identity = secrets.token_hex(8)
        if self.backend:
            options["headers"] = {"Phone-Id": identity}
        else:
            options["enrolmentToken"] = self.api("POST", "federated/enrolments", {})["token"]

        options |= {"name": name or self.name, "examples": examples, "labels": {"fleet": self.name} | (labels or {})}
        gateway = partial(forward, self.backend or self.silo.url)
        phone = Phone(self.driver_of(process), self.network, gateway, self.folder / identity, **options)
        phone.number = phone.call("enrol")
        return phone

    def forget(self, phone):
        """Forgets a phone without its app's knowledge."""
        if self.backend:
            assert forward(self.backend, Request("DELETE", "/me", phone.options["headers"], b"")).status == 200
        else:
            self.api("POST", f"federated/devices/{phone.number}/forget", {})

    def submit(self, size, rounds=1, cohort=None, labels=None, **sections):
        """Starts a job whose rounds need `size` updates, waits for its first round, and returns its name."""
        name = f"{self.name}-{len(self.jobs)}" if self.jobs else self.name
        selection = {
            "size": size,
            "quorum": size,
            "overprovision": 1,
            "labels": {"fleet": [self.name]} | (labels or {}),
        }
        job = {"name": name, "cohort": selection | (cohort or {}), "secure": {"enabled": False}}
        if "model" in sections:
            job |= {"work": WORK, "stop": {"rounds": rounds}}

        self.api("POST", "federated/jobs", job | sections)
        self.jobs.append(name)
        until(lambda: self.job().get("roundDeadline"), "the first round")
        return name

    def submit_without_data(self, size, rounds, columns=COLUMNS):
        """Starts a job that goes from statistics to the model `name@champion`."""
        inputs = [{"name": each["name"], "type": "number" if "min" in each else "category"} for each in columns[:-1]]
        config = {"model": self.name, "dataset": self.name, "trainer": {"epochs": 1, "max_steps": 1}}
        config |= {"input_features": inputs, "output_features": [{"name": "opened", "type": "binary"}]}
        self.submit(
            size,
            rounds,
            statistics={"dataset": self.name, "columns": columns},
            model={"config": json.dumps(config)},
            evaluation={"source": "devices", "every": rounds},
            promotion={"alias": "champion", "when": ["roc_auc > 0.6"]},
        )

    def job(self):
        return snapshot(self.silo, self.jobs[-1])

    def finish(self, phones=()):
        """Wakes the phones in turn until the latest job has succeeded, and returns it."""
        deadline = time.monotonic() + 300
        while (job := self.job())["phase"] != "succeeded":
            outcomes = [phone.take_part() for phone in phones if job.get("roundDeadline")]
            assert time.monotonic() < deadline, (outcomes, job)
            time.sleep(0.3)
        return job

    def cancel_jobs(self):
        for job in self.jobs:
            self.silo.http("POST", f"/api/v1/federated/jobs/{job}/cancel")
