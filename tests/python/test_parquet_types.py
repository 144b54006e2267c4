"""Parquet types that only other libraries can write."""

import struct

import duckdb
import pyarrow as pa
import pyarrow.parquet as pq
import pytest

import orleansml


def test_a_geometry_column_is_skipped_by_name(silo, tmp_path):
    point = struct.pack("<bidd", 1, 1, 2, 3).hex()
    duckdb.sql(
        f"COPY (SELECT 7 AS n, ST_GeomFromWKB(from_hex('{point}')) AS place) "
        f"TO '{tmp_path / 'places.parquet'}' (GEOPARQUET_VERSION 'NONE')"
    )

    assert "'place' was skipped: it has an unsupported logical type" in " ".join(
        silo.oml("dataset", "import", "places", tmp_path / "places.parquet").stdout.split()
    )


def test_durations_of_different_units_do_not_share_a_column_of_integers(silo, tmp_path):
    client = orleansml.Client(silo.url, silo.key)
    for unit in ("s", "ms"):
        pq.write_table(pa.table({"took": pa.array([5], pa.duration(unit))}), tmp_path / f"{unit}.parquet")
    client.import_dataset("waits", tmp_path / "s.parquet", kinds={"took": "integer"})

    with pytest.raises(orleansml.InvalidInputError, match="durations in milliseconds"):
        client.append_dataset("waits", tmp_path / "ms.parquet")
