"""Scoring into real tables and real buckets. The databases themselves compare the results with the source rows."""

import json

import onnx
import onnx.parser
import pytest

import orleansml

MODEL = """
<ir_version: 8, opset_import: ["" : 17]>
doubler (float[N, 1] x) => (float[N, 1] score, float[N, 2] pair) {
    score = Add(x, x)
    pair = Concat<axis = 1>(x, score)
}
"""
NAMES = ["a", "A", 'it\'s "x",\\ \n\\.\n😀']


@pytest.fixture(scope="module")
def silo(source_silo, tmp_path_factory):
    folder = tmp_path_factory.mktemp("write-back")
    onnx.save(onnx.parser.parse_model(MODEL), folder / "doubler.onnx")
    source_silo.oml("model", "import", "doubler", folder / "doubler.onnx")

    rows = [{"n": n, "name": name, "x": n + 0.25, "same": 7, "gap": n or None} for n, name in enumerate(NAMES)]
    (folder / "rows.json").write_text(json.dumps(rows))
    source_silo.oml("dataset", "import", "to-score", folder / "rows.json")
    return source_silo


def definition(dataset="to-score", keep=(), **destination):
    return {"model": "doubler", "dataset": dataset, "keep": keep, "chunk_rows": 2, "write_to": destination}


def wait(silo, job):
    """Returns the job's error, or None if it succeeded."""
    while job["phase"] in ("queued", "running"):
        job = silo.http("GET", f"/api/v1/jobs/{job['id']}?seen={job['revision']}")[1]
    return None if job["phase"] == "succeeded" else job["error"]


def score(silo, **options):
    status, job = silo.http("POST", "/api/v1/jobs", definition(**options))
    return wait(silo, job) if status == 202 else job["error"]


def test_keys_of_every_type_find_their_rows_in_the_source_table(silo, database):
    instant, binary = ("timestamptz", "bytea") if database.name == "postgres" else ("timestamp(6)", "binary(2)")
    database.run(f"""
        CREATE TABLE accounts (id bigint, uid uuid, price decimal(9, 2), exact decimal(38, 10), seen {instant},
            tag {binary}, x real NOT NULL, score double precision);
        INSERT INTO accounts SELECT 9223372036854775800 + seq, '123e4567-e89b-12d3-a456-426614174000', 19.90,
            1234567890123456789012345678.0123456780, '2026-03-29 02:30:00.123456', 'ab', seq, NULL
        FROM {database.series(1, 5)}""")
    key = ["id", "uid", "price", "exact", "seen", "tag"]
    dataset = f"accounts-{database.name}"
    query = f"SELECT {', '.join(key)}, x FROM accounts"
    silo.oml("dataset", "import", dataset, "--connection", database.name, "--query", query)

    error = score(silo, dataset=dataset, connection=database.name, table="accounts", key=key, columns=["score"])

    assert error is None
    assert database.run("SELECT count(*), count(CASE WHEN score = 2 * x THEN 1 END) FROM accounts") == [["5", "5"]]


def test_a_created_table_has_each_row_once_however_often_it_is_written(silo, database):
    table = 'Se"le`ct; @p0'
    is_postgres = database.name == "postgres"
    quoted = '"Se""le`ct; @p0"' if is_postgres else '`Se"le``ct; @p0`'
    options = {"connection": database.name, "table": table, "key": ["name"], "keep": ["gap"]}

    assert score(silo, **options) is None
    database.run(f"UPDATE {quoted} SET score = 0; DELETE FROM {quoted} WHERE name = 'A'")
    assert score(silo, **options) is None

    columns = "encode(textsend(name), 'hex'), to_json(pair)" if is_postgres else "lower(hex(name)), pair"
    assert database.run(f"SELECT {columns}, coalesce(gap, -1), score FROM {quoted} ORDER BY score") == [
        [name.encode().hex(), f"[{n}.25,{2 * n}.5]", str(n or -1), f"{2 * n}.5"] for n, name in enumerate(NAMES)
    ]


def test_a_mysql_server_that_requires_primary_keys_is_written_and_synced(silo, mysql):
    options = {"connection": "mysql", "table": "keyed", "key": ["name"], "keep": ["n", "gap"]}

    assert score(silo, **options) is None
    mysql.run("UPDATE keyed SET score = 0; DELETE FROM keyed WHERE n = 2")
    silo.oml("dataset", "sync", "keyed", "--connection", "mysql", "--query", "SELECT * FROM keyed", "--cursor", "n")
    assert score(silo, **options) is None
    silo.oml("dataset", "sync", "keyed")

    assert mysql.run("SELECT lower(hex(name)), coalesce(gap, -1), score FROM keyed ORDER BY n") == [
        [name.encode().hex(), str(n or -1), f"{2 * n}.5"] for n, name in enumerate(NAMES)
    ]
    frame = orleansml.Client(silo.url, silo.key).export_dataset("keyed").sort_values("n")
    assert (list(frame["name"]), list(frame["score"])) == (NAMES, [0, 0, 4.5])


def test_a_write_that_would_lose_rows_or_digits_changes_nothing(silo, database):
    database.run("CREATE TABLE narrow (n int CHECK (n < 2), x decimal(5, 1), same int, gap int, score real)")
    database.run("INSERT INTO narrow (n, same, score) VALUES (0, 7, -1)")

    def write(key, columns=("score",), **options):
        return score(silo, connection=database.name, table="narrow", key=[key], columns=columns, **options)

    assert "cannot store 'x' of result row 1 exactly" in write("x")
    assert "'gap' is missing in result row 1" in write("gap")
    assert "same 'same' as an earlier row" in write("same")
    assert "has no column 'pair'" in write("n", columns=[])
    assert "constraint" in write("n").lower()
    assert database.run("SELECT score FROM narrow") == [["-1"]]

    assert write("same", keep_last=True) is None
    assert database.run("SELECT score FROM narrow") == [["4.5"]]


def test_a_rejected_row_loses_its_old_prediction_and_nothing_else(silo, database, tmp_path):
    rows = [{"n": n, "x": x, "tag": "new"} for n, x in enumerate(["1.5", "many", "few", "lots", "2.5", "some"])]
    (tmp_path / "rows.json").write_text(json.dumps(rows))
    silo.oml("dataset", "import", "partly", tmp_path / "rows.json", "--column", "x=text")
    database.run("CREATE TABLE aging (n int PRIMARY KEY, tag text NOT NULL, score real)")
    database.run("INSERT INTO aging VALUES (0, 'old', 9), (1, 'old', 9), (3, 'old', 9), (7, 'old', 9)")

    options = {"table": "aging", "key": ["n"], "keep": ["tag"], "columns": ["tag", "score"]}
    assert score(silo, dataset="partly", connection=database.name, **options) is None

    assert database.run("SELECT n, tag, coalesce(score, -1) FROM aging ORDER BY n") == [
        ["0", "new", "3"],
        ["1", "old", "-1"],
        ["3", "old", "-1"],
        ["4", "new", "5"],
        ["7", "old", "9"],
    ]


def test_a_schedule_replaces_the_object_under_its_prefix(silo, store, tmp_path):
    store.put("scores/predictions.parquet", b"older results")
    batch = definition(keep=["name"], connection=store.connection, prefix="scores")
    (tmp_path / "schedule.json").write_text(json.dumps({"cron": "0 3 29 2 *", "batch": batch}))
    silo.oml("schedule", "create", f"to-{store.connection}", tmp_path / "schedule.json")

    job = json.loads(silo.oml("schedule", "run", f"to-{store.connection}", "--json").stdout)["job"]

    assert wait(silo, silo.http("GET", f"/api/v1/jobs/{job}")[1]) is None
    assert store.read("scores/predictions.parquet").to_pylist() == [
        {"name": name, "score": 2 * n + 0.5, "pair": [n + 0.25, 2 * n + 0.5]} for n, name in enumerate(NAMES)
    ]


def test_a_destination_must_be_writable_and_belong_to_the_jobs_project(silo, postgres, connections):
    silo.project_key("elsewhere")
    connections.add("no-writes", postgres)
    connections.add("elsewhere.db", postgres, AllowWrites=True)

    assert "AllowWrites" in score(silo, connection="no-writes", table="denied", key=["n"])
    assert "elsewhere.db" in score(silo, connection="elsewhere.db", table="denied", key=["n"])
    assert "Set 'table' and 'key'" in score(silo, connection="postgres", table="denied")
    assert postgres.run("SELECT to_regclass('denied') IS NULL") == [["t"]]


def test_an_erasure_receipt_names_the_table_that_it_cannot_reach(silo, postgres, tmp_path):
    (tmp_path / "people.csv").write_text("email,x\nwritten.back@example.com,1.5\nother@example.com,2.5\n")
    silo.oml("dataset", "import", "scored-people", tmp_path / "people.csv")
    assert score(silo, dataset="scored-people", connection="postgres", table="people_scores", key=["email"]) is None

    receipt = silo.oml("erasure", "create", "--column", "email", "written.back@example.com", "--dry-run", "--json")

    expected = "The scoring results in table 'people_scores' of connection 'postgres'."
    assert expected in json.loads(receipt.stdout)["outOfReach"]
