"""Plants a customer in every capability, erases them across a crash, and searches the storage."""

import json
import os
import signal
from contextlib import nullcontext
from pathlib import Path

import pandas as pd
import pytest
from erasure_cluster import find, postgres_and_s3
from erasure_planting import NEIGHBOUR, PLANTED, call, orders, plant_everywhere, publish, wait_until

import orleansml

LEFT_TO_OPERATOR = {"phones": "federated-job", "private": "dataset"}
UNREPLACED_MODELS = ["chain@1", "copied@1", "live@1", "reader@1", "tuned@1"]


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


def count_logged_requests(silo):
    return call(silo, "GET", "datasets/churn-payloads")["latest"]["rows"]


def remaining(receipt):
    return dict(zip(receipt.remaining["name"], receipt.remaining["kind"], strict=True))


def follow_receipt(client):
    client.delete("federated-job", "phones", force=True, purge=True)
    client.set_dataset_privacy("private", 3, columns={"customer": {"values": [NEIGHBOUR, "c1"]}})
    for version in UNREPLACED_MODELS:
        client.delete("model", version, force=True, purge=True)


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
    plant_everywhere(silo, client)

    traces = [PLANTED.encode(), Path(f"{PLANTED}.png").read_bytes(), read(silo, "hashed@1")["customer"][0].encode()]
    before = {name: read(silo, name) for name in ("orders@1", "orders@2", "joined@1", "anonymous@1")}
    others = orders(1, 9)[["customer", "amount"]]
    logged = count_logged_requests(silo)
    predictions = client.predict("churn", others)
    # While these requests are being logged, the pending commit's statistics are one more place for the dry run to find.
    wait_until(lambda: count_logged_requests(silo) >= logged + len(others))
    planned = client.erase("customer", PLANTED, match="everywhere", dry_run=True)
    assert remaining(planned) == LEFT_TO_OPERATOR, planned
    assert all(find(trace, folder, dump) for trace in traces)
    assert list(silo.data.glob("embeddings/*/*"))

    call(silo, "POST", "erasures", {"id": "ticket", "columns": ["customer"], "values": [PLANTED], "match": "everywhere"})
    wait_until(lambda: "erasedAt" in call(silo, "GET", "datasets/joined/versions/1"))
    os.kill(silo.process_id, signal.SIGKILL)
    silo = start_silo(settings, folder / "data", key=silo.key)
    client = orleansml.Client(silo.url, silo.key)
    assert client.get_task("ticket").wait().raw["attempt"] > 1

    receipt = client.get_erasure("ticket")
    assert remaining(receipt) == LEFT_TO_OPERATOR, receipt
    assert not receipt.complete
    assert set(receipt.models["version"]) == {"churn@1", "churn@2", *UNREPLACED_MODELS}
    assert {"outcomes", "private@1", "questions"} <= set(receipt.erased["name"])
    assert not list(silo.data.glob("embeddings/*/*"))
    assert {"dataset", "topic", "labels", "features", "job", "task", "report", "file"} <= set(receipt.erased["kind"])
    assert set(planned.erased.query("kind != 'database'")["name"]) <= set(receipt.erased["name"])
    pd.testing.assert_frame_equal(client.predict("churn", others), predictions)
    for name, rows in before.items():
        expected = rows[rows["order"] % 10 != 0].replace(f"referred by {PLANTED}.", "referred by ERASED.")
        assert "split" in expected
        pd.testing.assert_frame_equal(read(silo, name), expected.reset_index(drop=True))

    follow_receipt(client)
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
    assert "oml dataset privacy private --set" in " ".join(receipt.remaining["detail"])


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
