"""Views and training sets that follow appends, on several silos, equal those that one silo computes from scratch."""

import contextlib
import os
import sqlite3

import numpy as np
import pandas as pd
import pytest
from waiting import eventually

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")

SEED = int(os.environ.get("OML_TEST_SEED", "20270104"))
SMALL_SHARDS = {"Data:MaxRowsPerShard": "2000"}
START = pd.Timestamp("2025-01-01")
CUSTOMERS = np.array([f"customer-{number:04}" for number in range(400)])
WINDOWS = [
    {"name": "orders", "aggregation": "count", "window": "3d"},
    {"name": "mean", "value": "amount", "aggregation": "mean", "window": "2d", "gap": "1h"},
    {"name": "recent_shop", "value": "shop", "window": "1d"},
]
HISTORY = [
    {"name": "last_amount", "value": "amount"},
    {"name": "shops", "value": "shop", "aggregation": "distinct"},
    {"name": "largest", "value": "amount * 2", "aggregation": "max", "window": "5d"},
]
VIEWS = {
    "windows": {"time": "at", "features": WINDOWS},
    "inferred": {"time": "at", "available_at": "booked", "corrections": True, "features": WINDOWS},
    "declared": {"time": "at", "available_at": "booked", "event_id": ["order"], "where": "amount > 5"}
    | {"ttl": "2d", "features": HISTORY},
}


def draw(random, rows, first_day, last_day):
    """Times are whole hours, so that many coincide. One customer has a tenth of the orders."""
    at = START + pd.to_timedelta(np.sort(random.integers(24 * first_day, 24 * last_day, rows)), "h")
    return pd.DataFrame(
        {
            "customer": np.where(random.random(rows) < 0.1, CUSTOMERS[0], random.choice(CUSTOMERS, rows)),
            "order": [f"order-{number}" for number in random.integers(2**60, size=rows)],
            "at": at,
            "booked": at + pd.to_timedelta(random.integers(3, size=rows), "h"),
            "amount": np.where(random.random(rows) < 0.05, np.nan, random.integers(400, size=rows) / 4),
            "shop": random.choice(["north", "south", "east", "west"], rows),
        }
    )


def correct(random, earlier, day):
    """Revisions that are booked on `day`. Some move their event."""
    rows = earlier.sample(40, random_state=random)
    moves = pd.to_timedelta((random.random(len(rows)) < 0.3) * random.integers(-50, 50, len(rows)), "h")
    amounts = random.integers(40, size=len(rows)) / 4
    return rows.assign(at=rows["at"] + moves, booked=START + pd.to_timedelta(day, "D"), amount=amounts)


def save_views(client, table):
    for name, view in VIEWS.items():
        client.save_feature_view(f"{table}-{name}", {"dataset": table, "keys": ["customer"]} | view, progress=False)
    doubled = {"view": f"{table}-windows", "features": [{"name": "doubled", "value": "orders * 2"}]}
    client.save_feature_view(f"{table}-derived", doubled, progress=False)


def observe(client, table, times):
    """Returns the frames and the descriptions that a user sees of each view."""
    save_views(client, table)
    frames, descriptions = [], []
    for name in [*VIEWS, "derived"]:
        view = f"{table}-{name}"
        joined = client.training_set(f"{view}-rows", table, [view], time="at", progress=False)
        frames.append(joined.to_pandas())
        frames += [client.read_features(view, pd.DataFrame({"customer": CUSTOMERS}), at=at) for at in times]

        published = client.get_feature_view(view).raw.get("published") or {}
        descriptions += [published.get(key) for key in ("keys", "rows", "newest", "notes")]
        descriptions += [note.partition("): ")[2] for note in joined.notes]
    return frames, descriptions


@pytest.mark.parametrize("three_silos", [SMALL_SHARDS | {"OrleansMl:Shards:MinSharedRows": "1"}], indirect=True)
def test_late_corrected_and_erased_rows_give_the_results_of_a_fresh_computation(three_silos, silo):
    random = np.random.default_rng(SEED)
    cluster, alone = orleansml.Client(three_silos[0].url, three_silos[0].key), orleansml.Client(silo.url, silo.key)
    history = draw(random, 24_000, 0, 60)
    changes = {
        "import": lambda: cluster.import_dataset("orders", history, time="at"),
        "new": lambda: cluster.append_dataset("orders", draw(random, 4_200, 60, 70)),
        "late": lambda: cluster.append_dataset("orders", pd.concat([draw(random, 5, day, day + 1) for day in (9, 70)])),
        "corrected": lambda: cluster.append_dataset("orders", correct(random, history, day=40)),
        "erased": lambda: cluster.erase("customer", str(random.choice(CUSTOMERS[1:]))),
    }

    for step, change in changes.items():
        change()
        times = START + pd.to_timedelta([random.integers(24 * 70), 24 * 71], "h")
        alone.import_dataset(f"fresh-{step}", cluster.export_dataset("orders"), time="at")

        frames, descriptions = observe(cluster, "orders", times)
        fresh_frames, fresh_descriptions = observe(alone, f"fresh-{step}", times)

        assert descriptions == fresh_descriptions, f"OML_TEST_SEED={SEED}, {step}"
        for frame, fresh in zip(frames, fresh_frames, strict=True):
            pd.testing.assert_frame_equal(frame, fresh, check_exact=True, obj=f"OML_TEST_SEED={SEED}, {step}")

    tasks = three_silos[0].http("GET", "/api/v1/work?limit=500")[1]["items"]
    results = [three_silos[0].http("GET", f"/api/v1/work/{task['key']}")[1].get("result") or {} for task in tasks]
    assert sum(result.get("shards", 0) for result in results) > 0


def test_a_request_waits_for_the_automatic_publication_instead_of_repeating_it_on_another_silo(three_silos):
    silo = three_silos[0]
    client = orleansml.Client(silo.url, silo.key)
    client.import_dataset("orders", draw(np.random.default_rng(SEED), 200_000, 0, 60))

    def list_tasks():
        listed = silo.http("GET", "/api/v1/work?limit=500")[1]["items"]
        tasks = [silo.http("GET", f"/api/v1/work/{task['key']}")[1] for task in listed]
        return [task for task in tasks if task["spec"]["kind"] == "features"]

    view = {"dataset": "orders", "keys": ["customer"]} | VIEWS["windows"]
    silo.http("PUT", "/api/v1/features/recent", view)
    eventually(lambda: any(task["phase"] != "queued" for task in list_tasks()))
    client.save_feature_view("recent", view, progress=False)

    assert sorted(task["result"]["published"] for task in list_tasks()) == [[], ["recent@1"]]


def test_only_the_affected_shards_are_computed_again_and_a_deletion_drops_them(start_silo):
    silo = start_silo(SMALL_SHARDS)
    client, random = orleansml.Client(silo.url, silo.key), np.random.default_rng(SEED)

    def cached(prefix):
        with contextlib.closing(sqlite3.connect(silo.data / "oml.db", timeout=30)) as database:
            query = "SELECT owner FROM oml_artifact_reference WHERE owner LIKE ?"
            return {owner for (owner,) in database.execute(query, [f"shards/{prefix}%"])}

    def refresh():
        client.save_feature_view("recent", {"dataset": "orders", "keys": ["customer"]} | VIEWS["windows"])
        client.training_set("joined", "labels", ["recent"], time="at")
        return cached("feature/recent@1/view-segments/"), cached("dataset/joined/joins/")

    client.import_dataset("orders", draw(random, 24_000, 0, 100), time="at")
    client.import_dataset("labels", draw(random, 20_000, 0, 100)[["customer", "at"]])
    segments, joins = refresh()
    assert len(joins) == 10

    # The append moves the split boundaries, which rewrites shards but changes no event.
    client.append_dataset("orders", draw(random, 300, 101, 102))
    later_segments, later_joins = refresh()
    assert segments & later_segments
    assert later_joins == joins

    client.append_dataset("orders", pd.concat([draw(random, 1, day, day + 1) for day in (14, 102)]))
    assert len(refresh()[1] - joins) == 1

    silo.oml("dataset", "delete", "joined", "--purge")
    silo.oml("feature-view", "delete", "recent")
    assert not cached("feature/") | cached("dataset/joined/")
