"""A learner's keys outlive versions, definitions, pauses and gross errors."""

import json
import struct

import numpy as np
import pandas as pd
import pytest
from learner_cases import SETTINGS, Case, events
from silos import Silo
from stored_keys import to_plain
from waiting import eventually

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning", "ignore::orleansml.TrainingWarning")

TRUTH = pytest.approx(15, abs=0.35)
LATER = events(400, seed=9)


@pytest.fixture(scope="module")
def silo(tmp_path_factory):
    started = Silo.start(tmp_path_factory.mktemp("silo") / "data", SETTINGS)
    yield started
    started.stop()


@pytest.fixture
def case(silo, tmp_path):
    made = Case(silo, tmp_path)
    yield made
    silo.http("DELETE", made.group)


def test_keys_sleep_through_versions_that_are_then_deleted(case):
    case.start(events()).learner.reset("u0")
    before = case.expire().predict(x=1).value
    for offset, slope in ((10.1, 2), (40, 2), (7, -3)):
        version = case.register(offset, x=slope)
        assert case.promote(version)["keys"] == 39
        after = case.predict(x=1)
        assert (after.version, after.events, after.value) == (version.version, 50, pytest.approx(before, abs=0.15))
        assert case.predict("u0").events == 0

    case.promote(1)
    assert case.predict(x=1).value == before
    case.promote(4)
    case.client.delete("model", f"{case.name}@1", purge=True)
    assert case.learner.learn("u39", {"x": 0, "y": 15})["event"]["predicted"] == TRUTH


def test_keys_follow_the_latest_version_of_a_model_without_a_champion(case):
    case.register(10, x=2)
    case.save()
    case.learn(events())
    case.expire().register(10, x=2)
    eventually(lambda: case.predict().version == 2)
    assert case.predict().value == TRUTH


def test_keys_that_learned_under_a_very_bad_version_recover_with_the_rollback(case):
    before = case.start(events()).error(LATER)
    case.promote(case.register(-300, ripple=100, x=2))
    case.learn(events(1000, seed=1))
    case.expire().promote(1)
    assert case.error(LATER) < 1.01 * before


def test_a_version_that_has_learned_the_keys_effect_does_not_get_it_twice(case):
    case.start(events()).expire()
    case.promote(case.train(events(), k="category", x="number"))
    assert case.predict().shared > 13
    assert case.error(LATER) < 0.75


def test_a_learner_waits_for_a_new_input_and_serves_callers_that_lack_it(silo, tmp_path):
    def with_inputs(rows):
        return rows.assign(z=np.linspace(-5, 5, 40)[rows.k.str[1:].astype(int)])

    case = Case(silo, tmp_path, partitions=2).start(events())
    status = case.promote(case.register(10, x=2, z=1))
    assert (status["version"], status["keys"], status["dead"]) == (1, 40, 0)
    assert "'z'" in status["heldBack"]
    assert "stays on" in silo.oml("learner", "show", case.name, "own").stderr
    assert b"stays on" in silo.http("GET", f"/console/topics/{case.name}/groups/own")[1]
    assert case.learner.learn("u39", {"x": 0, "y": 15})["event"]["predicted"] == TRUTH

    # The new input is each key's offset, and u39 has no event with it.
    case.learn(with_inputs(events(200, seed=1).query("k != 'u39'")))
    eventually(lambda: "heldBack" not in case.status())
    assert case.predict(x=0, z=5)[["version", "value"]].tolist() == [2, TRUTH]
    assert case.error(with_inputs(LATER)) < 0.56
    assert case.predict(x=0)[["version", "value"]].tolist() == [1, TRUTH]
    assert case.status()["heldBack"].endswith("z.")

    case.promote(case.register(11, x=2))
    eventually(lambda: case.predict().version == 3)
    assert case.error(LATER) < 0.56


@pytest.mark.parametrize(("name", "factor"), [("renamed", 1), ("x", 100), ("x", 0.01)])
def test_keys_follow_a_renamed_or_rescaled_input(case, name, factor):
    def changed(rows):
        return rows.drop(columns="x").assign(**{name: factor * rows.x})

    case.start(events()).expire().promote(case.register(13, **{name: 2 / factor}))
    for row in changed(events(120, seed=1)[::2]).to_dict("records"):
        case.learner.learn(row["k"], row)
    assert (case.status()["version"], case.status()["dead"]) == (2, 0)
    assert case.error(changed(LATER)) < 0.62


def test_a_renamed_input_is_not_taken_for_a_missing_value(case):
    def renamed(rows):
        return rows.rename(columns={"x": "z"})

    gaps = events(4000).assign(x=lambda rows: rows.x.mask(rows.index % 97 == 0))
    case.client.set_alias(case.train(gaps, x="number"))
    case.save()
    case.learn(events())
    before = case.expire().error(LATER)

    assert "lack 'z'" in case.promote(case.train(renamed(gaps), z="number"))["heldBack"]
    assert case.learn(renamed(events(400, seed=1)[::2]))["version"] == 2
    assert case.error(renamed(LATER)) < 1.1 * before


def test_a_classifiers_keys_follow_reordered_classes_but_not_a_third_one(case):
    rows = events().assign(y=lambda rows: np.where(rows.y > 10, "high", "low"))
    case.client.set_alias(case.register_classifier(low=0.0, high=1.0))
    case.save()
    case.learn(rows)
    before = case.expire().predict("u28", x=-0.7).value

    case.promote(case.register_classifier(high=1.5, low=0.0))
    after = case.predict("u28", x=-0.7).value
    assert after == pytest.approx(1 - before, abs=0.1)
    assert case.learner.learn("u28", {"x": -0.7, "y": "high"})["event"]["predicted"] == pytest.approx(after)
    assert case.predict("u28", x=-0.7).value < after

    assert "3 named classes" in case.promote(case.register_classifier(low=0.0, high=1.0, other=2.0))["heldBack"]
    assert [case.predict(key).label for key in ("u0", "u39")] == ["low", "high"]
    assert case.save() is None


def test_keys_in_the_format_of_the_previous_release_follow_without_events(case):
    case.start(events()).expire()
    for entity, stored in case.sql("SELECT entity, state FROM oml_learner_key"):
        state, length = to_plain(stored), 25
        for _ in ("recent events", "sums"):
            length += 2 + 8 * struct.unpack_from("<H", state, length)[0]
        case.execute(f"""
            UPDATE oml_learner_key SET state = x'{state[: length + 1].hex()}'
            WHERE topic = '{case.name}' AND entity = '{entity}'""")
    case.sql("UPDATE oml_learner_range SET state = json_remove(state, '$.history', '$.definition', '$.keyField')")

    for offset, slope in ((13, 3), (-5, 1), (11, 2)):
        assert "heldBack" not in case.promote(case.register(offset, x=slope))
        assert case.error(LATER) < 0.55


def test_a_pause_keeps_what_was_learned_while_checkpoints_fail(case):
    case.start(events()).expire()
    case.execute(f"""
        CREATE TRIGGER failing BEFORE INSERT ON oml_learner_key WHEN new.topic = '{case.name}'
        BEGIN SELECT raise(ABORT, 'failing'); END""")
    case.learner.learn("new", {"x": 0, "y": 15})

    case.silo.http("POST", f"{case.group}/pause", {})
    eventually(lambda: case.status()["keys"] < 41)
    case.execute("DROP TRIGGER failing")

    eventually(lambda: case.status()["keys"] == 41)
    assert case.predict("new").events == 1


def test_a_mistyped_target_sets_the_keys_aside(case):
    case.start(events(1000)).expire().learn(events(1000, seed=1))
    (effect,) = case.silo.http("POST", f"{case.path}/check", case.definition(target="yy"))[1]["effects"]
    assert (effect["outcome"], "40 keys" in effect["message"], case.predict().events) == ("at_risk", True, 50)

    assert case.save(target="yy") == [effect]
    assert case.learn(events(40, seed=2))["keysSetAside"] == 40
    case.learner.reset("u1")
    case.expire().save()

    eventually(lambda: case.status()["dead"] == 0)
    assert case.predict()[["events", "value"]].tolist() == [51, TRUTH]
    assert (case.predict("u1").events, case.status()["keysSetAside"]) == (0, 0)


def test_a_detectors_keys_survive_a_mistyped_field_but_not_an_erasure(case):
    def save(key, value):
        case.save(model=None, online={"per_key": key}, anomalies={"value": value})

    save("sensor", "y")
    case.learn({"sensor": [1, 2] * 100, "y": 15})
    case.expire()
    save("sensr", "y")
    save("sensr", "yy")
    assert case.client.erase("sensor", [1]).complete
    save("sensor", "y")
    assert [case.predict(key).events for key in (1, 2)] == [0, 100]


def test_an_erasure_removes_the_sampled_events_of_other_keys(case):
    def is_stored():
        return any(b"ann@example.org" in to_plain(state) for (state,) in case.sql("SELECT state FROM oml_learner_key"))

    case.start(events()).learner.learn("u39", {"x": 0, "y": 15, "seller": "ann@example.org"})
    case.expire()
    assert is_stored()
    assert case.client.erase("seller", ["ann@example.org"]).complete
    assert case.learner.learn("u39", {"x": 0, "y": 15})["event"]["predicted"] == TRUTH
    case.expire()
    assert not is_stored()


def test_a_reset_discards_the_keys_earlier_dead_letters(case):
    case.start(events(), max_keys=40).learn({"k": ["new", "other"] * 10, "x": 0, "y": 20})
    case.learner.reset("new")
    case.save()
    case.silo.http("POST", f"{case.group}/dead/retry", {})
    eventually(lambda: case.predict("other").events == 10)
    assert case.predict("new")[["events", "value"]].tolist() == [0, 10]


@pytest.mark.parametrize("bad", [{"x": 0, "y": -9999}, {"x": -9999, "y": 15}], ids=json.dumps)
def test_a_sentinel_is_limited_and_counted(case, bad):
    status = case.start(events()).learn([{"k": "u39"} | bad] * 40)
    assert (status["limited"], case.predict().value) == (40, TRUTH)
    assert "limited 40 events" in status["warnings"][0]
    assert case.learn(events(seed=1))["warnings"] == []


@pytest.mark.parametrize(("lowest", "limited"), [(0, 20), (-5, 0)])
def test_minus_one_is_a_sentinel_even_within_the_noise_unless_targets_can_be_negative(case, lowest, limited):
    rows = events()
    noise = np.random.default_rng(1).normal(0, 6, len(rows))
    case.start(rows.assign(y=(rows.y + noise).clip(lower=lowest)))
    before = case.predict().value

    status = case.learn([{"k": "u39", "x": 0, "y": -1}] * 20)

    assert status.get("limited", 0) == limited
    assert (case.predict().value == before) == (limited > 0)


def test_a_sentinel_as_the_first_event_spoils_no_scale(case):
    rows = events(4000)
    rows["y"] += np.where(rows.index % 2, 3, -3) * rows.x
    status = case.start([{"k": "other", "x": 999999, "y": 10}]).learn(rows)
    assert case.predict(x=1).value == pytest.approx(20, abs=0.2)
    assert (case.predict("other").value, status["limited"] > 0) == (10, True)


@pytest.mark.parametrize("position", [3, 20])
def test_a_sentinel_before_the_noise_is_known_spoils_no_key(case, position):
    rows = events()
    rows.loc[[position, 100], "y"] = -9999
    assert case.start(rows).error(LATER) < 0.55


def test_a_key_that_is_far_away_or_changes_is_learned(case):
    own = events(seed=1).query("k == 'u39'")[:12]
    case.start(events()).learn(pd.concat([own.assign(y=own.y + 50), own.assign(k="far", y=own.y + 5000)]))
    assert [case.predict(key).value for key in ("u39", "far")] == pytest.approx([65, 5015], abs=1)


def test_sentinels_and_a_bot_do_not_harm_the_other_events(silo, tmp_path):
    rows = events(3000, 300)

    def error_with(extra):
        case = Case(silo, tmp_path).start(pd.concat([rows, extra]).sort_index(kind="stable"))
        scored = pd.concat(case.learner.history(f"u{key}")[-8:] for key in range(300))
        scored = scored[(scored.actual > -9000) & (scored.shared > -9000)]
        return np.sqrt(np.mean((scored.actual - scored.predicted) ** 2))

    limit = 1.03 * error_with(rows[:0])
    picked = rows.sample(frac=0.01, random_state=0)
    assert error_with(pd.concat([picked[::2].assign(y=-9999), picked[1::2].assign(x=-9999)])) < limit
    assert error_with(pd.concat([rows.assign(k="bot", x=0, y=10)] * 5)) < limit


def counts(count, keys, seed):
    random = np.random.default_rng(seed)
    rows = events(count, keys, seed)
    rows["mean"] = np.exp(1 + rows.x + np.linspace(-2, 2, keys)[rows.index % keys])
    return rows.assign(y=random.poisson(rows["mean"]))


def test_a_poisson_models_keys_learn_factors_and_keep_them(case):
    later = counts(400, 40, seed=2)

    def predict():
        return pd.concat(case.learner.predict(key, own[["x"]]).value for key, own in later.groupby("k"))

    def deviance():
        predicted = predict().clip(lower=0.01)
        return 2 * np.mean(later["mean"] * np.log(later["mean"] / predicted) - later["mean"] + predicted)

    case.client.set_alias(case.train(counts(8000, 400, seed=0), loss="poisson", x="number"))
    case.save(link="identity")
    case.learn(counts(400, 40, seed=1))
    assert predict().min() == 0
    added = deviance()

    case.save()
    assert case.status()["link"] == "log"
    assert predict().min() > 0
    multiplied = deviance()
    assert multiplied < 0.7 * added

    assert case.learn({"k": ["u3", "u39"], "x": 0, "y": [9999, -1]})["limited"] == 2
    case.expire()
    before = predict().tolist()
    assert "sets aside" in str(case.save(link="identity"))
    assert "gets back" in str(case.save())
    assert predict().tolist() == before

    assert "link: identity" in case.promote(case.register(1, x=5))["heldBack"]
    doubled = counts(8000, 400, seed=0).eval("y = 2 * y")
    assert "heldBack" not in case.promote(case.train(doubled, loss="poisson", x="number"))
    assert deviance() == pytest.approx(multiplied, rel=0.15)


@pytest.mark.parametrize(("change", "backfill"), [(6, 400), (2, 4000)])
def test_old_events_that_arrive_late_count_little(case, change, backfill):
    case.start(events().eval(f"y = y + {change}").assign(at="2025-12-01"), half_life=20, time="at").expire()
    case.save(online={"per_key": "k", "half_life": 20, "time": "at", "max_keys": 1000})

    case.learn(events(backfill, seed=1).assign(at="2025-01-01"))

    assert case.predict().value == pytest.approx(15 + change, abs=0.6)
    assert case.learner.history("u39").time.str.startswith("2025-01-01").all()

    code, error = case.silo.http("POST", f"{case.path}/predict", {"key": "u0", "instances": [{"x": 0, "at": 20231202}]})
    assert (code, "at: expected" in str(error)) == (400, True)
    assert case.learn({"k": "u0", "x": 0, "y": 5, "at": [20231202, 1701475200, 3600]})["dead"] == 1


@pytest.mark.parametrize("online", [{}, {"time": "at"}])
def test_events_get_the_features_of_their_time(case, online):
    view = f"{case.name}-seats"
    keys = pd.DataFrame({"k": [f"u{i}" for i in range(900)], "seats": np.arange(900) % 9 + 1})

    def publish(rows):
        body = {"events": [{"data": row} for row in rows.to_dict("records")]}
        assert case.silo.http("POST", f"/api/v1/topics/{view}/events", body)[0] < 300

    case.silo.http("PUT", f"/api/v1/topics/{view}", {})
    publish(keys.assign(since="2025-01-01T00:00:00Z"))
    definition = {"topic": view, "keys": ["k"], "time": "since", "available_at": "since", "features": ["seats"]}
    case.client.save_feature_view(view, definition)
    case.client.import_dataset(case.name, keys[["k"]].assign(day=pd.Timestamp("2025-02-01"), y=10.0 * keys.seats))
    config = {"model": case.name, "dataset": case.name, "model_type": "trees", "features": [view], "time": "day"}
    config["input_features"] = [{"name": "seats", "type": "number"}]
    config["output_features"] = [{"name": "y", "type": "number"}]
    config["trees"] = {"num_iterations": 150}
    case.client.train(config, progress=False)
    case.save(online={"per_key": "k", **online})
    case.learn({"k": "u0", "at": "2025-03-01", "y": np.random.default_rng(0).normal(10, 0.1, 50)})

    publish(keys[:1].assign(seats=9, since="2025-06-01T00:00:00Z" if online else pd.Timestamp.now("UTC").isoformat()))
    eventually(lambda: case.predict("u0").shared > 80)
    case.promote(case.client.get_model(case.client.train(config, progress=False).model))
    replayed = case.client.save_learner(case.name, "replayed", case.definition(online={"per_key": "k", **online}))

    assert replayed.wait()["events"] == 50
    for learner in (case.learner, replayed):
        assert learner.predict("u0", pd.DataFrame(index=[0])).value[0] == pytest.approx(90, abs=2)


def test_a_key_of_several_fields_is_learned_reset_and_erased(silo, tmp_path):
    case = Case(silo, tmp_path, partitions=3)
    rows = pd.concat([events().assign(store=71), events().eval("y = y - 3").assign(store="a|b")])
    case.start(rows.sort_index(), per_key=["store", "k"])

    assert case.status()["keys"] == 80
    assert case.predict((71, "u39")).value == case.predict("71|u39").value == TRUTH
    assert case.predict(("a|b", "u39")).value + 3 == TRUTH
    assert case.learner.learn(("a|b", "u39"), {"x": 0, "y": 12})["events"] == 51
    assert case.learner.history(("a|b", "u39")).actual.iloc[-1] == 12
    assert "'store|k'" in str(silo.http("POST", f"{case.path}/reset", {"key": "u39"}))

    case.learner.reset(("a|b", "u39"))
    case.expire()
    assert case.client.erase("store", [71]).complete
    eventually(lambda: case.status()["keys"] == 39)


def test_a_subscription_and_a_feature_view_skip_a_reset(case):
    case.start(events(40))
    case.silo.http("PUT", f"/api/v1/topics/{case.name}-out", {})
    subscription = {"model": case.name, "output": f"{case.name}-out", "onExhausted": "pause", "start": "earliest"}
    subscription["input"] = {"fields": {"x": "x"}}
    code, saved = case.silo.http("PUT", f"/api/v1/topics/{case.name}/subscriptions/score", subscription)
    assert code < 300, saved

    case.learner.reset("u39")
    case.client.save_feature_view(case.name, {"topic": case.name, "keys": ["k"], "features": ["x"]})

    path = f"/api/v1/topics/{case.name}/groups/score"
    group = eventually(lambda: ((now := case.silo.http("GET", path)[1])["paused"] or now["lag"] == 0) and now)
    assert (group["paused"], group["dead"]) == (False, 0)
    assert case.client.get_dataset(case.name).rows == 40


def test_a_detectors_settings_reach_its_alerts(case):
    anomalies = {"value": "total", "output": f"{case.name}-alerts"}
    definition = {"model": None, "online": {"per_key": ["site", "k"], "time": "at"}}
    case.save(**definition, anomalies=anomalies)
    steps = np.random.default_rng(0).normal(10, 1, 700)
    steps[[650, 680]] = [50, 0]
    times = pd.date_range("2025-01-01", periods=700, freq="h").astype(str)
    status = case.learn({"site": "north", "k": 1, "at": times, "total": steps.cumsum(), "on": True})
    assert "anomalies.counter" in str(status["warnings"])

    anomalies = {"value": "total", "output": f"{case.name}-stops", "counter": True, "time_zone": "Asia/Tokyo"}
    assert "sets aside" in str(case.save(**definition, anomalies=anomalies | {"direction": "down", "min_deviation": 6}))
    (alert,) = eventually(lambda: case.silo.http("GET", f"/api/v1/topics/{case.name}-stops/events")[1]["events"])
    assert alert["data"]["entity"] == {"site": "north", "k": "1"}
    assert (alert["data"]["reason"], alert["data"]["time"]) == ("low", "2025-01-29T08:00:00+09:00")

    case.save(**definition, anomalies={"value": "on"})
    assert case.predict("north|1").value == 1

    for name, value in {"time_zone": "Tokyo", "direction": "left", "stuck_after": 1, "min_deviation": -1}.items():
        code, error = case.silo.http("PUT", case.path, definition | {"anomalies": anomalies | {name: value}})
        assert (code, f"anomalies.{name}: expected" in str(error)) == (400, True)
    for fields in (7, [], ["k", "K"], ["k", 1]):
        code, error = case.silo.http("PUT", case.path, {"online": {"per_key": fields}, "anomalies": anomalies})
        assert (code, "online.per_key: expected" in str(error)) == (400, True)


def test_the_console_leads_to_the_keys_that_lose_most(case):
    case.start(events()).learn({"k": "erratic", "x": 0, "y": [12, 8] * 5})
    case.expire()

    assert case.learner.status()["worstKeys"][0]["key"] == "erratic"
    assert f"topics/{case.name}/groups/own" in case.silo.http("GET", "/console/learners")[1].decode()
    page = case.silo.http("GET", f"/console/topics/{case.name}/groups/own?key=u39")[1].decode()
    assert "key=erratic" in page.partition("Keys that lose most")[2]
    assert 'href="learners"' in page
    assert "Key u39: the last" in page
