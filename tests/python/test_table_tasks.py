"""Rankings, anomalies and the losses for counts agree with LightGBM and scikit-learn."""

import json

import lightgbm
import numpy as np
import pandas as pd
import pytest
from sklearn.datasets import dump_svmlight_file
from sklearn.ensemble import IsolationForest
from sklearn.linear_model import TweedieRegressor
from sklearn.metrics import mean_tweedie_deviance, ndcg_score, roc_auc_score

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


def train(client, name, output, **keys):
    keys = {"model": name, "dataset": name, "input_features": "all", "output_features": [output]} | keys
    return client.get_model(client.train(keys, progress=False).model)


def score(version, metric):
    return next(each for each in version.raw["evaluations"] if each["split"] == "test")["metrics"][metric]


def table(rows, columns):
    values = np.random.default_rng(0).normal(size=(rows, columns)).round(2)
    return pd.DataFrame(values, columns=[f"f{i + 1}" for i in range(columns)])


def test_a_ranking_of_svmlight_files_equals_lightgbms(silo, client, tmp_path):
    x = table(1500, 4).clip(lower=0)
    grades = (x.f1 + x.f2 + np.random.default_rng(1).random(1500)).clip(upper=4).astype(int)
    for split, part in (("train", x.index[:1200]), ("test", x.index[1200:])):
        file = str(tmp_path / f"{split}.txt")
        dump_svmlight_file(x.loc[part], grades[part], file, zero_based=False, query_id=part // 15)
    silo.oml(
        "dataset", "import", "letor", "train.txt", "test.txt", "--split-by=file-name", "--validation=0", cwd=tmp_path
    )

    version = train(client, "letor", {"name": "label", "type": "ranking", "query": "qid"})

    scores = lightgbm.LGBMRanker(verbose=-1).fit(x[:1200], grades[:1200], group=[15] * 80).predict(x[1200:])
    expected = ndcg_score(2 ** grades[1200:].to_numpy().reshape(20, 15) - 1, scores.reshape(20, 15), k=10)
    assert score(version, "ndcg_at_10") == pytest.approx(expected, abs=1e-4)

    best = version.rank(x[1200:1215].assign(title="ignored"), top=3)
    assert list(best.score) == pytest.approx(sorted(scores[:15], reverse=True)[:3], abs=1e-4)


def test_a_ranking_looks_up_its_candidates_features_and_keeps_queries_together(silo, client, tmp_path):
    random = np.random.default_rng(0)
    client.import_dataset("films", pd.DataFrame({"film": range(30), "stars": np.arange(30) / 6}))
    (tmp_path / "films.yaml").write_text(json.dumps({"dataset": "films", "keys": ["film"]}))
    silo.oml("feature-view", "create", "films", tmp_path / "films.yaml")
    views = pd.DataFrame({"user": np.arange(900) // 10, "film": random.integers(0, 30, 900)})
    views["grade"] = views.film // 10
    output = {"name": "grade", "type": "ranking", "query": "user"}
    keys = {"features": ["films"], "input_features": [{"name": "stars", "type": "number"}]}

    client.import_dataset("views", views)
    with pytest.raises(orleansml.OrleansMlError, match="--group user"):
        train(client, "views", output, **keys)
    client.import_dataset("views", views, group="user")

    ranked = train(client, "views", output, **keys).rank(pd.DataFrame({"film": [15, 3, 27]}))
    assert list(ranked.film) == [27, 15, 3]


def test_an_isolation_forest_scores_as_scikit_learns_and_names_the_unusual_column(client):
    x = table(2000, 6)
    is_odd = np.arange(2000) % 25 == 0
    x.loc[is_odd, "f4"] += 5
    client.import_dataset("outliers", x, validation=0, test=0)
    client.import_dataset("labeled-outliers", x.assign(odd=is_odd), validation=0, test=0)
    output = {"name": "odd", "type": "anomaly", "rate": 0.04}

    found = train(client, "outliers", output, trees={"num_iterations": 400}).predict(x)

    expected = -IsolationForest(n_estimators=400, random_state=0).fit(x).score_samples(x)
    assert np.abs(found.odd_score - expected).mean() < 0.01
    assert roc_auc_score(is_odd, found.odd_score) == pytest.approx(roc_auc_score(is_odd, expected), abs=0.02)
    assert found.odd.mean() == pytest.approx(0.04, abs=0.001)
    assert (found.odd_reason_1[is_odd] == "f4").mean() > 0.9
    assert train(client, "labeled-outliers", output, trees={"num_iterations": 400}).predict(x).equals(found)


@pytest.mark.parametrize(("loss", "power"), [("poisson", 1), ("tweedie", 1.5)])
def test_deviances_equal_those_of_lightgbm_and_of_a_generalized_linear_model(client, loss, power):
    x = table(2000, 3)
    counts = np.random.default_rng(1).poisson(np.exp(x.f1 - 0.5 * x.f2))
    rows = x.assign(count=counts, split=["train"] * 1500 + ["test"] * 500)
    client.import_dataset(f"{loss}-counts", rows, split_by="split", validation=0)
    output = {"name": "count", "type": "number", "loss": {"type": loss}}

    for keys, peer in (
        ({"model_type": "trees", "trees": {"num_iterations": 100}}, lightgbm.LGBMRegressor(objective=loss, verbose=-1)),
        ({"combiner": {"hidden": []}}, TweedieRegressor(power=power, alpha=0, link="log", tol=1e-8)),
    ):
        version = train(client, f"{loss}-counts", output, **keys)
        expected = peer.fit(x[:1500], counts[:1500]).predict(x[1500:])

        deviance = mean_tweedie_deviance(counts[1500:], expected, power=power)
        assert score(version, f"{loss}_deviance") == pytest.approx(deviance, rel=0.01)
        assert version.predict(10 * x).prediction.min() >= 0


def test_auto_searches_with_a_poisson_loss(silo, client, tmp_path):
    x = table(400, 2)
    x.assign(claims=np.random.default_rng(1).poisson(np.exp(x.f1))).to_csv(tmp_path / "claims.csv", index=False)

    options = "--target claims --optimize poisson_deviance --budget 10s --model claims"
    silo.oml("auto", "claims.csv", *options.split(), cwd=tmp_path)

    version = client.get_model("claims")
    assert version.raw["evaluations"][0]["metrics"]["poisson_deviance"] < 1.6
    assert version.predict(x - 3).prediction.min() > 0


@pytest.mark.parametrize("step", [0.5, 0.001])
def test_fractional_grades_train_with_their_own_gains(client, step):
    x = table(600, 3)
    levels = (4 + 2 * x.f1 + x.f2).clip(0, 9).astype(int)
    client.import_dataset("halves", x.assign(user=x.index // 10, grade=step * levels), validation=0, test=0)

    version = train(
        client, "halves", {"name": "grade", "type": "ranking", "query": "user"}, trees={"num_iterations": 9}
    )

    peer = lightgbm.LGBMRanker(n_estimators=9, label_gain=list(2 ** (step * np.arange(10)) - 1), verbose=-1)
    expected = peer.fit(x, levels, group=[10] * 60).predict(x)
    assert list(version.predict(x).prediction) == pytest.approx(expected, abs=1e-4)


def test_a_query_that_is_too_large_is_named(client):
    x = table(20_001, 1).assign(search=["hats"] * 10_000 + ["shoes"] * 10_001)
    client.import_dataset("long-query", x.assign(grade=x.f1 > 0), validation=0, test=0)

    with pytest.raises(orleansml.TaskFailedError, match=r"'shoes' in the column 'search' has 10,001\."):
        train(client, "long-query", {"name": "grade", "type": "ranking", "query": "search"})


def test_a_number_far_outside_its_training_range_is_flagged_and_named(client):
    x = table(1000, 8)
    x = x.assign(amount=np.exp(4 + 3 * x.f8), refunds=0, year=2023 + x.index % 2, meter=10**12 + x.index % 100)
    x = x.assign(day=pd.date_range("2023-01-01", periods=1000), f2=x.f2.mask(x.index % 9 == 0))
    client.import_dataset("payments", x)
    version = train(client, "payments", {"name": "odd", "type": "anomaly"})

    def predict(changes):
        return version.predict(pd.DataFrame([dict(x.median()) | {column: value} for column, value in changes]))

    far = [("amount", 1e9), ("amount", -9999), ("refunds", 500), ("meter", 0), ("f2", 20), ("f2", -9999)]
    flagged = predict(far)
    assert flagged.odd.all()
    assert list(flagged.odd_reason_1) == [column for column, _ in far]
    assert flagged.odd_score[4] < flagged.odd_score[5] <= 1
    assert not predict([("f1", 4.5), ("f2", None), ("year", 2025), ("day", pd.Timestamp("2040-05-15"))]).odd.any()


def test_the_folds_of_a_forest_score_only_the_labeled_rows(client):
    x = table(600, 2)
    labels = (x.f1.abs() > 2).astype("boolean").mask(x.index % 3 == 0)
    client.import_dataset("partly-labeled", x.assign(odd=labels), test=0)

    version = train(client, "partly-labeled", {"name": "odd", "type": "anomaly"}, cross_validation=3)

    _, folds = version.raw["evaluations"]
    assert (folds["split"], folds["examples"]) == ("cross_validation", 400)
    assert folds["metrics"]["roc_auc"] > 0.9


def test_a_forest_without_labels_has_a_report_but_no_search(client):
    x = table(2000, 1).assign(shop=["a"] * 1900 + ["b"] * 100, same=1.0)
    x.loc[x.shop == "b", "f1"] *= 100
    client.import_dataset("unlabeled", x, test=0.4)
    output = {"name": "odd", "type": "anomaly", "rate": 0.05}
    keys = {"input_features": [{"name": name, "type": "number"} for name in ("same", "f1")]}
    version = train(client, "unlabeled", output, **keys)

    report = client.model_report(version)

    assert report.metrics.value["performance.anomaly_rate"] == pytest.approx(score(version, "anomaly_rate"))
    assert report.tables["performance.weak_slices"].slice[0] == "shop = 'b'"
    assert list(report.tables["interpretability.feature_importance"].feature) == ["f1", "same"]
    training = keys | {"model": "unlabeled", "dataset": "unlabeled", "output_features": [output]}
    with pytest.raises(orleansml.InvalidInputError, match="needs labels"):
        client.submit("search", {"training": training})


def test_a_report_samples_whole_queries_and_finds_no_slice_in_noise(client):
    x = table(14_000, 2).assign(user=np.arange(14_000) % 2000, grade=np.random.default_rng(1).integers(0, 3, 14_000))
    client.import_dataset("interleaved", x, group="user", validation=0, test=0.9)
    version = train(client, "interleaved", {"name": "grade", "type": "ranking", "query": "user"})

    report = client.model_report(version)

    assert report.raw["rows"] % 7 == 0
    assert report.raw["rows"] == pytest.approx(10_000, rel=0.1)
    assert report.metrics.value["performance.ndcg_at_10"] == pytest.approx(score(version, "ndcg_at_10"), abs=0.005)
    assert report.metrics.value["performance.weak_slices"] == 0
    assert "no_better_than_baseline" in list(report.findings.code)


def test_a_forecasts_report_ranks_its_known_columns_in_the_backtest(client):
    x = table(300, 3).assign(day=pd.date_range("2025-01-01", periods=300))
    client.import_dataset("driven", x.assign(sales=100 + 20 * x.f2 + x.f3), validation=0, test=0)
    output = {"name": "sales", "type": "forecast", "time": "day", "horizon": 7, "known": ["f1", "f2"]}

    report = client.model_report(train(client, "driven", output | {"methods": ["trees"]}))

    assert "held-out backtest rows" in report.raw["basis"]
    assert list(report.tables["interpretability.feature_importance"].feature) == ["f2", "f1"]
