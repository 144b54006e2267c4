"""Imports and syncs from a real S3 server and from Azurite, compared with what pyarrow wrote."""

import datetime
import io
import json
import subprocess
from decimal import Decimal

import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from buckets import NO_INSTALLER
from PIL import Image
from silos import ROOT
from test_manual import run

import orleansml


@pytest.fixture
def sync(source_silo, store):
    def call(dataset, *options, prefix=None, connection=store.connection, fails=False):
        source = ["--connection", connection, "--prefix", prefix] if prefix else []
        done = source_silo.oml("dataset", "sync", f"{store.connection}-{dataset}", *source, *options, check=not fails)
        assert bool(done.returncode) == fails, done.stdout
        return " ".join((done.stdout + done.stderr).split())

    return call


@pytest.fixture
def export(source_silo, tmp_path):
    def call(dataset):
        file = tmp_path / "rows.parquet"
        file.unlink(missing_ok=True)
        source_silo.oml("dataset", "export", dataset, file)
        return pq.read_table(file).to_pylist()

    return call


@pytest.fixture
def rows(export, store):
    return lambda dataset: export(f"{store.connection}-{dataset}")


def orders(numbers):
    return [
        {
            "id": 2**62 + n,
            "price": None if n % 5 == 0 else n / 4,
            "shop": ["São Paulo", "a/b=c+d%", None][n % 3],
            "zip": f"0123{n % 2}",
            "opened": datetime.datetime.fromisoformat("2026-03-01 09:30"),
            "week": n // 10,
        }
        for n in numbers
    ]


def test_later_syncs_and_appends_use_the_encoding_that_was_given_once(source_silo, store, rows, tmp_path):
    client, name = orleansml.Client(source_silo.url, source_silo.key), f"{store.connection}-cafes"
    source = orleansml.S3Prefix(store.connection, "cafes/")

    store.put("cafes/a.csv", "city,n\nKöln,1\n".encode("cp1252"))
    with pytest.raises(orleansml.InvalidInputError, match="pass `encoding=`"):
        client.sync_dataset(name, source)
    store.put("cafes/b.csv", "city,n\nŁódź,2\n".encode())
    client.sync_dataset(name, source, encoding="windows-1252")

    store.put("cafes/c.csv", "city,n\nMálaga,3\n".encode("cp1252"))
    client.sync_dataset(name)
    assert [row["city"] for row in rows("cafes")] == ["Köln", "Łódź", "Málaga"]

    client.sync_dataset(name, full=True)
    (tmp_path / "d.csv").write_text("city,n\nPlzeň,4\n", encoding="cp1250")
    client.append_dataset(name, tmp_path / "d.csv", encoding="windows-1250")
    assert [row["city"] for row in rows("cafes")] == ["Köln", "Łódź", "Málaga", "Plzeň"]


def test_partitioned_parquet_is_synced_once_whatever_the_order_of_its_keys(store, sync, rows):
    def write(numbers):
        table = pa.Table.from_pylist(orders(numbers))
        pq.write_to_dataset(table, "orders", ["week", "shop", "zip", "opened"], filesystem=store.files)

    write(range(15, 30))
    for clutter in ["orders/_SUCCESS", "orders/_temporary/0/part-0.parquet", "orders-old/part-0.parquet"]:
        store.put(clutter, b"not a table")
    assert "skipped 2 objects" in sync("orders", prefix="orders")

    write(range(15))
    sync("orders")
    assert sorted(rows("orders"), key=lambda row: row["id"]) == orders(range(30))

    store.files.delete_dir("orders/week=2")
    write(range(20, 30))
    assert "no new rows, 30 in total" in sync("orders")


def test_a_sync_follows_changed_and_deleted_objects(store, sync, rows):
    store.put("visits/month=01/a.csv", b"id,page\n1,home\n")
    store.put("visits/month=02/b.csv", b"id,page\n2,cart\n")
    sync("visits", prefix="visits/")

    store.put("visits/month=01/a.csv", b"id,page\n1,help\n")
    store.files.delete_file("visits/month=02/b.csv")

    assert "removed 2 rows" in sync("visits")
    assert rows("visits@2") == [{"id": 1, "page": "help", "month": 1}]


@pytest.mark.parametrize("kind", ["parquet", "jsonl"])
def test_a_skipped_column_stays_skipped(store, sync, rows, kind):
    for n, tag in enumerate([{"nested": 1}, "plain", {"nested": 2}, "plain"]):
        content = io.BytesIO()
        if kind == "parquet":
            pq.write_table(pa.table({"n": [n], "tag": [tag]}), content)
        else:
            content.write(json.dumps({"n": n, "tag": tag}).encode())
        store.put(f"tags-{kind}/{n}.{kind}", content.getvalue())
        assert "'tag' was skipped" in sync(f"tags-{kind}", prefix=f"tags-{kind}")

    assert rows(f"tags-{kind}") == [{"n": n} for n in range(4)]


def test_an_image_that_moves_to_another_class_fails_the_sync(store, sync):
    def put(key, color):
        content = io.BytesIO()
        Image.new("RGB", (4, 4), color).save(content, "PNG")
        store.put(f"moved/{key}.png", content.getvalue())

    for key, color in [("cat/a", "red"), ("cat/b", "blue"), ("dog/c", "green")]:
        put(key, color)
    sync("moved", prefix="moved")
    store.files.delete_file("moved/cat/b.png")
    put("dog/b", "blue")

    assert "changed or moved" in sync("moved", fails=True)


def test_data_lakes_agree_with_deltalake():
    done = subprocess.run([ROOT / "scripts/test-lakes"], capture_output=True, text=True, check=False)
    if done.returncode == NO_INSTALLER and not done.stdout:
        pytest.skip(done.stderr)

    assert done.returncode == 0, done.stdout + done.stderr


def test_a_new_image_gets_its_class_from_the_layout_of_the_entire_prefix(store, sync, rows):
    classes = {}

    def put(key):
        file = io.BytesIO()
        Image.new("L", (8, 8), len(classes)).save(file, "PNG")
        classes[file.getvalue()] = key.split("/")[0]
        store.put(f"pets/{key}", file.getvalue())

    for key in ["cat/_DSC1.png", "cat/2.png", "dog/1.png"]:
        put(key)
    sync("pets", prefix="pets")
    put("dog/puppies/1.png")
    sync("pets")

    assert sorted((row["image"]["bytes"], row["label"]) for row in rows("pets")) == sorted(classes.items())


def test_unusable_prefixes_and_connections_are_explained_without_credentials(store, connections, sync, tmp_path):
    store.put("delta/_delta_log/0.json", b"{}")
    (tmp_path / "secret").write_text(store.secret_with("wrongkey"))
    connections.add("wrong-secret", **store.options | {"Secret": f"file:{tmp_path / 'secret'}"})

    denied = sync("bad", prefix="delta", connection="wrong-secret", fails=True)

    assert store.denied in denied
    assert not any(text in denied for text in store.private)
    assert "Delta Lake" in sync("bad", prefix="delta", fails=True)
    assert "'..'" in sync("bad", prefix="../team-other", fails=True)


def test_the_guide_works_as_printed_and_decimals_keep_their_digits(source_silo, bucket, export, tmp_path):
    wide = ["-0.05", "12345678901234567890.12"]
    for n, value in enumerate(wide):
        price = pa.array([Decimal("19.99")], pa.decimal128(38, 18))
        table = pa.table({"wide": pa.array([Decimal(value)], pa.decimal128(38, 2)), "price": price})
        pq.write_table(table, f"clicks/{n}.parquet", filesystem=bucket.files)

    code, printed = run(ROOT / "docs/guides/data/s3.md", tmp_path, source_silo.environment())

    assert code == 0, printed
    assert export("clicks") == [{"wide": value, "price": 19.99} for value in wide]
