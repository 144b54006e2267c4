"""The loop from outcomes to rows, versions and alerts, on a real silo."""

import time
import uuid

import numpy as np
import pandas as pd
import pytest

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")

NEVER = 100_000
IDS = ["prediction_id", "prediction_row"]


def draw(count, seed, shift=0.0, has_classes=False):
    random = np.random.default_rng(seed)
    a, b = random.normal(size=(2, count)).round(3)
    y = 10 + 2 * a - b + shift + random.normal(size=count)
    shop = random.choice(["north", "south"], count)
    return pd.DataFrame({"a": a, "b": b, "shop": shop, "y": y > 10 if has_classes else y})


def until(read):
    deadline = time.monotonic() + 120
    while not (found := read()):
        assert time.monotonic() < deadline
        time.sleep(0.2)
    return found


class Loop:
    """A model with continuous training, whose cycles start only on request unless `min_outcomes` is given."""

    def __init__(self, silo, first, config=None, label_type=None, prefix="", **settings):
        self.silo = silo
        self.client = orleansml.Client(silo.url, silo.key)
        self.name = f"{prefix}loop-{uuid.uuid4().hex[:8]}"
        self.field = "actual" if first.y.dtype.kind == "f" else "label"
        self.client.import_dataset(self.name, first)
        output = {"name": "y", "type": label_type or ("number" if self.field == "actual" else "binary")}
        self.config = {"model": self.name, "dataset": self.name, "model_type": "trees", "output_features": [output]}
        self.config |= {"input_features": {"except": list({"person", "at", "case"} & set(first))}} | (config or {})
        self.client.train(self.config, progress=False)
        self.client.retrain(self.name, continuous=True, **{"min_outcomes": NEVER} | settings)

    def predict(self, rows):
        return self.client.predict(self.name, rows.drop(columns="y"), ids=True).assign(y=rows.y)

    def report(self, predicted, **options):
        return self.client.report_outcomes(self.name, predicted, **{self.field: "y"}, **options)

    def cycle(self, rows=None, **options):
        if rows is not None:
            self.report(self.predict(rows))
        return self.client.retrain(self.name, **options)

    def rmse(self, rows):
        return np.sqrt(((self.predict(rows).prediction - rows.y) ** 2).mean())

    def rows(self):
        return self.client.export_dataset(f"{self.name}-outcomes").dropna(subset=IDS[0])

    def get(self, path=""):
        return self.silo.http("GET", f"/api/v1/models/{self.name}{path}")[1]

    def alerts(self):
        return [each for each in self.get("/alerts") if each.get("kind") == "retraining" and not each.get("clearedAt")]


@pytest.mark.parametrize("model_type", ["trees", "network"])
def test_an_application_only_reports_outcomes_and_the_model_follows_a_shift(silo, model_type):
    loop = Loop(silo, draw(1_000, 0), {"model_type": model_type}, min_outcomes=200)
    before = loop.rmse(draw(300, 99, shift=3))

    for seed in range(1, 5):
        predicted = loop.predict(draw(300, seed, shift=3))
        assert [loop.report(predicted)["joined"] for _ in range(2)] == [300, 0]
        until(lambda rows=300 * seed: (now := loop.client.get_retraining(loop.name)).rows == rows and not now.running)

    assert loop.rmse(draw(300, 99, shift=3)) < before / 2
    sent = pd.concat([draw(300, seed, shift=3) for seed in range(1, 5)], ignore_index=True)
    pd.testing.assert_frame_equal(loop.rows()[list(sent)].reset_index(drop=True), sent, check_dtype=False)


def test_inverted_labels_are_held_back_until_they_are_corrected(silo):
    loop = Loop(silo, draw(1_000, 0, has_classes=True))
    predicted = loop.predict(draw(300, 1, has_classes=True))
    loop.report(predicted.assign(y=~predicted.y))

    held = loop.cycle()
    (alert,) = loop.alerts()
    loop.report(predicted, correct=True)
    corrected = loop.cycle()

    assert (held.held_rows, held.champion, alert["cause"]) == (300, 1, "inverted_labels")
    assert (corrected.rows, corrected.held_rows, loop.alerts()) == (300, 0, [])
    assert list(loop.rows().y) == list(predicted.y)


def test_a_correction_to_an_implausible_label_is_held_back(silo):
    loop = Loop(silo, draw(1_000, 0))
    predicted = loop.predict(draw(300, 1))
    loop.report(predicted)
    promoted = loop.cycle().champion

    loop.report(predicted[:2].assign(y=[99_999_999.0, 11.5]), correct=True)
    held = loop.cycle()
    (alert,) = loop.alerts()
    loop.report(predicted[:1], correct=True)
    restored = loop.cycle()

    assert (held.rows, held.held_rows, alert["cause"]) == (299, 1, "implausible_labels")
    assert f"The cycle before: Promoted {loop.name}@{promoted}" in held.summary
    assert (restored.rows, restored.held_rows) == (300, 0)
    assert sorted(loop.rows().y) == sorted([predicted.y[0], 11.5, *predicted.y[2:]])


def test_three_exchanged_classes_are_held_back(silo):
    def draw_sizes(count, seed, names):
        rows = draw(count, seed)
        return rows.assign(y=np.array(names)[np.digitize(rows.y, [9, 11])])

    loop = Loop(silo, draw_sizes(1_000, 0, ["low", "medium", "high"]), label_type="category")

    status = loop.cycle(draw_sizes(200, 1, ["medium", "low", "high"]))

    assert (status.rows, status.held_rows) == (0, 200)


def test_a_broken_input_is_held_back_until_its_change_is_accepted(silo):
    loop = Loop(silo, draw(1_000, 0).round({"b": 0}).astype({"b": int}))
    broken = draw(300, 1).round({"b": 0})
    broken.loc[::3, "a"] = -9999
    broken.loc[0, "b"] = 0.5

    held = loop.cycle(broken)
    (alert,) = loop.alerts()
    accepted = loop.cycle(accept=True)

    assert (held.rows, held.held_rows, alert["cause"], alert["feature"]) == (0, 300, "placeholder", "a")
    assert "Held back 300 rows" in held.summary
    assert (accepted.rows, accepted.held_rows, loop.alerts()) == (300, 0, [])
    assert list(loop.rows().b) == list(broken.b)


def test_a_third_class_of_a_binary_model_cannot_be_accepted(silo):
    loop = Loop(silo, draw(1_000, 0, has_classes=True))
    rows = draw(100, 1, has_classes=True).astype({"y": str})
    rows.loc[:9, "y"] = "lost"

    loop.cycle(rows)
    (alert,) = loop.alerts()
    status = loop.cycle(accept=True)

    assert "'lost'" in alert["message"]
    assert "--accept" not in alert["message"]
    assert (status.rows, status.held_rows) == (90, 10)


def test_the_rows_of_a_version_that_was_rolled_back_do_not_bring_it_back(silo):
    loop = Loop(silo, draw(1_000, 0))
    sound = loop.cycle(draw(300, 1)).champion
    assert loop.cycle(draw(600, 2, shift=4)).champion > sound

    loop.client.set_alias(f"{loop.name}@{sound}")
    status = loop.cycle()
    assert "suspended" in status.summary
    loop.client.set_alias(f"{loop.name}@{sound}", resume=True)
    assert loop.cycle(draw(100, 3)).held_rows == 600

    assert (status.champion, status.held_rows) == (sound, 600)
    assert loop.rmse(draw(500, 99)) < 1.5


def test_a_version_that_new_outcomes_contradict_is_rolled_back(silo):
    loop = Loop(silo, draw(1_000, 0))
    sound = loop.cycle(draw(300, 1)).champion
    misled = loop.cycle(draw(600, 2, shift=6)).champion

    status = loop.cycle(draw(200, 3))

    assert f"Rolled back from version {misled} to {sound}" in status.summary
    assert status.held_rows == 600
    assert loop.rmse(draw(500, 99)) < 1.5


def test_an_update_waits_for_approval_and_a_rising_loss_is_an_alert(silo):
    loop = Loop(silo, draw(1_000, 0))
    silo.oml("model", "review", loop.name)
    loop.cycle(draw(400, 1))

    for seed in range(2, 6):
        status = loop.cycle(draw(200, seed, shift=seed))

    assert status.champion == 1
    assert "awaiting approval" in status.summary
    assert [alert["cause"] for alert in loop.alerts()] == ["stalled"]


def test_outcomes_outlive_the_version_that_predicted_them(silo, tmp_path):
    loop = Loop(silo, draw(500, 0))
    flow = silo.oml("flow", "print", f"{loop.name}-retraining").stdout
    (tmp_path / "flow.yaml").write_text(flow.replace("keep: 10", "keep: 2, keep_served: 0"))
    silo.oml("flow", "create", f"{loop.name}-retraining", str(tmp_path / "flow.yaml"))
    pruned = loop.cycle(draw(100, 1)).champion
    run = loop.get(f"/versions/{pruned}")["lineage"]["run"]
    predicted = loop.predict(draw(100, 2))

    for seed in range(3, 7):
        loop.cycle(draw(100, seed))
    counts = loop.report(predicted)
    status = loop.cycle()

    assert pruned in loop.get()["deletedVersions"]
    assert 1 not in loop.get()["deletedVersions"]
    assert silo.http("GET", f"/api/v1/runs/{run}")[0] == 404
    assert (counts["joined"], status.rows + status.held_rows) == (100, 600)


def test_a_former_champion_stays_so_that_its_predictions_can_be_explained(silo, tmp_path):
    loop = Loop(silo, draw(500, 0), key="order")
    flow = silo.oml("flow", "print", f"{loop.name}-retraining").stdout
    (tmp_path / "flow.yaml").write_text(flow.replace("keep: 10", "keep: 2"))
    silo.oml("flow", "create", f"{loop.name}-retraining", str(tmp_path / "flow.yaml"))
    former = loop.cycle(draw(100, 1)).champion
    row = draw(1, 2).assign(order=77)
    loop.predict(row)
    for seed in range(3, 7):
        status = loop.cycle(draw(100, seed))

    why = loop.client.explain_prediction(loop.name, key=77)

    assert status.champion > former + 2
    assert (why.version, why.notes) == (former, [])
    assert float(why.inputs.value["a"]) == pytest.approx(row.a.iloc[0])
    assert why.baseline + why.inputs.contribution.sum() == pytest.approx(why.prediction, abs=1e-4)
    assert loop.client.explain_prediction(loop.name, why.raw["prediction"]).raw == why.raw


def test_positives_alone_wait_for_a_default_and_blocked_rows_get_none(silo):
    loop = Loop(silo, draw(1_000, 0, has_classes=True), key="order")
    rows = draw(400, 1, has_classes=True).assign(order=range(400))
    blocked, allowed = rows[rows.a > 1], rows[rows.a <= 1]
    loop.predict(rows)
    loop.client.report_outcomes(loop.name, blocked, key="order", unobservable=True)
    loop.client.report_outcomes(loop.name, allowed[allowed.y], key="order", label="y")

    waiting = loop.cycle()
    loop.cycle(continuous=True, default_outcome=False, wait="1s")
    until(lambda: loop.cycle().rows == len(allowed))

    assert waiting.rows == 0
    assert "set a default outcome" in waiting.summary
    stored = loop.rows().astype({"order": int}).sort_values("order")
    assert list(stored.order) == list(allowed.order)
    assert list(stored.y) == list(allowed.y)


def test_stopping_breaks_no_report_and_only_rows_are_acknowledged(silo):
    rows = draw(700, 0).assign(case=range(700))
    loop = Loop(silo, rows[:500], key="case")
    loop.predict(rows[500:600])
    loop.client.stop_retraining(loop.name)
    unstored = loop.predict(rows[600:])

    by_key = loop.report(rows[500:], key="case")
    loop.cycle(continuous=True)
    by_id = loop.report(unstored)

    assert (by_key["joined"], by_key["unknown"], by_id["joined"], by_id["unknown"]) == (100, 100, 0, 100)
    assert loop.cycle().rows == 100


def test_rows_have_the_features_that_were_served(silo):
    client = orleansml.Client(silo.url, silo.key)
    view = f"shops-{uuid.uuid4().hex[:8]}"
    sizes = pd.DataFrame({"shop": ["north", "south"], "at": pd.Timestamp("2020-01-01"), "size": [1.5, 4.5]})
    client.import_dataset(view, sizes)
    client.save_feature_view(view, {"dataset": view, "keys": ["shop"], "time": "at", "features": ["size"]})
    first = draw(1_000, 0).assign(at=pd.date_range("2021-01-01", periods=1_000, freq="h"))
    loop = Loop(silo, first, {"features": [view], "time": "at"})
    predicted = loop.predict(draw(300, 1, shift=2))

    client.append_dataset(view, sizes.assign(at=pd.Timestamp("2022-01-01"), size=[2.5, 3.5]))
    loop.report(predicted)
    status = loop.cycle()

    assert loop.rows().groupby("shop")["size"].unique().map(list).to_dict() == {"north": [1.5], "south": [4.5]}
    assert status.champion > 1
    assert loop.cycle(draw(300, 2, shift=2)).champion > status.champion


def test_a_model_that_a_user_trains_again_has_each_case_once(silo):
    rows = draw(1_000, 0, has_classes=True).assign(case=range(1_000))
    loop = Loop(silo, rows[:500], label_type="category", key="case")
    loop.cycle(rows[500:700])

    loop.client.append_dataset(loop.name, rows[500:800])
    loop.client.set_alias(loop.client.train(loop.config, progress=False).model)
    status = loop.cycle(rows[800:])

    assert status.rows == 400
    assert sorted(loop.client.export_dataset(status.dataset).case.astype(int)) == list(rows.case)


def test_rows_from_before_a_new_input_are_learned_without_it(silo):
    loop = Loop(silo, draw(500, 0).drop(columns="b"))
    loop.cycle(draw(200, 1).drop(columns="b"))
    late = loop.predict(draw(200, 2).drop(columns="b"))

    loop.client.import_dataset(loop.name, draw(500, 0))
    loop.client.set_alias(loop.client.train(loop.config, progress=False).model)
    loop.report(late)
    status = loop.cycle(draw(100, 3))

    assert (status.rows, status.held_rows, loop.alerts()) == (500, 0, [])
    assert loop.rows().b.isna().sum() == 400


def test_a_report_of_another_label_leaves_the_prediction_to_its_own(silo):
    loop = Loop(silo, draw(200, 0))
    predicted = loop.predict(draw(20, 1))

    other = loop.report(predicted.assign(y=0.0), label_name="z")
    own = loop.report(predicted, label_name="Y")

    assert (other["joined"], other["mismatched"], own["joined"], own["mismatched"]) == (0, 20, 20, 0)
    assert loop.client.get_retraining(loop.name).mismatched_outcomes == 20


def test_an_absurd_input_and_the_added_columns_stay_out_of_a_users_training(silo):
    loop = Loop(silo, draw(500, 0))
    rows = draw(100, 1)
    rows.loc[7, "a"] = 1e30

    loop.cycle(rows)
    status = loop.cycle()
    own = loop.client.train(loop.config | {"dataset": status.dataset}, progress=False).model

    assert "An earlier cycle held back 1 row (implausible inputs)" in status.summary
    assert [each["name"] for each in loop.get("/versions/" + own.rpartition("@")[2])["signature"]["inputs"]] == [
        "a",
        "b",
        "shop",
    ]


def test_retraining_that_never_wins_gives_a_warning(silo):
    client = orleansml.Client(silo.url, silo.key)
    name = f"fruitless-{uuid.uuid4().hex[:8]}"
    config = {"model": name, "dataset": name, "model_type": "network", "input_features": "all"}
    config["output_features"] = [{"name": "y", "type": "number"}]
    client.import_dataset(name, draw(1_000, 0))
    client.set_alias(client.train(config, progress=False).model)
    reasons = []

    for seed in range(1, 4):
        client.append_dataset(name, draw(10, seed))
        version = client.train(config, progress=False).model
        printed = silo.oml("model", "promote", str(version), "--if", "better", check=False)
        reasons.append(printed.stdout + printed.stderr)

    assert ["retraining does not help" in reason for reason in reasons] == [False, False, True]
