"""Imports from real PostgreSQL and MariaDB servers."""

import json
import socket
import struct

import pandas as pd
import pytest
from databases import PASSWORD
from silos import ROOT
from test_manual import run

import orleansml
from orleansml import ConflictError, DataWarning, InvalidInputError, NotFoundError, SqlQuery

UUID = "123e4567-e89b-12d3-a456-426614174000"
WIDE = "12345678901234567890123456789012345.0123456789"
NOON = pd.Timestamp("2026-03-29 12:00:00.123456")

# The SQL type, a literal, and the expected kind and value.
COMMON = [
    ("bigint", "-9223372036854775807", "integer", -9223372036854775807),
    ("smallint", "-7", "integer", -7),
    ("decimal(19,4)", "-1234567890123.45", "number", -1234567890123.45),
    ("decimal(19,0)", "9007199254740993", "integer", 9007199254740993),
    ("decimal(19,2)", "90071992547409.93", "text", "90071992547409.93"),
    ("decimal(45,10)", WIDE, "text", WIDE),
    ("float4", "1.2345678", "number", struct.unpack("f", struct.pack("f", 1.2345678))[0]),
    ("float8", "0.30000000000000004", "number", 0.1 + 0.2),
    ("boolean", "true", "boolean", True),
    ("date", "'1969-12-31'", "date", pd.Timestamp("1969-12-31")),
    ("time(3)", "'09:05:00.25'", "text", "09:05:00.25"),
    ("uuid", f"'{UUID}'", "text", UUID),
    ("text", "' NA 😀'", "text", " NA 😀"),
    ("varchar(5)", "''", "text", ""),
    ("char(8)", "' air'", "text", " air"),
    ("json", "'[1]'", "text", "[1]"),
]
SPECIFIC = {
    "postgres": [
        ("timestamptz", "'2026-03-29 14:00:00.123456+02'", "date", NOON),
        ("timestamp", f"'{NOON}'", "date", NOON),
        ("numeric", "0.5", "number", 0.5),
        ("money", "12.34", "number", 12.34),
        ("bytea", r"'\x00ff'", "text", "00ff"),
        ("int[]", "'{1,2}'", "text", "{1,2}"),
        ("interval", "'1 month'", "text", "1 mon"),
        ("date", "'infinity'", "date", None),
        ("numeric", "'NaN'", "number", None),
    ],
    "mariadb": [
        ("timestamp(6)", "'2026-03-29 17:30:00.123456'", "date", NOON),
        ("datetime(6)", f"'{NOON}'", "date", NOON),
        ("bigint unsigned", "18446744073709551615", "text", "18446744073709551615"),
        ("bigint unsigned", "5", "integer", 5),
        ("tinyint(1)", "2", "integer", 2),
        ("bit(1)", "1", "boolean", True),
        ("year", "2026", "integer", 2026),
        ("binary(2)", "x'00ff'", "text", "00ff"),
        ("enum('a','b')", "'b'", "text", "b"),
        ("time", "'-100:00:01'", "text", "-100:00:01"),
        ("date", "'0000-00-00'", "date", None),
    ],
}


@pytest.fixture
def client(source_silo):
    return orleansml.Client(source_silo.url, source_silo.key)


def test_values_survive_exactly_or_cause_a_warning(client, database):
    types, literals, kinds, values = zip(*COMMON, *SPECIFIC[database.name], strict=True)
    columns = ", ".join(f"c{i} {each} NULL" for i, each in enumerate(types))
    insert = "INSERT INTO every_type VALUES ({}, " + ", ".join(literals).replace("{", "{{").replace("}", "}}") + ");"
    database.run(f"CREATE TABLE every_type (id int, {columns}); INSERT INTO every_type (id) VALUES (1);")
    database.run(insert.format(2))
    source = SqlQuery(database.name, "SELECT * FROM every_type; ", cursor="id", lookback=1)

    with pytest.warns(DataWarning):
        notes = "\n".join(client.import_dataset(f"types-{database.name}", source).notes)
    database.run(insert.format(3))
    with pytest.warns(DataWarning, match="became missing"):
        dataset = client.sync_dataset(f"types-{database.name}").dataset

    frame = dataset.to_pandas().set_index("id").astype(object)
    assert tuple(dataset.columns["kind"])[1:] == kinds
    assert frame.loc[1].isna().all()
    for row in (2, 3):
        assert tuple(None if pd.isna(value) else value for value in frame.loc[row]) == values
    assert "read as text to keep all its digits" in notes
    assert "converted to UTC" in notes


def test_a_type_that_is_newer_than_the_first_connection_is_named(client, postgres):
    client.check_connection("postgres")
    postgres.run("CREATE TYPE mood AS ENUM ('calm')")

    notes = client.import_dataset("moods", SqlQuery("postgres", "SELECT 'calm'::mood AS m")).notes

    assert "'m' (mood) was read as text" in notes


def test_a_sync_keeps_the_padding_that_its_dataset_has_and_asks_for_a_full_one(client, postgres):
    postgres.run("CREATE TABLE freight AS SELECT 1 AS id, 'air '::text AS carrier")
    client.sync_dataset("freight", SqlQuery("postgres", "SELECT * FROM freight", cursor="id", key=["id"]))
    postgres.run("ALTER TABLE freight ALTER carrier TYPE char(4); INSERT INTO freight VALUES (2, 'air')")

    with pytest.warns(DataWarning, match="keeps its trailing spaces"):
        assert set(client.sync_dataset("freight").dataset.to_pandas()["carrier"]) == {"air "}
    postgres.run("ALTER TABLE freight ADD cost int; INSERT INTO freight VALUES (3, 'air', 200)")
    with pytest.raises(InvalidInputError, match="extra column 'cost'.*--full"):
        client.sync_dataset("freight")

    assert set(client.sync_dataset("freight", full=True).dataset.to_pandas()["carrier"]) == {"air"}


def test_a_query_cannot_write(client, database):
    body = {
        "postgres": "AS 'DELETE FROM precious RETURNING 1' LANGUAGE sql",
        "mariadb": "BEGIN DELETE FROM precious; RETURN 1; END //",
    }[database.name]
    database.run("CREATE TABLE precious AS SELECT 1 AS id")
    database.run(
        ("DELIMITER //\n" if database.name == "mariadb" else "") + f"CREATE FUNCTION wipe() RETURNS int {body}"
    )

    for query, message in [
        ("DELETE FROM precious RETURNING id", "read.only"),
        ("DROP TABLE precious", "read.only"),
        ("SELECT wipe() AS n", "read.only"),
        ("SELECT 1; COMMIT; DELETE FROM precious", "multiple commands|semicolon"),
        ("SELECT 1) a; COMMIT; DELETE FROM precious; SELECT * FROM (SELECT 1", "syntax|semicolon"),
        ("SELECT id, id FROM precious", "distinct column names|duplicate column"),
        ("SELECT * FROM precious WHERE id < 0 -- none", "at least one row"),
        ("SELECT * FROM nowhere", "nowhere"),
        ("SELECT * FROM precious WHERE id > $1", "operator does not exist|unknown column"),
    ]:
        with pytest.raises(InvalidInputError, match=f"(?i){message}"):
            client.import_dataset("unwritten", SqlQuery(database.name, query))

    assert database.run("SELECT * FROM precious") == [["1"]]


def test_a_slow_query_is_cancelled(client, database, connections):
    connections.add("hasty", database, TimeoutSeconds=1)
    sleep = "pg_sleep" if database.name == "postgres" else "sleep"

    with pytest.raises(ConflictError, match="limit of 1 s"):
        client.import_dataset("slow", SqlQuery("hasty", f"SELECT {sleep}(600) AS s FROM {database.series(1, 2)}"))


def test_a_connection_belongs_to_its_project_even_before_that_exists(client, source_silo, postgres, connections):
    connections.add("vault.db", postgres, Description="<b>Ledger")
    source = SqlQuery("vault.db", "SELECT 'a;b' AS n")
    with pytest.raises(NotFoundError, match="Project 'default' has no connection"):
        client.import_dataset("vault.early", source)

    keys = {project: source_silo.project_key(project) for project in ("vault", "outside")}
    owner, outsider = (orleansml.Client(source_silo.url, key) for key in keys.values())
    assert owner.import_dataset("vault.rows", source).rows == 1
    assert list(owner.list_connections().index) == ["vault.db"]
    assert outsider.list_connections().empty
    assert b"&lt;b&gt;Ledger" in source_silo.http("GET", "/console/datasets", key=keys["vault"])[1]
    assert b"Ledger" not in source_silo.http("GET", "/console/datasets", key=keys["outside"])[1]

    for caller, connection in [(outsider, "vault.db"), (outsider, "postgres"), (client, "vault.db")]:
        with pytest.raises(NotFoundError, match="Project 'outside' has no connection"):
            caller.import_dataset("outside.rows", SqlQuery(connection, "SELECT 1 AS n"))


def test_secrets_are_reread_and_appear_nowhere(client, source_silo, mariadb, connections, tmp_path):
    secret = tmp_path / "secret"
    connections.add("rotated", mariadb, Secret=f"file:{secret}")
    connections.add("garbled", Type="PostgreSql", Secret=f"file:{secret}")
    errors = []

    def fails(connection, message):
        with pytest.raises(ConflictError, match=message) as error:
            client.import_dataset("secretive", SqlQuery(connection, "SELECT 1 AS n"))
        errors.append(str(error.value))

    fails("rotated", "secret is missing")
    secret.write_text("s3cret=outdated")
    fails("rotated", "rejected the user name, password")
    fails("garbled", "connection string is not valid")
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        port = closed.getsockname()[1]
        secret.write_text(f"Host=127.0.0.1;Port={port};Password=s3cret")
        fails("garbled", "cannot be reached")
        connections.add("mssql", Type="SqlServer", ConnectionString=f"Server=tcp:127.0.0.1,{port}")
        fails("mssql", "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT")

    secret.write_text(PASSWORD)
    client.check_connection("rotated")
    client.import_dataset("secretive", SqlQuery("rotated", "SELECT 1 AS n", cursor="n"))

    paths = ["connections", "datasets/secretive", "lineage/data/secretive", "work"]
    responses = json.dumps([errors, *(source_silo.http("GET", f"/api/v1/{path}") for path in paths)])
    assert "connection/rotated" in responses
    assert not [text for text in ("s3cret", "127.0.0.1", str(secret)) if text in responses]
    stored = [file for file in source_silo.data.iterdir() if file.is_file()]
    assert any(b"Access denied" in file.read_bytes() for file in stored)
    assert not [file for file in stored if b"s3cret" in file.read_bytes()]


def test_the_guide_works_as_printed(source_silo, postgres, connections, tmp_path):
    connections.add("warehouse", postgres)
    postgres.run("CREATE TABLE sales AS SELECT seq AS id, seq % 50 AS amount FROM generate_series(1, 1000) seq")

    code, printed = run(ROOT / "docs/guides/data/databases.md", tmp_path, source_silo.environment())

    assert code == 0, printed
