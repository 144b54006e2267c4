"""Plants a customer in every capability, erases them across a crash, and searches the storage."""

import gzip
import json
import os
import signal
import time
from contextlib import nullcontext
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from erasure_cluster import find, postgres_and_s3
from PIL import Image

import orleansml

PLANTED = "zq7731905xk"
NEIGHBOUR = "zq7731906xk"
CONFIG = {
    "model": "churn",
    "dataset": "orders",
    "input_features": [{"name": "customer", "type": "category"}, {"name": "amount", "type": "number"}],
    "output_features": [{"name": "left", "type": "binary"}],
    "promotion": {"when": ["accuracy >= 0.7"]},
}


def orders(first, count):
    ids = np.arange(first, first + count)
    customers = np.array([PLANTED, NEIGHBOUR, *(f"c{i}" for i in range(8))])[ids % 10]
    amounts = np.random.default_rng(first).normal(size=count).round(3)
    notes = np.where(ids == 3, f"referred by {PLANTED}.", "regular order")
    return pd.DataFrame({"order": ids, "customer": customers, "amount": amounts, "note": notes, "left": amounts > 0})


def call(silo, method, path, body=None):
    status, response = silo.http(method, path if path.startswith("/") else f"/api/v1/{path}", body)
    assert status < 300, response
    return response


def wait_until(condition):
    while not condition():
        time.sleep(0.02)


def publish(silo, *customers, amount=1.5):
    events = [{"id": os.urandom(8).hex(), "key": c, "data": {"customer": c, "amount": amount}} for c in customers]
    return call(silo, "POST", "topics/visits/events", {"events": events})


def plant_data(silo, client):
    client.import_dataset("orders", orders(0, 300))
    client.append_dataset("orders", orders(300, 100))
    Path("expected.yaml").write_text(json.dumps({"columns": {"customer": {"values": [PLANTED, NEIGHBOUR]}}}))
    silo.oml("dataset", "expect", "orders", "--set", "expected.yaml")
    client.import_dataset("hashed", orders(10, 30), personal_columns={"customer": "pseudonymize"})
    client.import_dataset("trashed", orders(10, 20).rename(columns={"customer": "buyer"}))
    call(silo, "DELETE", "resources/dataset/trashed")

    for seed, name in enumerate([PLANTED, NEIGHBOUR]):
        Image.fromarray(np.random.default_rng(seed).integers(256, size=(8, 8, 3), dtype=np.uint8)).save(f"{name}.png")
    Path("photos.csv").write_text(f"customer,photo\n{PLANTED},{PLANTED}.png\n{NEIGHBOUR},{NEIGHBOUR}.png\n")
    silo.oml("dataset", "import", "photos", "photos.csv", "--column", "photo=image")

    function = {"name": "large", "sql": "amount > 0", "vote": "high"}
    labeling = {"dataset": "orders", "classes": ["low", "high"], "key": ["order"], "functions": [function]}
    client.save_labeling("size", labeling)
    client.import_labels("size", pd.DataFrame({"order": [0, 1, 10], "label": "low"}))
    client.analyze_labeling("size")
    client.apply_labeling("size")

    client.import_dataset("people", orders(10, 10)[["customer", "amount"]].rename(columns={"amount": "credit"}))
    client.save_feature_view("credit", {"dataset": "people", "keys": ["customer"]})
    client.submit("training-set", {"dataset": "orders", "features": ["credit"], "output": "joined"}).wait()


def plant_models(silo, client):
    client.train(CONFIG)
    client.train({**CONFIG, "start_from": "churn@1"})
    client.model_report("churn@2")
    client.submit("screen", {"dataset": "orders", "target": "left", "save_as": "cleaned"}).wait()
    for output, keep in [("scored", "customer"), ("anonymous", "order")]:
        job = {"model": "churn", "dataset": "orders", "keep": [keep], "prefix": "p_", "output": output}
        Path("job.json").write_text(json.dumps(job))
        silo.oml("batch", "job.json", "--follow")

    watch = {"payloads": {"sample": 1, "flushRows": 1}}
    call(silo, "PUT", "models/churn/serving", {"policy": {"watch": watch}})
    client.predict("churn", orders(0, 10)[["customer", "amount"]])


def plant_events(silo, client):
    for topic in ("visits", "scores"):
        call(silo, "PUT", f"topics/{topic}", {"partitions": 1})
    subscription = {"model": "churn", "output": "scores", "start": "earliest"}
    call(silo, "PUT", "topics/visits/subscriptions/score", subscription)
    call(silo, "PUT", "topics/visits/groups/late", {"start": "earliest"})

    call(silo, "PUT", "topics/trashed", {"partitions": 1})
    call(silo, "POST", "topics/trashed/events", {"events": [{"id": PLANTED, "data": {}}]})
    call(silo, "DELETE", "resources/topic/trashed")

    publish(silo, PLANTED, NEIGHBOUR, PLANTED, "c1")
    client.save_feature_view("recent", {"topic": "visits", "keys": ["customer"], "features": ["amount"]})
    publish(silo, PLANTED, amount=[])
    publish(silo, PLANTED)
    assert client.read_features("recent", pd.DataFrame({"customer": [PLANTED]})).notna().all(axis=None)


def plant_tracking(silo, client):
    from mlflow import MlflowClient

    mlflow = MlflowClient(silo.url)
    run = mlflow.create_run("0", tags={"about": f"customer {PLANTED}"}).info.run_id
    mlflow.log_param(run, "customer", PLANTED)
    Path("logged").mkdir()
    orders(0, 20).to_parquet("logged/rows.parquet", compression="zstd")
    Path("logged/rows.csv.gz").write_bytes(gzip.compress(orders(0, 20).to_csv().encode()))
    mlflow.log_artifacts(run, "logged")
    mlflow.delete_run(run)

    Path("code").mkdir()
    Path("code/show.py").write_text(f"print({PLANTED[::-1]!r}[::-1])")
    client.run_script("code/show.py")


def read(silo, dataset):
    name, version = dataset.split("@")
    Path("rows.parquet").write_bytes(
        call(silo, "GET", f"datasets/{name}/versions/{version}/export?format=parquet&split-column=split")
    )
    return pd.read_parquet("rows.parquet")


def consume(silo):
    positions = []
    while parts := call(silo, "POST", "topics/visits/groups/late/fetch", {"consumer": "a"})["partitions"]:
        positions += [event["position"] for event in parts[0]["events"]]
        ack = {"partition": 0, "fence": parts[0]["fence"], "next": positions[-1] + 1}
        call(silo, "POST", "topics/visits/groups/late/ack", ack)
    return positions


@pytest.fixture(params=["sqlite", "postgres-s3"])
def storage(request, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("AWS_ACCESS_KEY_ID", "S3RVER")
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "S3RVER")
    folder = tmp_path / "storage"
    with nullcontext(({}, bytes)) if request.param == "sqlite" else postgres_and_s3(folder / "s3") as (settings, dump):
        yield folder, settings, dump


def test_an_erased_customer_is_nowhere_in_storage_even_after_a_crash(storage, start_silo, monkeypatch):
    folder, settings, dump = storage
    silo = start_silo(settings, folder / "data")
    client = orleansml.Client(silo.url, silo.key)
    monkeypatch.setenv("MLFLOW_TRACKING_TOKEN", silo.key)
    for plant in (plant_data, plant_models, plant_events, plant_tracking):
        plant(silo, client)
    wait_until(lambda: silo.http("GET", "/api/v1/datasets/churn-payloads")[0] == 200)

    traces = [PLANTED.encode(), Path(f"{PLANTED}.png").read_bytes(), read(silo, "hashed@1")["customer"][0].encode()]
    before = {name: read(silo, name) for name in ("orders@1", "orders@2", "joined@1", "anonymous@1")}
    others = orders(1, 9)[["customer", "amount"]]
    predictions = client.predict("churn", others)
    planned = client.erase("customer", PLANTED, dry_run=True)
    assert planned.remaining.empty, planned
    assert all(find(trace, folder, dump) for trace in traces)

    call(silo, "POST", "erasures", {"id": "ticket", "columns": ["customer"], "values": [PLANTED]})
    wait_until(lambda: "erasedAt" in call(silo, "GET", "datasets/joined/versions/1"))
    os.kill(silo.process_id, signal.SIGKILL)
    silo = start_silo(settings, folder / "data", key=silo.key)
    client = orleansml.Client(silo.url, silo.key)
    assert client.get_task("ticket").wait().raw["attempt"] > 1

    receipt = client.get_erasure("ticket")
    assert receipt.remaining.empty, receipt
    assert not receipt.complete
    assert list(receipt.models["version"]) == ["churn@1", "churn@2"]
    assert {"dataset", "topic", "labels", "features", "job", "task", "report", "file"} <= set(receipt.erased["kind"])
    assert set(planned.erased.query("kind != 'database'")["name"]) <= set(receipt.erased["name"])
    pd.testing.assert_frame_equal(client.predict("churn", others), predictions)
    for name, rows in before.items():
        expected = rows[rows["order"] % 10 != 0].replace(f"referred by {PLANTED}.", "referred by ERASED.")
        assert "split" in expected
        pd.testing.assert_frame_equal(read(silo, name), expected.reset_index(drop=True))

    (final,) = json.loads(silo.oml("erasure", "apply", "ticket", "--retrain", "--delete-models", "--json").stdout)
    assert final["isComplete"]
    assert client.get_aliases("churn") == {"champion": 3}
    assert len(client.predict("churn", others)) == len(others)
    assert list(client.export_labels("size")["order"].astype(int)) == [1]
    assert "ERASED" in call(silo, "GET", "datasets/orders")["expectations"]
    assert consume(silo) == [1, 3]
    for view in ("credit", "recent"):
        values = client.read_features(view, pd.DataFrame({"customer": [PLANTED, NEIGHBOUR]}))
        assert list(values.iloc[:, -1].isna()) == [True, False]

    assert '"suppressed": true' in json.dumps(publish(silo, PLANTED))
    assert "skipped 1 row" in silo.oml("dataset", "append", "photos", "photos.csv", "--json").stdout
    call(silo, "POST", "trash/dataset/trashed/restore")
    assert len(read(silo, "trashed@1")) == 18

    assert [find(trace, folder, dump) for trace in traces] == [[], [], []]
    assert find(Path(f"{NEIGHBOUR}.png").read_bytes(), folder, dump)


def test_an_exported_erasure_removes_a_short_id_again_and_only_in_its_project(silo, tmp_path):
    key = silo.project_key("forget", "admin")
    root, admin = orleansml.Client(silo.url, silo.key), orleansml.Client(silo.url, key)
    rows = pd.DataFrame({"member": [41, 42, 43], "age": [42, 30, 42]})
    for name in ("forget.members", "unforgotten"):
        root.import_dataset(name, rows)

    with pytest.raises(orleansml.PermissionDeniedError):
        admin.erase("member", 42)
    receipt = admin.erase("member", 42, project="forget")
    assert receipt.erased.to_numpy().tolist() == [["dataset", "forget.members@1", "1 of 3 rows (found in member)"]]
    assert "only in the named columns" in receipt.out_of_reach[0]

    # Like a restored backup, the cluster now has the row and knows nothing of the erasure.
    silo.oml("erasure", "export", tmp_path / "erasures.json", key=key)
    admin.revoke_erasure(receipt.id)
    assert admin.import_dataset("forget.members", rows).rows == 3

    silo.oml("erasure", "apply", "--file", tmp_path / "erasures.json", key=key, check=False)
    assert admin.get_dataset("forget.members").rows == 2
    with pytest.warns(orleansml.DataWarning, match="skipped 1 row"):
        assert admin.append_dataset("forget.members", rows).rows == 4
    assert root.append_dataset("unforgotten", rows).rows == 6
