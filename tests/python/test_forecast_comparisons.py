"""Two forecasts are compared on the same windows and scale, and neither on values that it was fitted on."""

import json
import re
import time

import numpy as np
import pytest
from test_forecasts import config, sales, train

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")

BEATS_CHAMPION = "cross_validation.mase < champion.cross_validation.mase"
STORES = {"series": ["store"]}
WITH_TREES = STORES | {"known": ["promotion"]}


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


def start(silo, client, name, rows, **settings):
    """Trains a champion on all rows, as `oml auto` does."""
    client.import_dataset(name, rows, validation=0, test=0)
    version = train(client, name, **settings)
    silo.oml("model", "alias", name, "champion", 1)
    return version


def evaluate(client, model, *data, **options):
    return client.evaluate(model, *data, progress=False, **options).result


def promote(silo, model, *options):
    done = silo.oml("model", "promote", model, *options, check=False)
    return done.returncode == 0, done.stdout + done.stderr


def wait_for(read):
    for _ in range(600):
        if value := read():
            return value
        time.sleep(0.2)
    pytest.fail("timed out")


@pytest.mark.parametrize("stores", [["Oslo"], ["Oslo", "Rome", "Zürich"]])
def test_a_version_without_the_season_loses(silo, client, stores):
    name = f"gate-{len(stores)}"
    rows = sales(143).query("store in @stores").eval("units = units - 30 * promotion")
    start(silo, client, name, rows[: -3 * len(stores)], **STORES, methods=["theta"])
    client.append_dataset(name, rows[-3 * len(stores) :])
    train(client, name, **STORES, methods=["theta"], seasons=[1])

    slices = evaluate(client, f"{name}@2", slices={"store": "store"})["slices"]
    assert [(each["loss"], each["isWorse"]) for each in slices] == [("MASE", True)] * (1 + len(stores))
    promoted, printed = promote(silo, f"{name}@2", "--if", "any", "--when", BEATS_CHAMPION)
    assert not promoted
    assert "same rows and scale" in printed

    silo.oml("model", "alias", name, "champion", 2)
    assert promote(silo, f"{name}@1")[0]


def test_trees_are_scored_out_of_sample_after_the_windows_have_moved(silo, client):
    rows = sales(163)
    client.import_dataset("moved", rows[:-9], validation=0, test=0)
    memorizing = config("moved", **WITH_TREES, methods=["trees"])
    memorizing["trees"] = {"num_iterations": 60, "learning_rate": 0.5, "min_data_in_leaf": 1}
    client.train(memorizing, progress=False)
    silo.oml("model", "alias", "moved", "champion", 1)
    client.append_dataset("moved", rows[-9:])
    client.train(memorizing, progress=False)

    whole = evaluate(client, "moved@2")["slices"][0]

    first, second = (client.get_model(f"moved@{number}").raw["evaluations"][0] for number in (1, 2))
    assert whole["rows"] == second["examples"]
    assert whole["metrics"]["mase"] == pytest.approx(second["metrics"]["mase"], rel=1e-5)
    assert whole["against"]["mase"] == pytest.approx(first["metrics"]["mase"], rel=0.3)


def test_a_training_rule_does_not_blame_the_candidate_for_a_noisy_week(silo, client):
    rows = sales(127)
    rows.loc[360:, "units"] += [80, -80, 80] * 7
    old = start(silo, client, "noisy", rows[:360], **WITH_TREES, methods=["seasonal_naive"], backtests=3)
    client.append_dataset("noisy", rows[360:])

    better = config("noisy", **WITH_TREES, backtests=3)
    client.train(better | {"promotion": {"when": [BEATS_CHAMPION]}}, progress=False)

    new = client.get_model("noisy@2")
    assert new.raw["evaluations"][0]["metrics"]["mase"] > old.raw["evaluations"][0]["metrics"]["mase"]
    wait_for(lambda: client.get_model("noisy@champion").version == 2)


@pytest.mark.parametrize(
    ("name", "splits", "settings"),
    [
        ("replayed", {"test": 0}, WITH_TREES),
        ("replayed-test", {"time": "day", "test": 0.1}, WITH_TREES),
        ("replayed-gaps", {"test": 0}, STORES | {"gaps": "zero", "backtests": 1}),
    ],
)
def test_evaluate_repeats_the_scores_of_the_run(client, name, splits, settings):
    client.import_dataset(name, sales(150).sample(frac=0.9, random_state=0), validation=0, **splits)
    run = train(client, name, **{"gaps": "missing"} | settings).raw["evaluations"][-1]

    whole = evaluate(client, name)["slices"][0]

    assert whole["rows"] == run["examples"]
    for metric in ("mase", "bias", "interval_coverage"):
        assert whole["metrics"][metric] == pytest.approx(run["metrics"][metric], abs=1e-4)
    assert whole["metrics"]["meanAbsoluteError"] == pytest.approx(run["metrics"]["mae"], rel=1e-5)
    assert whole["metrics"]["r2"] < 1
    assert whole["baseline"]["mase"] == pytest.approx(run["baseline"]["mase"])


def test_a_version_that_counts_days_without_sales_replaces_one_that_did_not(silo, client):
    rows = sales(300).sample(frac=0.3, random_state=0)
    start(silo, client, "listed", rows, **STORES, methods=["theta"], gaps="missing")
    train(client, "listed", **STORES, methods=["theta"], step="day")

    promoted, output = promote(silo, "listed@2")

    assert promoted, output


def test_the_mean_of_intermittent_series_replaces_a_forecast_of_zero(silo, client):
    rows = sales(300)
    rows["units"] = 10 * (np.random.default_rng(0).random(len(rows)) < 0.3)
    # Repeating the day before each window gives a forecast of 0, which has the best MASE.
    rows.loc[(rows.day.max() - rows.day).dt.days % 14 == 0, "units"] = 0
    settings = STORES | {"horizon": 14, "seasons": [1], "backtests": 6}
    start(silo, client, "slow", rows, **settings, methods=["seasonal_naive"])
    train(client, "slow", **settings, methods=["exponential_smoothing"])

    whole = evaluate(client, "slow@2")["slices"][0]
    promoted, output = promote(silo, "slow@2")

    assert whole["metrics"]["mase"] > whole["against"]["mase"]
    assert promoted, output


def test_monitoring_and_evaluate_scale_by_the_season_of_the_data(silo, client):
    rows = sales(107).eval("units = units - 30 * promotion")
    past, week = rows[:300], rows[300:]
    start(silo, client, "scaled", past, **STORES, methods=["theta"], seasons=[1])
    policy = {"policy": {"traffic": {}, "watch": {"quality": {}}}}
    assert silo.http("PUT", "/api/v1/models/scaled/serving", policy)[0] == 200

    served = client.predict("scaled", week[["day", "store"]], ids=True)
    client.report_outcomes("scaled", served, actual=week.units)
    client.import_dataset("scaled-week", week)
    client.append_dataset("scaled", week)

    scales = past.pivot(index="day", columns="store", values="units").diff(7).abs().mean()
    mase = pytest.approx(((served.units - week.units).abs() / week.store.map(scales)).mean())
    assert evaluate(client, "scaled@1", "scaled@2")["slices"][0]["metrics"]["mase"] == mase
    assert evaluate(client, "scaled@1", "scaled-week", split="all")["slices"][0]["metrics"]["mase"] == mase

    def monitoring():
        return json.loads(silo.oml("model", "monitoring", "scaled", "--json").stdout)

    live = wait_for(lambda: monitoring()["quality"])[0]["total"]["taskMetrics"][0]
    assert (live["name"], live["value"]) == ("mase", mase)
    wait_for(lambda: '"store"' in json.dumps(monitoring()))
    assert '"day"' not in json.dumps(monitoring())


@pytest.mark.parametrize(
    ("method", "known", "windows"), [("trees", [], 1), ("theta", [], 4), ("arma", ["promotion"], 1)]
)
def test_a_version_without_a_backtest_model_is_not_scored_in_sample(silo, client, tmp_path, method, known, windows):
    name = f"bundled-{method}"
    start(silo, client, name, sales(150), **STORES, known=known, methods=[method], backtests=4)
    silo.oml("model", "export", f"{name}@1", tmp_path / "m.omlbundle")
    silo.oml("model", "import", f"{name}-copy", tmp_path / "m.omlbundle")

    result = evaluate(client, f"{name}@1", against=f"{name}-copy@1")

    whole = result["slices"][0]
    assert whole["rows"] == 21 * windows
    assert "interval_coverage" not in whole["against"]
    assert whole["against"]["mase"] == pytest.approx(whole["metrics"]["mase"], rel=1e-5)
    assert "cannot be repeated in full" in " ".join(result["warnings"])


def test_a_bundle_reads_its_history_from_the_dataset_of_its_import(silo, client, tmp_path):
    rows = sales(107)
    original = start(silo, client, "exported", rows[:300], **STORES, methods=["theta"])
    bundle = client.export_bundle(original, tmp_path / "m.omlbundle")
    for wrong, reason in [(rows.drop(columns="store"), "'store'"), (rows[rows.day.dt.dayofweek == 0], "step of")]:
        client.import_dataset("arrived", wrong)
        with pytest.raises(orleansml.InvalidInputError, match=reason):
            client.import_bundle("arrived", bundle, dataset="arrived")
    client.import_dataset("arrived", rows[:300])
    key = silo.project_key("importers", "operator")
    denied = silo.oml("model", "import", "importers.m", bundle, "--dataset", "arrived", key=key, check=False)
    assert "arrived" in denied.stderr

    silo.oml("model", "import", "arrived", bundle, "--dataset", "arrived")

    imported = client.get_model("arrived@1")
    assert imported.predict(rows[300:]).equals(original.predict(rows[300:]))
    client.append_dataset("arrived", rows[300:])
    assert imported.forecast({"store": "Oslo"}).index[0] > rows.day.max()
    assert evaluate(client, "arrived@1", "arrived")["slices"][0]["rows"] == 21


def test_a_longer_history_is_no_breaking_change_but_a_shorter_horizon_is(silo, client):
    rows = sales(462).query("store == 'Oslo'")
    client.import_dataset("grown", rows[:455])
    train(client, "grown", methods=["theta"])
    client.append_dataset("grown", rows[455:])
    train(client, "grown", methods=["theta"])
    train(client, "grown", methods=["theta"], horizon=3)

    assert silo.http("POST", "/api/v1/models/grown/forecast", {})[1]["version"] == 2
    halves = {"traffic": {"split": [{"version": version, "weight": 1} for version in "12"]}}
    assert silo.http("PUT", "/api/v1/models/grown/serving", {"policy": halves})[0] == 200

    page = silo.http("GET", "/console/models/grown/versions/2")[1].decode()
    assert re.search(r">2026-01-\d\d</text>", page)
    last_year = re.findall(r'<td>last year</td>\s*<td class="num">(.*?)</td>\s*<td class="num">(.*?)<', page)
    assert last_year[0][0] == "2026-04-13"
    assert [float(value) for _, value in last_year] == pytest.approx(list(rows.units[-364:-357]), abs=1e-3)
    mase = client.get_model("grown@2").raw["evaluations"][0]["metrics"]["mase"]
    assert float(re.search(r"model <strong>(.*?)<", page)[1]) == pytest.approx(mase, abs=1e-3)
    assert "The baseline is repeating the value of one season earlier" in page
