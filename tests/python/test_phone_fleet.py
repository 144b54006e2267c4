"""A phone of each SDK names `push@champion`, behind the example backend on three silos.

The apps are killed at seeded moments of their rounds (OML_SEED), and whenever a wake-up reaches its limit.
"""

import collections
import contextlib
import json
import os
import random
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import example_backend
import numpy as np
import pandas as pd
import pytest
from conformance.drivers import COMMANDS, Driver, command_of
from conformance.fleet import COLUMNS, rows, without
from federated_jobs import snapshot

import orleansml

SEED = os.environ.get("OML_SEED", "1")
CHAMPION = "push@champion"
KILLS_PER_JOB = 2

# As on iOS, the app is asked to stop shortly before it is killed.
EXPIRATION_SECONDS, WAKE_UP_SECONDS = 25, 30

STATISTICS = {"dataset": "push-synthetic", "columns": COLUMNS}
CONFIG = """
model: push
dataset: push-synthetic
input_features: [{name: hour, type: number}, {name: idle_days, type: number}, {name: kind, type: category}]
output_features: [{name: opened, type: binary}]
trainer: {epochs: 1, max_steps: 1}
"""


def examples(seed, flip=False):
    """Every fifth example has a missing value."""
    return [row if index % 5 else row | {"idle_days": None} for index, row in enumerate(rows(seed, flip=flip))]


PROBES = without("opened", examples(999)[:10])


def champion_of(silo):
    return silo.http("GET", "/api/v1/models/push")[1].get("aliases", {}).get("champion")


def served_by(silo, reference=CHAMPION):
    """Returns the probabilities of the positive class."""
    return orleansml.Client(silo.url, silo.key).predict(reference, pd.DataFrame(PROBES)).iloc[:, -1].tolist()


class Phone:
    def __init__(self, number, sdk, urls, folder):
        self.number, self.sdk = number, sdk
        self.driver = Driver(command_of(sdk))
        self.random = random.Random(f"{SEED} {sdk}")
        self.counts = collections.Counter()
        self.options = {
            "urls": self.random.sample(urls, len(urls)),
            "name": CHAMPION,
            "folder": folder / sdk,
            "headers": example_backend.sign_in(sdk),
            "heldOutExamples": examples(100 + number),
        }

    def call(self, command, **fields):
        return self.driver.call(command, device=self.sdk, **fields)

    def open(self, **options):
        self.options |= options
        self.call("open", **self.options)

    def wake_up(self, limit):
        """Returns the outcome, or None if the app was killed first."""
        killer = threading.Timer(limit, self.driver.kill)
        killer.start()
        try:
            return self.call("takePart", seconds=EXPIRATION_SECONDS)
        except BrokenPipeError:
            return None
        finally:
            killer.cancel()
            killer.join()
            self.open()

    def take_part(self, silo, job, stop):
        kills, finished = 0, 0
        while not stop.is_set() and not (state := snapshot(silo, job)).get("endedAt"):
            has_work = state.get("roundPhase") == "open" and state["round"] > finished
            is_doomed = has_work and kills < KILLS_PER_JOB and self.random.random() < 0.5
            outcome = self.wake_up(10 ** self.random.uniform(-1.5, 0.5) if is_doomed else WAKE_UP_SECONDS)
            self.counts["wake-ups"] += 1
            if outcome is None:
                kills += 1
                self.counts["kills" if is_doomed else "overruns"] += 1
            elif outcome.get("accepted"):
                finished = outcome["round"]
                self.counts[outcome["job"]] += 1
                self.check_during_job(silo)
            else:
                print(f"{time.strftime('%X')} {self.sdk}: {outcome.get('reason')} ({outcome.get('retryAfter')} s)")
                if not snapshot(silo, job).get("endedAt"):
                    stop.wait(max(outcome.get("retryAfter") or 0, 1))

    def check_during_job(self, silo):
        """The alias can move at any moment of a job, so the phone may have the version from before or after."""
        if before := champion_of(silo):
            self.call("refresh")
            version = self.call("status").get("version")
            assert version in (before, champion_of(silo)), self.sdk
            self.check(served_by(silo, f"push@{version}"))

    def check(self, expected):
        predictions = self.call("predict", examples=PROBES)
        predicted = np.ravel([row["opened_probability"] for row in predictions])
        assert predicted == pytest.approx(expected, abs=1e-5), self.sdk
        self.counts["comparisons"] += 1


@pytest.fixture
def fleet(tmp_path, database_port):
    program = example_backend.build(tmp_path / "backend")
    with contextlib.ExitStack() as stack:
        backends = [stack.enter_context(example_backend.start(program, database_port)) for _ in range(3)]
        urls = [url for _, url in backends]
        phones = [Phone(number, sdk, urls, tmp_path) for number, sdk in enumerate(COMMANDS)]
        for phone in phones:
            stack.callback(phone.driver.kill)
        yield backends[0][0], phones


def run_job(silo, phones, folder, name, flip=False, **sections):
    job = {
        "name": name,
        "model": {"start": CHAMPION, "register_as": "push"},
        "cohort": {"size": len(phones), "quorum": len(phones), "overprovision": 1, "deadline_seconds": 300},
        "work": {"epochs": 5, "batch": 20, "learning_rate": 0.1, "max_examples": 60},
        "evaluation": {"source": "devices", "every": 2},
        "stop": {"rounds": 2},
        "promotion": {"alias": "champion", "when": ["roc_auc_low > 0.6"]},
    }
    for phone in phones:
        phone.open(examples=examples(phone.number, flip))
    (folder / "job.yaml").write_text(json.dumps(job | sections))
    silo.oml("federated-job", "create", folder / "job.yaml")

    stop = threading.Event()
    with ThreadPoolExecutor(len(phones)) as pool:
        runs = [pool.submit(phone.take_part, silo, name, stop) for phone in phones]
        for run in runs:
            run.add_done_callback(lambda _: stop.set())
        try:
            for run in runs:
                run.result()
        finally:
            stop.set()

    ended = snapshot(silo, name)
    assert ended["phase"] == "succeeded"
    return int(ended["version"].split("@")[1])


def refresh_all(silo, phones, version):
    assert champion_of(silo) == version
    expected = served_by(silo)
    for phone in phones:
        phone.call("refresh")
        assert phone.call("status")["version"] == version, phone.sdk
        phone.check(expected)
    return expected


def test_phones_follow_promotions_and_a_rollback_but_not_a_rejected_version(fleet, tmp_path):
    silo, phones = fleet

    first = run_job(silo, phones, tmp_path, "first", statistics=STATISTICS, model={"config": CONFIG})
    original = refresh_all(silo, phones, first)

    second = run_job(silo, phones, tmp_path, "second")
    promoted = refresh_all(silo, phones, second)
    assert promoted != pytest.approx(original, abs=1e-3)

    evaluation = {"source": "devices", "every": 2, "compare_with": CHAMPION}
    promotion = {"alias": "champion", "when": ["accuracy_gain_low > 0"]}
    rejected = run_job(silo, phones, tmp_path, "flipped", flip=True, evaluation=evaluation, promotion=promotion)
    refresh_all(silo, phones, second)
    assert served_by(silo, f"push@{rejected}") != pytest.approx(promoted, abs=0.1)

    silo.oml("model", "alias", "push", "champion", first)
    assert refresh_all(silo, phones, first) == pytest.approx(original)

    silo.oml("model", "devices", "export", CHAMPION, tmp_path / "push.omld")
    for phone in phones:
        phone.open(folder=tmp_path / f"new-{phone.sdk}", bundledModel=tmp_path / "push.omld")
        phone.check(original)
        print(phone.sdk, dict(phone.counts))
    assert any(phone.counts["kills"] for phone in phones)
