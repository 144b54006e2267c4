"""Three silos learn while one is killed and one joins. OML_TEST_KEYS sets the number of keys, each with ten events."""

import os
import signal
import subprocess

import learner_cases
import pytest
from clusters import documented_configuration, start_machine
from test_learners import events, train
from waiting import eventually

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")

KEYS = int(os.environ.get("OML_TEST_KEYS", "1500"))
SETTINGS = {"OrleansMl:Events:CheckpointPeriod": "00:00:03", "OrleansMl:Reports:Automatic": "false"}


@pytest.mark.parametrize("three_silos", [SETTINGS], indirect=True)
def test_every_key_ends_as_in_an_undisturbed_run(three_silos, database_port, tmp_path, request):
    first, _, killed = three_silos
    client = orleansml.Client(first.url, first.key)
    train(client, "sales", "sales", "number", events(2000, 2000, seed=0))
    rows = events(10 * KEYS, KEYS, seed=1).drop(columns="sold")
    parts = [rows[len(rows) * i // 4 : len(rows) * (i + 1) // 4] for i in range(4)]
    definition = {"model": "sales", "online": {"per_key": "shop"}}
    first.oml("topic", "create", "shops", "--partitions", "8")
    learner = client.save_learner("shops", "disturbed", definition)

    def group(name):
        return first.http("GET", f"/api/v1/topics/shops/groups/{name}")[1]

    def owners():
        return {partition.get("owner", "").partition("/")[0] for partition in group("disturbed")["partitions"]}

    learner.publish(parts[0])
    eventually(lambda: owners() == {"silo-1", "silo-2", "silo-3"} and group("disturbed")["lag"] == 0)
    learner.publish(parts[1])
    row = {"price": 1000, "size": 0, "sales": 5}
    acknowledged = {shop: learner.learn(shop, row)["events"] for shop in range(24)}
    os.kill(killed.process_id, signal.SIGKILL)

    # The dead silo's keys are served again, with every event that was acknowledged.
    assert {shop: learner.predict(shop, rows[["price", "size"]][:1]).events[0] for shop in range(24)} == acknowledged
    learner.publish(parts[2])

    (machine := tmp_path / "silo-4").mkdir()
    (machine / "silo.json").write_text(documented_configuration("silo-4", database_port))
    joined = start_machine(machine, [text for name, value in SETTINGS.items() for text in (f"--{name}", value)])
    request.addfinalizer(joined.stop)
    learner.publish(parts[3])
    eventually(lambda: owners() == {"silo-1", "silo-2", "silo-4"})

    status = learner.wait()
    calm = orleansml.Client(joined.url, joined.key).save_learner("shops", "calm", definition)
    assert calm.wait()["scores"] == status["scores"]
    assert (status["events"], status["dead"]) == (len(rows) + 24, 0)

    eventually(lambda: group("disturbed")["lag"] + group("calm")["lag"] == 0)
    same = """
        SELECT count(*) FROM oml_learner_key a JOIN oml_learner_key b USING (topic, part, entity, state)
        WHERE a.grp = 'disturbed' AND b.grp = 'calm'"""
    psql = ["psql", "-Atc", same, f"host=127.0.0.1 port={database_port} user=oml dbname=oml"]
    identical = int(subprocess.run(psql, check=True, capture_output=True).stdout)
    assert identical == status["keys"] == len({*rows.shop, *acknowledged})


@pytest.mark.parametrize("three_silos", [SETTINGS], indirect=True)
def test_keys_survive_a_kill_during_a_promotion_and_then_a_mistyped_target(three_silos, tmp_path):
    first, _, killed = three_silos
    case = learner_cases.Case(first, tmp_path, partitions=6).start(learner_cases.events())
    later = learner_cases.events(400, seed=9)
    eventually(lambda: len({each.get("owner") for each in first.http("GET", case.group)[1]["partitions"]}) == 3)

    case.client.set_alias(case.register(40, x=3))
    case.learner.publish(learner_cases.events(seed=1)[::2])
    os.kill(killed.process_id, signal.SIGKILL)
    eventually(lambda: (now := first.http("GET", case.path)[1]).get("events") == 3000 and not now["warnings"])
    assert (case.status()["version"], case.error(later) < 0.56) == (2, True)

    case.save(target="yy")
    case.learner.reset("u1")
    case.save()
    first.http("POST", f"{case.group}/pause", {})
    assert [case.status()[count] for count in ("keys", "events", "dead")] == [39, 3000, 0]
    assert case.error(later.query("k != 'u1'")) < 0.56
