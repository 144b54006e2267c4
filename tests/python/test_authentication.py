"""Who a key is, and that a database which required keys goes on requiring them."""

import hashlib
import json
import subprocess
import urllib.error
import urllib.request
from contextlib import contextmanager

import pytest
from script_tasks import document
from silos import ROOT, Silo

UNCONFIGURED = {"Security:ApiKeys": None, "Code:Enabled": None, "Code:Launcher": None}


@contextmanager
def running(data, settings=None):
    silo = Silo.start(data, settings)
    try:
        yield silo
    finally:
        silo.stop()


def create_key(silo, name, key=None):
    return silo.http("POST", "/api/v1/keys", {"name": name, "roles": ["admin"]}, key)


def anonymous_status(silo):
    try:
        return urllib.request.urlopen(silo.url + "/api/v1/models", timeout=60).status
    except urllib.error.HTTPError as error:
        return error.code


@pytest.fixture(scope="module")
def original(tmp_path_factory):
    """Returns a backup of a silo with the configured key root, the stored key ann, and the responses to reserved names."""
    folder = tmp_path_factory.mktemp("authentication")
    with running(folder / "data") as silo:
        key = create_key(silo, "ann")[1]["secret"]
        reserved = [create_key(silo, name) for name in ("root", "local")]
        subprocess.run([ROOT / "scripts/backup", folder / "data", "--to", folder / "backup.tar.gz"], check=True)
    return folder / "backup.tar.gz", key, reserved


@pytest.fixture
def restored(original, tmp_path):
    subprocess.run([ROOT / "scripts/restore", original[0], "--to", tmp_path / "data"], check=True)
    return tmp_path / "data"


def test_a_stored_key_cannot_take_the_name_of_a_configured_key(original):
    assert [status for status, _ in original[2]] == [409, 409]
    assert "Security:ApiKeys" in original[2][0][1]["error"]


def test_a_stored_key_whose_name_is_configured_later_acts_under_another_name(original, restored):
    with running(restored, {"Security:ApiKeys": f"ann:{hashlib.sha256(b'other').hexdigest()}"}) as silo:
        by_stored = create_key(silo, "first", original[1])[1]["key"]["createdBy"]
        by_configured = create_key(silo, "second", "other")[1]["key"]["createdBy"]

    assert by_configured == "ann"
    assert by_stored == f"ann#{original[1].split('_')[1]}"


def test_a_restored_backup_requires_keys_until_that_is_turned_off(original, restored):
    with running(restored, UNCONFIGURED) as silo:
        assert anonymous_status(silo) == 401
        assert silo.http("GET", "/api/v1/models", key=original[1])[0] == 200
        # Without authentication, code would run by default.
        status, error = silo.http("POST", "/api/v1/work/script", document("pass"), original[1])
        assert (status, "Code:Enabled" in json.dumps(error)) == (403, True)

    for settings in ({"Security:Required": "false"}, {}):
        with running(restored, UNCONFIGURED | settings) as silo:
            assert anonymous_status(silo) == 200
