"""Real silos whose PostgreSQL loses its replica, switches over, is upgraded or goes back in time."""

import json
from contextlib import ExitStack

import pytest
from script_tasks import until
from silos import ROOT
from soak_partitions.database import Database
from soak_partitions.federated import Federation
from soak_partitions.files import import_version, predict
from soak_partitions.history import Api
from soak_partitions.network import SILOS
from soak_partitions.silos import Silos
from soak_partitions.soak import ROWS
from soak_partitions.switchovers import list_event_keys

FIRST, SECOND = SILOS[:2]
BUSY_MACHINE = ["--Membership:ProbeTimeoutSeconds", "10", "--Membership:LinkTimeoutSeconds", "90"]
PRIVATE_JOB = "federated/jobs/private"


@pytest.fixture
def database(tmp_path):
    with ExitStack() as cleanup:
        server = Database.on_loopback(tmp_path)
        server.open(cleanup)
        server.add_replica()
        yield server


@pytest.fixture
def start(database, tmp_path):
    """Starts silos, none of which may exit during the test."""
    arguments = [*BUSY_MACHINE]
    silos = Silos(ROOT, tmp_path, arguments, database.connection)

    def start_silos(names, *more):
        arguments.extend(more)
        api = Api({name: silos.address_of(name) for name in names}, silos.key)
        silos.start(names, api, cleanup)
        api.require("PUT", "topics/events", {"partitions": 1})
        return api

    with ExitStack() as cleanup:
        yield start_silos
        assert not silos.exits


def publish(api, silo, name):
    return api.send(silo, "POST", "topics/events/events", {"events": [{"id": name, "key": name, "data": {}}]})


def await_heartbeats(database):
    """A silo that has seen a rollback writes no heartbeat."""

    def count():
        return int(database.sql("SELECT summary::json ->> 'beat' FROM oml_catalogue WHERE key = 'heartbeat'") or 0)

    goal = count() + 3
    until(lambda: count() >= goal, "heartbeats")


def create_key(api, name):
    return api.require("POST", "keys", {"name": name, "roles": ["reader"], "commandId": name})


def test_a_write_gets_503_while_the_replica_is_cut_off_or_the_primary_is_read_only(database, start):
    api = start([FIRST])
    assert publish(api, FIRST, "replicated").succeeded

    database.cut_replica()
    with database.canceling_waits():
        assert [publish(api, FIRST, "cut-off").status for _ in range(2)] == [503, 503]
    until(lambda: "synchronous replica" in str(api.require("GET", "/health")), "the problem")
    database.crash()
    database.promote()

    await_heartbeats(database)
    until(lambda: publish(api, FIRST, "cut-off").succeeded, "the repetition")
    assert list_event_keys(api) == ["replicated", "cut-off"]
    assert not api.require("GET", "status").get("rollback")

    database.sql("ALTER SYSTEM SET default_transaction_read_only = on", "SELECT pg_reload_conf()")
    until(lambda: "read-only" in str(api.require("GET", "/health")), "the problem")
    rejected = publish(api, FIRST, "read-only")
    assert (rejected.status, "read-only" in rejected.error) == (503, True)


def test_a_fenced_silo_exits_even_if_the_membership_table_has_lost_its_death(database, tmp_path):
    silos = Silos(ROOT, tmp_path, BUSY_MACHINE, database.connection)
    with ExitStack() as cleanup:
        silos.start([FIRST], Api({FIRST: silos.address_of(FIRST)}, silos.key), cleanup)

        tags = "SELECT DISTINCT application_name FROM pg_stat_activity WHERE application_name LIKE 'oml-%'"
        database.sql(f"INSERT INTO oml_fenced_silo (tag) {tags}")

        assert until(lambda: silos.exits, "the exit")[0].code == 3


def test_maintenance_that_loses_nothing_changes_nothing(database, start):
    database.make_asynchronous()
    api = start([FIRST])
    version = until(lambda: import_version(api, FIRST, "served", 3), "the import")
    assert predict(api, FIRST, version).succeeded

    for maintain in (database.switch_over, database.restart_as_standby, database.upgrade):
        maintain()

        assert predict(api, FIRST, version).succeeded
        await_heartbeats(database)
        assert not api.require("GET", "status").get("rollback")


def test_own_silos_drop_lost_state_and_pause_a_private_job_without_a_restart(database, start):
    database.make_asynchronous()
    api = start([FIRST, SECOND, SILOS[2]], "--Membership:RemoveSilo", "false")
    federation = Federation(api)
    federation.create(ROWS)
    job = {
        "name": "private",
        "model": {"start": "start", "register_as": "private", "graph": False},
        "cohort": {"size": 3, "quorum": 3, "deadline_seconds": 600},
        "privacy": {"type": "central", "epsilon": 100, "noise": 8, "clip": 0.5},
        "secure": {"enabled": False},
        "stop": {"rounds": 5},
    }
    api.require("POST", "federated/jobs", json.dumps(job).encode(), content_type="application/yaml")
    until(lambda: api.require("GET", PRIVATE_JOB)["round"], "a round")
    kept, revoked = create_key(api, "kept"), create_key(api, "revoked")

    database.switch_over()
    database.add_replica()
    await_heartbeats(database)
    assert api.require("GET", PRIVATE_JOB)["phase"] == "running"

    database.detach_replica()
    lost_keys = [create_key(api, f"lost-{index}") for index in range(3)]
    lost = until(lambda: import_version(api, FIRST, "reissued", 100), "the import")
    until(lambda: all(predict(api, silo, lost).succeeded for silo in api.silos), "the lost version")
    assert federation.finishes_a_round(120)
    database.crash()
    database.promote()

    until(lambda: not any(map(api.is_ready, api.silos)), "the suspension")
    until(lambda: all(map(api.is_ready, api.silos)), "the recovery")
    assert api.require("GET", "status")["rollback"]["isCertain"]
    until(lambda: api.require("GET", PRIVATE_JOB)["phase"] == "paused", "the pause")

    reissued = until(lambda: import_version(api, SECOND, "reissued", 200), "the import")
    api.require("DELETE", f"keys/{revoked['key']['id']}")
    assert reissued.number == lost.number
    for silo in api.silos:
        assert predict(api, silo, reissued).body["outputs"][0]["data"] == [200]
        uses = [api.send(silo, "GET", "/v2", key=key["secret"]).status for key in (kept, revoked, lost_keys[0])]
        assert uses == [200, 401, 401]
    assert federation.finishes_a_round(120)
