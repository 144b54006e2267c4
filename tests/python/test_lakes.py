"""Imports and syncs of Hive folders and Delta Lake tables, compared with what pyarrow and deltalake read."""

import datetime
import io
import json
import os
import random
import secrets
import shutil
from collections import Counter
from decimal import Decimal
from pathlib import Path

import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.parquet as pq
import pytest
from deltalake import DeltaTable, write_deltalake
from lakes import (
    commit,
    count_rows,
    delete_by_vector,
    orders,
    read_delta,
    require_feature,
    write_changed_orders,
)
from silos import ROOT, Silo
from test_manual import run

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")


class Lake:
    """A local folder, its copy in the bucket, and a dataset, all of one name."""

    def __init__(self, silo, bucket, root):
        self.silo, self.bucket, self.name = silo, bucket, f"t{secrets.token_hex(4)}"
        self.path = root / self.name
        self.client = orleansml.Client(silo.url, silo.key)
        self._uploaded = {}

    def upload(self):
        files = {file.relative_to(self.path): file.read_bytes() for file in self.path.rglob("*") if file.is_file()}
        for key in self._uploaded.keys() - files.keys():
            self.bucket.files.delete_file(f"{self.name}/{key}")
        for key, content in files.items() - self._uploaded.items():
            self.bucket.put(f"{self.name}/{key}", content)
        self._uploaded = files

    def sync(self, below="", **options):
        self.upload()
        return self.client.sync_dataset(self.name, orleansml.S3Prefix("lake", self.name + below), **options)

    def load(self, *paths, command="import"):
        """Returns what the command line printed, whether or not the import failed."""
        done = self.silo.oml("dataset", command, self.name, *paths, check=False)
        return " ".join((done.stdout + done.stderr).split())

    def load_by_path(self, *paths):
        return self.silo.http("POST", f"/api/v1/datasets/{self.name}/import-path", {"paths": list(map(str, paths))})

    def write(self, key, table):
        (self.path / key).parent.mkdir(parents=True, exist_ok=True)
        pq.write_table(table, self.path / key)

    def read(self, query=""):
        version = self.client.get_dataset(self.name).version
        path = f"/api/v1/datasets/{self.name}/versions/{version}/export?format=parquet{query}"
        return pq.read_table(io.BytesIO(self.silo.http("GET", path)[1]))

    def rows(self):
        return count_rows(self.read())

    def history(self):
        """Returns each row with its split and the version that added it, in the dataset's order."""
        shards = self.client.get_dataset(self.name).raw["shards"]
        runs = [run for shard in shards for run in shard.get("runs") or [shard]]
        versions = [run["sinceVersion"] for run in runs for _ in range(run["rows"])]
        rows = self.read("&split-column=split").to_pylist()
        return [tuple(row.values()) + (version,) for row, version in zip(rows, versions, strict=True)]


@pytest.fixture(scope="module")
def root(tmp_path_factory):
    return tmp_path_factory.mktemp("lakes")


@pytest.fixture(scope="module")
def lake_silo(connections, bucket, root, tmp_path_factory):
    # Each file is a part of its own, which must be readable alone.
    settings = connections.settings | {"Gateway:ImportRoots:0": str(root), "Data:MinBytesPerPart": "1"}
    started = Silo.start(tmp_path_factory.mktemp("lake-silo") / "data", settings)
    yield started
    started.stop()


@pytest.fixture
def lake(lake_silo, bucket, root):
    return Lake(lake_silo, bucket, root)


def write_hive(lake):
    for start in (0, 400, 800):
        pq.write_to_dataset(
            orders(start, start + 400), lake.path, ["region"], basename_template=f"{start}-{{i}}.parquet"
        )
    (lake.path / "_SUCCESS").touch()


def test_hive_folders_have_their_partition_column_however_they_are_passed(lake):
    write_hive(lake)
    files = sorted(lake.path.glob("*/*.parquet"))
    ways = [
        lambda: lake.sync(),
        lambda: lake.load(lake.path),
        lambda: lake.load(*files),
        lambda: lake.load(*lake.path.glob("region=*")),
        lambda: lake.load_by_path(lake.path),
        lambda: lake.load_by_path(*files),
        lambda: lake.client.import_dataset(lake.name, lake.path),
    ]
    for version, way in enumerate(ways, 1):
        said = way()
        assert lake.client.get_dataset(lake.name).version == version, said
        assert lake.rows() == count_rows(orders(0, 1200)), said

    lake.client.append_dataset(lake.name, files[0])
    assert Counter(lake.read()["region"].to_pylist()) == {"north": 800, "south": 600}

    assert "'region' was not read from the folder names" in lake.load(files[0])
    assert "warning: 'region' was not read" in lake.load(*files, command="append")
    assert lake.read().shape == (1400, 2)


@pytest.mark.parametrize("partition_by", [None, ["region"]])
def test_a_delta_table_gives_its_current_rows_or_names_itself(lake, partition_by):
    table = write_changed_orders(lake.path, partition_by)
    expected = count_rows(read_delta(lake.path))
    archive = shutil.make_archive(lake.path, "zip", lake.path.parent, lake.name)
    ways = [
        lambda: lake.sync(),
        lambda: lake.load(lake.path),
        lambda: lake.load(archive),
        lambda: lake.load_by_path(lake.path),
        lambda: lake.client.import_dataset(lake.name, lake.path),
    ]
    for version, way in enumerate(ways, 1):
        said = way()
        dataset = lake.client.get_dataset(lake.name)
        assert (dataset.version, dataset.rows, dataset.raw["origin"]["tableVersion"]) == (
            version,
            1000,
            table.version(),
        ), said
        assert lake.rows() == expected

    files = sorted(lake.path.rglob("part-*.parquet"))
    link = lake.path.with_suffix(".parquet")
    link.symlink_to(files[0])
    named = f"Delta Lake table '{lake.path}'"
    for paths in [
        files,
        files[:1],
        [link],
        [lake.path / "_delta_log"],
        *([path] for path in lake.path.glob("region=*")),
    ]:
        assert named in lake.load(*paths)
        assert named in str(lake.load_by_path(*paths))
        with pytest.raises(orleansml.InvalidInputError, match=named):
            lake.client.import_dataset(lake.name, paths[0])
    for below in [f"/{files[0].relative_to(lake.path)}", "/_delta_log", "/amount=3"]:
        with pytest.raises(orleansml.InvalidInputError, match=f"Delta Lake table '{lake.name}'"):
            lake.sync(below, full=True)
    assert lake.client.get_dataset(lake.name).version == len(ways)


def test_a_partition_of_a_delta_table_is_synced_alone(lake):
    table = write_changed_orders(lake.path, ["region"])
    assert lake.sync("/region=north").dataset.rows == 500

    table.delete("id < 300")
    write_deltalake(lake.path, orders(1200, 1210), mode="append")
    assert lake.sync("/region=north").new_rows == 5
    assert lake.rows() == count_rows(read_delta(lake.path).filter(pc.field("region") == "north"))


@pytest.mark.parametrize(
    ("kind", "marker"), [("Iceberg", "metadata/00001-a.metadata.json"), ("Hudi", ".hoodie/hoodie.properties")]
)
def test_other_table_formats_are_rejected_by_name_at_every_level(lake, kind, marker):
    lake.write("table/data/region=north/0.parquet", orders(0, 10))
    (lake.path / "table" / marker).parent.mkdir()
    (lake.path / "table" / marker).write_text("{}")

    for below in ["", "/table", "/table/data", "/table/data/region=north", "/table/data/region=north/0.parquet"]:
        path = f"{lake.path}{below}"
        assert f"{kind} table" in lake.load(path)
        assert f"{kind} table" in str(lake.load_by_path(path))
        with pytest.raises(orleansml.InvalidInputError, match=f"{kind} table"):
            lake.sync(below)
        with pytest.raises(orleansml.InvalidInputError, match=f"{kind} table"):
            lake.client.import_dataset(lake.name, path)


def test_a_folder_on_the_server_stays_within_the_roots_and_its_project(lake, root, tmp_path):
    lake.write("0.parquet", orders(0, 10))
    pq.write_table(orders(10, 20), tmp_path / "outside.parquet")
    (lake.path / "1.parquet").symlink_to(tmp_path / "outside.parquet")
    lake.silo.oml("project", "create", "shop")
    (root / "shop").mkdir()

    assert "symbolic link" in str(lake.load_by_path(lake.path))
    assert [lake.load_by_path(path)[0] for path in (root, root / "shop", tmp_path)] == [404, 404, 404]


def test_partition_values_keep_their_types_across_checkpoints_and_added_columns(lake):
    moment = datetime.datetime.fromisoformat("2026-03-01 09:30:01.250")
    partitions = {
        "shop name": ["São Paulo", "a/b=c+d%20 #?", None],
        "zip": ["01234", "NA", "7"],
        "week": pa.array([-1, None, 3], pa.int32()),
        "day": [moment.date(), None, datetime.date(1969, 12, 31)],
        "local": [moment, None, moment],
        "utc": [None, moment.replace(tzinfo=datetime.UTC), None],
        "price": pa.array([Decimal("0.10"), Decimal("12.00"), None], pa.decimal128(5, 2)),
        "weight": pa.array([0.1, None, 2.5], pa.float32()),
        "open": [True, False, None],
    }
    first = pa.table({"id": [1, 2, 3]} | partitions)
    write_deltalake(lake.path, first, partition_by=list(partitions))
    lake.sync()
    DeltaTable(lake.path).create_checkpoint()
    second = pa.table({"id": [4, 5, 6]} | partitions | {"note": ["x", None, ""], "point": [[1.5, 2.0]] * 3})
    write_deltalake(lake.path, second, mode="append", schema_mode="merge")
    (lake.path / "_delta_log" / f"{0:020}.json").unlink()
    (lake.path / "_delta_log" / f"{1:020}.checkpoint.{1:010}.{2:010}.parquet").write_text("a part of two")

    expected = count_rows(pa.concat_tables([first, second], promote_options="default"))
    assert lake.sync().new_rows == 3
    assert lake.rows() == expected
    assert "read version 1" in lake.load(lake.path)
    assert lake.rows() == expected


def test_deletion_vectors_remove_rows_and_are_verified(lake):
    write_deltalake(lake.path, orders(0, 140_000))
    require_feature(lake.path, "deletionVectors")
    delete_by_vector(lake.path, [3, 4, 8_200], inline=True)
    assert lake.sync().dataset.rows == 139_997

    deleted = {3, 4, 8_200, *range(65_536, 80_000, 3), *range(135_000, 139_000)}
    delete_by_vector(lake.path, deleted, inline=False)
    assert lake.sync().new_rows == 0
    assert lake.read()["id"].to_pylist() == sorted(set(range(140_000)) - deleted)
    # deltalake 1.5 sometimes applies a vector to another batch of a large file, so only its count can be compared.
    assert len(lake.read()) == len(read_delta(lake.path))

    (vector,) = lake.path.glob("ab/*.bin")
    vector.write_bytes(vector.read_bytes()[:-1] + b"?")
    assert "checksum" in lake.load(lake.path)


@pytest.mark.parametrize("mode", ["name", "id"])
def test_mapped_columns_are_read_by_their_physical_names_or_ids(lake, mode):
    def describe(**columns):
        fields = [
            {
                "name": name,
                "type": "long",
                "nullable": True,
                "metadata": {"delta.columnMapping.id": number, "delta.columnMapping.physicalName": f"col-{number}"},
            }
            for name, number in columns.items()
        ]
        schema = json.dumps({"type": "struct", "fields": fields})
        settings = {"delta.columnMapping.mode": mode}
        return {"metaData": {"id": "a", "schemaString": schema, "partitionColumns": ["p"], "configuration": settings}}

    names = ["col-1", "col-2"] if mode == "name" else ["col-2", "col-1"]
    fields = [pa.field(name, pa.int64(), metadata={"PARQUET:field_id": str(n)}) for n, name in enumerate(names, 1)]
    lake.write("Xy/0.parquet", pa.table([[1], [2]], schema=pa.schema(fields)))
    (lake.path / "_delta_log").mkdir()
    (lake.path / "_delta_log" / f"{0:020}.json").write_text('{"protocol": {"minReaderVersion": 2}}')
    commit(lake.path, describe(a=1, b=2, p=3), {"add": {"path": "Xy/0.parquet", "partitionValues": {"col-3": "7"}}})
    lake.sync("/p=7")
    assert lake.read().to_pylist() == [{"a": 1, "b": 2, "p": 7}]

    commit(lake.path, describe(b=1, a=4, p=3))
    with pytest.raises(orleansml.InvalidInputError, match=r"'a' .* was renamed or dropped"):
        lake.sync("/p=7")
    lake.sync("/p=7", full=True)
    assert lake.read().to_pylist() == [{"b": 1, "a": None, "p": 7}]


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        (lambda path: require_feature(path, "catalogManaged"), "reader feature 'catalogManaged'"),
        (lambda path: commit(path, {"protocol": {"minReaderVersion": 4}}), "reader version 4"),
        (lambda path: commit(path, {"add": {"path": "s3://other/0.parquet"}}), "absolute path"),
        (lambda path: commit(path, {"add": {"path": "../0.parquet"}}), "'../0.parquet', which was not found"),
        (lambda path: commit(path, {"add": 7}), "log is damaged"),
        (lambda path: (path / "_delta_log" / f"{1:020}.json").unlink(), "lacks the commit of version 1"),
        (lambda path: DeltaTable(path).delete(), "got none"),
    ],
)
def test_a_table_that_cannot_be_read_is_rejected_with_the_reason(lake, damage, message):
    write_changed_orders(lake.path)
    damage(lake.path)

    with pytest.raises(orleansml.InvalidInputError, match=message):
        lake.client.import_dataset(lake.name, lake.path)


def test_a_sync_follows_merged_files_and_an_added_column(lake):
    write_hive(lake)
    lake.sync()
    before = lake.history()

    merged = sorted(lake.path.glob("region=north/*.parquet"))[:2]
    lake.write("region=north/merged.parquet", pa.concat_tables(pq.ParquetFile(file).read() for file in merged))
    for file in merged:
        file.unlink()
    assert lake.sync().new_rows == 0
    assert lake.history() == before

    pq.write_to_dataset(orders(1200, 1600, channel="web"), lake.path, ["region"])
    expected = count_rows(
        pa.concat_tables([orders(0, 1200), orders(1200, 1600, channel="web")], promote_options="default")
    )
    assert lake.sync().new_rows == 400
    assert lake.rows() == expected
    assert [row[:3] + row[4:] for row in lake.history()[:1200]] == before
    lake.sync(full=True)
    assert lake.rows() == expected

    lake.write("region=north/other.parquet", pa.table({"visitor": [1]}))
    for full in (False, True):
        with pytest.raises(orleansml.InvalidInputError, match="column"):
            lake.sync(full=full)


def test_text_files_gain_columns_and_rows_that_were_appended_by_hand_stay(lake, tmp_path):
    lake.path.mkdir()
    (lake.path / "a.csv").write_text("id,page\n1,home\n2,cart\n")
    (tmp_path / "more.csv").write_text("id,page\n9,help\n")
    lake.sync()
    lake.client.append_dataset(lake.name, tmp_path / "more.csv")
    (lake.path / "b.csv").write_text("id,seconds,page\n3,1.5,home\n")
    lake.sync()
    (lake.path / "a.csv").write_text("id,page\n2,cart\n4,cart\n")

    assert lake.sync().new_rows == 1
    synced = {(2, "cart", None): 1, (3, "home", 1.5): 1, (4, "cart", None): 1}
    assert lake.rows() == synced | {(9, "help", None): 1}
    lake.sync(full=True)
    assert lake.rows() == synced


def test_several_new_files_widen_integers_to_numbers(lake):
    lake.write("0.parquet", pa.table({"amount": [1, 2]}))
    lake.sync()
    lake.write("1.parquet", pa.table({"amount": [0.5]}))
    lake.write("2.parquet", pa.table({"amount": [1.5]}))
    lake.sync()

    assert lake.read()["amount"].to_pylist() == [1, 2, 0.5, 1.5]


def test_a_declared_compaction_reads_no_data_file(lake):
    for start in (0, 400, 800):
        write_deltalake(lake.path, orders(start, start + 400), mode="append", partition_by=["region"])
        lake.sync(time="id")
    before = lake.history()
    DeltaTable(lake.path).optimize.compact()
    for file in lake.path.glob("*/*.parquet"):
        file.write_text("not read")

    result = lake.sync()

    assert (result.new_rows, result.dataset.raw["origin"]["tableVersion"]) == (0, 3)
    assert lake.history() == before


@pytest.mark.parametrize(("seed", "splits"), [(1, {}), (2, {"time": "id"}), (3, {"group": "id"})])
def test_syncs_equal_the_table_and_keep_unchanged_rows_in_place(lake, seed, splits):
    rng = random.Random(seed)

    def append():
        start = rng.randrange(900)
        write_deltalake(
            lake.path, orders(start, start + 100), mode="append", partition_by=["region"] * (seed % 2) or None
        )

    def shuffle():
        rows = read_delta(lake.path)
        rows = pa.Table.from_pylist(rng.sample(rows.to_pylist(), len(rows)), orders(0, 1).schema)
        write_deltalake(lake.path, rows[::2], mode="overwrite")
        write_deltalake(lake.path, rows[1::2], mode="append")

    changes = [
        append,
        append,
        shuffle,
        lambda: DeltaTable(lake.path).delete(f"id % 17 = {rng.randrange(17)}"),
        lambda: DeltaTable(lake.path).update({"amount": "amount + 1"}, predicate=f"id % 13 = {rng.randrange(13)}"),
        lambda: DeltaTable(lake.path).optimize.compact(),
        lambda: DeltaTable(lake.path).create_checkpoint(),
    ]
    append()
    lake.sync(**splits)
    for _ in range(15):
        rows, history = lake.rows(), lake.history()
        for change in rng.choices(changes, k=rng.randint(1, 2)):
            change()
        result = lake.sync()

        expected = count_rows(read_delta(lake.path))
        assert lake.rows() == expected
        assert result.new_rows == (expected - rows).total()
        if result.new_rows == 0 or "time" not in splits:
            remaining = iter(history)
            assert all(row in remaining for row in lake.history()[: expected.total() - result.new_rows])
        assert sum(len(shard["runs"]) for shard in result.dataset.raw["shards"]) < 60


def test_a_table_that_is_overwritten_replaces_all_rows(lake):
    write_deltalake(lake.path, orders(500, 600))
    lake.sync(time="id")
    write_deltalake(lake.path, orders(0, 100), mode="overwrite")

    assert lake.sync().dataset.splits == {"train": 80, "validation": 10, "test": 10}
    assert lake.rows() == count_rows(orders(0, 100))


def test_blocked_rows_stay_out_of_a_compaction_and_return_once(lake, tmp_path):
    def judge(command, version):
        lake.silo.oml("dataset", command, f"{lake.name}@{version}", "--reason", "test")

    write_deltalake(lake.path, orders(0, 100))
    lake.sync()
    (tmp_path / "expected.yaml").write_text("columns:\n  id: { unique: true }\n  amount: { min: 0 }\n")
    lake.silo.oml("dataset", "expect", lake.name, "--set", tmp_path / "expected.yaml")
    DeltaTable(lake.path).update({"amount": "amount + 0.25"}, predicate="id >= 0 AND id < 50")
    lake.sync()
    assert lake.rows() == count_rows(read_delta(lake.path))

    DeltaTable(lake.path).update({"amount": "-1"}, predicate="id < 50")
    assert lake.sync().dataset.version == 3
    assert lake.client.get_dataset(lake.name).version == 2
    judge("unblock", 3)
    assert lake.rows() == count_rows(read_delta(lake.path))

    write_deltalake(lake.path, orders(100, 200), mode="append")
    blocked = lake.sync().dataset.version
    judge("block", blocked)
    write_deltalake(lake.path, read_delta(lake.path).sort_by("id"), mode="overwrite")
    assert lake.sync().dataset.rows == 100
    judge("unblock", blocked)
    DeltaTable(lake.path).delete("id = 150")
    lake.sync()
    assert lake.rows() == count_rows(read_delta(lake.path))


def test_pseudonymized_and_erased_rows_are_recognized_in_a_rewritten_file(lake):
    people = pa.table({"user": [f"user-{n:06}" for n in range(50)], "email": [f"p{n}@example.com" for n in range(50)]})
    lake.write("0.parquet", people)
    lake.sync(personal_columns={"email": "pseudonymize"})
    lake.client.erase("user", "user-000007")
    before = lake.history()
    lake.write("0.parquet", pa.concat_tables([people, pa.table({"user": ["new"], "email": ["n@example.com"]})])[::-1])

    assert lake.sync().new_rows == 1
    assert (len(before), lake.history()[:-1]) == (49, before)


def test_hundreds_of_files_keep_their_lineage_and_can_be_erased(lake):
    for n in range(300):
        lake.write(f"{n}.parquet", pa.table({"shopper": [f"shopper-{n:06}"], "amount": [n]}))
    lake.load(*lake.path.iterdir())

    [step] = lake.silo.http("GET", f"/api/v1/lineage/data/{lake.name}@1")[1]["steps"]
    uses = lake.silo.http("GET", f"/api/v1/lineage/{step['inputs'][7]}?from=true")[1]["steps"]
    lake.client.erase("shopper", "shopper-000007")

    assert (len(step["inputs"]), [use["made"] for use in uses]) == (300, [step["made"]])
    assert lake.read().num_rows == 299


def test_the_guide_works_as_printed(lake, tmp_path):
    write_changed_orders(tmp_path / "orders", ["region"])
    for file in (tmp_path / "orders").rglob("*.*"):
        lake.bucket.put(f"tables/{file.relative_to(tmp_path)}", file.read_bytes())

    code, printed = run(ROOT / "docs/guides/data/lakes.md", tmp_path, lake.silo.environment())

    assert code == 0, printed


def public_tables():
    folder = os.environ.get("OML_DELTA_TABLES")
    return sorted(log.parent for log in Path(folder).rglob("_delta_log")) if folder else []


@pytest.mark.parametrize("path", public_tables(), ids=lambda path: "/".join(path.parts[-2:]))
def test_public_tables_give_the_expected_rows(lake, path):
    """OML_DELTA_TABLES names a folder of tables. Their rows are in a sibling folder `expected`, or else deltalake decides."""
    answers = path.with_name("expected")
    try:
        latest = answers / "latest/table_content"
        expected = pq.read_table(latest if latest.exists() else answers) if answers.exists() else read_delta(path)
    except BaseException as error:
        # A panic in deltalake is not an Exception.
        if not isinstance(error, Exception) and type(error).__name__ != "PanicException":
            raise
        expected = None

    try:
        dataset = lake.client.import_dataset(lake.name, path)
    except orleansml.InvalidInputError as error:
        assert not expected or "none of its columns can be read" in str(error), error
        pytest.skip(f"rejected: {error}")
    if expected is None:
        pytest.skip("imported, but there is nothing to compare with")

    found = lake.read()
    notes = "\n".join(dataset.notes)
    assert all(f"'{name}' was skipped" in notes for name in set(expected.column_names) - set(found.column_names))
    if answers.exists():
        # The expected rows are in the writer's time zone, which the table does not record.
        found = found.drop_columns([name for name in found.column_names if f"'{name}' have no time zone" in notes])
    for index, field in enumerate(found.schema):
        if pa.types.is_decimal(expected[field.name].type) and pa.types.is_string(field.type):
            found = found.set_column(index, field.name, found[index].cast(expected[field.name].type))
    assert count_rows(found) == count_rows(expected, sorted(found.column_names))
