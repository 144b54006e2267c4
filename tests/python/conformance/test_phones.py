"""The life of an app's model on the shared silo, directly and behind a backend."""

import json
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial

import numpy as np
import onnx
import pandas as pd
import pytest
from script_tasks import until

import orleansml

from .drivers import COMMANDS, SdkError
from .fleet import COLUMNS, Fleet, accuracy, assert_predicts_as_served, contribute, follow, rows, version_of, without
from .network import Response, offline
from .test_interruptions import WAKE_UP

SUSPENSION_SECONDS = 30


@pytest.fixture(params=["direct", "backend"])
def fleet(request, sdk, silo, network, drivers, tmp_path):
    backend = request.getfixturevalue("backend") if request.param == "backend" else None
    created = Fleet(silo, backend, network, partial(drivers, sdk), tmp_path)
    yield created
    created.cancel_jobs()


@pytest.fixture(scope="module")
def push(silo, network, drivers, tmp_path_factory):
    """A model whose champion six phones have trained."""
    fleet = Fleet(silo, None, network, partial(drivers, next(iter(COMMANDS))), tmp_path_factory.mktemp("push"))
    phones = [fleet.phone(rows(n), heldOutExamples=rows(100 + n)) for n in range(6)]
    fleet.submit_without_data(6, rounds=2)
    fleet.finish(phones)
    return fleet.name


@pytest.fixture
def start(fleet, push):
    return {"start": f"{push}@champion", "register_as": fleet.name}


@pytest.fixture
def alias(fleet, push):
    """An alias of the scenario's own, which starts at the champion."""
    move_alias(fleet, push, version_of(fleet, push, "champion"))
    return f"{push}@{fleet.name}"


def move_alias(fleet, model, version):
    fleet.api("PUT", f"models/{model}/aliases/{fleet.name}", {"version": version})


def test_phones_ignore_a_rejected_version_and_follow_a_promotion_and_its_rollback(fleet, push, alias):
    champion = version_of(fleet, push, "champion")
    flipped = [fleet.phone(rows(n, flip=True), alias, heldOutExamples=rows(100 + n)) for n in range(3)]
    bystander = fleet.phone(rows(3), alias)
    fleet.submit(
        3,
        rounds=2,
        model={"start": alias, "register_as": push},
        evaluation={"source": "devices", "every": 2, "compare_with": alias},
        promotion={"alias": fleet.name, "when": ["accuracy_gain_low > 0"]},
    )
    follow(bystander, champion)
    before = accuracy(bystander)

    rejected = int(fleet.finish(flipped)["version"].split("@")[1])

    for phone in (bystander, flipped[0]):
        phone.take_part()
        assert accuracy(phone.restart()) == before > 0.75

    for version in (rejected, champion):
        move_alias(fleet, push, version)
        follow(bystander, version)
        assert_predicts_as_served(fleet, bystander, f"{push}@{version}")
        assert (accuracy(bystander) < 0.5) == (version == rejected)

    file = fleet.folder / "push.omld"
    file.write_bytes(fleet.api("GET", f"models/{push}/devices/{fleet.name}/file"))
    assert accuracy(fleet.phone([], alias, bundledModel=file)) == before


def test_the_first_phones_of_a_new_app_version_join_the_open_round(fleet, start):
    fleet.submit(3, model=start, cohort={"deadline_seconds": 40}, labels={"app": ["2"]})

    for n, platform in enumerate(["ios", "ios", "android"]):
        assert contribute(fleet.phone(rows(n), labels={"app": "2", "platform": platform}))["round"] == 1


def test_a_pause_and_a_block_outlive_forgetting(fleet, start):
    phone, *others = (fleet.phone(rows(n)) for n in range(18))
    privacy = {"type": "central", "mechanism": "ftrl", "epsilon": 8, "clip": 0.5}
    fleet.submit(3, rounds=6, model=start, cohort={"sit_out_rounds": 5}, privacy=privacy)
    contribute(phone)
    assert [contribute(others.pop())["round"] for _ in range(3)] == [1, 1, 2]

    fleet.forget(phone)
    until(lambda: phone.take_part()["forgotten"], "the outcome")
    assert phone.stored_bytes() < 1000
    with pytest.raises(SdkError, match="forgotten"):
        phone.restart().refresh()

    assert phone.call("enrolAgain") == phone.number
    for _ in range(2):
        outcome = phone.take_part()
        assert not outcome["accepted"] and not outcome["forgotten"]
        assert contribute(others.pop())["round"] == 2

    blocked = others.pop()
    fleet.api("POST", f"federated/devices/{blocked.number}/block", {})
    fleet.forget(blocked)
    with suppress(SdkError):
        blocked.call("enrolAgain")
    assert contribute(others.pop())["round"] == 3
    assert not blocked.take_part()["accepted"]

    leaving = others.pop()
    leaving.call("forget")
    assert leaving.take_part()["forgotten"]
    leaving.call("enrolAgain")
    assert contribute(leaving)["round"] == 3


def test_missing_values_and_a_target_in_words_reach_a_model(fleet):
    def gapped(seed):
        return [row | {"idle_days": None} if index % 5 == 0 else row for index, row in enumerate(rows(seed))]

    name = f"{fleet.name}@champion"
    phones = [fleet.phone(gapped(n), name, heldOutExamples=gapped(100 + n)) for n in range(3)]
    fleet.submit_without_data(3, 1, [*COLUMNS[:-1], {"name": "opened", "values": ["no", "yes"]}])
    for phone in phones:
        contribute(phone)

    old_app = phones[0].restart(examples=without("idle_days", rows(0)))
    assert contribute(old_app)["skipped"] == contribute(phones[1])["skipped"] == 0
    job = fleet.finish(phones)

    assert job["statistics"]["examples"] == 180
    follow(old_app, version_of(fleet, fleet.name, "champion"))
    assert_predicts_as_served(fleet, old_app, name, gapped(9))
    assert_predicts_as_served(fleet, old_app, name, without("idle_days", rows(9)))


@pytest.fixture(scope="module")
def complete(silo):
    """A version whose training rows had every input, so that it needs them all."""
    client = orleansml.Client(silo.url, silo.key)
    client.import_dataset("kit-complete", pd.DataFrame(rows(0, 300)))
    inputs = [{"name": each["name"], "type": "number" if "min" in each else "category"} for each in COLUMNS[:-1]]
    features = {"input_features": inputs, "output_features": [{"name": "opened", "type": "binary"}]}
    return client.train({"model": "kit-complete", "dataset": "kit-complete"} | features, progress=False).model


def test_old_app_versions_decline_or_skip_rows_and_the_job_counts_them(fleet, complete):
    old = fleet.phone(without("idle_days", rows(9)))
    updated = [fleet.phone(rows(n, 59) + without("idle_days", rows(n, 1))) for n in range(3)]
    fleet.submit(3, model={"start": str(complete), "register_as": fleet.name})

    def is_counted():
        return "idle_days" in old.take_part()["reason"] and "the column idle_days" in fleet.job().get("declined", {})

    until(is_counted, "the declined check-in")
    for limit, named in [({"memoryBytes": 1000}, "memory"), ({"operators": ["Add"]}, "Mul")]:
        weak = fleet.phone(rows(8), **limit)
        assert named in weak.take_part()["reason"]
        assert not any("/files/" in request.route for request in weak.requests)
    assert [contribute(phone)["skipped"] for phone in updated] == [1, 1, 1]

    last = fleet.finish()["lastRound"]
    assert (last["round"], last["skippedExamples"]) == (1, {"missing.idle_days": 3})


def test_a_secure_round_succeeds_before_the_phones_are_suspended(fleet, start):
    phones = [fleet.phone(rows(n), process=n) for n in range(13)]
    cohort = {"quorum": 10, "overprovision": 1.3}
    fleet.submit(10, model=start, cohort=cohort, secure={"enabled": True, "ring_bits": 64})

    def wake(phone):
        first_requests = {}

        def suspends(request):
            first = first_requests.setdefault(request.route, time.monotonic())
            is_late = "/steps/" in request.route and time.monotonic() - first > SUSPENSION_SECONDS
            if is_late or (request.is_upload and phone is phones[0]):
                offline(request)

        phone.fault = suspends
        until(lambda: phone.take_part() and any("/steps/" in route for route in first_requests), "a task")

    for phone in phones:
        phone.refresh()
    with ThreadPoolExecutor(len(phones)) as pool:
        list(pool.map(wake, phones))
    for phone in phones[1:]:
        phone.driver.kill()

    assert any(request.is_upload for request in phones[0].requests)
    assert fleet.finish()["lastRound"]["round"] == 1


def test_an_update_outlives_a_short_wake_up_and_a_failed_sign_in(fleet, start):
    phone = fleet.phone(rows(0))
    fleet.submit(1, model=start, work={"steps": 100, "batch": 20, "learning_rate": 0.1})
    phone.refresh()
    tasks = []

    def rejects_uploads(request):
        response = Response(403, {}) if request.is_upload else phone.gateway(request)
        if request.route == "check-in" and (task := json.loads(response.body).get("task")):
            tasks.append(task)
        return response

    phone.fault = rejects_uploads
    until(lambda: phone.restart().take_part(allow=WAKE_UP) and len(tasks) == 2, "two wake-ups with the task")

    phone.fault = None
    assert phone.restart(examples=[]).take_part()["accepted"]


@pytest.fixture(scope="module")
def large(silo, tmp_path_factory):
    """A model with 4.9 MB of weights."""
    model = onnx.parser.parse_model("""<ir_version: 8, opset_import: ["": 17]>
        large (float[N, 1000] x) => (float[N, 1] y) { hidden = MatMul(x, first) y = MatMul(hidden, second) }""")
    for name, shape in [("first", (1000, 1225)), ("second", (1225, 1))]:
        values = np.random.default_rng(0).normal(0, 0.01, shape).astype(np.float32)
        model.graph.initializer.append(onnx.numpy_helper.from_array(values, name))

    file = tmp_path_factory.mktemp("large") / "large.onnx"
    onnx.save(model, file)
    silo.oml("model", "import", "kit-large", file)
    return {"start": "kit-large", "output_features": [{"name": "target", "type": "number"}]}


def test_two_wake_ups_upload_a_large_update(fleet, large):
    phone = fleet.phone([{"x": [0.01] * 1000, "target": 1}])
    fleet.submit(1, model=large | {"register_as": fleet.name})

    while not any(request.is_upload for request in phone.requests):
        assert not phone.wake_with_data_limit(3_000_000)["accepted"]

    assert phone.wake_with_data_limit(3_000_000)["accepted"]


def test_personal_weights_outlive_their_job_and_are_fitted_offline(fleet, start):
    name = f"{fleet.name}@champion"
    phones = [fleet.phone(rows(n, flip=n == 0), heldOutExamples=rows(100 + n, flip=n == 0)) for n in range(3)]
    contrary = phones[0]
    model = start | {"personal": ["heads.*"]}
    promotion = {"alias": "champion", "when": ["accuracy > 0.5"]}
    fleet.submit(3, rounds=3, model=model, evaluation={"source": "devices", "every": 3}, promotion=promotion)
    fleet.finish(phones)
    version = version_of(fleet, fleet.name, "champion")
    contrary.refresh()
    reached = accuracy(contrary, flip=True)

    contrary.restart(name=fleet.submit(3, model=model | {"start": name})).refresh()
    assert accuracy(contrary, flip=True) == reached > 0.7
    follow(contrary.restart(name=name), version)
    assert accuracy(contrary, flip=True) == reached

    unselected = fleet.phone(rows(0, flip=True), name)
    follow(unselected, version)
    assert accuracy(unselected, flip=True) < 0.3
    unselected.fault = offline
    assert unselected.call("personalize")["improved"]
    assert accuracy(unselected.restart(), flip=True) > 0.7


def test_running_phones_end_with_a_secure_statistics_job(fleet):
    phones = [fleet.phone(rows(n), process=n) for n in range(4)]
    fleet.submit(10, statistics={"columns": COLUMNS}, secure={"enabled": True})
    fleet.cancel_jobs()
    job = fleet.submit(4, statistics={"columns": COLUMNS}, secure={"enabled": True})

    with ThreadPoolExecutor(len(phones)) as pool:
        outcomes = list(pool.map(lambda phone: phone.restart(name=job).call("run", seconds=120), phones))

    assert [outcome["ended"] for outcome in outcomes] == [True] * 4
    assert fleet.job()["statistics"]["examples"] == 240
