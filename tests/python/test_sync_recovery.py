"""A flow syncs growing tables and a bucket, retrains and writes scores back, while its silo is killed."""

import os
import signal
import time
import uuid
from decimal import Decimal

import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq

import orleansml

FIRST_ID = 2**62
COLUMNS = "id, token, amount, placed, items, late"

# The query waits at one row while the test holds a lock, so that the kill always interrupts a read.
GATES = {
    "postgres": {
        "filter": f"CASE WHEN id = {FIRST_ID + 350} THEN pg_advisory_xact_lock_shared(1)::text = '' ELSE true END",
        "close": "SELECT pg_advisory_xact_lock(1)",
        "waiting": "SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted",
    },
    "mariadb": {
        "filter": f"CASE WHEN id = {FIRST_ID + 350} THEN GET_LOCK('gate', 600) ELSE true END",
        "close": "SELECT GET_LOCK('gate', 600)",
        "waiting": "SELECT 1 FROM information_schema.processlist WHERE state = 'User lock'",
    },
}


def insert(database, first, last):
    """Seven rows share each timestamp. Both servers receive times in UTC+05:30."""
    zone = "+05:30" if database.name == "postgres" else ""
    rows = (
        f"({FIRST_ID + i}, '{token(i)}', {amount(i)}, '{placed(i) + pd.Timedelta('5.5h')}{zone}',"
        f" {i % 5 or 'NULL'}, {amount(i) + i % 30 > 60})"
        for i in range(first, last + 1)
    )
    return f"INSERT INTO growing ({COLUMNS}) VALUES {', '.join(rows)}"


def upload(bucket, first, last):
    """Adds the same rows as partitioned Parquet, under random keys."""
    numbers = range(first, last + 1)
    columns = {
        "id": [FIRST_ID + i for i in numbers],
        "token": pa.array([uuid.UUID(token(i)).bytes for i in numbers], pa.uuid()),
        "amount": [amount(i) for i in numbers],
        "placed": [placed(i).tz_localize("UTC").tz_convert("Asia/Kolkata") for i in numbers],
        "items": [i % 5 or None for i in numbers],
    }
    pq.write_to_dataset(pa.table(columns), "growing", ["items"], filesystem=bucket.files)


def token(i):
    return f"123e4567-e89b-12d3-a456-{i:012x}"


def amount(i):
    return Decimal(i * 3701 % 10_000) / 100


def placed(i):
    return pd.Timestamp("2026-03-29 00:30:00.000001") + pd.Timedelta(minutes=i // 7)


def flow(databases):
    training = {
        "model": "late",
        "dataset": "${postgres.dataset}",
        "model_type": "trees",
        "input_features": [{"name": "amount", "type": "number"}],
        "output_features": [{"name": "late", "type": "binary"}],
    }
    steps = {"train": {"do": "train", "with": training}}
    for name in (database.name for database in databases):
        query = f"SELECT {COLUMNS} FROM growing WHERE {GATES[name]['filter']}"
        source = {"connection": name, "query": query, "cursor": "placed", "lookback": 100}
        steps[name] = {"do": "sync", "with": {"dataset": name, **source}}

        target = {"connection": name, "table": "growing_scores", "key": ["id"]}
        scoring = {"model": "${train.version}", "dataset": f"${{{name}.dataset}}", "write_to": target}
        steps[f"score_{name}"] = {"do": "score", "with": scoring}

    source = {"connection": "lake", "prefix": "growing"}
    steps["lake"] = {"do": "sync", "with": {"dataset": "lake", **source}}
    target = {"connection": "lake", "prefix": "growing-scores"}
    scoring = {"model": "${train.version}", "dataset": "${lake.dataset}", "keep": ["id"], "write_to": target}
    steps["score_lake"] = {"do": "score", "with": scoring}
    return {"steps": steps}


def wait_for(condition):
    deadline = time.monotonic() + 300
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def start_run(silo):
    status, started = silo.http("POST", "/api/v1/flows/retrain/run", {})
    assert status < 300, started
    return started["job"]


def start_blocked_write(silo, postgres):
    """Returns a scoring job that is inside its transaction, waiting for the row that the test has locked."""
    target = {"connection": "postgres", "table": "interrupted", "key": ["id"]}
    status, job = silo.http("POST", "/api/v1/jobs", {"model": "late@1", "dataset": "postgres@1", "write_to": target})
    assert status < 300, job
    wait_for(lambda: postgres.run("SELECT 1 FROM pg_locks WHERE locktype = 'transactionid' AND NOT granted"))
    return job["id"]


def test_every_row_is_synced_and_scored_once_despite_a_kill(postgres, mariadb, bucket, connections, start_silo):
    databases = [postgres, mariadb]
    for database, instant in zip(databases, ["timestamptz", "timestamp(6)"], strict=True):
        columns = f"id bigint PRIMARY KEY, token uuid, amount decimal(18,2), placed {instant}, items int, late boolean"
        database.run(f"CREATE TABLE growing ({columns}); {insert(database, 1, 250)}; {insert(database, 261, 300)}")
    upload(bucket, 1, 300)

    silo = start_silo(connections.settings)
    follower = {
        "triggers": [{"dataset": "mariadb"}],
        "steps": {"v": {"do": "validate", "with": {"dataset": "mariadb"}}},
    }
    for name, document in [("retrain", flow(databases)), ("follower", follower)]:
        status, saved = silo.http("PUT", f"/api/v1/flows/{name}", document)
        assert status < 300, saved

    # Rows 251 to 260 are committed after the first run has read past them.
    with postgres.transaction(insert(postgres, 251, 260)), mariadb.transaction(insert(mariadb, 251, 260)):
        orleansml.Client(silo.url, silo.key).get_task(start_run(silo)).wait()

    upload(bucket, 301, 500)
    postgres.run("CREATE TABLE interrupted AS SELECT * FROM growing_scores LIMIT 1")
    locks = f"{GATES['postgres']['close']}; SELECT id FROM interrupted FOR UPDATE"
    with postgres.transaction(locks), mariadb.transaction(GATES["mariadb"]["close"]):
        job = start_blocked_write(silo, postgres)
        for database in databases:
            database.run(insert(database, 301, 400))
        run = start_run(silo)
        wait_for(lambda: all(database.run(GATES[database.name]["waiting"]) for database in databases))
        os.kill(silo.process_id, signal.SIGKILL)

    for database in databases:
        database.run(insert(database, 401, 500))
    silo = start_silo(connections.settings, silo.data, key=silo.key)
    client = orleansml.Client(silo.url, silo.key)
    client.get_task(run).wait()

    expected = [(FIRST_ID + i, token(i), amount(i), placed(i), i % 5 or None) for i in range(1, 501)]
    for dataset in ["postgres", "mariadb", "lake"]:
        assert [
            (row.id, row.token, Decimal(repr(row.amount)), row.placed, None if pd.isna(row.items) else row.items)
            for row in client.export_dataset(dataset).sort_values("id").itertuples()
        ] == expected
    for database in databases:
        assert database.run("SELECT id FROM growing_scores ORDER BY id") == [[str(row[0])] for row in expected]
    assert sorted(bucket.read("growing-scores/predictions.parquet")["id"].to_pylist()) == [row[0] for row in expected]

    wait_for(lambda: silo.http("GET", f"/api/v1/jobs/{job}")[1]["phase"] == "succeeded")
    assert postgres.run("SELECT count(*), count(DISTINCT id) FROM interrupted") == [["290", "290"]]
    assert len(client.list_versions("late")) == 2
    wait_for(lambda: "data/mariadb@2" in str(silo.http("GET", "/api/v1/flows/follower")))
