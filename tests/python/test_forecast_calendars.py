"""Forecasts read times as people write them, and name their steps in the same way. CalendarTests has more notations."""

import secrets

import numpy as np
import pandas as pd
import pytest

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")

YEAR = np.array([60, 65, 80, 95, 110, 130, 150, 140, 110, 100, 120, 200])
WEEK = np.array([40, 42, 44, 46, 50, 70, 58])
MONTHS = pd.date_range("2020-01-01", periods=66, freq="MS")
DAYS = pd.date_range("2025-01-01", "2025-06-20")
FAST = {"methods": ["theta"], "progress": False}


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


@pytest.fixture
def name():
    return f"calendar-{secrets.token_hex(4)}"


@pytest.fixture
def csv(tmp_path, name):
    def write(rows):
        rows.to_csv(tmp_path / f"{name}.csv", index=False)
        return tmp_path / f"{name}.csv"

    return write


def noisy(values):
    return values + np.random.default_rng(0).integers(-1, 2, len(values))


def monthly(**times):
    return pd.DataFrame(times).assign(units=noisy(YEAR[MONTHS.month - 1]))


def train(client, name, data=None, target="units", **settings):
    run = client.auto(name if data is None else data, target, model=name, **FAST, **settings)
    return client.get_model(run.model)


@pytest.mark.parametrize(
    ("times", "january", "march"),
    [
        ({"month": MONTHS.strftime("%b-%y")}, "Jan-25", "Mar-25"),
        ({"month": MONTHS.strftime("%Y%m")}, 202501, 202503),
        ({"year": MONTHS.year, "month": MONTHS.month}, "2025-1", "2025-3"),
        ({"month": MONTHS.tz_localize("Europe/Berlin")}, MONTHS[60], MONTHS[62]),
        (
            {"month": pd.Timestamp("2019-12-28") + pd.to_timedelta(np.cumsum([28, 28, 35] * 22), "D")},
            pd.Timestamp("2025-01-18"),
            pd.Timestamp("2025-03-22"),
        ),
    ],
    ids=["excel", "integer", "two-columns", "zone", "fiscal"],
)
def test_months_are_forecast_and_appended_as_they_are_written(silo, client, name, csv, tmp_path, times, january, march):
    rows = monthly(**times)
    schema = client.import_dataset(name, csv(rows[:60])).raw["schema"]
    model = train(client, name, time=list(times), horizon=6)

    forecast = model.forecast()
    assert forecast.index[0] == january
    assert list(forecast.value) == pytest.approx(YEAR[:6], abs=4)
    assert model.forecast(history=rows[:60].set_index(list(times)).units).equals(forecast)
    silo.oml("predict", name, "--file", csv(rows[60:].drop(columns="units")), "--output", tmp_path / "next.csv")
    assert list(pd.read_csv(tmp_path / "next.csv").predicted_units) == pytest.approx(list(forecast.value))

    assert client.append_dataset(name, csv(rows[60:62])).raw["schema"] == schema
    assert model.forecast().index[0] == march


def test_periods_survive_a_mistyped_append_and_retraining(client, name):
    rows = monthly(month=MONTHS.to_period("M"))
    model = train(client, name, rows[:60].drop(58), time="month", horizon=3, gaps="zero")
    assert list(model.predict(rows[60:63]).units) == pytest.approx(list(model.forecast().value))
    with pytest.raises(orleansml.InvalidInputError, match="2025-13"):
        model.predict(pd.DataFrame({"month": ["2025-13"]}))

    respelled = [*MONTHS[60:65].strftime("%b-%y"), "2025-31"]
    client.append_dataset(f"{name}-data", rows[60:].assign(month=respelled))
    with pytest.warns(orleansml.DataWarning, match="2025-31"):
        assert model.forecast().index[0] == "2025-06"

    retrained = train(client, name, f"{name}-data", time="month", horizon=3, gaps="zero")
    assert retrained.forecast().index[0] == "2025-06"
    assert not client.evaluate(retrained, against=model, progress=False).metrics.empty


def test_periods_become_dates_only_on_request(client, name, csv, tmp_path):
    rows = monthly(month=MONTHS.to_period("M"), quarter=MONTHS.to_period("Q"), week=MONTHS.to_period("W"))
    rows.to_parquet(tmp_path / "periods.parquet")
    stored = client.import_dataset(name, tmp_path / "periods.parquet").to_pandas()
    assert sorted(stored[rows.columns].astype(str).to_numpy().tolist()) == rows.astype(str).to_numpy().tolist()

    client.import_dataset(name, csv(rows[:60]), time="month", kinds={"quarter": "date"})
    stored = client.append_dataset(name, csv(rows[60:])).to_pandas()
    assert sorted(stored.month) == list(MONTHS)
    assert stored.quarter.max() == pd.Timestamp("2025-04-01")

    client.import_dataset(name, monthly(month=DAYS[:66]))
    with pytest.raises(orleansml.InvalidInputError, match="2020-01"):
        client.append_dataset(name, csv(rows[["month", "units"]]))


def test_receipts_need_a_step_and_are_summed_over_complete_local_days(client, name):
    minutes = np.repeat(np.arange(41), 20) * 1440 + np.random.default_rng(0).integers(540, 1080, 820)
    times = (DAYS[0] + pd.to_timedelta(np.sort(minutes), "min")).tz_localize("America/Los_Angeles")
    rows = pd.DataFrame({"sold": times, "units": 2})
    client.import_dataset(name, rows[:805])
    with pytest.raises(orleansml.OrleansMlError, match="'step'"):
        train(client, name, time="sold", horizon=7, duplicates="sum", gaps="zero")

    model = train(client, name, time="sold", horizon=7, step="day")

    assert model.forecast().value.to_dict() == pytest.approx(dict.fromkeys(DAYS[40:47], 40))
    client.append_dataset(name, rows[805:])
    assert model.forecast().value.to_dict() == pytest.approx(dict.fromkeys(DAYS[41:48], 40))
    assert model.predict(pd.DataFrame({"sold": [DAYS[41]]})).units_note.fillna("")[0] == ""


def test_hours_follow_the_local_clock_when_it_is_set_back(client, name):
    hours = pd.date_range("2025-10-10", "2025-10-26 22:00", freq="h", tz="Europe/Berlin")
    rows = pd.DataFrame({"hour": hours, "units": noisy(np.where(hours.hour == 8, 90, 20))})

    forecast = train(client, name, rows[:-24], time="hour", horizon=24, time_zone="Europe/Berlin").forecast()

    assert list(forecast.index) == list(hours[-24:])
    assert forecast.value.idxmax() == pd.Timestamp("2025-10-26 08:00+01:00")


def test_each_store_skips_its_own_closed_day(client, name):
    units = pd.Series(noisy(WEEK[DAYS.dayofweek]))
    rows = pd.DataFrame({"day": DAYS, "Oslo": units.where(DAYS.dayofweek != 6), "Rome": units})

    model = train(client, name, rows, ["Oslo", "Rome"], time="day", horizon=7)

    with pytest.warns(orleansml.DataWarning, match="2025-06-22"):
        forecast = model.forecast({"series": "Oslo"})
    assert list(forecast.value) == pytest.approx(WEEK[[5, 0, 1, 2, 3, 4]], abs=3)
    sunday = pd.DataFrame({"day": "2025-06-22", "series": ["Oslo", "Rome"]})
    assert model.predict(sunday[1:]).value.iloc[0] == pytest.approx(WEEK[6], abs=3)
    with pytest.raises(orleansml.InvalidInputError, match=r"'Oslo'.*closed.*'gaps: zero'"):
        model.predict(sunday)

    unknown = train(client, name, f"{name}-data", "value", series=["series"], time="day", horizon=7, gaps="missing")
    assert list(unknown.predict(sunday).value_note.fillna("").str.contains("closed")) == [True, False]


def test_auto_needs_a_step_or_gaps_for_a_list_of_sales(silo, client, name, csv):
    sales = pd.DataFrame({"day": DAYS[np.random.default_rng(0).random(len(DAYS)) < 0.27], "units": 10})
    options = f"--target units --time day --horizon 14 --model {name}".split()

    rejected = silo.oml("auto", csv(sales), *options, check=False)
    assert rejected.returncode != 0
    assert "--gaps zero" in rejected.stdout + rejected.stderr

    silo.oml("auto", csv(sales), *options, "--step", "day")
    forecast = client.get_model(name).forecast()
    assert forecast.value.mean() == pytest.approx(2.7, rel=0.5)
    assert (set(forecast.lower), set(forecast.upper)) == ({0}, {10})


def test_auto_forecasts_each_column_and_counts_days_without_sales(silo, client, name, csv):
    sold = DAYS[np.random.default_rng(0).random(len(DAYS)) < 0.2].repeat(2)
    options = f"--target Oslo --target Rome --time day --horizon 14 --gaps zero --duplicates sum --model {name}"

    silo.oml("auto", csv(pd.DataFrame({"day": sold, "Oslo": 5, "Rome": 50})), *options.split())

    model = client.get_model(name)
    assert model.forecast({"series": "Oslo"}).value.mean() == pytest.approx(2, rel=0.6)
    assert model.forecast({"series": "Rome"}).value.mean() == pytest.approx(20, rel=0.6)
    appended = client.append_dataset(name, csv(pd.DataFrame({"day": ["2025-06-21"], "Rome": 100, "Lima": 1})))
    assert set(appended.to_pandas().series) == {"Oslo", "Rome", "Lima"}
    assert model.forecast({"series": "Rome"}).index[0] == pd.Timestamp("2025-06-22")


def test_a_silo_without_a_time_zone_database_names_tzdata(start_silo, monkeypatch, tmp_path):
    monkeypatch.setenv("TZDIR", str(tmp_path))
    silo = start_silo()
    silo.oml("topic", "create", "sensors")
    definition = {"online": {"per_key": "k"}, "anomalies": {"value": "y", "time_zone": "Asia/Tokyo"}}
    status, error = silo.http("PUT", "/api/v1/topics/sensors/learners/zoned", definition)
    assert (status, "install tzdata" in str(error)) == (400, True), error
