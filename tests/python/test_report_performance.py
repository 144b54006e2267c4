"""The performance section of a report equals scikit-learn's metrics and the run's own."""

import numpy as np
import pandas as pd
import pytest
from sklearn import metrics
from sklearn.calibration import calibration_curve

import orleansml

LINEAR = {"optimizer": {"type": "newton"}}


@pytest.fixture(scope="module")
def client(url, project_key):
    client = orleansml.Client(url, project_key("scores"))
    random = np.random.default_rng(0)
    rows = pd.DataFrame({"x": random.normal(size=3000), "site": random.choice(["a", "b", "c"], 3000)})
    signal = rows.x + random.normal(size=3000) * np.where(rows.site == "c", 3, 0.3)
    rows["binary"] = np.where(signal > 0.5, "fraud", "ok")
    rows["classes"] = pd.cut(signal, [-99, -0.5, 0.5, 99], labels=["low", "mid", "high"]).astype(str)
    rows["number"] = 1e6 + 100 * signal
    client.import_dataset("scores.rows", rows.rename_axis("id"), test=0.4)
    return client


def report_on(client, **output):
    """Returns the report's metrics, the report, the test rows and their served predictions."""
    inputs = [{"name": "x", "type": "number"}]
    model = f"scores.{output['name']}"
    run = client.train(
        model=model, dataset="scores.rows", input_features=inputs, output_features=[output], trainer=LINEAR
    )
    report = client.model_report(run.model, groups="site")

    found = {name.removeprefix("performance."): value for name, value in report.metrics.value.items()}
    evaluation = next(each for each in client.get_model(run.model).raw["evaluations"] if each["split"] == "test")
    for name in evaluation["metrics"].keys() - {"loss"}:
        assert found[name] == pytest.approx(evaluation["metrics"][name], rel=1e-4), name
    for name, interval in evaluation["confidenceIntervals"].items():
        assert report.metrics.low[f"performance.{name}"] == pytest.approx(interval["low"], rel=1e-4), name

    # The site is not a model input, and its noisy value is the planted weak slice.
    assert report.tables["performance.weak_slices"].slice.str.contains("site = 'c'").any()
    rows = client.export_dataset("scores.rows", "test")
    return found, report, rows, client.predict(run.model, rows[["x"]])


def series_of(report, chart):
    return next(each for each in report.raw["sections"][0]["charts"] if each["name"] == chart)["series"]


def test_two_classes_respect_the_positive_class_the_threshold_and_class_weights(client):
    found, report, rows, served = report_on(
        client,
        name="binary",
        type="category",
        positive_class="fraud",
        threshold={"recall": 0.9},
        loss={"class_weights": "balanced"},
    )
    truth, predicted, score = rows.binary == "fraud", served.prediction == "fraud", served.probability_fraud

    assert found["recall"] == pytest.approx(metrics.recall_score(truth, predicted))
    assert found["roc_auc"] == pytest.approx(metrics.roc_auc_score(truth, score))
    assert found["pr_auc"] == pytest.approx(metrics.average_precision_score(truth, score))
    assert found["brier"] == pytest.approx(metrics.brier_score_loss(truth, score))

    roc = series_of(report, "roc_curve")[0]
    exact = set(zip(*metrics.roc_curve(truth, score, drop_intermediate=False)[:2], strict=True))
    assert set(zip(roc["x"], roc["y"], strict=True)) <= exact

    observed, claimed = calibration_curve(truth, score, n_bins=10, strategy="quantile")
    curve = series_of(report, "calibration_curve")[0]
    assert curve["x"] == pytest.approx(claimed, abs=1e-6)
    assert curve["y"] == pytest.approx(observed)

    groups = report.tables["performance.groups_site"].set_index("site")
    site = rows.site == "b"
    assert groups.precision["b"] == pytest.approx(metrics.precision_score(truth[site], predicted[site]))
    assert groups.false_positive_rate["b"] == pytest.approx(predicted[site & ~truth].mean())


def test_several_classes_have_scikit_learns_confusion_matrix(client):
    found, report, rows, served = report_on(client, name="classes", type="category")

    matrix = series_of(report, "confusion_matrix")
    expected = metrics.confusion_matrix(rows.classes, served.prediction, labels=[row["name"] for row in matrix])
    assert [row["y"] for row in matrix] == expected.tolist()
    assert found["macro_f1"] == pytest.approx(metrics.f1_score(rows.classes, served.prediction, average="macro"))


def test_a_regression_is_scored_in_the_unit_of_its_target(client, tmp_path):
    found, report, rows, served = report_on(client, name="number", type="number")

    errors = (rows.number - served.prediction).abs()
    assert found["r2"] == pytest.approx(metrics.r2_score(rows.number, served.prediction), rel=1e-4)
    assert found["worst_mae_by_site"] == pytest.approx(errors.groupby(rows.site).mean().max(), rel=1e-4)
    assert "<h3>Residuals</h3><svg" in report.save_html(tmp_path / "report.html").read_text()
