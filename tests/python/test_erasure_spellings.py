"""Erases identifiers by the spelling that they were imported in. OML_TEST_SEED chooses other cases."""

import json
import os
import random
import subprocess
import unicodedata
import uuid
from dataclasses import dataclass, field
from pathlib import Path

import pandas as pd
import pytest
from clusters import start_machine
from erasure_cluster import find
from erasure_planting import call, wait_until
from silos import ROOT
from tiny_encoders import text_encoder

import orleansml

SEED = int(os.environ.get("OML_TEST_SEED", "1"))
ROWS = 40
LOG_ALL = {"sample": 1, "flushRows": 1}

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning", "ignore::orleansml.TrainingWarning")


def decomposed(text):
    return unicodedata.normalize("NFD", text)


# Each family returns identifiers, of which the first is erased and the next ones resemble it, and ways to write them.
def integers(rng):
    first = rng.randrange(10**8, 10**9) | 1
    ids = [first, first * 10 + 1, first + 10**9, *range(first + 2, first + 2 * ROWS, 2)]
    return ids, [str, "{}.0".format, "{:,}".format, lambda number: f"{number:,}".replace(",", "'")]


def phones(rng):
    first = 447700900000 + rng.randrange(900)
    return [first, first * 10, *range(first + 1, first + ROWS)], ["+{}".format, str]


def addresses(rng):
    first = f"élève{rng.randrange(10**6)}@example.com"
    ids = [first, f"d'{first}", f"café{first}", f"{first}.au", *(f"user{i}@example.com" for i in range(ROWS))]
    return ids, [str, str.capitalize, str.upper, decomposed]


def accounts(rng):
    first = f"café-été-{rng.randrange(10**6, 10**7)}"
    return [first, f"{first}-2", f"é{first}", *(f"compte-{i}" for i in range(ROWS))], [str, decomposed]


def uuids(rng):
    return [str(uuid.UUID(int=rng.getrandbits(128))) for _ in range(ROWS)], [str, str.upper]


WRITERS = {
    "csv": lambda rows, path: rows.to_csv(path, index=False),
    "tsv": lambda rows, path: rows.to_csv(path, index=False, sep="\t"),
    "jsonl": lambda rows, path: rows.to_json(path, orient="records", lines=True),
    "parquet": lambda rows, path: rows.to_parquet(path, index=False),
}


@dataclass
class Case:
    """One person, whose rows are recognized by their message whatever becomes of the identifier."""

    name: str
    ids: list
    spellings: list
    rng: random.Random
    datasets: list = field(default_factory=list)

    def __post_init__(self):
        self.column = f"{self.name}_id"
        self.spell = self.rng.choice(self.spellings)
        self.secret = f"secret{self.rng.getrandbits(48):x}"

    def rows(self, spell):
        rows = pd.DataFrame({self.column: [spell(each) for each in self.ids[:ROWS]], "row": range(ROWS)})
        rows["message"] = [self.secret, *(f"good day {i}" if i % 2 else f"bad day {i}" for i in range(1, ROWS))]
        return rows.assign(left=rows["row"] % 2 == 0, copy_to=[spell(self.ids[max(i, 1)]) for i in range(ROWS)])

    def load(self, client, name, rows, **options):
        extension = self.rng.choice(list(WRITERS))
        WRITERS[extension](rows, f"{name}.{extension}")
        client.import_dataset(name, f"{name}.{extension}", **options)
        self.datasets.append(name)
        print(name, extension, ascii(rows.iloc[0, 0]))


def read(silo, dataset):
    version = call(silo, "GET", f"datasets/{dataset}")["latest"]["id"].split("@")[1]
    Path("rows.parquet").write_bytes(call(silo, "GET", f"datasets/{dataset}/versions/{version}/export?format=parquet"))
    return pd.read_parquet("rows.parquet")


def wait_for_log(silo, model, rows):
    def count():
        status, dataset = silo.http("GET", f"/api/v1/datasets/{model}-payloads")
        return dataset.get("latest", {}).get("rows", 0) if status == 200 else 0

    wait_until(lambda: count() >= rows)


def respell(case, silo, client):
    case.load(client, f"{case.name}-respelled", case.rows(case.rng.choice(case.spellings)))


def pseudonymize(case, silo, client):
    rows = case.rows(case.rng.choice(case.spellings)).drop(columns="copy_to")
    case.load(client, f"{case.name}-hashed", rows, personal_columns={case.column: "pseudonymize"})


def publish(case, silo, client):
    call(silo, "PUT", f"topics/{case.name}", {"partitions": 1})
    rows = case.rows(case.rng.choice(case.spellings)).head(4).drop(columns="copy_to").to_dict("records")
    call(silo, "POST", f"topics/{case.name}/events", {"events": [{"id": f"e{r['row']}", "data": r} for r in rows]})


def serve_with_features(case, silo, client, payloads=LOG_ALL):
    stored = read(silo, case.name)
    client.import_dataset(f"{case.name}-credit", stored[[case.column]].assign(credit=stored["row"] * 1.5))
    client.save_feature_view(case.name, {"dataset": f"{case.name}-credit", "keys": [case.column]})
    inputs = [{"name": "message", "type": "text"}, {"name": "credit", "type": "number"}]
    config = {"model": case.name, "dataset": case.name, "features": [case.name], "input_features": inputs}
    rest = {"output_features": [{"name": "left", "type": "binary"}], "promotion": {"when": ["accuracy >= 0"]}}
    client.train(config | rest | {"trainer": {"epochs": 1}})
    call(silo, "PUT", f"models/{case.name}/serving", {"policy": {"watch": {"payloads": payloads}}})

    requests = stored[[case.column, "message"]].head(3)
    predict(silo, client, case.name, requests)
    wait_for_log(silo, case.name, 2 * len(requests))
    case.datasets.append(f"{case.name}-payloads")
    return requests


def predict(silo, client, model, requests):
    """A table is joined with its features before the call, and a JSON request during it."""
    client.predict(model, requests)
    instances = requests.astype(str).to_dict("records")
    call(silo, "POST", f"models/{model}/predict", {"instances": instances})


def cache_embeddings(case, client):
    Path("words.onnx").write_bytes(text_encoder())
    client.import_model("words", "words.onnx")
    message = {"name": "message", "type": "text", "encoder": {"type": "pretrained", "model": "words"}}
    features = {"input_features": [message], "output_features": [{"name": "left", "type": "binary"}]}
    client.train({"model": "reader", "dataset": case.name, "trainer": {"epochs": 1}} | features)
    client.delete("model", "reader", force=True, purge=True)


def embeddings(silo):
    return list(silo.data.glob("embeddings/*/*"))


def plant(rng, silo, client):
    cases = [Case(family.__name__, *family(rng), rng) for family in (integers, phones, addresses, accounts, uuids)]
    served = rng.choice(cases)
    for case in cases:
        case.load(client, case.name, case.rows(case.spell))
        for capability in rng.sample([respell, pseudonymize, publish], rng.randint(2, 3)):
            capability(case, silo, client)
    serve_with_features(served, silo, client)
    cache_embeddings(rng.choice(cases), client)
    return cases


@pytest.mark.parametrize("three_silos", [{"OrleansMl:Reports:Automatic": "false"}], indirect=True)
def test_a_value_is_gone_from_three_silos_once_the_receipt_is_complete(
    three_silos, database_port, tmp_path, tmp_path_factory, monkeypatch
):
    def dump():
        database = f"Host=127.0.0.1;Port={database_port};Database=oml;Username=oml"
        return subprocess.check_output([ROOT / "scripts/with-database", database, "pg_dump"])

    monkeypatch.chdir(tmp_path_factory.mktemp("files"))
    silo = three_silos[0]
    cases = plant(random.Random(SEED), silo, orleansml.Client(silo.url, silo.key))

    # Reading the datasets through the silo that stops puts their files into its cache.
    stopped = next(each for each in three_silos if embeddings(each))
    before = {name: read(stopped, name) for case in cases for name in case.datasets}
    stopped.stop()
    assert all(find(case.secret.encode(), stopped.data) for case in cases)

    silo = next(each for each in three_silos if each is not stopped)
    client = orleansml.Client(silo.url, silo.key)
    name = stopped.data.parent.name
    for case in cases:
        receipt = client.erase(
            case.column, case.spell(case.ids[0]), erasure_id=case.name, retrain=True, delete_models=True
        )
        assert receipt.remaining[["kind", "name"]].to_numpy().tolist() == [["silo", name]], receipt.raw
        assert not receipt.complete
    (retired,) = json.loads(silo.oml("erasure", "apply", cases[0].name, "--retired-silo", name, "--json").stdout)
    assert retired["isComplete"]
    assert any(name in note for note in retired["outOfReach"])

    start_machine(stopped.data.parent)
    wait_until(lambda: all(client.get_erasure(case.name).complete for case in cases))

    assert not embeddings(stopped)
    for case in cases:
        assert find(case.secret.encode(), tmp_path, dump) == []
        for dataset in case.datasets:
            others = before[dataset].query("message != @case.secret").reset_index(drop=True)
            assert len(others) < len(before[dataset])
            pd.testing.assert_frame_equal(read(silo, dataset), others)


@pytest.mark.parametrize("excludes_key", [False, True])
def test_the_requests_of_a_person_leave_the_log_of_a_model_with_features(
    silo, tmp_path, monkeypatch, request, excludes_key
):
    monkeypatch.chdir(tmp_path)
    client = orleansml.Client(silo.url, silo.key)
    rng = random.Random(SEED + excludes_key)
    case = Case(f"tickets{int(excludes_key)}", *addresses(rng), rng)
    case.load(client, case.name, case.rows(str))
    log = f"{case.name}-payloads"
    requests = serve_with_features(case, silo, client, LOG_ALL | {"exclude": [case.column] * excludes_key})
    assert (case.column in read(silo, log)) != excludes_key

    form = silo.http("GET", f"/console/models/{case.name}/versions/1/try")[1].decode()
    assert "in.message" in form
    assert "example.com" not in form
    assert " day " not in form

    receipt = client.erase(case.column, case.ids[0])
    request.addfinalizer(lambda: client.revoke_erasure(receipt.id))
    assert {name.split("@")[0] for name in receipt.remaining["name"]} == ({log} if excludes_key else set())
    assert client.get_task(receipt.id).raw["progress"]["unit"].startswith("silos")
    if excludes_key:
        client.delete("dataset", log, force=True, purge=True)

    predict(silo, client, case.name, requests)
    rows = 4 if excludes_key else 8
    wait_for_log(silo, case.name, rows)
    assert len(read(silo, log)) == rows
    assert case.secret not in set(read(silo, log)["message"])
