"""Converters' default ONNX files are imported and score a CSV file like the original models."""

import csv
import io
import json
import re
import urllib.error
import urllib.parse
import urllib.request

import pytest

for package in ("skl2onnx", "onnxmltools", "lightgbm", "xgboost", "catboost", "torch"):
    pytest.importorskip(package)

import converter_cases as cases
import numpy as np
from converter_cases import NAMES, NUMBER, TABLE, THREE, TWO, X_MISSING, X, classifier, regressor
from skl2onnx import to_onnx
from sklearn import compose, ensemble, impute, linear_model, neural_network, preprocessing, svm
from sklearn.pipeline import make_pipeline

TWO_TARGETS = np.c_[NUMBER, X[:, 3]]


def without_zipmap(model):
    return to_onnx(model, X[:1], options={"zipmap": False})


def strict_categories():
    table = TABLE[["city", "visits"]].assign(size=NAMES, visits=TABLE["visits"] * 100 + 7)
    encoder = compose.make_column_transformer((preprocessing.OneHotEncoder(), list(table)))
    return classifier(make_pipeline(encoder, linear_model.LogisticRegression()), table, TWO)


MORE = {
    "lightgbm_names": lambda: classifier(cases.lightgbm_model("Classifier"), X, NAMES, cases.from_lightgbm),
    "xgboost_three": lambda: classifier(cases.xgboost_model("Classifier"), X_MISSING, THREE, cases.from_xgboost),
    "catboost_missing": lambda: classifier(cases.catboost_model("Classifier"), X_MISSING, TWO, cases.from_catboost),
    "svc_margins": lambda: classifier(svm.SVC(), X, NAMES),
    "mlp_without_zipmap": lambda: classifier(
        neural_network.MLPClassifier(8, solver="lbfgs"), X, THREE - 1, without_zipmap
    ),
    "forest_two_targets": lambda: regressor(ensemble.RandomForestRegressor(3), X, TWO_TARGETS),
    "strict_categories": strict_categories,
}
SERVED = {name: make for name, make in {**cases.CASES, **MORE}.items() if name not in cases.DOUBLE_IMPUTER}


def post(silo, path, body, headers):
    request = urllib.request.Request(
        f"{silo.url}/api/v1/models/{path}", body, {"Authorization": f"Bearer {silo.key}", **headers}
    )
    try:
        with urllib.request.urlopen(request, timeout=300) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()


def upload(silo, name, files, **query):
    """Imports over HTTP, which costs a fraction of starting oml."""
    boundary = "a-boundary-that-no-model-contains"
    head = '--{}\r\nContent-Disposition: form-data; name="file"; filename="{}"\r\n\r\n'
    body = b"".join(head.format(boundary, file).encode() + content + b"\r\n" for file, content in files.items())
    path = f"converted-{name}/import?{urllib.parse.urlencode(query, doseq=True)}"
    headers = {"Content-Type": f"multipart/form-data; boundary={boundary}"}
    status, text = post(silo, path, body + f"--{boundary}--\r\n".encode(), headers)
    return status, json.loads(text)


def score(silo, name, rows, accept="application/x-ndjson"):
    path = f"converted-{name}/versions/latest/predict/file?name=rows.csv"
    status, text = post(silo, path, rows.to_csv(index=False).encode(), {"Accept": accept})
    assert status == 200, text
    if accept == "text/csv":
        return list(csv.DictReader(io.StringIO(text)))
    return [json.loads(line) for line in text.splitlines()]


def assert_like_original(lines, case):
    predictions = [line["prediction"] for line in lines]
    outputs = [list(prediction["outputs"].values()) for prediction in predictions]
    if case.labels is not None:
        # A clustering has no class labels, only the cluster's number.
        assert [p.get("label", str(o[0])) for p, o in zip(predictions, outputs, strict=True)] == case.labels
    if case.numbers is None:
        assert all("probability" not in prediction for prediction in predictions)
    else:
        np.testing.assert_allclose([np.ravel(o[-1]) for o in outputs], case.numbers, rtol=0, atol=1e-5)


@pytest.mark.parametrize("name", SERVED)
def test_a_converted_model_scores_its_file_like_the_original(silo, name):
    case = SERVED[name]()

    status, version = upload(silo, name, case.onnx)

    assert status == 201, version
    assert not version["unbatched"]
    assert_like_original(score(silo, name, case.rows), case)
    if hasattr(case.model, "predict_proba"):
        label = version["signature"]["labelOutput"]
        rows = score(silo, name, case.rows, "text/csv")
        assert [row[f"predicted_{label}"] for row in rows] == case.labels
        probabilities = [float(row[f"predicted_{label}_probability"]) for row in rows]
        np.testing.assert_allclose(probabilities, case.numbers.max(axis=1), rtol=0, atol=1e-5)


@pytest.mark.parametrize("name", ["lightgbm_classifier", "sk_columns_float32", "sk_text", "torch_default"])
def test_named_columns_are_found_in_any_order_among_others(silo, name):
    case = SERVED[name]()

    status, version = upload(silo, f"named-{name}", case.onnx, column=list(case.rows))

    assert status == 201, version
    assert_like_original(score(silo, f"named-{name}", case.rows.iloc[:, ::-1].assign(id=range(cases.ROWS))), case)


@pytest.mark.parametrize("name", cases.DOUBLE_IMPUTER)
def test_a_double_imputer_is_rejected_with_a_line_of_python_that_works(silo, name):
    case = cases.CASES[name]()

    status, error = upload(silo, name, case.onnx)

    assert status == 400
    names = {"to_onnx": to_onnx, "model": case.model, "X": case.sample}
    exec(re.search(r"onx = .*", error["error"])[0], names)  # noqa: S102 - running the advice is the test
    assert upload(silo, name, {"model.onnx": names["onx"].SerializeToString()})[0] == 201
    assert_like_original(score(silo, name, case.rows), case)


def test_a_value_may_be_missing_only_in_the_columns_that_the_model_imputes(silo):
    imputer = compose.make_column_transformer((impute.SimpleImputer(), [1]), remainder="passthrough")
    case = classifier(make_pipeline(imputer, linear_model.LogisticRegression()), X_MISSING, TWO)
    assert upload(silo, "imputes-b", case.onnx)[0] == 201

    assert_like_original(score(silo, "imputes-b", case.rows), case)
    assert {line["error"] for line in score(silo, "imputes-b", case.rows.assign(c=np.nan))} == {"'c' has no value"}


def test_a_regression_whose_targets_were_flattened_into_rows_is_rejected(silo):
    model = neural_network.MLPRegressor(hidden_layer_sizes=4, solver="lbfgs")

    status, error = upload(silo, "flattened", regressor(model, X, TWO_TARGETS).onnx)

    assert status == 400
    assert "FloatTensorType([None, 2])" in error["error"]
