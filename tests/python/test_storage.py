"""Usage, quotas and garbage collection agree with each other and with the disk."""

from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pandas as pd
from silos import Silo
from soak_appends import Dataset

import orleansml
from orleansml.errors import ConflictError


def rows(seed, count=2_000):
    return pd.DataFrame({"x": np.random.default_rng(seed).normal(size=count)})


def test_concurrent_imports_fill_a_quota_without_exceeding_it_while_garbage_is_collected(silo):
    key = silo.project_key("crowded")
    client = orleansml.Client(silo.url, key)
    size = client.import_dataset("crowded.d0", rows(0)).raw["bytes"]
    assert silo.http("PUT", "/api/v1/projects/crowded/quotas", {"storedBytes": int(3.5 * size)})[0] == 200

    with ThreadPoolExecutor(6) as pool:
        imports = {seed: pool.submit(client.import_dataset, f"crowded.d{seed}", rows(seed)) for seed in range(1, 7)}
        while not all(each.done() for each in imports.values()):
            assert silo.http("POST", "/api/v1/storage/gc")[0] == 200

    stored = {seed: each.result() for seed, each in imports.items() if not isinstance(each.exception(), ConflictError)}
    assert len(stored) == 2
    for seed, dataset in stored.items():
        np.testing.assert_allclose(dataset.to_pandas()["x"], rows(seed)["x"])

    usage = silo.http("GET", "/api/v1/storage", key=key)[1]
    [project] = usage["projects"]
    assert "cluster" not in usage
    assert project["kinds"] == {"dataset": size + sum(dataset.raw["bytes"] for dataset in stored.values())}
    assert project["bytes"] == silo.http("GET", "/api/v1/projects/crowded")[1]["usage"]["storedBytes"]


def test_appended_versions_keep_their_rows_when_their_neighbors_are_purged(silo):
    client = orleansml.Client(silo.url, silo.key)
    versions = [client.import_dataset("appended", rows(0, 20))]
    versions += [client.append_dataset("appended", rows(seed, 20)) for seed in range(1, 13)]

    for number in (1, 9, 11, 13):
        assert silo.http("DELETE", f"/api/v1/resources/dataset/appended@{number}?purge=true")[0] == 200
    assert silo.http("POST", "/api/v1/storage/gc")[0] == 200

    for number in (2, 10, 12):
        expected = pd.concat(rows(seed, 20) for seed in range(number))
        np.testing.assert_allclose(versions[number - 1].to_pandas()["x"], expected["x"])
    listed = silo.http("GET", "/api/v1/storage?project=default&kind=dataset&limit=10000")[1]["projects"][0]["resources"]
    kept = [version for number, version in enumerate(versions, 1) if number not in (1, 9, 11, 13)]
    files = {shard["artifact"]: shard["bytes"] for version in kept for shard in version.raw["shards"]}
    assert {"kind": "dataset", "name": "appended", "files": len(files), "bytes": sum(files.values())} in listed


def test_a_table_with_thousands_of_long_ids_imports_and_returns_all_their_counts(silo: Silo) -> None:
    dataset = Dataset(silo, "long-ids", "keys", rows=100_000)
    dataset.append()

    for split in dataset.manifest(2)["statistics"]:
        for column in split["columns"][:2]:
            assert not column["valuesTruncated"]
            assert sum(value["count"] for value in column["values"]) == split["rows"]
