"""Learners: corrections and anomaly detectors per key."""

import uuid

import numpy as np
import pandas as pd
import pytest
from waiting import eventually

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")

OFFSET, SLOPE, NOISE = 1.0, 0.5, 0.7


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


def events(count, keys, seed):
    """Each shop has its own offset and its own slope for the price. No shop has one for the size."""
    random = np.random.default_rng(seed)
    shop = random.integers(keys, size=count)
    offset, slope = random.normal(0, OFFSET, keys)[shop], random.normal(0, SLOPE, keys)[shop]
    z, size = random.normal(size=(2, count))
    score = z + size + offset + slope * z
    return pd.DataFrame(
        {
            "shop": shop,
            "price": 1000 + 50 * z,
            "size": size,
            "sales": score + random.normal(0, NOISE, count),
            "sold": random.random(count) < 1 / (1 + np.exp(-score)),
        }
    )


def train(client, model, target, kind, rows):
    inputs = [{"name": name, "type": "number"} for name in ("price", "size")]
    client.import_dataset(model, rows[["price", "size", target]])
    config = {"model": model, "dataset": model, "model_type": "trees", "trees": {"num_iterations": 40, "num_leaves": 6}}
    run = client.train(
        config | {"input_features": inputs, "output_features": [{"name": target, "type": kind}]}, progress=False
    )
    return client.get_model(run.model)


@pytest.fixture(scope="module")
def shared(client):
    return train(client, "shop-sales", "sales", "number", events(4000, 4000, seed=0))


def create(client, model, **online):
    topic = f"shops-{uuid.uuid4().hex[:8]}"
    return client.save_learner(topic, "own", {"model": model, "online": {"per_key": "shop", **online}})


def oracle_errors(rows, shared):
    """The progressive errors of Bayesian regressions that know the true variances."""
    states, errors = {}, []
    for shop, price, residual in zip(rows.shop, rows.price, rows.sales - shared, strict=True):
        precision, response = states.setdefault(shop, (np.diag([OFFSET**-2, SLOPE**-2]) * NOISE**2, np.zeros(2)))
        x = np.array([1, (price - 1000) / 50])
        errors.append(residual - x @ np.linalg.solve(precision, response))
        precision += np.outer(x, x)
        response += residual * x
    return np.array(errors)


def test_the_estimated_shrinkage_is_nearly_as_good_as_the_true_one(silo, client, shared):
    rows = events(12_000, 800, seed=1).drop(columns="sold")
    baseline = shared.predict(rows[["price", "size"]]).prediction.to_numpy()
    learner = create(client, "shop-sales")

    learner.publish(rows)
    status = learner.wait()

    overall, first = status["scores"][:2]
    assert (status["keys"], status["events"], status["dead"]) == (rows.shop.nunique(), len(rows), 0)
    assert overall["shared"] == pytest.approx(np.sqrt(np.mean((rows.sales - baseline) ** 2)), rel=1e-5)
    assert overall["perKey"] == pytest.approx(np.sqrt(np.mean(oracle_errors(rows, baseline) ** 2)), rel=0.02)
    assert (first["age"], first["events"], first["perKey"]) == ("0", status["keys"], first["shared"])

    # The prediction before an event is the one that the event is scored with.
    row = {"price": 1080.0, "size": 0.5}
    before = learner.predict(7, pd.DataFrame([row]), explain=True).iloc[0]
    learned = learner.learn(7, row | {"sales": 9}, event_id="once")
    repeated = learner.learn(7, row | {"sales": 9}, event_id="once")
    after = learner.predict("7", pd.DataFrame([row])).iloc[0]
    assert before.filter(like="contributions.").sum() == pytest.approx(before.value)
    assert learned["event"]["predicted"] == pytest.approx(before.value)
    assert (repeated["receipt"]["duplicate"], repeated["event"]) == (True, learned["event"])
    assert after.events == before.events + 1 == (rows.shop == 7).sum() + 1
    assert after.value > before.value

    learner.reset(7)
    expected = shared.predict(pd.DataFrame([row])).prediction[0]
    for key in (7, "never seen"):
        unknown = learner.predict(key, pd.DataFrame([row])).iloc[0]
        assert (unknown.events, unknown.value) == (0, unknown.shared)
        assert unknown.value == pytest.approx(expected, rel=1e-6)

    silo.http("DELETE", f"/api/v1/topics/{learner.topic}/groups/own")
    client.save_learner(learner.topic, "own", {"model": shared.name, "online": {"per_key": "shop", "from": "latest"}})
    assert learner.history(8).empty


def test_a_classifiers_keys_are_carried_over_as_if_they_had_learned_with_the_new_champion(client):
    rows = events(6000, 150, seed=2).drop(columns="sales")
    train(client, "shop-sold", "sold", "binary", events(3000, 3000, seed=3))
    client.set_alias("shop-sold@1")
    learner = create(client, "shop-sold")
    learner.publish(rows)
    overall = learner.wait()["scores"][0]
    assert overall["perKey"] < 0.95 * overall["shared"]

    train(client, "shop-sold", "sold", "binary", events(300, 300, seed=4))
    client.set_alias("shop-sold@2")
    eventually(lambda: learner.status()["version"] == 2)
    fresh = client.save_learner(learner.topic, "fresh", {"model": "shop-sold", "online": {"per_key": "shop"}})

    fresh.wait()
    carried, replayed = (
        pd.concat(each.predict(shop, rows[rows.shop == shop]) for shop in range(40)) for each in (learner, fresh)
    )
    assert (carried.value - replayed.value).abs().mean() < 0.2 * (replayed.shared - replayed.value).abs().mean()
    assert set(carried.version) == {2}
    assert ((carried.value > 0.5) == (carried.label == "true")).all()


def test_a_key_follows_a_change_if_its_events_fade(client, shared):
    rows = events(2000, 10, seed=5).drop(columns="sold")
    rows.loc[1000:, "sales"] += 3
    offsets = []
    for online in ({}, {"half_life": 15}):
        learner = create(client, shared.name, **online)
        learner.publish(rows)
        learner.wait()
        explained = pd.concat(learner.predict(shop, rows[["price", "size"]][:1], explain=True) for shop in range(10))
        offsets.append(explained["contributions.offset"].mean())

    # Without fading, an offset is the average of both halves.
    assert offsets[1] - offsets[0] == pytest.approx(1.5, abs=0.2)


def test_errors_that_come_in_runs_are_predicted(client, shared):
    rows = events(4000, 8, seed=6).drop(columns="sold")
    shocks = pd.Series(np.random.default_rng(7).normal(0, 8, len(rows)))
    mood = shocks.groupby(rows.shop).transform(lambda own: own.ewm(alpha=0.1, adjust=False).mean())
    learner = create(client, shared.name)

    learner.publish(rows.assign(sales=rows.sales + mood))

    assert learner.wait()["scores"][-1]["perKey"] < 0.8 * mood.std()


def test_bad_events_are_rejected_or_become_dead_letters(silo, client, shared):
    learner = create(client, shared.name, max_keys=4)
    row = {"price": 1000, "size": 0, "sales": 1}
    for bad, message in (({"sales": "1,5"}, "sales: expected a number"), ({"shop": 2}, "expected the key '1'")):
        with pytest.raises(orleansml.InvalidInputError, match=message):
            learner.learn(1, row | bad)
    with pytest.raises(orleansml.ConflictError, match="partitioned by 'shop'"):
        client.save_learner(learner.topic, "other", {"model": shared.name, "online": {"per_key": "size"}})

    rows = [row | {"shop": 1}, row | {"shop": 1, "price": "high"}, row | {"shop": 1, "sales": None}]
    learner.publish(pd.DataFrame(rows + [row | {"shop": shop, "note": "x"} for shop in range(1, 21)]))
    status = learner.wait()
    group = f"/api/v1/topics/{learner.topic}/groups/own"
    letters = eventually(lambda: len(found := silo.http("GET", f"{group}/dead")[1]["letters"]) == 18 and found)
    assert (status["keys"], status["events"]) == (4, 5)
    assert status["warnings"] == ["These fields are not used: note."]
    for cause, count in (("data.price", 1), ("no value in the field 'sales'", 1), ("online.max_keys", 16)):
        assert sum(cause in letter["error"] for letter in letters) == count

    client.save_learner(learner.topic, "own", {"model": shared.name, "online": {"per_key": "shop"}})
    learner.status()
    silo.http("POST", f"{group}/dead/retry", {})
    eventually(lambda: [(now := learner.status())["keys"], now["events"], now["dead"]] == [20, 21, 2])


def test_a_detector_alerts_once_and_an_erasure_removes_a_key(start_silo):
    # Keys leave memory after each batch, so that they are stored and loaded again.
    silo = start_silo({"OrleansMl:Events:KeyMemoryBytes": "65536"})
    client = orleansml.Client(silo.url, silo.key)
    anomalies = {"value": "watts", "time": "at", "output": "alerts"}
    definition = {"online": {"per_key": "meter"}, "anomalies": anomalies}
    learner = client.save_learner("power", "usage", definition)
    rows = pd.MultiIndex.from_product(
        [pd.date_range("2026-01-01", periods=400, freq="h"), range(40)], names=["at", "meter"]
    ).to_frame(index=False)
    rows["watts"] = 100 * rows.meter + np.random.default_rng(0).normal(size=len(rows))
    rows.loc[(rows.meter == 5) & (rows["at"] == "2026-01-17"), "watts"] += 50

    def alerts(kind):
        page = silo.http("GET", "/api/v1/topics/alerts/events?limit=1000")[1]["events"]
        return [(event["key"], event["data"].get("time", "")[:13]) for event in page if event["type"] == kind]

    learner.publish(rows)
    status = learner.wait()
    found = eventually(lambda: len(now := alerts("anomaly")) == status["anomalies"] and now)
    assert ("5", "2026-01-17T00") in found
    assert len(found) < 0.003 * len(rows)
    assert learner.history(5).set_index("time")["anomaly.isAnomaly"]["2026-01-17T00:00:00+00:00"]
    assert learner.predict(5, pd.DataFrame({"at": ["2026-01-17T16:00Z"]})).value[0] == pytest.approx(500, abs=2)
    page = silo.http("GET", "/api/v1/topics/power/learners/usage?top=100")[1]
    assert sum(key["anomalies"] for key in page["topKeys"]) == len(found)
    console = silo.http("GET", "/console/topics/power/groups/usage?key=5")[1].decode()
    assert "5: the last 100 of 400 events" in console
    assert 'r="5"' in console

    # A replay publishes no alert twice.
    silo.http("POST", "/api/v1/topics/power/groups/usage/seek", {"position": "earliest"})
    client.save_learner("power", "usage", definition | {"anomalies": anomalies | {"silent_after_seconds": 1}})
    eventually(lambda: len(alerts("silence")) == 40)
    assert (alerts("anomaly"), learner.wait()["events"]) == (found, len(rows))

    assert client.erase("meter", [5]).complete
    eventually(lambda: learner.status()["keys"] == 39)
    assert learner.history(5).empty
    assert learner.learn(5, {"at": "2026-01-18", "watts": 1})["receipt"]["suppressed"]
    assert "5" not in dict(alerts("anomaly") + alerts("silence"))


def test_a_paused_learner_serves_what_it_had_learned(silo, client, shared):
    rows = events(400, 10, seed=8).drop(columns="sold")
    learner = create(client, shared.name)
    learner.publish(rows)
    learner.wait()
    row = rows[["price", "size"]][:1]
    before = learner.predict(3, row)
    group = f"/api/v1/topics/{learner.topic}/groups/own"

    silo.http("POST", f"{group}/pause", {})
    assert learner.status()["isStalled"]
    with pytest.raises(orleansml.ConflictError, match="paused"):
        learner.learn(3, {"price": 1000, "size": 0, "sales": 1})
    pd.testing.assert_frame_equal(learner.predict(3, row), before)
    assert learner.predict("unknown", row).events[0] == 0

    silo.http("POST", f"{group}/resume", {})
    assert learner.wait()["events"] == len(rows) + 1
