"""Recommendations through HTTP, Python, oml and the console: histories, filters, withdrawn items and IDs."""

import json
import os
import re
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pandas as pd
import pytest
from script_tasks import until

import orleansml
from orleansml._bodies import json_body

START = 1_700_000_000


def make_shop():
    """Six groups of users; each user takes 8 of the group's 30 items."""
    random = np.random.default_rng(0)
    rows = [
        (f"u{user}", f"{'abcdef'[user % 6]}{item}", START + int(random.integers(8_640_000)))
        for user in range(600)
        for item in random.choice(30, 8, replace=False)
    ]
    return pd.DataFrame(rows, columns=["user", "item", "time"])


def train(client, name, rows, **keys):
    client.import_dataset(name, rows)
    output = {"name": "item", "type": "recommendation", "user": "user", **keys}
    timing = {"time": "time"} if "time" in rows else {}
    run = client.train(model=name, dataset=name, output_features=[output], **timing, progress=False)
    return client.get_model(run)


def publish(silo, topic, *events):
    status, body = silo.http("POST", f"/api/v1/topics/{topic}/events", {"events": [{"data": each} for each in events]})
    assert status < 300, body


def recommend(silo, model, **body):
    status, response = silo.http("POST", f"/api/v1/models/{model}/recommend", body)
    assert status == 200, response
    return response


def items_of(response):
    return [each["item"] for each in response["items"]]


def enable_cache(silo, model):
    status, body = silo.http("PATCH", f"/api/v1/models/{model}/serving", {"policy": {"cache": {}}})
    assert status == 200, body


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


@pytest.fixture(scope="module")
def shop(silo, client):
    model = train(client, "served-shop", make_shop(), topic="served-clicks")
    enable_cache(silo, model.name)
    return model


@pytest.mark.parametrize("body", [{"user": "nobody"}, {"history": [{"item": "x1"}, {"item": 7}]}, {"history": []}])
def test_an_unknown_user_or_history_gets_popular_items(silo, shop, body):
    response = recommend(silo, shop.name, **body)

    assert (response["personalized"], response["events"]) == (False, 0)
    assert len(set(items_of(response))) == 10
    assert np.isfinite([each["score"] for each in response["items"]]).all()
    assert items_of(response) == list(shop.recommend("anybody").item)
    assert recommend(silo, shop.name, user="u7")["events"] == 8


def test_an_acknowledged_event_counts_in_the_next_request(silo, shop):
    events = [{"item": f"c{i}", "time": int(time.time()) - 10 + i} for i in (1, 2, 3)]
    assert not recommend(silo, shop.name, user="new")["personalized"]

    publish(silo, "served-clicks", *(each | {"user": "new"} for each in events))
    response = recommend(silo, shop.name, user="new")

    assert len(response["items"]) == 10
    assert all(item[0] == "c" and item not in ("c1", "c2", "c3") for item in items_of(response))
    assert response == recommend(silo, shop.name, history=events)
    assert items_of(response) == list(shop.recommend(history=["c1", "c2", "c3"]).item)

    # A stored history and a sent one add up.
    publish(silo, "served-clicks", events[0] | {"user": "half"})
    assert response == recommend(silo, shop.name, user="half", history=events[1:])


@pytest.mark.parametrize("timing", [{}, {"time": int(time.time()) + 7_200}])
def test_an_event_counts_without_a_time_and_with_a_clock_that_is_ahead(silo, shop, timing):
    user = f"clock-{len(timing)}"
    for taken in range(1, 21):
        best = items_of(recommend(silo, shop.name, user=user))[0]
        publish(silo, "served-clicks", {"user": user, "item": best, **timing})

        response = recommend(silo, shop.name, user=user)
        assert (response["events"], best in items_of(response)) == (taken, False)


def test_a_long_history_is_hidden_entirely_even_behind_many_repeats(silo, client):
    catalog = [f"i{item}" for item in range(1_600)]
    random = np.random.default_rng(1)
    others = [(f"u{user}", item) for user in range(400) for item in random.choice(catalog[:1_500], 10, replace=False)]
    rare = [(f"r{item}", item) for item in catalog[1_500:]]
    rows = pd.DataFrame([*(("heavy", item) for item in catalog[:1_500]), *rare, *others], columns=["user", "item"])
    model = train(client, "served-heavy", rows.assign(time=START + rows.index), topic="served-bot", repeats=False)

    assert set(model.recommend("heavy", top=1_000).item) == set(catalog[1_500:])

    for page in range(12):
        times = START + 100_000 + 1_000 * page + np.arange(1_000)
        publish(silo, "served-bot", *({"user": "heavy", "item": "i1500", "time": int(each)} for each in times))
    assert set(model.recommend("heavy", top=1_000).item) == set(catalog[1_501:])
    history = client.read_features("served-heavy-history", pd.DataFrame({"user": ["heavy"]})).history[0]
    assert len(json.loads(history)) == 10_000 + 1_500


def test_exclude_and_candidates_filter_without_changing_scores(shop):
    best = shop.recommend("u7", top=60)

    others = shop.recommend("u7", exclude=best.item[:50])
    chosen = shop.recommend("u7", candidates=["unknown", best.item[40], best.item[2], best.item[2]])

    pd.testing.assert_frame_equal(others, best[50:].reset_index(drop=True))
    assert list(chosen.item) == [best.item[2], best.item[40], "unknown"]
    assert list(chosen.score[:2]) == pytest.approx([best.score[2], best.score[40]])
    assert shop.recommend("u7", candidates=[]).empty


def test_a_withdrawn_item_disappears_on_every_path(silo, client, shop, tmp_path):
    users = pd.DataFrame({"user": ["u7", "nobody"]})
    client.import_dataset("served-users", users, validation=0, test=0)
    gone = [shop.recommend(user).item[0] for user in users.user]
    tensor = {"name": "user", "datatype": "BYTES", "shape": [2, 1], "data": list(users.user)}

    def list_everywhere(job):
        _, inferred = silo.http("POST", f"/v2/models/{shop.name}/infer", {"inputs": [tensor]})
        (tmp_path / "job.yaml").write_text(f"{{model: {shop.name}, dataset: served-users, output: {job}}}")
        silo.oml("job", "create", tmp_path / "job.yaml", "--follow")
        lists = {
            "infer": inferred["outputs"][0]["data"],
            "predict": client.predict(shop.name, users).iloc[:, 0],
            "job": client.get_dataset(job).to_pandas()["item"],
        }
        return {
            path: [each["item"] for text in texts for each in json.loads(text)] for path, texts in lists.items()
        } | {
            "recommend": [item for user in users.user for item in shop.recommend(user).item],
            "exclude": [item for user in users.user for item in shop.recommend(user, exclude=["x"]).item],
        }

    assert all(set(gone) <= set(items) for items in list_everywhere("served-before").values())
    try:
        assert client.withdraw_items(shop.name, gone[0]) == gone[:1]
        silo.oml("model", "withdraw", shop.name, gone[1])
        # A client that does not know the section must not undo it.
        assert silo.http("PUT", f"/api/v1/models/{shop.name}/serving", {"policy": {"cache": {}}})[0] == 200

        for path, items in list_everywhere("served-after").items():
            assert (len(items), set(gone) & set(items)) == (20, set()), path
        assert shop.recommend("u7", candidates=gone).empty
    finally:
        assert client.withdraw_items(shop.name, gone, restore=True) == []
    assert shop.recommend("u7").item[0] == gone[0]


@pytest.mark.parametrize(
    ("name", "ids"),
    [("text", ["007", "7", 'größe "7"']), ("integers", [2**53, 2**53 + 1, -7])],
)
def test_ids_stay_distinct_and_return_as_sent(silo, client, name, ids):
    catalog = [type(ids[0])(item) for item in range(100, 50_100)]
    # Each special ID is a user too, and is followed by an item of its own.
    pairs = [(catalog[40 * i + user], item) for i in range(3) for user in range(40) for item in (ids[i], catalog[i])]
    tail = [(catalog[1_000 + i // 5], item) for i, item in enumerate(catalog[3:])]
    rows = pd.DataFrame([*pairs, *tail, *zip(ids, ids, strict=True)], columns=["user", "item"])
    rows["time"] = pd.to_datetime(START + np.random.default_rng(2).permutation(len(rows)), unit="s")
    model = train(client, f"served-{name}", rows, topic=f"served-{name}")

    for i, sent in enumerate(ids):
        assert items_of(recommend(silo, model.name, user=sent, top=1)) == [catalog[i]]
        assert list(model.similar_items(sent, top=1).item) == [catalog[i]]
    assert set(model.recommend(history=[], candidates=[*ids, catalog[-1]]).item) == {*ids, catalog[-1]}

    publish(silo, f"served-{name}", {"user": catalog[-1], "item": ids[1]})
    assert set(model.recommend(catalog[-1], candidates=ids).item) == {ids[0], ids[2]}


@pytest.mark.parametrize("interest", [{"column": "stars", "min": 3}, {"column": "kind", "values": ["it's bought"]}])
def test_an_event_without_interest_only_hides_its_item(silo, client, interest):
    name = f"served-{interest['column']}"
    liked, seen = {"stars": 5, "kind": "it's bought"}, {"stars": 1, "kind": "viewed"}
    model = train(client, name, make_shop().assign(**liked), topic=name, interest=interest)
    similar = list(model.similar_items("c1").item)

    publish(silo, name, {"user": "new", "item": "c1", **liked}, {"user": "new", "item": similar[0], **seen})
    listed = model.recommend("new", top=9)

    assert (list(listed.item), listed.attrs["events"]) == (similar[1:], 1)


def test_a_table_without_times_has_a_static_view_and_no_topic(silo, client):
    rows = make_shop().drop(columns="time")
    with pytest.raises(orleansml.InvalidInputError, match="topic"):
        train(client, "served-untimed", rows, topic="served-untimed")
    assert silo.http("GET", "/api/v1/topics/served-untimed")[0] == 404

    model = train(client, "served-untimed", rows)

    listed = model.recommend("u7")
    assert {item[0] for item in listed.item} == {"b"}
    pd.testing.assert_frame_equal(listed, model.recommend(history=rows.item[rows.user == "u7"]))


def test_versions_keep_their_view_when_a_later_run_defines_another(silo, client):
    rows = make_shop().assign(stars=5)
    first = train(client, "served-views", rows)
    before = first.recommend("u7")

    second = train(client, "served-views", rows, interest={"column": "stars", "min": 3})

    views = [each.raw["signature"]["inputs"][0]["feature"]["view"] for each in (first, second)]
    assert views == ["served-views-history@1", "served-views-history@2"]
    assert list(first.recommend("u7").item) == list(before.item)
    assert "served-views" in silo.oml("feature-view", "delete", "served-views-history", check=False).stderr


def test_histories_follow_appended_rows_without_a_run(silo, client):
    model = train(client, "served-appended", make_shop(), topic="served-appended")
    publish(silo, "served-appended", {"user": "new", "item": "c1"})

    client.append_dataset(model.name, pd.DataFrame({"user": ["new"], "item": ["c2"], "time": [START]}))

    until(lambda: model.recommend("new").attrs["events"] == 2, "the appended event")


def test_a_text_user_in_an_integer_column_counts_at_once_and_splits_no_id(silo, client):
    rows = make_shop()
    rows = rows.assign(user=rows.user.str[1:].astype(int), item=pd.factorize(rows.item)[0])
    model = train(client, "served-guests", rows, topic="served-guests")

    publish(silo, "served-guests", {"user": "guest-1", "item": 3}, {"user": 7, "item": "gift"})
    assert model.recommend("guest-1").attrs["events"] == 1

    # Both columns are text now, and a data frame with a missing value writes 7 as 7.0.
    until(lambda: set(client.get_dataset(model.name).to_pandas().item) >= {"gift"}, "the wider columns")
    again = rows.assign(user=rows.user.astype(float).astype(str), item=rows.item.astype(float).astype(str))
    client.append_dataset(model.name, again)
    output = {"name": "item", "type": "recommendation", "user": "user", "topic": model.name}
    run = client.train(model=model.name, dataset=model.name, output_features=[output], time="time", progress=False)

    listed = client.get_model(run).recommend(history=[], top=1_000)
    assert sorted(map(str, listed.item)) == sorted([*map(str, range(180)), "gift"])
    assert client.get_model(run).recommend(7).attrs["events"] == 9


@pytest.mark.parametrize("fraction", [0, 0.25])
def test_event_times_of_any_form_keep_their_order(silo, client, fraction):
    name = f"served-times-{int(100 * fraction)}"
    rows = make_shop()
    train(client, name, rows.assign(time=rows.time + fraction), topic=name)
    times = {"c1": 1_750_000_002_000, "c2": "2025-06-15T15:06:41Z", "c3": 1_750_000_003, "c4": "2099-01-01"}

    publish(silo, name, *({"user": "new", "item": item, "time": each} for item, each in times.items()))
    publish(silo, name, {"user": "new", "item": ["c5", "c6"]})

    def read():
        history = client.read_features(f"{name}-history", pd.DataFrame({"user": ["new"]})).history[0]
        return {item: microseconds / 1e6 for item, microseconds in json.loads(history)}

    expected = {"c1": 1_750_000_002, "c2": 1_750_000_001, "c3": 1_750_000_003, "c4": pytest.approx(time.time(), abs=600)}
    assert read() == expected
    silo.oml("feature-view", "publish", f"{name}-history")
    assert read() == expected
    shown = silo.oml("feature-view", "show", f"{name}-history")
    assert "2099-01-01" in shown.stdout + shown.stderr
    assert '["c5"' in shown.stdout + shown.stderr


def test_the_chosen_item_of_an_outcome_may_be_an_integer(silo, client):
    rows = make_shop()
    model = train(client, "served-outcomes", rows.assign(item=pd.factorize(rows.item)[0]))
    silo.http("PATCH", f"/api/v1/models/{model.name}/serving", {"policy": {"watch": {"quality": {}}}})
    listed = until(lambda: (each := recommend(silo, model.name, user="u7")).get("predictionId") and each, "an ID")

    outcome = {"prediction": listed["predictionId"], "label": items_of(listed)[0]}
    status, body = silo.http("POST", f"/api/v1/models/{model.name}/feedback", {"outcomes": [outcome]})

    assert status < 300, body
    until(lambda: list(client.get_quality(model.name).get("ndcg_at_10", [])) == [1], "the outcome")
    assert list(client.recommend(model.name, "u7").item) == items_of(listed)


@pytest.mark.parametrize(
    ("body", "message"),
    [
        ({}, "Expected a 'user', a 'history' or both"),
        ({"user": ""}, "user: expected an ID"),
        ({"user": 1.5}, "user: expected a string or an integer, got 1.5"),
        ({"user": "u7", "top": 0}, "top: expected 1 to 1,000, got 0"),
        ({"user": "u7", "exclude": ["a1", None]}, "exclude[1]: expected a string or an integer, got null"),
        ({"history": [{"item": "a1", "time": "soon"}]}, "history[0].time: expected a timestamp"),
        ({"history": [None]}, "history[0]"),
    ],
)
def test_an_invalid_request_names_its_fault(silo, shop, body, message):
    status, response = silo.http("POST", f"/api/v1/models/{shop.name}/recommend", body)

    assert status == 400
    assert message in response["error"]


def test_oml_lists_the_same_items(oml, shop):
    def listed(*options):
        return items_of(json.loads(oml("recommend", shop.name, *options, "--json").stdout))

    expected = shop.recommend("u7", ["c1", "c2"], top=30, exclude=["c3"], repeats=True)

    options = ["--history", "c1", "--history", "c2", "--top", "30", "--exclude", "c3", "--repeats", "true"]
    assert listed("--user", "u7", *options) == list(expected.item)
    assert listed("--similar-to", "a1") == list(shop.similar_items("a1").item)
    assert "not personalized" in oml("recommend", shop.name).stdout


def test_the_console_lists_the_same_items(silo, shop):
    address = f"/console/models/{shop.name}/versions/1?user=u7&history=c1,+c2&exclude=c3&candidates=&top=5&repeats="

    status, page = silo.http("GET", address)

    shown = re.findall(r'<th scope="row" class="hash">(\w+)</th>', page.decode().split("Recommended items")[1])
    assert (status, shown[:5]) == (200, list(shop.recommend("u7", ["c1", "c2"], top=5, exclude=["c3"]).item))
    assert silo.http("GET", address.replace("top=5", "top=0"))[0] == 400


def test_on_three_silos_with_a_kill_no_request_fails_or_lists_an_item_just_taken(three_silos):
    first = three_silos[0]
    train(orleansml.Client(first.url, first.key), "shop", make_shop(), topic="clicks")
    enable_cache(first, "shop")
    _, created = first.http("POST", "/api/v1/keys", {"name": "app", "roles": ["backend", "reader"]})
    stop = threading.Event()
    rounds = [0] * 3

    def browse(number):
        """Takes each list's best item through one silo, and asks the next silo."""
        urls = [each.url for each in three_silos[number:] + three_silos[:number]]
        writer = orleansml.Client(",".join(urls), created["secret"])
        model = orleansml.Client(",".join(urls[1:] + urls[:1]), created["secret"]).get_model("shop")
        while not stop.is_set():
            user, taken = f"visitor-{number}-{rounds[number]}", []
            for _ in range(5):
                listed = model.recommend(user)
                assert (len(listed), listed.attrs["events"], set(taken) & set(listed.item)) == (10, len(taken), set())
                taken.append(listed.item[0])
                event = {"id": f"{user}-{len(taken)}", "data": {"user": user, "item": taken[-1]}}
                writer._transport.send("POST", "/api/v1/topics/clicks/events", json_body({"events": [event]}))
            assert taken[0] in set(model.recommend(user, repeats=True, candidates=taken).item)
            rounds[number] += 1

    def wait_for_rounds(browsing):
        goal = [count + 20 for count in rounds]
        until(lambda: any(each.done() for each in browsing) or np.greater_equal(rounds, goal).all(), "20 rounds")

    with ThreadPoolExecutor(3) as pool:
        browsing = [pool.submit(browse, number) for number in range(3)]
        try:
            wait_for_rounds(browsing)
            # The silos replace their buffered events while the visitors browse.
            first.oml("feature-view", "publish", "shop-history")
            wait_for_rounds(browsing)
            os.kill(first.process_id, signal.SIGKILL)
            wait_for_rounds(browsing)
            three_silos[1].oml("feature-view", "publish", "shop-history")
            wait_for_rounds(browsing)
        finally:
            stop.set()
        for each in browsing:
            each.result()
