"""Updates on a silo: their settings, files and gate. OrleansMl.Engines.Torch.Tests/Increments tests what they learn."""

import itertools

import numpy as np
import pandas as pd
import pytest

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

    def __init__(self, silo, first, time=None, **keys):
        self.silo, self.client, self.name = silo, orleansml.Client(silo.url, silo.key), next(NAMES)
        self.client.import_dataset(self.name, first, time=time)
        output = {"name": "y", "type": "category" if first.y.dtype == object else "number"}
        inputs = {"except": ["t"]}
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
