"""Short wake-ups, kills and unreliable networks, against the scripted gateway."""

import hashlib
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import numpy as np
import pytest
from script_tasks import until

from .neighbors import SECURE, Neighbors
from .network import Response, error_response, json_response, offline
from .scripted import example

ROWS = [example(w=value, b=-value) for value in range(60)]
LONG_WORK = {"steps": 100, "batch": 7, "learningRate": 0.01, "proximal": 0.5}
# 60 steps, and the checks before requests.
WAKE_UP = 70
LARGE = 1_225_000


def open_long_round(gateway, start=1):
    gateway.open_round(gateway.model({"w": [start], "b": [0]}, personal=["b"]), work=LONG_WORK)


def uninterrupted(gateway, install):
    open_long_round(gateway)
    assert install(ROWS).take_part()["accepted"]
    return gateway.update


def test_the_second_wake_up_finishes_the_training_of_the_first(gateway, install):
    expected = uninterrupted(gateway, install)
    open_long_round(gateway)
    phone = install(ROWS)
    phone.refresh()

    assert [phone.restart().take_part(allow=WAKE_UP)["accepted"] for _ in range(2)] == [False, True]

    np.testing.assert_equal(gateway.update, expected)
    assert gateway.metadata["steps"] == "100"


def test_cancelled_wake_ups_add_up(gateway, install):
    expected = uninterrupted(gateway, install)
    open_long_round(gateway)
    phone = install(ROWS)

    assert not phone.take_part(seconds=0.9, pauseSeconds=0.01)["accepted"]
    until(lambda: phone.restart().take_part(seconds=0.9, pauseSeconds=0.01) and len(gateway.updates) == 2, "the update")

    np.testing.assert_equal(gateway.update, expected)


def test_a_killed_app_continues_from_its_last_checkpoint(gateway, install):
    gateway.open_round(gateway.model({"w": np.zeros(10_000)}, columns={"w": [1]}), work={"steps": 1000})
    phone = install(ROWS)
    phone.refresh()
    before = phone.stored_bytes()

    def has_checkpoint():
        # A file that is still being written is renamed soon.
        with suppress(FileNotFoundError):
            size = phone.stored_bytes()
            files = set(phone.folder.rglob("*"))
            time.sleep(1)
            return size > before + 30_000 and files == set(phone.folder.rglob("*"))

    with ThreadPoolExecutor() as pool:
        wake_up = pool.submit(phone.take_part, pauseSeconds=0.02)
        until(has_checkpoint, "a checkpoint")
        phone.driver.kill()
        assert isinstance(wake_up.exception(), BrokenPipeError)

    assert phone.restart().take_part(allow=999)["accepted"]
    assert gateway.metadata["steps"] == "1000"


def test_the_progress_of_an_earlier_round_is_discarded(gateway, install):
    expected = uninterrupted(gateway, install)
    open_long_round(gateway, start=500)
    phone = install(ROWS)
    assert not phone.take_part(allow=WAKE_UP)["accepted"]

    open_long_round(gateway)
    phone.take_part()

    np.testing.assert_equal(gateway.update, expected)


@pytest.mark.parametrize("kept", [30, 59], ids=["fewer rows", "as many rows"])
def test_examples_may_change_between_wake_ups(gateway, install, kept):
    open_long_round(gateway)
    phone = install(ROWS)
    assert not phone.take_part(allow=WAKE_UP)["accepted"]

    outcome = phone.restart(examples=[example(), *ROWS[:kept]]).take_part(allow=99)

    assert (outcome["accepted"], outcome["skipped"]) == (True, 1)
    assert (gateway.metadata["examples"], gateway.metadata["steps"]) == (f"{kept}", "100")


def test_an_upload_continues_in_the_next_wake_up(gateway, install):
    gateway.open_round(gateway.model({"w": np.zeros(LARGE)}, columns={"w": [1]}))
    phone = install([example(w=2)])

    assert [phone.wake_with_data_limit(3_000_000)["accepted"] for _ in range(2)] == [False, True]

    assert (gateway.update["w"] == 2).all()


def test_a_download_continues_and_evicts_the_old_weights(gateway, install):
    phone = install([example(w=2)])
    gateway.open_round(gateway.model({"w": np.zeros(LARGE)}, columns={"w": [1]}))
    phone.refresh()
    gateway.open_round(gateway.model({"w": np.ones(LARGE)}, columns={"w": [1]}))

    def limited(request):
        nonlocal left
        response = gateway.respond(request) if left > 0 else offline(request)
        arrived = response.body[:left]
        left -= len(arrived)
        return Response(response.status, response.headers | {"content-length": len(response.body)}, arrived)

    phone.fault = limited
    for is_complete in (False, True):
        left = 3_000_000
        assert phone.restart().take_part()["accepted"] == is_complete

    assert phone.stored_bytes() < 1.5 * 4 * LARGE


def test_a_damaged_file_is_downloaded_again(gateway, install):
    gateway.open_round(gateway.model({"w": [3]}))
    phone = install([example(w=1)])
    phone.refresh()
    files = {hashlib.sha256(path.read_bytes()).hexdigest(): path for path in phone.folder.rglob("*") if path.is_file()}
    weights = files[gateway.task["base"]["sha256"]]
    weights.write_bytes(weights.read_bytes()[:-4] + bytes(4))

    assert any(phone.restart().take_part()["accepted"] for _ in range(2))

    assert gateway.update["w"] == [-2]


FOREIGN_RESPONSES = {
    "401": Response(401, {}),
    "403": Response(403, {}),
    "404": Response(404, {}),
    "403 with a code": json_response({"error": "Sign in again.", "code": "signed_out"}, 403),
    "portal": Response(200, {"content-type": "text/html"}, b"<p>Welcome"),
    "checksum": error_response(422, "update_rejected", "checksum"),
}
# An SDK may sleep through a shorter Retry-After within the call.
TRANSIENT_RESPONSES = {
    "slow body": error_response(408, "timeout", headers={"retry-after": 300}),
    "slow body at release 0.8.0": error_response(408, "invalid_request"),
    "busy": error_response(429, "overloaded", headers={"retry-after": 300}),
    "internal": error_response(500, "internal"),
    "proxy": Response(504, {}),
}


@pytest.mark.parametrize("response", TRANSIENT_RESPONSES)
def test_a_transient_error_at_any_request_costs_neither_the_loop_nor_the_update(gateway, install, response):
    gateway.open_round(gateway.model({"w": [0]}))
    phone = install([example(w=2)])

    for route in ("devices", "check-in", "update"):
        phone.fault = lambda request, route=route: request.route.endswith(route) and TRANSIENT_RESPONSES[response]
        outcome = phone.take_part()
        assert outcome["reason"] and outcome["retryAfter"] > 0 and not outcome["ended"]
    phone.fault = None

    assert phone.restart(examples=[]).take_part()["accepted"]


@pytest.mark.parametrize("status", [403, 429])
def test_phones_that_fail_together_do_not_return_together(gateway, install, status):
    gateway.open_round(gateway.model({"w": [0]}))
    phone = install([example(w=2)])
    code = "not_selected" if status == 403 else "overloaded"
    phone.fault = lambda _: error_response(status, code, headers={"retry-after": 100})

    waits = {phone.restart().take_part()["retryAfter"] for _ in range(3)}

    assert len(waits) > 1 and min(waits) >= 100 and max(waits) <= 110


@pytest.mark.parametrize("response", FOREIGN_RESPONSES)
def test_an_update_outlives_a_response_that_does_not_end_its_task(gateway, install, response):
    gateway.open_round(gateway.model({"w": [0]}))
    phone = install([example(w=2)])
    phone.fault = lambda request: request.is_upload and FOREIGN_RESPONSES[response]
    assert phone.take_part()["reason"]

    phone.fault = None

    assert phone.restart(examples=[]).take_part()["accepted"]


@pytest.mark.parametrize("size", [1, 300_000], ids=["whole", "in parts"])
def test_an_update_for_a_closed_round_is_discarded(gateway, install, size):
    model = gateway.model({"w": np.zeros(size)}, columns={"w": [1]})
    gateway.open_round(model)
    phone = install([example(w=2)])
    phone.fault = lambda request: request.is_upload and Response(403, {})
    phone.take_part()

    phone.fault = None
    gateway.open_round(model)

    assert 2 in [phone.take_part()["round"] for _ in range(2)]


def test_a_secure_round_survives_the_loss_of_every_response(gateway, install):
    gateway.neighbors = Neighbors()
    gateway.open_round(gateway.model({"w": [0]}), secure=SECURE)
    phone = install([example(w=0.5)])
    seen = set()

    def loses_the_first_response(request):
        if "/tasks/" not in request.path or (request.method, request.route) in seen:
            return None
        seen.add((request.method, request.route))
        gateway.respond(request)
        return FOREIGN_RESPONSES["portal"]

    phone.fault = loses_the_first_response
    assert any(phone.restart().take_part()["accepted"] for _ in range(10))

    assert gateway.neighbors.unmask(gateway.update["ring"]).tolist() == [2**22, 1]
    assert len({request.body for request in phone.requests if request.is_upload}) == 1


def test_a_phone_fails_over_and_renews_its_token(gateway, install, network):
    gateway.open_round(gateway.model({"w": [0]}))
    phone = install([example(w=2)])
    expiries = [error_response(401, "unauthorized", "expired")]
    phone.fault = lambda request: request.is_upload and expiries and expiries.pop()

    assert phone.restart(urls=[network.connect(offline), *phone.options["urls"]]).take_part()["accepted"]

    first, renewal = (request.body for request in phone.requests if request.route == "devices")
    assert first == renewal


@pytest.mark.parametrize("sdk", ["kotlin"])
def test_the_back_off_of_an_offline_phone_outlives_its_process(gateway, install):
    gateway.open_round(gateway.model({"w": [0]}))
    phone = install([example(w=2)])

    phone.fault = offline
    waits = [phone.restart().take_part()["retryAfter"] for _ in range(10)]
    assert waits[0] <= 1 and waits[-1] >= 50

    phone.fault = None
    assert phone.take_part()["accepted"]
    phone.fault = offline
    assert phone.take_part()["retryAfter"] <= 1


def test_a_phone_that_may_not_train_sends_nothing(install):
    phone = install(ROWS)

    assert phone.take_part(allow=0)["retryAfter"] > 0

    assert phone.requests == []
