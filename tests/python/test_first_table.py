"""A first table whose newest labels are a selection, and the threshold that costs give it."""

import numpy as np
import pandas as pd
import pytest

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning", "ignore::orleansml.TrainingWarning")

END = np.datetime64("2024-04-01T00:00:00")
DAY = np.timedelta64(86_400, "s")


def orders(count, seed, first_day, last_day):
    random = np.random.default_rng(seed)
    x = random.normal(size=count)
    at = END + np.sort(random.uniform(first_day, last_day, count)) * DAY
    returned = random.random(count) < 1 / (1 + np.exp(3.3 - 0.5 * x))
    return pd.DataFrame({"at": at, "x": x, "returned": pd.array(returned, dtype="boolean")})


def test_late_negatives_bias_neither_a_first_model_nor_its_threshold_nor_its_update(silo):
    client = orleansml.Client(silo.url, silo.key)
    table = orders(3_000, 1, -90, 0)
    table["returned"] = table.returned.mask(~table.returned & (table["at"] > END - 14 * DAY))
    client.import_dataset("first-table", table)
    config = {
        "model": "first-table",
        "dataset": "first-table",
        "model_type": "trees",
        "time": "at",
        "input_features": "all",
        "output_features": [{"name": "returned", "type": "binary", "threshold": {"false_negative_cost": 12}}],
    }
    later = orders(2_000, 2, 30, 60).drop(columns="returned")

    first = client.train(config, progress=False)
    client.append_dataset("first-table", orders(300, 3, 0, 9))
    update = client.train(config | {"start_from": "first-table@1", "rows": "new"}, progress=False)

    for run in (first, update):
        assert "are still arriving" in " ".join(run.notes)
        version = client.get_model(run.model)
        record = silo.http("GET", f"/api/v1/models/first-table/versions/{version.version}")[1]
        threshold = next(output["threshold"] for output in record["signature"]["outputs"] if output.get("threshold"))
        assert 0.05 < threshold["value"] < 0.11
        assert 0.02 < version.predict(later).filter(regex="(?i)probability_true").iloc[:, 0].mean() < 0.07


def settled_orders():
    """Returns are known at once and the others after two weeks, so the label is autocorrelated along `settled`."""
    table = orders(3_000, 4, -90, 0)
    table["returned"] = pd.array(np.random.default_rng(5).random(len(table)) < 0.3, dtype="boolean")
    table["settled"] = table["at"].where(table.returned, table["at"] + 14 * DAY)
    table.loc[table.settled > END, ["returned", "settled"]] = None
    return table


def test_a_search_does_not_order_the_rows_by_the_arrival_of_their_labels(silo):
    client = orleansml.Client(silo.url, silo.key)

    search = client.auto(
        settled_orders(), "returned", model="settled-search", known_at="settled", budget=20, trials=1, progress=False
    )

    assert "along 'settled'" not in str(search.raw)
    assert client.get_model("settled-search@1").raw["lineage"]["dataset"] == "settled-search-rows@1"


def test_the_arrival_of_a_label_is_neither_advised_as_a_time_nor_copied_to_the_outcomes(silo):
    client = orleansml.Client(silo.url, silo.key)
    table = settled_orders()
    config = {
        "model_type": "trees",
        "time": "at",
        "outcomes": {"known_at": "settled"},
        "input_features": {"except": ["at"]},
        "output_features": [{"name": "returned", "type": "binary"}],
    }
    runs = {}

    for name, rows in {"settled": table, "settled-only": table.dropna()}.items():
        client.import_dataset(name, rows)
        runs[name] = client.train(config | {"model": name, "dataset": name}, progress=False)
    client.retrain("settled", continuous=True)
    client.retrain("settled")

    assert not [run for run in runs.values() if "along 'settled'" in str(run.raw)]
    assert "have no mature label in 'returned'" in " ".join(runs["settled"].notes)
    assert {"at", "x", "returned", "settled"} - set(client.export_dataset("settled-outcomes")) == {"settled"}
