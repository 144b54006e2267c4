"""Versions, personal weights and forgetting, against the scripted gateway."""

import json

import numpy as np
import pytest

from .drivers import SdkError
from .network import Response, json_response
from .scripted import ALIAS, DEVICE, example

ROW = example(w=8, b=4)
HALF = {"learningRate": 0.5}
KEPT_VERSIONS = 8


def weight(phone, name="w"):
    return phone.predict([ROW], f"current_{name}")[0]


def with_head(gateway, shared, initial=0):
    return gateway.model({"w": [shared], "b": [initial]}, personal=["b"])


def train(gateway, phone, job):
    """Moves the personal weight halfway to 4."""
    gateway.open_round(with_head(gateway, 1), job, HALF)
    assert phone.restart().take_part()["accepted"]


def adopt(gateway, phone, version, trained_by=None):
    """Returns the personal weight with which the version predicts."""
    gateway.publish(version, with_head(gateway, version), trained_by)
    assert phone.restart().refresh() == version
    return weight(phone, "b")


def test_a_phone_finds_each_job_and_predicts_only_with_the_version(gateway, install):
    phone = install([ROW], ALIAS)
    idle = phone.take_part()
    assert (idle["accepted"], idle["ended"], idle["retryAfter"]) == (False, False, 3600)

    gateway.open_round(gateway.model({"w": [5]}), "may")
    assert phone.take_part()["job"] == "may"
    assert phone.call("status")["reason"] == gateway.version["reason"]
    with pytest.raises(SdkError):
        weight(phone)

    gateway.publish(1, gateway.model({"w": [1]}))
    gateway.open_round(gateway.model({"w": [6], "b": [0]}), "june")
    assert phone.take_part()["job"] == "june"
    gateway.job["ended"] = True
    assert not phone.take_part()["ended"]
    assert weight(phone.restart()) == 1


def test_a_phone_follows_promotions_and_rollbacks(gateway, install):
    phone = install([], ALIAS)

    for version in (1, 3, 2):
        gateway.publish(version, gateway.model({"w": [version]}))
        assert phone.refresh() == weight(phone) == version

    gateway.version = {"reason": "The version is being packaged."}
    assert phone.refresh() == weight(phone.restart()) == 2


def test_an_unpublished_model_is_an_outcome(install):
    phone = install([ROW], "other@champion")

    assert phone.take_part()["retryAfter"] > 0
    with pytest.raises(SdkError):
        phone.refresh()


@pytest.mark.parametrize(
    ("changes", "options", "named"),
    [
        ({"format": 99}, {}, "99"),
        ({"operators": ["Sub", "Gelu"]}, {"operators": ["Sub"]}, "Gelu"),
        ({"graphs": {"inference": b"\x08\x63"}}, {}, ""),
        ({}, {"columns": ["w"]}, "age"),
        ({}, {"examples": [ROW]}, "age"),
        ({}, {"examples": []}, "age"),
    ],
    ids=["format", "operator", "graph", "declared columns", "columns of examples", "no columns"],
)
def test_a_phone_keeps_its_version_if_it_cannot_run_the_next(gateway, install, changes, options, named):
    gateway.publish(1, gateway.model({"w": [1]}))
    phone = install(name=ALIAS, **options)
    phone.refresh()

    gateway.publish(2, gateway.model({"w": [2], "age": [0]}, **changes))
    assert phone.refresh() == weight(phone.restart()) == 1
    assert named in phone.call("status")["reason"]

    gateway.publish(3, gateway.model({"w": [3], "age": [0]}, optional=["age"]))
    assert phone.refresh() == weight(phone) == 3
    assert phone.call("status")["reason"] is None


def test_a_broken_download_leaves_the_old_version(gateway, install):
    gateway.publish(1, gateway.model({"w": [1]}))
    phone = install([], ALIAS, columns=["w", "b"])
    phone.refresh()
    gateway.publish(2, with_head(gateway, 2))
    phone.fault = lambda request: gateway.version["weights"]["sha256"] in request.route and Response(403, {})

    with pytest.raises(SdkError):
        phone.refresh()

    assert weight(phone.restart()) == 1


def test_a_bundled_version_predicts_until_the_first_download(gateway, install, tmp_path):
    phone = install([ROW], ALIAS)
    for version in (4, 5):
        gateway.publish(version, gateway.model({"w": [version]}))
        phone.restart(bundledModel=gateway.export(tmp_path / "model.omld"))
        assert weight(phone) == phone.call("status")["version"] == version

    gateway.version = {"reason": "The version is being packaged."}
    gateway.open_round(with_head(gateway, 9))
    assert phone.restart().take_part()["accepted"]
    assert weight(phone) == 5

    gateway.publish(2, gateway.model({"w": [2]}))
    assert phone.refresh() == weight(phone.restart()) == 2

    phone.call("forget")
    assert weight(phone) == 5


@pytest.mark.parametrize(
    ("old", "new"),
    [(b"champion", b"previous"), (b"model/1", b"model/9"), (np.float32(1.234).tobytes(), bytes(4)), (b"{", b"")],
    ids=["name", "format", "weights", "header"],
)
def test_a_wrong_bundled_file_is_rejected(gateway, install, tmp_path, old, new):
    gateway.publish(1, gateway.model({"w": [1.234]}))
    file = gateway.export(tmp_path / "model.omld")
    file.write_bytes(file.read_bytes().replace(old, new))

    with pytest.raises(SdkError, match="(?i)bundled"):
        weight(install([], ALIAS, bundledModel=file))


def test_personal_weights_pass_to_the_next_job_but_not_to_another_model(gateway, install):
    phone = install([ROW])

    for job, shared, initial, trained in [("may", 1, 0, 2), ("june", 2, 0, 3), ("other", 2, -2, 1)]:
        gateway.open_round(with_head(gateway, shared, initial), job, HALF)
        phone.restart(name=job).take_part()

        assert weight(phone, "b") == trained
        assert list(gateway.update) == ["w"]


def test_the_personal_weights_of_a_job_predict_from_its_promotion_until_a_rollback(gateway, install):
    gateway.publish(1, with_head(gateway, 1))
    phone = install([ROW], ALIAS)
    phone.refresh()
    phone.call("personalize", epochs=1, **HALF)

    gateway.open_round(with_head(gateway, 1), work=HALF)
    assert phone.take_part()["accepted"]

    assert [adopt(gateway, phone, version) for version in (1, 2, 1)] == [2, 3, 2]


@pytest.mark.parametrize(("champion", "expected"), [("fitted", 3.5), ("unfitted", 3), ("all shared", 3)])
def test_a_new_job_starts_from_the_personal_weights_of_the_version(gateway, install, champion, expected):
    gateway.publish(1, gateway.model({"w": [1], "b": [0]}, personal=[] if champion == "all shared" else ["b"]))
    phone = install([ROW], ALIAS)
    phone.refresh()
    if champion == "fitted":
        phone.call("personalize", epochs=1, **HALF)

    for job in ("rejected", "promoted", "promoted"):
        train(gateway, phone, job)

    assert adopt(gateway, phone, 2) == expected


def test_a_new_job_keeps_the_personal_weights_of_a_version_that_has_yet_to_arrive(gateway, install):
    phone = install([ROW], ALIAS)
    adopt(gateway, phone, 1)
    train(gateway, phone, "may")

    gateway.version = {"reason": "The version is being packaged."}
    train(gateway, phone, "june")

    assert adopt(gateway, phone, 3) == 3


def test_the_personal_weights_of_a_job_follow_its_late_promotion(gateway, install):
    phone = install([ROW], ALIAS)
    adopt(gateway, phone, 1, trained_by=[])
    for job in ("may", "may", "june"):
        train(gateway, phone, job)

    assert adopt(gateway, phone, 2, trained_by=["may"]) == 3
    assert adopt(gateway, phone, 3, trained_by=["june"]) == 2
    assert adopt(gateway, phone, 4, trained_by=["missed", "may"]) == 3

    phone.call("forget")
    phone.call("enrolAgain")
    train(gateway, phone, "july")
    assert adopt(gateway, phone, 5, trained_by=["may", "july"]) == 2


def test_a_version_never_gets_the_personal_weights_of_a_rejected_job(gateway, install):
    phone = install([ROW], ALIAS)
    adopt(gateway, phone, 1, trained_by=[])
    phone.call("personalize", epochs=1, **HALF)
    train(gateway, phone, "rejected")

    assert adopt(gateway, phone, 2, trained_by=["missed"]) == 2

    gateway.version = {"reason": "The version is being packaged.", "trainedBy": []}
    train(gateway, phone, "promoted")
    assert adopt(gateway, phone, 3, trained_by=["promoted"]) == 3


def test_a_rollback_finds_the_personal_weights_of_the_versions_adopted_last(gateway, install):
    phone = install([ROW], ALIAS)
    for version in range(1, KEPT_VERSIONS + 1):
        adopt(gateway, phone, version)
        if version <= 3:
            phone.call("personalize", epochs=1, **HALF)
    assert adopt(gateway, phone, 1) == 2

    # One more version evicts the copy that has been unused for longest.
    latest = adopt(gateway, phone, KEPT_VERSIONS + 1)
    assert adopt(gateway, phone, 1) == 2
    assert adopt(gateway, phone, 2) == latest == 3.5


def test_a_phone_fits_only_its_personal_weights_offline(gateway, install, tmp_path):
    gateway.publish(1, with_head(gateway, 7))
    phone = install([ROW, example()], ALIAS, bundledModel=gateway.export(tmp_path / "model.omld"))

    result = phone.call("personalize", epochs=2, **HALF)
    diverged = phone.call("personalize", epochs=2, learningRate=5)

    assert result == {"lossBefore": 17, "lossAfter": 2, "improved": True, "skipped": 1}
    assert not diverged["improved"]
    assert (weight(phone.restart()), weight(phone, "b")) == (7, 3)
    assert phone.requests == []

    gateway.publish(2, gateway.model({"w": [2]}))
    phone.refresh()
    with pytest.raises(SdkError, match="personal"):
        phone.call("personalize")


@pytest.mark.parametrize("route", [ALIAS, "check-in", "update"])
def test_a_forgotten_phone_erases_its_state_and_stays_out(gateway, install, route):
    model = gateway.model({"w": np.zeros(1000), "b": np.zeros(1000)}, ["b"], columns={"w": [1], "b": [1]})
    gateway.publish(1, model)
    gateway.open_round(model, update={"encoding": "topK", "share": 0.5, "seed": 0})
    phone = install([ROW], ALIAS)
    assert phone.take_part()["accepted"]
    phone.call("personalize", epochs=1)
    (phone.folder / "notes.txt").write_text("The app's own file")

    def forgets(request):
        gateway.is_forgotten |= request.route.endswith(route)

    phone.fault = forgets
    gateway.open_round(model)
    outcome = phone.take_part()
    sent = len(phone.requests)

    assert outcome["forgotten"] and outcome["ended"]
    assert phone.stored_bytes() < 1000
    assert (phone.folder / "notes.txt").exists()
    with pytest.raises(SdkError):
        weight(phone)
    for command in ("enrol", "refresh", "personalize"):
        with pytest.raises(SdkError, match="forgotten"):
            phone.restart().call(command)
    assert phone.call("run")["forgotten"] and phone.call("status")["forgotten"]
    assert len(phone.requests) == sent

    phone.fault = None
    assert phone.call("enrolAgain") == DEVICE
    assert phone.take_part()["accepted"]
    assert weight(phone, "b") == 0
    assert len({json.loads(each.body)["secret"] for each in phone.requests if each.route == "devices"}) == 1


def test_an_app_forgets_its_phone_only_when_the_cluster_has(gateway, install):
    gateway.publish(1, gateway.model({"w": [1]}))
    phone = install([], ALIAS)
    phone.refresh()

    phone.fault = lambda _: Response(403, {})
    with pytest.raises(SdkError):
        phone.call("forget")
    assert weight(phone) == 1

    phone.fault = lambda request: gateway.respond(request) and json_response({"warning": "Too late."})
    for warning in ("Too late.", None):
        assert phone.call("forget") == warning
        assert gateway.is_forgotten and phone.call("status")["forgotten"]
