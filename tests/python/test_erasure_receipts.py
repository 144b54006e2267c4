"""An erasure's receipt is true, and each kind of model forgets the person.

The tests share a silo, so each erases values of its own. OML_TEST_SEED chooses the first world, and OML_TEST_SEEDS how many.
"""

import json
import os
import re
import sqlite3
import struct
from contextlib import closing

import pandas as pd
import pytest
import stored_keys
import stored_predictions
import test_forecast_comparisons as forecasts
from erasure_cluster import forms
from erasure_planting import call
from erasure_world import FEATURES, NEVER, World
from learner_cases import SETTINGS
from silos import Silo
from soak_appends import Dataset
from test_continuous_training import Loop, draw
from test_forecasts import sales
from test_loop_replacements import check_the_return_of_the_first_version
from test_recommendation_updates import launch
from test_recommender_training import DAY, END, SHOP, Shop
from topic_loop import TopicLoop
from waiting import eventually

import orleansml

FIRST_SEED = int(os.environ.get("OML_TEST_SEED", "1"))
SEEDS = range(FIRST_SEED, FIRST_SEED + int(os.environ.get("OML_TEST_SEEDS", "4")))

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")


@pytest.fixture(scope="module")
def silo(tmp_path_factory):
    started = Silo.start(tmp_path_factory.mktemp("silo") / "data", SETTINGS)
    yield started
    started.stop()


def query(silo, statement, *parameters):
    with closing(sqlite3.connect(silo.data / "oml.db", timeout=30)) as database:
        return database.execute(statement, parameters).fetchall()


def find_marks(marks, content):
    """Returns the marks that some bytes hold, as text or as binary numbers."""
    texts = set(re.findall(rb"(?<![\d.])\d{7}\.5(?!\d)", content))
    return [mark for mark in marks if str(mark).encode() in texts or struct.pack("<d", mark) in content]


def read_events(silo, topic):
    position = "earliest"
    while (page := silo.http("GET", f"/api/v1/topics/{topic}/events?limit=1000&from={position}")[1])["events"]:
        yield from page["events"]
        position = page["next"]


def read_rows(world):
    """Returns the rows of each dataset version, topic and model, by the name that a receipt gives it."""
    silo, prefix, places = world.silo, f"{world.project}.%", {}
    versions = "SELECT GrainIdExtensionString FROM OrleansStorage WHERE GrainTypeString = 'dataset-version'"
    for (version,) in query(silo, f"{versions} AND PayloadBinary NOTNULL AND GrainIdExtensionString LIKE ?", prefix):
        places["dataset", version] = [str(row) for row in world.client.export_dataset(version).to_dict("records")]

    for (topic,) in query(silo, "SELECT topic FROM oml_topic WHERE topic LIKE ?", prefix):
        if events := sorted(read_events(silo, topic), key=lambda event: (event["partition"], event["position"])):
            places["topic", topic] = [json.dumps(event, ensure_ascii=False) for event in events]
    marks = world.marks(own=True) + world.marks(own=False)
    keys = "SELECT topic, entity, state FROM oml_learner_key WHERE topic LIKE ? ORDER BY entity"
    for topic, key, state in query(silo, keys, prefix):
        places["topic", topic] += [f"key {key} has {mark}" for mark in find_marks(marks, stored_keys.to_plain(state))]

    blocks = "SELECT stream, body, outcomes FROM oml_block JOIN oml_outcome_block USING (stream, first)"
    for stream, *block in query(silo, f"{blocks} WHERE stream LIKE ? ORDER BY first", f"predictions/{prefix}"):
        rows = stored_predictions.read_rows(*block)
        places.setdefault(("predictions", stream.removeprefix("predictions/")), []).extend(map(str, rows))
    return places


def search_storage(silo, marks):
    """Returns the tables and files that hold a mark."""
    contents = [(str(path), path.read_bytes()) for path in silo.data.rglob("*") if path.is_file()]
    for (table,) in query(silo, "SELECT name FROM sqlite_master WHERE type = 'table'"):
        for row in query(silo, f'SELECT * FROM "{table}"'):
            cells = [cell if isinstance(cell, bytes) else str(cell).encode() for cell in row]
            contents += [(f"{table} {[cell[:40] for cell in cells[:7]]}", cell) for cell in cells]
    for (outcomes,) in query(silo, "SELECT outcomes FROM oml_outcome_block"):
        contents.append(("oml_outcome_block", str(stored_predictions.read_outcomes(outcomes)).encode()))
    return sorted({name for name, content in contents if any(find_marks(marks, form) for form in forms(content))})


def resource_of(world, name):
    return name.split("@")[0].removeprefix(f"{world.project}.")


@pytest.mark.parametrize("seed", SEEDS)
def test_the_persons_rows_are_gone_or_listed_and_all_others_are_unchanged(silo, seed, tmp_path):
    world = World(silo, seed, tmp_path)
    print(world.column, world.steps)
    marks, before = world.marks(own=True), read_rows(world)

    def is_own(row):
        return bool(find_marks(marks, row.encode())) or f"'{world.column}': '{world.person}'" in row

    receipt = world.client.erase(world.column, world.person, project=world.project)
    after = read_rows(world)

    listed = {(place["kind"], place["name"]) for place in receipt.raw["remaining"]}
    faults = []
    for place, rows in before.items():
        left = after.get(place, [])
        if [row for row in left if not is_own(row)] != [row for row in rows if not is_own(row)]:
            faults.append(f"{place} has lost or changed someone else's row")
        if place not in listed and any(map(is_own, left)):
            faults.append(f"{place} keeps a row of the person that the receipt does not list")
    assert not faults, "\n".join(faults)
    assert {resource_of(world, name) for _, name in listed & before.keys()} <= world.doubtful, receipt.raw["remaining"]
    assert world.person not in json.dumps(receipt.raw)
    assert not (listed and receipt.complete)

    receipt = follow_advice(world, receipt, before.keys() & listed)
    assert receipt.complete, (receipt.raw["remaining"], receipt.raw["models"])
    assert search_storage(silo, marks) == []
    assert search_storage(silo, world.marks(own=False))


def follow_advice(world, receipt, listed):
    """Deletes what may be the person's, declares the products unrelated, and applies the erasure again."""
    resources = {resource_of(world, name) for _, name in listed}
    if resources & {"loop", "loop-outcomes"}:
        world.client.delete("flow", world.name("loop-retraining"), force=True, purge=True)
        world.client.delete("model", world.name("loop"), force=True, purge=True)
    for kind, name in listed:
        if kind != "predictions" and resource_of(world, name) not in {"products", "stock"}:
            world.silo.http("DELETE", f"/api/v1/resources/{kind}/{name}?force=true&purge=true")

    (record,) = [each for each in world.client.list_erasures() if each["id"] == receipt.id]
    others = [place["name"] for place in receipt.raw["remaining"] if "outside the named columns" in place["detail"]]
    return world.client.apply_erasure(record, retrain=True, delete_models=True, unrelated=others)


def test_the_key_of_an_erased_row_leads_to_its_outcome_and_to_the_versions_that_learned_it(silo):
    client = orleansml.Client(silo.url, silo.key)
    call(silo, "POST", "projects", {"name": "keys"})
    cases = pd.DataFrame({"order": range(160), "email": [f"p{i}@example.com" for i in range(160)], "x": range(160)})
    cases["y"] = cases.x * 2.5
    client.import_dataset("keys.orders", cases[::2])
    client.train({"model": "keys.loop", "dataset": "keys.orders", "model_type": "trees"} | FEATURES, progress=False)
    client.retrain("keys.loop", continuous=True, key="order", min_outcomes=NEVER)
    client.predict("keys.loop", cases[1::2].drop(columns="y"), ids=True)
    client.report_outcomes("keys.loop", cases[1::2], key="order", actual="y")
    client.retrain("keys.loop")
    client.append_dataset("keys.orders", cases[1:100:2])

    receipt = client.erase("email", "p7@example.com", project="keys")

    outcomes = client.export_dataset("keys.loop-outcomes")
    assert sorted(outcomes.order.astype(int)) == [order for order in range(160) if order != 7]
    assert list(receipt.models.reason) == ["was trained on data/keys.loop-outcomes@2"]
    assert [detail.split(",")[0] for detail in receipt.remaining.detail] == [
        "30 stored predictions without email",
        "30 rows without email",
    ]

    client.append_dataset("keys.orders", cases[101::2])
    (record,) = [each for each in client.list_erasures() if each["id"] == receipt.id]
    assert client.apply_erasure(record).remaining.empty


def test_purchases_under_the_persons_other_identifier_keep_the_receipt_incomplete(silo):
    client = orleansml.Client(silo.url, silo.key)
    call(silo, "POST", "projects", {"name": "users"})
    users = [f"u{i}" for i in range(40)]
    customers = pd.DataFrame({"user": users, "email": [f"{user}@example.org" for user in users]})
    client.import_dataset("users.customers", customers)
    bought = [(user, f"i{(i % 4) * 6 + (i + n) % 6}") for n in range(5) for i, user in enumerate(users)]
    client.import_dataset("users.purchases", pd.DataFrame(bought, columns=["user", "item"]))
    output = {"name": "item", "type": "recommendation", "user": "user"}
    client.train({"model": "users.shop", "dataset": "users.purchases", "output_features": [output]}, progress=False)

    receipt = client.erase("email", "u7@example.org", project="users")

    assert not receipt.complete
    (place,) = receipt.raw["remaining"]
    assert (place["name"], place["detail"][:6]) == ("users.purchases@1", "5 rows")

    client.erase("user", "u7", project="users")
    (record,) = [each for each in client.list_erasures() if each["id"] == receipt.id]
    assert client.apply_erasure(record).complete


def test_one_receipt_proves_a_request_however_often_it_is_applied(silo):
    client = orleansml.Client(silo.url, silo.key)
    call(silo, "POST", "projects", {"name": "once"})
    ids = ["C-204817", "C-204818"]
    products = pd.DataFrame({"sku": ids, "price": [1, 2]})
    client.import_dataset("once.customers", pd.DataFrame({"customerId": ids, "bought": ids[::-1]}))
    client.import_dataset("once.gifts", pd.DataFrame({"receiver": ids}))
    client.import_dataset("once.products", products)

    def run(*arguments):
        done = silo.oml("erasure", *arguments, "--json", check=False)
        return done.returncode, json.loads(done.stdout)

    code, first = run("create", "--column", "customer_id", ids[0], "--project", "once", "--id", "ticket")
    assert [place["name"] for place in first["remaining"]] == ["once.customers@1", "once.gifts@1", "once.products@1"]
    assert (code, run("show", "once.ticket")) == (1, (1, first))

    unrelated = ["--unrelated", "once.products", "--unrelated", "once.customers@1"]
    code, (final,) = run("apply", "once.ticket", "--match", "everywhere", *unrelated)
    assert (code, run("show", "once.ticket")) == (0, (0, final))
    assert (final["id"], final["requestedAt"]) == (first["id"], first["requestedAt"])
    assert [place["name"] for place in final["erased"]] == ["once.customers@1", "once.gifts@1"]
    assert any(note.startswith("Declared unrelated: dataset once.products@1") for note in final["outOfReach"])
    assert client.export_dataset("once.customers").to_numpy().tolist() == [ids[::-1]]
    assert client.append_dataset("once.products", products).rows == 4


def test_an_erased_value_leaves_the_counts_of_every_appended_version(silo: Silo) -> None:
    dataset = Dataset(silo, "erased", "keys", rows=200)
    for _ in range(17):
        dataset.append()

    def count_stores(version: int) -> dict[tuple[str, str], int]:
        splits = dataset.manifest(version)["statistics"]
        return {(s["split"], each["value"]): each["count"] for s in splits for each in s["columns"][0]["values"]}

    before = {version: count_stores(version) for version in range(1, 19)}
    _, erased = next(iter(before[1]))
    assert orleansml.Client(silo.url, silo.key).erase("store", erased, match="columns").complete

    for version, counts in before.items():
        assert count_stores(version) == {key: count for key, count in counts.items() if key[1] != erased}


def test_an_erased_person_returns_neither_as_a_row_nor_in_an_update(silo):
    def with_persons(rows):
        return rows.assign(person=[f"member-{row % 10}@example.com" for row in range(len(rows))])

    loop = Loop(silo, with_persons(draw(500, 0)), keep="person")
    old = loop.cycle(with_persons(draw(200, 1))).champion
    predicted = loop.predict(with_persons(draw(200, 2)))

    loop.client.erase("person", "member-3@example.com")
    counts = loop.report(predicted)
    status = loop.cycle()

    assert (counts["joined"], counts["unknown"], status.rows, status.unknown_outcomes) == (180, 20, 360, 20)
    assert "member-3@example.com" not in set(loop.client.export_dataset(status.dataset).person)
    parents = [loop.get(f"/versions/{version}")["lineage"].get("parent") for version in (old + 1, status.champion)]
    assert parents == [None, f"{loop.name}@{old + 1}"]


def test_a_first_version_that_an_erasure_affected_does_not_return(silo):
    check_the_return_of_the_first_version(silo, is_erased=True)


def test_an_erasure_reaches_the_saved_events_and_leads_to_a_recount(silo):
    loop = TopicLoop(silo, "loop-erasure")
    loop.start()
    loop.cycle([*launch("new"), {"user": "jane-doe", "item": "only-hers"}])

    loop.client.erase("user", "jane-doe")
    assert "next cycle will update" in loop.client.get_retraining(loop.name).summary
    recounted = loop.cycle()

    assert recounted.champion == 3, recounted.summary
    assert "from scratch" in recounted.summary
    assert "jane-doe" not in set(loop.client.export_dataset(loop.name).user)
    request = {"history": [], "top": 1_000}
    eventually(lambda: "only-hers" not in str(loop.silo.http("POST", f"/api/v1/models/{loop.name}/recommend", request)))
    assert "no new events" in loop.cycle().summary
    loop.cycle(launch("later"))
    assert loop.cycle(launch("last")).champion == 5


def test_an_erased_user_is_unknown_and_leaves_no_count_behind(silo):
    rows = SHOP.replace({"u7": "leaver7", "u8": "leaver8"})
    shop = Shop(silo, "leavers", rows[rows.time < END - DAY])
    shop.update(rows[rows.time >= END - DAY])
    without = Shop(silo, "without", rows[rows.user != "leaver7"])

    shop.client.erase("user", "leaver7")
    assert shop.scores(user="leaver7") == shop.scores(user="nobody")

    shop.train(dataset="leavers@2", start_from="leavers@1", rows="new")
    assert "earlier rows were removed" in shop.notes
    assert shop.scores(user="u1", top=180) == without.scores(user="u1", top=180)

    receipt = shop.client.erase("user", "leaver8", retrain=True)
    assert receipt.models.replacement.notna().any(), receipt
    again = Shop(silo, "neither", rows[~rows.user.isin(["leaver7", "leaver8"])])
    assert shop.scores("latest", user="u1", top=180) == again.scores(user="u1", top=180)


def test_an_erasure_replaces_a_forecasts_champion_without_test_rows(silo):
    client = orleansml.Client(silo.url, silo.key)
    rows = sales(120).replace({"Rome": "Erased-Store"})
    forecasts.start(silo, client, "erased-store", rows, **forecasts.STORES, methods=["theta"])

    silo.oml("erasure", "create", "--column", "store", "Erased-Store", "--retrain", "--delete-models")

    assert client.get_model("erased-store@champion").version == 2
