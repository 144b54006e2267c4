"""A recommender's training, updates and comparisons, on a shop in which six groups of users each like 30 items."""

import json
import re

import numpy as np
import onnx
import pandas as pd
import pytest
import recommender_reference as reference
from script_tasks import until

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")

START = 1_700_000_000
DAY = 86_400
END = START + 100 * DAY


def table(rows):
    return pd.DataFrame(rows, columns=["user", "item", "time"])


def draw_shop(seed=0):
    random = np.random.default_rng(seed)
    return table(
        (f"u{user}", f"{'abcdef'[user % 6]}{item}", START + int(random.integers(100 * DAY)))
        for user in range(600)
        for item in random.choice(30, 8, replace=False)
    )


SHOP = draw_shop()


class Shop:
    """A dataset and its model, under one name."""

    def __init__(self, silo, name, rows, output=None, **keys):
        self.silo = silo
        self.name = name
        self.client = orleansml.Client(silo.url, silo.key)
        self.client.import_dataset(name, rows)
        outputs = [{"name": "item", "type": "recommendation", "user": "user"} | (output or {})]
        time = {"time": "time"} if "time" in rows else {}
        self.config = {"model": name, "dataset": name, "output_features": outputs} | time | keys
        self.train()

    def train(self, **keys):
        run = self.client.train(self.config | keys, progress=False)
        self.notes = " ".join(run.notes)
        self.version = self.client.get_model(run.model)
        self.test = self.version.raw["evaluations"][0]

    def update(self, rows):
        self.client.append_dataset(self.name, rows)
        self.train(start_from=self.version.id, rows="new")

    def scores(self, version=None, **request):
        path = f"/api/v1/models/{self.name}/versions/{version or self.version.version}/recommend"
        status, response = self.silo.http("POST", path, request)
        assert status == 200, response
        return {each["item"]: each["score"] for each in response["items"]}

    def items(self, version=None, **request):
        return list(self.scores(version, **request))

    def fit(self, folder):
        self.silo.oml("model", "export", self.version.id, folder / f"{self.version.id}.onnx")
        metadata = {each.key: each.value for each in onnx.load(folder / f"{self.version.id}.onnx").metadata_props}
        return json.loads(metadata["orleansml.plan"])["heads"][0]["task"]["fit"]


@pytest.fixture(scope="module")
def shop(silo):
    return Shop(silo, "plain-shop", SHOP)


def history(*items):
    return [{"item": item} for item in items]


def test_lists_and_their_scores_agree_with_numpy_before_and_after_an_update(silo, tmp_path):
    random = np.random.default_rng(1)
    users = random.integers(0, 150, 9_000)
    items = (users % 5 * 50 + random.zipf(1.2, len(users))) % 250
    events = table(zip(users, items, START + 100 * np.arange(len(users)), strict=True))
    shop = Shop(silo, "parity", events[:8_700], {"repeats": True})
    fit = shop.fit(tmp_path)
    baskets = events[-230:].assign(item=np.arange(230), time=events.time // 700)
    histories = [events[:0], events[:1], events[events.user == 7], events[-600:], baskets[-30:]]

    def score(rows):
        counts = reference.count(rows, 250, fit["halfLife"])
        for each in histories:
            served = shop.scores(history=each[["item", "time"]].to_dict("records"), top=40)
            yield served, reference.score(*counts, np.array(fit["weights"]), each)

    for served, expected in score(events[:8_700]):
        np.testing.assert_allclose(list(served.values()), expected[list(served)], atol=1e-4)
        np.testing.assert_allclose(list(served.values()), np.sort(expected)[::-1][:40], atol=1e-4)

    older = events[: int(np.searchsorted(events.time, since := reference.split(events[:8_700])))]
    counts = reference.count(older, 250, fit["halfLife"])
    queries = reference.list_queries(events[:8_700], since)
    scores = reference.evaluate(lambda each: reference.score(*counts, np.array(fit["weights"]), each), queries)
    assert shop.test["metrics"]["ndcg_at_10"] == pytest.approx(scores.shown, abs=2e-3)
    assert shop.test["metrics"]["new_items_ndcg_at_10"] == pytest.approx(scores.new, abs=2e-3)

    # An update has only the pairs that each item has kept.
    shop.update(events[8_700:])
    assert "counted 300 new rows" in shop.notes
    for served, expected in score(events):
        assert len(set(served) & set(np.argsort(-expected)[:40])) >= 38
        assert np.median(np.abs(expected[list(served)] - list(served.values()))) < 0.01


def test_an_update_of_a_small_catalog_equals_a_recount_with_late_and_repeated_events(silo, tmp_path):
    events = SHOP.assign(item=pd.factorize(SHOP.item)[0])
    shop = Shop(silo, "late", events[events.time < END - 5 * DAY])
    fit = shop.fit(tmp_path)

    shop.update(pd.concat([events[events.time >= END - 5 * DAY], events[:100]]))

    own = events[events.user == "u3"]
    expected = reference.score(*reference.count(events, 180, fit["halfLife"]), np.array(fit["weights"]), own)
    served = shop.scores(user="u3", top=172)
    assert list(served.values()) == pytest.approx(expected[list(served)], abs=1e-4)


def test_a_weekly_item_comes_first_unless_repeats_are_off(silo):
    favorites = SHOP.drop_duplicates("user")
    weekly = pd.concat(favorites.assign(time=START + 7 * DAY * week + favorites.index) for week in range(14))
    shop = Shop(silo, "weekly", pd.concat([SHOP, weekly]))

    assert "allow repeats" in shop.notes
    assert [shop.items(user=user)[0] for user in favorites.user[:20]] == list(favorites.item[:20])
    assert favorites.item[0] not in shop.items(user="u0", repeats=False, top=180)

    shop.train(output_features=[shop.config["output_features"][0] | {"repeats": False}])
    assert favorites.item[0] not in shop.items(user="u0", top=180)


def test_without_times_the_run_holds_out_users(silo):
    shop = Shop(silo, "timeless", SHOP.drop(columns="time"))

    assert "holds out a tenth of the users" in shop.notes
    assert shop.test["metrics"]["ndcg_at_10"] == pytest.approx(0.2, abs=0.1)
    assert {item[0] for item in shop.items(user="u2")} == {"c"}
    with pytest.raises(orleansml.OrleansMlError, match="without a time column"):
        shop.client.evaluate(shop.version.id, shop.name)


def test_duplicates_and_the_order_of_rows_change_nothing(silo):
    baskets = SHOP.assign(time=SHOP.time // (10 * DAY))
    once = Shop(silo, "once", baskets)
    twice = Shop(silo, "twice", pd.concat([baskets, baskets]).sample(frac=1, random_state=0))

    assert twice.test["metrics"] == once.test["metrics"]
    for user in ("u1", "u2", "nobody"):
        assert list(twice.scores(user=user).items()) == list(once.scores(user=user).items())


def test_an_update_serves_new_items_passes_its_gate_and_rolls_back(silo):
    shop = Shop(silo, "growing", SHOP)
    shop.client.set_alias("growing@1")
    items = [["c1", "c2", "c-new"][step] for step in range(3)]
    shop.update(table((f"n{i}", item, END + 10 * i + step) for i in range(60) for step, item in enumerate(items)))

    assert "with 1 new item" in shop.notes
    comparison = shop.client.evaluate("growing@2", "growing", against="growing@1")
    new, old = comparison.metrics.loc["ndcg_at_10"].iloc[:2]
    assert new == pytest.approx(shop.test["metrics"]["ndcg_at_10"])
    assert new > old + 0.2
    assert shop.client.promote("growing@2").promoted
    assert shop.items("champion", history=history("c1", "c2"))[0] == "c-new"

    shop.client.set_alias("growing@1")
    until(lambda: "c-new" not in shop.items("champion", history=history("c1", "c2"), top=200), "the rollback")
    for version in (1, 2):
        listed = shop.items(version, user="n5", top=200)
        assert listed[0][0] == "c"
        assert not set(items) & set(listed)


def test_only_rows_of_interest_are_learned_and_a_low_rating_hides_its_item(silo, shop):
    disliked = table((f"u{user}", "awful", START + user) for user in range(600))
    also_disliked = table([("u2", shop.items(user="u2")[0], END - 1)])
    anonymous = table((None, item, END - i) for i, item in enumerate(["a1", "f1"] * 200))
    rows = pd.concat(
        [SHOP.assign(stars=4), pd.concat([disliked, also_disliked]).assign(stars=1), anonymous.assign(stars=5)]
    )
    rated = Shop(silo, "rated", rows, {"interest": {"column": "stars", "min": 3}})

    assert "400 rows without a user" in rated.notes
    assert rated.test["metrics"]["ndcg_at_10"] == pytest.approx(shop.test["metrics"]["ndcg_at_10"], abs=1e-3)
    assert rated.scores(user="nobody", top=200) == shop.scores(user="nobody", top=200)
    assert rated.items(user="u2") == shop.items(user="u2", top=11)[1:]


@pytest.mark.parametrize("interest", [{"column": "stars", "min": 4}, {"column": "stars", "values": ["4", "5"]}])
def test_a_later_rating_replaces_an_earlier_one_although_lists_allow_repeats(silo, interest):
    again = SHOP.drop_duplicates("user").assign(time=END)
    liked = list(SHOP.item[SHOP.user == "u2"])
    disliked = [item for item in (f"c{i}" for i in range(30)) if item not in liked][:7]
    later = table(("u2", item, END + 1) for item in [*disliked, liked[1]])
    forgiven = table([("u2", disliked[0], END + 2)])
    rows = pd.concat([SHOP.assign(stars=5), again.assign(stars=4), later.assign(stars=1), forgiven.assign(stars=5)])
    shop = Shop(silo, f"revised-{len(interest.get('values', []))}", rows, {"interest": interest})

    assert "allow repeats" in shop.notes
    assert {f"c{i}" for i in range(30)} - set(shop.items(user="u2", top=180)) == {*disliked[1:], liked[1]}


@pytest.mark.parametrize("interest", [{"column": "kind", "values": ["Purchase"]}, {"column": "step", "min": 3}])
def test_an_item_that_is_viewed_before_its_purchase_can_be_listed(silo, shop, interest):
    views = SHOP.assign(time=SHOP.time - 1, kind="View", step=1)
    unbought = table([("u2", shop.items(user="u2")[0], END)]).assign(kind="View", step=1)
    rows = pd.concat([views, unbought, SHOP.assign(kind="Purchase", step=3)])
    funnel = Shop(silo, f"funnel-{interest['column']}", rows, {"interest": interest})

    assert funnel.test["metrics"]["ndcg_at_10"] == pytest.approx(shop.test["metrics"]["ndcg_at_10"], abs=0.01)
    assert funnel.items(user="u2") == shop.items(user="u2")


@pytest.mark.parametrize("form", ["%Y%m%d%H%M%S", "%Y%m%d%H%M", "mixed"])
def test_training_and_the_view_read_times_alike(silo, shop, form):
    digits = pd.to_datetime(SHOP.time, unit="s").dt.strftime(form)
    times = SHOP.time * 1000 ** (SHOP.index % 2) if form == "mixed" else digits.astype(int)
    read = Shop(silo, f"times-{len(form)}", SHOP.assign(time=times))

    assert read.test["metrics"]["ndcg_at_10"] == pytest.approx(shop.test["metrics"]["ndcg_at_10"], abs=0.005)
    assert read.items(user="u2")[:3] == shop.items(user="u2")[:3]


def test_times_that_lie_in_the_future_are_rejected(silo):
    with pytest.raises(orleansml.OrleansMlError, match="expected past events, but half of 'time' is at 2150"):
        Shop(silo, "future", SHOP.assign(time=SHOP.time + 4_000_000_000))


def test_a_user_with_a_long_history_is_scored_in_bounded_memory(start_silo, tmp_path, monkeypatch):
    monkeypatch.setenv("DOTNET_GCHeapHardLimit", "0x20000000")
    silo = start_silo()
    shop = Shop(silo, "busy", SHOP)
    # Long IDs give the histories of all its rows 800 MB, with few events.
    bot = table(("bot", f"{'x' * 1_000}{i % 50}", END + i) for i in range(900))
    shop.client.append_dataset("busy", bot)

    comparison = shop.client.evaluate("busy@1", "busy", split="all")
    assert comparison.metrics.loc["ndcg_at_10"].iloc[0] > 0

    pd.concat([bot, SHOP[:100]]).to_csv(tmp_path / "rows.csv", index=False)
    silo.oml("predict", "busy", "--file", tmp_path / "rows.csv", "--output", tmp_path / "lists.csv")
    lists = pd.read_csv(tmp_path / "lists.csv")
    assert list(lists.user) == [*bot.user, *SHOP.user[:100]]
    assert lists.predicted_item.notna().all()


def test_a_prediction_takes_the_user_as_a_column(silo, shop):
    _, response = silo.http("POST", "/api/v1/models/plain-shop/predict", {"instances": [{"user": "u1"}]})

    assert [each["item"] for each in json.loads(response["predictions"][0]["outputs"]["item"])] == shop.items(user="u1")


def test_oml_auto_trains_a_recommender(silo, tmp_path):
    rows = pd.concat([SHOP.assign(Rating=5), SHOP.assign(item="awful", Rating=1)])
    rows.rename(columns={"item": "Item ID"}).to_csv(tmp_path / "clicks.csv", index=False)

    done = silo.oml("auto", "clicks.csv", "--target=Item ID", "--user=user", "--time=time", "--model=m", cwd=tmp_path)

    assert re.search(r"ndcg_at_10 +0\.[12]", done.stdout)
    assert "oml recommend m" in done.stdout
    assert re.search(r"interest: .*Rating.*min: 4", done.stdout)
    assert "awful" not in silo.oml("recommend", "m", "--user", "nobody").stdout


@pytest.mark.parametrize(
    ("output", "keys", "error"),
    [
        ({"user": "customer"}, {}, "no column 'customer'"),
        ({"user": "item"}, {}, "'item' is named twice"),
        ({}, {"time": "when"}, "no column 'when'"),
        ({"interest": {"column": "stars"}}, {}, "exactly one of 'min' and 'values'"),
        ({}, {"input_features": "all"}, "does not apply to 'type: recommendation'"),
        ({}, {"start_from": "plain-shop@1"}, "add 'rows: new'"),
        ({}, {"start_from": "plain-shop@1", "rows": "new", "time": None}, "counted 'item' per 'user' by 'time'"),
    ],
)
def test_a_wrong_configuration_is_rejected_by_name(shop, output, keys, error):
    config = shop.config | keys | {"output_features": [shop.config["output_features"][0] | output]}

    with pytest.raises(orleansml.InvalidInputError, match=error):
        shop.client.train({key: value for key, value in config.items() if value}, wait=False)
