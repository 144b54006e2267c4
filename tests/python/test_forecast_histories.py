"""A served forecast keeps a history that fits it, whatever is appended to its dataset or replaces it."""

import secrets

import numpy as np
import pandas as pd
import pytest

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")

WEEK = np.array([0, 2, 4, 6, 10, 30, 18])
DAYS = pd.date_range("2025-01-06", periods=400)
ROWS = pd.MultiIndex.from_product([DAYS, ["Oslo", "Rome", "Lima"]], names=["day", "store"]).to_frame(index=False)
ROWS["units"] = 100 + WEEK[ROWS.day.dt.dayofweek] + np.random.default_rng(0).integers(-2, 3, len(ROWS))


def days(start, end):
    return ROWS[3 * start : 3 * end]


def row(day, store, units):
    return pd.DataFrame({"day": [pd.Timestamp(day)], "store": store, "units": units})


def in_dozens(rows):
    return rows.assign(units=rows.units // 12)


PAST = days(0, 140)


class Stores:
    def __init__(self, silo, rows=PAST, **settings):
        self.silo = silo
        self.client = orleansml.Client(silo.url, silo.key)
        self.name = f"history-{secrets.token_hex(4)}"
        self.output = {"name": "units", "type": "forecast", "time": "day", "series": ["store"], "horizon": 14}
        self.output |= {"methods": ["theta"], **settings}
        self.replace(rows)
        self.train()

    def train(self):
        config = {"model": self.name, "dataset": self.name, "input_features": "all", "output_features": [self.output]}
        version = self.client.get_model(self.client.train(config, progress=False).model)
        self.version = version.version
        return " ".join(version.raw["notes"])

    def replace(self, rows):
        self.client.import_dataset(self.name, rows)

    def append(self, rows):
        self.client.append_dataset(self.name, rows)

    def forecast(self, store):
        path = f"/api/v1/models/{self.name}/versions/{self.version}/forecast"
        status, body = self.silo.http("POST", path, {"series": {"store": store}})
        assert status == 200, body
        return pd.DataFrame(body["points"]), body.get("note")

    def check(self, store, first):
        """Asserts that the next steps begin on a day and have the right values, and returns their note."""
        points, note = self.forecast(store)
        times = pd.to_datetime(points.time)
        assert times[0] == DAYS[first]
        assert list(points.value) == pytest.approx(list(100 + WEEK[times.dt.dayofweek]), abs=4)
        return note


def test_a_late_series_is_not_filled_with_zeros_and_a_mistyped_year_is_left_out(silo):
    stores = Stores(silo, gaps="zero")
    stores.append(days(140, 147).query("store == 'Oslo'"))

    future = days(147, 154)
    predicted = stores.client.get_model(stores.name).predict(future.drop(columns="units"))
    assert list(predicted.units) == pytest.approx(list(future.units), abs=6)
    assert list(predicted.units_note.str.contains("late")) == list(future.store != "Oslo")

    stores.append(row("2052-05-26", "Oslo", 100))
    assert "late" in stores.check("Rome", 140)
    assert "2052-05-26" in stores.check("Oslo", 147)

    stores.append(days(140, 147).query("store != 'Oslo'"))
    assert stores.check("Rome", 147) is None
    assert "2052-05-26" in stores.train()
    assert stores.check("Oslo", 147) is None


def test_a_corrected_row_wins_in_serving_and_in_training(silo):
    wrong = PAST.copy()
    wrong.loc[wrong.index[-1], "units"] = 180
    stores = Stores(silo, wrong, methods=["seasonal_naive"])
    assert stores.forecast("Lima")[0].value.max() == 180

    stores.append(PAST[-1:])

    assert stores.check("Lima", 140) is None
    assert "correction" in stores.train()
    assert stores.check("Lima", 140) is None


def test_a_saturday_among_business_days_is_left_out(silo):
    stores = Stores(silo, PAST[PAST.day.dt.dayofweek < 5])

    stores.append(row("2025-05-24", "Oslo", 12))

    assert "2025-05-24" in stores.check("Oslo", 140)
    assert "a step of 1 business day" in stores.train()
    assert stores.check("Oslo", 140) is None


def test_the_next_steps_of_a_series_that_ended_are_called_stale(silo):
    stores = Stores(silo, PAST[(PAST.store != "Lima") | (PAST.day < DAYS[54])])

    assert "stale" in stores.check("Lima", 54)
    assert stores.check("Oslo", 140) is None


@pytest.mark.parametrize("gaps", [{}, {"gaps": "zero"}])
def test_sentinel_values_and_outliers_are_named_until_they_are_corrected(silo, gaps):
    stores = Stores(silo, **gaps)

    stores.append(days(140, 141).assign(units=[-9999, 5000, 100]))
    assert "-9999" in stores.check("Oslo", 141)
    assert "5000" in stores.forecast("Rome")[1]
    assert stores.check("Lima", 141) is None

    stores.append(row(DAYS[140], "Rome", 100))
    assert stores.check("Rome", 141) is None
    assert "-9999" in stores.train()
    assert stores.check("Oslo", 141) is None


def test_replacements_that_contradict_the_history_are_not_followed(silo):
    stores = Stores(silo)
    stores.append(days(140, 147))
    assert stores.check("Oslo", 147) is None

    for rows, reason in [
        (in_dozens(PAST), "another unit"),
        (in_dozens(days(200, 300)), "another unit"),
        (PAST.assign(store=PAST.store + " North"), "none of the model's series"),
        (PAST.rename(columns={"units": "sold"}), "lacks the column 'units'"),
        (pd.concat([PAST, PAST]), "one row per series"),
        (days(0, 60), "ends already"),
    ]:
        stores.replace(rows)
        note = stores.check("Oslo", 147)
        assert reason in note
        assert f"keeps reading {stores.name}@2" in note

    stores.replace(days(0, 154))
    assert stores.check("Oslo", 154) is None


def test_fresh_exports_and_rolling_windows_are_followed(silo):
    stores = Stores(silo)
    corrected = days(0, 147).copy()
    corrected.loc[10:14, "units"] += 20

    for rows, end in [(corrected, 147), (days(140, 150), 150), (days(100, 200), 200), (days(170, 270), 270)]:
        stores.replace(rows)
        assert stores.check("Oslo", end) is None

    # This window shares times only with its predecessor.
    stores.replace(days(200, 300).assign(units=lambda rows: 2 * rows.units))
    assert "another unit" in stores.check("Oslo", 270)

    stores.replace(days(0, 147).query("store != 'Lima'"))
    assert stores.check("Oslo", 147) is None
    assert "no longer has this series" in stores.check("Lima", 140)


def growing(start, end):
    """Returns series whose range is wide compared with their distance from 0."""
    rows = days(start, end)
    return rows.assign(units=rows.units + rows.index)


def test_a_collapse_is_named_in_an_append_and_not_followed_in_a_replacement(silo):
    stores = Stores(silo, growing(0, 140))
    before, _ = stores.forecast("Oslo")

    for end in [140, 152]:
        stores.replace(pd.concat([growing(0, end - 6), days(end - 6, end).assign(units=0)]))
        points, note = stores.forecast("Oslo")
        assert points.equals(before)
        assert f"0 at {DAYS[end - 1].date()}" in note

    stores.replace(growing(0, 160))
    assert stores.forecast("Oslo")[1] is None

    named = f"2 at {DAYS[161].date()}"
    with pytest.warns(Warning, match=named):
        stores.append(days(160, 162).assign(units=2))
    points, note = stores.forecast("Oslo")
    assert pd.Timestamp(points.time[0]) == DAYS[162]
    assert named in note

    stores.train()
    assert stores.forecast("Oslo")[1] is None


def test_only_the_series_that_never_was_near_zero_has_a_note(silo):
    rows = growing(0, 147)
    rows.loc[(rows.store == "Rome") & (rows.index % 5 > 0), "units"] = 0
    rows.loc[(rows.store == "Lima") & rows.day.isin(DAYS[[10, 145]]), "units"] = 5000
    rows.loc[(rows.store == "Oslo") & (rows.day == DAYS[146]), "units"] = 0
    stores = Stores(silo, rows[: len(PAST)])

    for change in [stores.append, stores.replace]:
        change(rows[len(PAST) :])
        assert f"0 at {DAYS[146].date()}" in stores.forecast("Oslo")[1]
        assert stores.forecast("Rome")[1] is None
        assert stores.forecast("Lima")[1] is None


def test_a_gap_is_named_until_it_is_filled(silo):
    stores = Stores(silo)

    for change in [stores.append, stores.replace]:
        change(days(156, 162))
        assert f"16 steps from {DAYS[140].date()} to {DAYS[155].date()}" in stores.check("Oslo", 162)
        stores.append(days(140, 156))
        assert stores.check("Oslo", 162) is None


def test_the_history_in_use_survives_retention_and_a_restart_but_not_an_erasure(start_silo):
    silo = start_silo()
    stores = Stores(silo)
    stores.append(days(140, 147))
    stores.append(days(147, 154))
    stores.replace(in_dozens(PAST).query("store != 'Lima'"))

    stores.client.set_retention("dataset", stores.name, keep_last=1)
    stores.client.apply_retention()
    assert silo.http("GET", f"/api/v1/datasets/{stores.name}")[1]["versions"] == [1, 3, 4]
    note = stores.check("Lima", 154)

    silo.stop()
    stores.silo = start_silo(data=silo.data, key=silo.key)
    assert stores.check("Lima", 154) == note

    stores.silo.oml("erasure", "create", "--column", "store", "Lima", check=False)
    assert "no earlier value" in stores.forecast("Lima")[1]
    assert f"{stores.name}@3" in stores.check("Oslo", 154)
