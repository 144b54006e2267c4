"""Forecasts of many series: their calendar, their history, and that they never see the future."""

import json
import time
import warnings

import numpy as np
import pandas as pd
import pytest

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")

WEEK = np.array([0, 2, 4, 6, 8, 20, 14])
FEW_TREES = {"num_iterations": 30}


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


def sales(days, seed=0):
    """A promotion adds 30 units. The visitors reveal the units, but are not known ahead."""
    random = np.random.default_rng(seed)
    rows = pd.MultiIndex.from_product(
        [pd.date_range("2025-01-06", periods=days), ["Oslo", "Rome", "Zürich"]], names=["day", "store"]
    ).to_frame(index=False)
    rows["promotion"] = random.random(len(rows)) < 0.2
    rows["units"] = expected_units(rows) + random.normal(size=len(rows))
    return rows.assign(visitors=3 * rows.units)


def expected_units(rows):
    return 10 * rows.store.str.len() + WEEK[rows.day.dt.dayofweek] + 30 * rows.promotion


def config(name, **settings):
    output = {"name": "units", "type": "forecast", "time": "day", "horizon": 7} | settings
    return {"model": name, "dataset": name, "input_features": "all", "output_features": [output], "trees": FEW_TREES}


def train(client, name, **settings):
    return client.get_model(client.train(config(name, **settings), progress=False).model)


def test_auto_forecasts_from_appended_rows_without_retraining(silo, client, tmp_path):
    rows = sales(214)
    past, appended, future = rows[:600], rows[600:621], rows[621:]
    past.to_csv(tmp_path / "weekly-sales.csv", index=False)
    future[["day", "store", "promotion"]].to_csv(tmp_path / "next.csv", index=False)
    options = "--target units --time day --series store --known promotion --horizon 7 --model weekly-sales"

    printed = silo.oml("auto", "weekly-sales.csv", *options.split(), cwd=tmp_path).stdout
    assert "does not read 'visitors'" in printed
    assert "a step of 1 day and a season of 7 steps" in printed

    version = client.get_model("weekly-sales@1")
    with pytest.raises(orleansml.InvalidInputError, match="the model's horizon is 7"):
        version.predict(future)
    client.append_dataset(version.raw["lineage"]["dataset"].partition("@")[0], appended)
    silo.oml("predict", "weekly-sales", "--file", "next.csv", "--output", "forecast.csv", cwd=tmp_path)

    forecast = pd.read_csv(tmp_path / "forecast.csv").set_axis(future.index)
    assert (forecast.predicted_units - expected_units(future)).abs().mean() < 2
    assert future.units.between(forecast.predicted_units_lower, forecast.predicted_units_upper).mean() > 0.5

    rome = future[future.store == "Rome"]
    steps = version.forecast({"store": "Rome"}, known=rome[["promotion"]])
    history = rows[:621].query("store == 'Rome'").set_index("day")[["units", "promotion"]]
    assert list(steps.index) == list(rome.day)
    assert list(steps.value) == pytest.approx(list(forecast.predicted_units[rome.index]))
    sent = version.forecast(known=rome[["promotion"]], history=history)
    assert list(sent.value) == pytest.approx(list(steps.value))
    dated = rome.set_index("day")[["promotion"]]
    with warnings.catch_warnings():
        warnings.filterwarnings("error", "known:|history:")
        version.forecast(known=dated, history=history)
    unfinished = history.assign(units=history.units.where(history.index < history.index.max()))
    shifted = f"the row dated {dated.index[0]} would be used for the step at {history.index.max()}"
    with (
        pytest.warns(orleansml.DataWarning, match="the last value is missing"),
        pytest.raises(orleansml.InvalidInputError, match=shifted),
    ):
        version.forecast(known=dated, history=unfinished)
    assert "no earlier value" in version.predict(rome.assign(store="Lima")).units_note.iloc[0]

    status, page = silo.http("GET", "/console/models/weekly-sales/versions/1?series=Rome")
    assert status == 200
    assert all(word in page.decode() for word in ('value="Rome"', "history", "backtest", "Backtest MASE"))


def test_values_after_the_origin_do_not_change_a_forecast(client):
    rows = sales(150)
    future = rows[-21:]

    def forecast(table):
        client.import_dataset("origins", table, time="day", validation=0, test=0.06)
        return train(client, "origins", series=["store"], known=["promotion"]).predict(future)

    expected = forecast(rows)
    for seed in range(4):
        random = np.random.default_rng(seed)
        changed = rows.copy()
        cells = random.choice(future.index, random.integers(1, len(future)), replace=False)
        changed.loc[cells, ["units", "visitors"]] = random.choice([0, -1e6, 1e9, 50], (len(cells), 2))
        pd.testing.assert_frame_equal(forecast(changed), expected, check_exact=True)

    changed = rows.copy()
    changed.loc[future.index[0] - 1, "units"] += 20
    assert not forecast(changed).equals(expected)


def test_the_baseline_is_the_seasonal_naive_forecast(client):
    rows = sales(100)
    client.import_dataset("naive", rows)

    scores = train(client, "naive", series=["store"], backtests=1, methods=["theta"]).raw["evaluations"][0]

    errors = rows.pivot(index="day", columns="store", values="units").diff(7).abs()
    assert scores["baseline"]["mase"] == pytest.approx((errors[-7:].mean() / errors[:-7].mean()).mean())
    assert len(scores["steps"]) == 7


def test_a_shadow_with_other_methods_computes_its_own_history(silo, client):
    rows = sales(60).query("store == 'Oslo'")
    client.import_dataset("shadowed", rows)
    for method in ("theta", "arma"):
        train(client, "shadowed", methods=[method])
    route = "/api/v1/models/shadowed"
    traffic = {"split": [{"version": "1", "weight": 1}], "shadow": {"version": "2", "share": 1}}
    assert silo.http("PUT", f"{route}/serving", {"policy": {"traffic": traffic}})[0] == 200

    history = [{"time": f"{day:%Y-%m-%d}", "value": 1000} for day in rows.day]
    for body in ({}, {"history": history}):
        assert silo.http("POST", f"{route}/forecast", body)[0] == 200

    deadline = time.monotonic() + 60
    shadows = []
    while sum(each["compared"] + each["failed"] for each in shadows) < 2:
        assert time.monotonic() < deadline
        time.sleep(0.2)
        shadows = silo.http("GET", f"{route}/traffic")[1]["shadows"]
    assert shadows[0]["failed"] == 0
    assert 0 < shadows[0]["largestDistance"] < 100


LOCAL_HOURS = pd.date_range("2025-10-20", "2025-11-02 23:00", freq="h", tz="Europe/Berlin").tz_localize(None)


@pytest.mark.parametrize(
    ("name", "times", "following"),
    [
        ("month-ends", pd.date_range(end="2024-01-31", periods=48, freq="ME"), ["2024-02-29", "2024-03-31"]),
        ("months", pd.date_range(end="2024-01-01", periods=48, freq="MS").delete(9), ["2024-02-01", "2024-03-01"]),
        ("mondays", pd.date_range(end="2024-12-30", periods=60, freq="W-MON"), ["2025-01-06", "2025-01-13"]),
        ("workdays", pd.bdate_range(end="2025-01-02", periods=60).delete(-2), ["2025-01-03", "2025-01-06"]),
        ("clock-change", LOCAL_HOURS, ["2025-11-03 00:00", "2025-11-03 01:00"]),
    ],
)
def test_the_next_steps_follow_the_calendar(client, name, times, following):
    rows = pd.DataFrame({"day": times, "units": 5 + np.random.default_rng(0).random(len(times))})
    client.import_dataset(name, rows.sample(frac=1, random_state=0))

    forecast = train(client, name, horizon=2).forecast()

    assert list(forecast.index) == list(pd.to_datetime(following))
    assert forecast.value.between(4.5, 6.5).all()


def test_intermittent_demand_gets_its_mean_and_duplicates_need_a_rule(client):
    random = np.random.default_rng(0)
    orders = pd.DataFrame({"day": random.choice(pd.date_range("2024-01-01", periods=400), 800), "units": 1})
    client.import_dataset("orders-by-day", orders.assign(store=random.integers(0, 10, 800)))

    with pytest.raises(orleansml.OrleansMlError, match=r"several rows at .* set 'duplicates'"):
        train(client, "orders-by-day", series=["store"])
    version = train(client, "orders-by-day", series=["store"], duplicates="sum", gaps="zero")

    forecasts = pd.concat(version.forecast({"store": store}) for store in range(10))
    assert forecasts.value.mean() == pytest.approx(0.2, abs=0.06)
    assert forecasts.lower.min() == 0


def test_a_flow_appends_a_week_retrains_and_promotes_on_the_backtest(silo, client, tmp_path):
    rows = sales(121)
    rows.loc[342:, "units"] += np.random.default_rng(0).normal(0, 100, 21)
    client.import_dataset("retrained", rows[:321])
    steps = {
        "train": {"do": "train", "with": config("retrained", series=["store"], known=["promotion"], backtests=2)},
        "promote": {
            "do": "promote",
            "with": {"model": "${train.version}", "if": "any", "when": ["cross_validation.mase < 0.8"]},
        },
    }
    (tmp_path / "flow.yaml").write_text(json.dumps({"steps": steps}))
    silo.oml("flow", "create", "retrained", tmp_path / "flow.yaml")

    for week in (rows[321:342], rows[342:]):
        client.append_dataset("retrained", week)
        silo.oml("flow", "run", "retrained")

    assert client.get_model("retrained@2").raw["lineage"]["dataset"] == "retrained@3"
    assert client.get_model("retrained@champion").version == 1
