"""Default updates follow a shift, lose nothing without one, and work for every kind of table model."""

import itertools

import numpy as np
import pandas as pd
import pytest
from sklearn.metrics import log_loss, mean_pinball_loss, recall_score

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning", "ignore::orleansml.TrainingWarning")

TREES = {"model_type": "trees"}
KINDS = pytest.mark.parametrize("kind", [TREES, {}], ids=["trees", "linear"])
NAMES = (f"updated{number}" for number in itertools.count())


def rows(count, seed, start=0, shift=0):
    random = np.random.default_rng(seed)
    a, b = random.normal(size=(2, count))
    y = 10 + 2 * a - b + shift + random.normal(size=count)
    return pd.DataFrame({"t": start + np.arange(count), "a": a, "b": b, "y": y})


def above(table, limit):
    return table.assign(y=np.where(table.y > limit, "yes", "no"))


class Subject:
    """A dataset and a model of one name."""

    def __init__(self, silo, first, output=None, time=None, **keys):
        self.silo, self.client, self.name = silo, orleansml.Client(silo.url, silo.key), next(NAMES)
        self.client.import_dataset(self.name, first, time=time)
        output = {"name": "y", "type": "category" if first.y.dtype == object else "number"} | (output or {})
        inputs = {"except": [column for column in ("t", "w") if column in first]}
        self.config = {"model": self.name, "dataset": self.name, "input_features": inputs, "output_features": [output]}
        self.keys = keys

    def train(self, **keys):
        self.run = self.client.train(self.config | self.keys | keys, progress=False)
        return self.client.get_model(self.run.model)

    def update(self, batch, **keys):
        if batch is not None:
            self.client.append_dataset(self.name, batch)
        return self.train(**{"start_from": f"{self.name}@latest", "rows": "new"} | keys)

    def download(self, version, file):
        return self.silo.http("GET", f"/api/v1/models/{self.name}/versions/{version.version}/{file}")[1]

    @property
    def report(self):
        return " ".join([*self.run.notes, *self.run.warnings, *self.run.findings.astype(str).to_numpy().ravel()])


def rmse(version, table):
    return float(np.sqrt(np.mean((version.predict(table).prediction - table.y) ** 2)))


def loss(version, table):
    return log_loss(table.y, version.predict(table).probability_yes)


def test_small_batches_without_drift_do_no_harm_and_the_model_stays_bounded(silo):
    subject = Subject(silo, above(rows(5000, 0), 10), **TREES)
    fresh = above(rows(10_000, 99), 10)
    first = subject.train(trees={"num_iterations": 100})

    versions = [subject.update(above(rows(250, seed), 10)) for seed in range(1, 6)]

    assert loss(versions[-1], fresh) <= loss(first, fresh)
    large = [subject.update(above(rows(1500, seed), 10)) for seed in range(6, 9)]
    assert len({subject.download(version, "weights").count(b"\nTree=") for version in large[1:]}) == 1
    assert len(subject.download(large[-1], "onnx")) <= 2.5 * len(subject.download(first, "onnx"))


def test_an_update_of_default_trees_keeps_what_twenty_rows_have_taught(silo):
    def separable(count, seed):
        table = rows(count, seed)
        return table.assign(y=np.where(table.a > 0, "yes", "no"))

    subject = Subject(silo, separable(20, 0), **TREES)
    fresh = separable(1000, 99)
    subject.train()

    assert loss(subject.update(separable(10, 1)), fresh) < 0.1


def test_ten_new_rows_change_next_to_nothing(silo):
    subject = Subject(silo, above(rows(20_000, 0), 10), **TREES)
    fresh = above(rows(10_000, 99), 10)
    first = subject.train()

    second = subject.update(above(rows(10, 1), 10))

    assert loss(second, fresh) == pytest.approx(loss(first, fresh), abs=0.001)


def test_balanced_class_weights_keep_their_recall_and_the_notes_give_the_datasets_shares(silo):
    subject = Subject(silo, above(rows(20_000, 0), 14), {"loss": {"class_weights": "balanced"}}, **TREES)
    fresh = above(rows(20_000, 99), 14)
    first = subject.train()

    second = subject.update(above(rows(2000, 1), 14))

    recalls = [recall_score(fresh.y, each.predict(fresh).prediction, pos_label="yes") for each in (first, second)]
    assert recalls[1] >= recalls[0] - 0.02
    counts = second.raw["evaluations"][-1]["outputs"]["y"]["trainingCounts"]
    assert counts[1] / sum(counts) == pytest.approx(0.051, abs=0.005)


@KINDS
def test_the_newest_rows_of_a_time_split_are_learned_and_a_shift_is_named(silo, kind):
    subject = Subject(silo, rows(10_000, 0), time="t", **kind)
    fresh = rows(2000, 99, shift=5)
    subject.train()

    updated = subject.update(rows(1000, 1, start=10_000, shift=5))

    assert rmse(updated, fresh) < 2.5
    assert "show a shift" in subject.report
    assert "second fit" in subject.report
    assert "overfits" not in subject.report
    assert rmse(subject.train(half_life=200), fresh) < 1.3
    subject.train()
    assert "show a shift" in subject.report
    assert "overfits" not in subject.report


@KINDS
@pytest.mark.parametrize("time", [None, "t"])
def test_a_new_category_is_learned_and_the_old_ones_stay(silo, kind, time):
    old = rows(4000, 0).assign(shop=["north", "south"] * 2000)
    subject = Subject(silo, old, time=time, **kind)
    first = subject.train()

    second = subject.update(rows(1000, 1, start=4000, shift=6).assign(shop="west"))

    assert rmse(second, rows(2000, 99, shift=6).assign(shop="west")) < (1.25 if kind else 1.05)
    fresh = rows(2000, 98).assign(shop="north")
    assert rmse(second, fresh) < 1.03 * rmse(first, fresh)


@KINDS
def test_a_batch_of_only_a_new_class_is_learned_without_displacing_the_others(silo, kind):
    def labeled(seed):
        table = rows(4000, seed)
        return table.assign(y=np.where(table.b > 1, "new", np.where(table.a > 0, "yes", "no")))

    subject = Subject(silo, labeled(0).query("y != 'new'"), **kind)
    subject.train()

    updated = subject.update(labeled(1).query("y == 'new'"))

    fresh = labeled(99)
    assert min(recall_score(fresh.y, updated.predict(fresh).prediction, average=None)) > 0.9


@KINDS
def test_sample_weights_decide_what_an_update_learns(silo, kind):
    def mixed(count, seed):
        return pd.concat([rows(count, seed).assign(w=1.0), rows(count, seed + 50, shift=8).assign(w=0.001)]).sample(
            frac=1, random_state=0
        )

    subject = Subject(silo, mixed(1000, 0), {"sample_weight": "w"}, **kind)
    subject.train()

    assert rmse(subject.update(mixed(1000, 1)), rows(2000, 99)) < 1.25


@KINDS
@pytest.mark.parametrize("loss_type", ["quantile", "mean_absolute", "huber", "poisson", "tweedie"])
def test_every_loss_follows_a_shift(silo, kind, loss_type):
    def shops(count, seed, shift=0):
        table = rows(count, seed, shift=shift + 5).assign(shop=["north", "south"] * (count // 2))
        return table.assign(y=table.y + 3 * (table.shop == "north"))

    level = 0.9 if loss_type == "quantile" else 0.5
    keys = {"type": loss_type} | ({"quantile": level} if loss_type == "quantile" else {})
    subject = Subject(silo, shops(2000, 0), {"loss": keys}, **kind)
    fresh = shops(4000, 99, shift=3)
    subject.train()

    updated = [subject.update(shops(1000, seed, shift=3)) for seed in (1, 2, 3)][-1]

    retrained = Subject(silo, shops(3000, 1, shift=3), {"loss": keys}, **kind).train()
    ours, theirs = (
        mean_pinball_loss(fresh.y, each.predict(fresh).prediction, alpha=level) for each in (updated, retrained)
    )
    assert ours < 1.12 * theirs


@KINDS
def test_new_ids_are_learned_and_old_ones_are_kept(silo, kind):
    effects = np.random.default_rng(7).normal(scale=2, size=1500)

    def visits(count, seed, ids):
        table, users = rows(count, seed), np.random.default_rng(seed).integers(*ids, size=count)
        return table.assign(user=[f"u{user}" for user in users], y=table.y + effects[users])

    subject = Subject(silo, visits(12_000, 0, (0, 1000)), **kind)
    subject.train()

    updated = [subject.update(visits(2000, seed, (1000, 1500))) for seed in (1, 2, 3)][-1]

    retrained = subject.train()
    for ids in ((0, 1000), (1000, 1500)):
        fresh = visits(4000, 99, ids)
        assert rmse(updated, fresh) < 1.06 * rmse(retrained, fresh)


@KINDS
def test_a_batch_that_is_sorted_by_its_target_is_no_shift(silo, kind):
    subject = Subject(silo, rows(3000, 0).sort_values("y"), **kind)
    fresh = rows(4000, 99)
    first = subject.train()

    assert rmse(subject.update(rows(1000, 1).sort_values("y")), fresh) < 1.03 * rmse(first, fresh)


@pytest.mark.parametrize("value", [-9999, 1e30])
def test_a_sentinel_does_not_ruin_this_linear_update_or_the_next(silo, value):
    subject = Subject(silo, rows(2000, 0))
    subject.train()
    batch = rows(400, 1)
    batch.loc[::40, "a"] = value

    spoiled = subject.update(batch)

    assert "10 new rows whose 'a'" in subject.report
    fresh = rows(2000, 99)
    assert max(rmse(spoiled, fresh), rmse(subject.update(rows(400, 2)), fresh)) < 1.05


def test_an_ensemble_is_updated_without_naming_its_members(silo):
    members = [TREES, {}, {"combiner": {"type": "kernel"}, "weight": 0.3}, {"combiner": {"hidden": [8]}, "weight": 0.3}]
    subject = Subject(silo, rows(600, 0))
    fresh = rows(2000, 99, shift=3)
    subject.train(model_type="ensemble", members=members, cross_validation=3)

    updated = [subject.update(rows(300, seed, shift=3)) for seed in (1, 2, 3)][-1]

    assert rmse(updated, fresh) < 1.25
    assert updated.raw["lineage"]["parent"] == f"{subject.name}@3"
    with pytest.raises(orleansml.InvalidInputError, match="is an ensemble"):
        subject.update(rows(10, 4), **TREES)


def test_explicit_settings_keep_their_meaning(silo):
    subject = Subject(silo, rows(3000, 0), **TREES)
    first = subject.train(trees={"num_iterations": 20})

    added = subject.update(rows(500, 1), trees={"num_iterations": 6}, replay=100)

    assert subject.download(added, "weights").count(b"\nTree=") == 26
    old = int(subject.report.split("together with ")[1].split()[0])
    assert 50 < old <= 100
    continued = subject.update(None, start_from=first.id, refit=False)
    assert "judged" not in continued.raw
    assert subject.download(continued, "weights").count(b"\nTree=") == 40
    for keys, reason in [({"half_life": 5}, "half_life"), ({"refit": True, "rows": "all"}, "warm start on all rows")]:
        with pytest.raises(orleansml.InvalidInputError, match=reason):
            subject.update(None, start_from=first.id, **keys)


@KINDS
def test_carried_statistics_stay_out_of_downloads_and_follow_the_start_version(silo, kind):
    subject = Subject(silo, rows(2000, 0), **kind)
    subject.train()
    good = subject.update(rows(500, 1, shift=1))
    once = subject.update(rows(500, 2, shift=1))
    subject.update(rows(500, 3, shift=50))

    again = subject.update(None, start_from=good.id, dataset=f"{subject.name}@3")

    assert subject.download(again, "weights") == subject.download(once, "weights")
    assert all(b"stable." not in subject.download(again, file) for file in ("weights", "onnx"))


def test_an_overfitted_update_is_rejected_although_it_has_learned_its_test_rows(silo):
    subject = Subject(silo, above(rows(5000, 0), 10), **TREES)
    # Trees of a fixed size leave an ordinary update something to gain.
    first = subject.train(trees={"num_leaves": 31})
    subject.client.set_alias(first)

    memorizing = {"num_leaves": 255, "min_data_in_leaf": 1, "learning_rate": 0.5, "lambda_l2": 0}
    overfitted = subject.update(above(rows(3000, 1), 10), trees=memorizing)

    assert not subject.client.promote(overfitted, progress=False).promoted
    assert subject.client.promote(subject.update(None, start_from=first.id), progress=False).promoted


@pytest.mark.parametrize("time", [None, "t"])
def test_a_file_that_is_appended_twice_is_named_and_scores_nothing(silo, time):
    def noisy(count, seed, start):
        table = rows(count, seed, start)
        return table.assign(y=table.y + 6 * np.random.default_rng(seed + 100).normal(size=count))

    subject = Subject(silo, noisy(2_000, 1, 0), time=time, **TREES)
    batch = noisy(800, 2, 2_000)
    subject.train(refit=False)
    first = subject.client.append_dataset(subject.name, batch)
    subject.update(None)

    second = subject.client.append_dataset(subject.name, batch)
    version = subject.update(None)

    assert "copies" not in " ".join(first.raw["reading"])
    assert "800 of the 800 appended rows are copies" in " ".join(second.raw["reading"])
    assert "copies of learned rows" in subject.report
    # The inputs explain 5 of the variance of 42. A split by time has no old test rows to score instead.
    assert "test" not in version.metrics if time else version.metrics.at["r2", "test"] < 0.2
