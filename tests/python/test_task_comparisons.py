"""Evaluations and comparisons after the data or the labels have changed, checked against scikit-learn."""

import json

import numpy as np
import pandas as pd
import pytest

metrics = pytest.importorskip("sklearn.metrics")
pytest.importorskip("torch")

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")


def predict(versions, rows):
    return versions.client.get_model(f"{versions.name}@1").predict(rows)


def evaluate_file(oml, versions, rows, folder, check=True):
    rows.sample(frac=1, random_state=0).to_csv(folder / "later.csv", index=False, sep=";", decimal=",")
    return oml("model", "evaluate", f"{versions.name}@1", folder / "later.csv", "--json", check=check)


def test_a_shuffled_file_gives_the_ndcg_of_its_queries(task_versions, oml, tmp_path):
    versions = task_versions("ranking")
    rows = versions.rows
    scores = predict(versions, rows[["x", "z"]]).prediction.to_numpy()

    result = json.loads(evaluate_file(oml, versions, rows, tmp_path).stdout)

    expected = metrics.ndcg_score((2 ** rows.y.to_numpy() - 1).reshape(-1, 4), scores.reshape(-1, 4), k=10)
    interval = result["confidenceIntervals"]["ndcg_at_10"]
    assert result["metrics"]["ndcg_at_10"] == pytest.approx(expected, abs=1e-9)
    assert interval["low"] < expected < interval["high"]
    assert result["matchesReported"]


def test_an_anomaly_file_is_scored_on_its_labeled_rows(task_versions, oml, tmp_path):
    versions = task_versions("anomaly")
    rows = versions.rows.assign(y=versions.rows.y.astype(float).where(versions.rows.index >= 7))
    labeled = rows.dropna()
    served = predict(versions, labeled[["x", "z"]])

    result = json.loads(evaluate_file(oml, versions, rows, tmp_path).stdout)
    rejected = evaluate_file(oml, versions, rows.fillna(-1), tmp_path, check=False)

    assert result["withoutTruth"] == 7
    assert result["metrics"] == pytest.approx(
        {
            "roc_auc": metrics.roc_auc_score(labeled.y, served.y_score),
            "pr_auc": metrics.average_precision_score(labeled.y, served.y_score),
            "precision": metrics.precision_score(labeled.y, served.y),
            "recall": metrics.recall_score(labeled.y, served.y),
            "anomaly_rate": served.y.mean(),
        }
    )
    assert "got '-1'" in (rejected.stdout + rejected.stderr).replace("\\u0027", "'")


def test_a_new_entity_type_counts_against_the_version_that_lacks_it(task_versions):
    versions = task_versions("token_classification")
    client = versions.client
    rows = versions.rows.drop(columns="split").assign(y='[[0, 3, "PER"], [8, 11, "LOC"]]')
    client.import_dataset("more-entities", rows, test=0.25)
    client.train(versions.config | {"model": "more-entities", "dataset": "more-entities"}, progress=False)

    score = client.evaluate("more-entities@1", against=f"{versions.name}@1").result["slices"][0]

    assert score["against"]["entity_recall"] == 0.5
    assert (score["loss"], score["isBetter"]) == ("1 \N{MINUS SIGN} entity F1", True)


def test_multi_label_versions_are_compared_by_micro_f1(task_versions):
    client = task_versions("ranking").client
    rows = pd.DataFrame(np.random.default_rng(0).normal(size=(600, 2)), columns=["x", "z"])
    rows["y"] = pd.Series(np.where(rows.x > 0, "big;", "small;")) + np.where(rows.z + rows.x > 0, "red", "blue")
    client.import_dataset("tagged", rows, test=0.3)
    for column in ("x", "z"):
        inputs = [{"name": column, "type": "number"}]
        outputs = [{"name": "y", "type": "tags"}]
        client.train(model="tagged", dataset="tagged", input_features=inputs, output_features=outputs, progress=False)

    score = client.evaluate("tagged@1", against="tagged@2").result["slices"][0]

    reported = client.get_model("tagged@1").metrics
    assert score["metrics"]["micro_f1"] == pytest.approx(reported.loc["micro_f1", "test"])
    assert score["isBetter"]
