"""The same rows get the same predictions in every form. EntranceTests.cs adds gRPC and grain calls."""

import io
import json
import uuid

import numpy as np
import pandas as pd
import pytest
from sklearn.compose import make_column_transformer
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.impute import SimpleImputer
from sklearn.linear_model import Ridge
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder

onnx = pytest.importorskip("onnx")

from test_converters import post, upload

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")

# Spellings that a normalization would merge are different categories here. "mean" looks like a totals row.
CITIES = ["Z\u00fcrich", "Zu\u0308rich", "São Paulo", "São\u00a0Paulo", "東京", "mean"]
WORDS = ["größe", "Καιρός", "İzmir", "хорошо", "a,b", '"so"', "cafe\u0301s"]


def draw(seed, size):
    random = np.random.default_rng(seed)
    frame = pd.DataFrame(
        {
            "city": random.choice(CITIES, size).astype(object),
            "size": random.integers(-400, 400, size) / 8,
            "at": pd.Timestamp("2026-01-01") + pd.to_timedelta(random.integers(0, 60 * 24 * 60, size), "min"),
            "note": [" ".join(random.choice(WORDS, random.integers(1, 4))) for _ in range(size)],
        }
    )
    is_missing = (random.random(frame.shape) < 0.15) | (random.random((size, 1)) < 0.1)
    is_missing[[0, -1]] = True
    return frame.mask(is_missing)


TRAINING = draw(0, 500)
PRICE = (
    TRAINING["size"].fillna(60)
    + 3 * TRAINING["at"].dt.hour.fillna(-9)
    + 20 * TRAINING["city"].map(CITIES.index, na_action="ignore").fillna(-1)
    + 40 * TRAINING["note"].str.contains(WORDS[-1], na=False)
)


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


def unique():
    # The prefix that `post` expects.
    return f"converted-{uuid.uuid4().hex[:8]}"


@pytest.fixture(scope="module")
def trained(client):
    name = unique()
    kinds = {"city": "category", "size": "number", "at": "date", "note": "text"}
    client.train(
        model=name,
        dataset=client.import_dataset(name, TRAINING.assign(price=PRICE)),
        input_features=[{"name": column, "type": kind} for column, kind in kinds.items()],
        output_features=[{"name": "price", "type": "number"}],
        model_type="trees",
        trees={"num_iterations": 40},
    )
    return name


def score_everywhere(client, silo, folder, name, rows):
    records = json.loads(rows.to_json(orient="records", date_format="iso"))

    def send(route, body, content_type):
        status, text = post(silo, f"{name}/{route}", body, {"Content-Type": content_type})
        assert status == 200, text
        return text

    def file(file_name, body):
        return pd.read_csv(io.StringIO(send(f"predict/file?name={file_name}", body, "text/csv")))["predicted_price"]

    def invoke(body, content_type):
        return json.loads(send("invocations", body.encode(), content_type))["predictions"]

    dataset = client.import_dataset(unique(), rows)
    job = {"model": name, "dataset": dataset.id, "prefix": "p_", "output": f"{dataset.name}-scored"}
    (folder / "job.json").write_text(json.dumps(job))
    silo.oml("job", "create", folder / "job.json", "--follow")
    return {
        "DataFrame": client.predict(name, rows)["prediction"],
        "dict of columns": client.predict(name, dict(rows))["prediction"],
        "list of rows": client.predict(name, rows.to_dict("records"))["prediction"],
        "CSV file": file("rows.csv", rows.to_csv(index=False).encode()),
        "Parquet file": file("rows.parquet", rows.to_parquet()),
        "JSON file": file("rows.json", json.dumps(records).encode()),
        "invocations": invoke(json.dumps({"dataframe_records": records}), "application/json"),
        "CSV invocations": invoke(rows.to_csv(index=False), "text/csv"),
        "batch job": client.export_dataset(job["output"])["p_price"],
    }


def assert_all_equal(results, expected):
    assert len(set(expected)) > len(expected) / 3
    for entrance, predictions in results.items():
        np.testing.assert_allclose(predictions, expected, rtol=0, atol=1e-3, err_msg=entrance)


@pytest.mark.parametrize("seed", [1, 2])
def test_a_trained_model_scores_random_rows_alike(client, silo, tmp_path, trained, seed):
    results = score_everywhere(client, silo, tmp_path, trained, draw(seed, 150 * seed))

    assert len(results["DataFrame"]) == 150 * seed
    assert_all_equal(results, results["dict of columns"])


def test_a_deployed_model_scores_random_rows_like_the_original(client, silo, tmp_path):
    name, rows = unique(), draw(3, 300).drop(columns="at")
    encoder = make_column_transformer(
        (OneHotEncoder(handle_unknown="ignore"), ["city"]), (SimpleImputer(), ["size"]), (TfidfVectorizer(), "note")
    )
    training = TRAINING[rows.columns].fillna({"note": ""})
    model = make_pipeline(encoder, Ridge()).fit(training, PRICE)
    client.deploy(model, name, training[1:4], target="price")

    assert_all_equal(score_everywhere(client, silo, tmp_path, name, rows), model.predict(rows.fillna({"note": ""})))


def test_arrays_of_dates_are_read_in_their_own_unit(client, trained):
    rows = draw(4, 20)
    expected = client.predict(trained, rows)["prediction"]
    forms = [rows["at"].to_numpy().astype(f"datetime64[{unit}]") for unit in ("m", "s", "ms", "us", "ns")]
    forms += [np.array(list(forms[-1]), object), rows["at"].dt.tz_localize("UTC").dt.tz_convert("Asia/Tokyo")]

    for at in [*forms, rows["at"] + pd.Timedelta(1, "ns")]:
        np.testing.assert_array_equal(client.predict(trained, dict(rows) | {"at": at})["prediction"], expected)


def test_nan_scores_cost_only_their_row_and_never_give_a_class(client, silo):
    name = unique()
    model = onnx.parser.parse_model("""
        <ir_version: 8, opset_import: ["" : 17]>
        shares (float[N, 2] X) => (float[N, 2] scores, int64[N] best) <int64[1] axes = {1}> {
            total = ReduceSum(X, axes)
            scores = Div(X, total)
            best = ArgMax <axis = 1, keepdims = 0> (scores)
        }""")
    files = {"model.onnx": model.SerializeToString()}
    assert upload(silo, name.removeprefix("converted-"), files, column=["a", "b"], label=["x", "y"])[0] == 201
    rows = pd.DataFrame({"a": [3, 0, 1], "b": [1, 0, 3]})

    assert client.predict(name, rows, errors="coerce")["prediction"].isna().tolist() == [False, True, False]
    with pytest.raises(orleansml.InvalidInputError, match="NaN for the row at index 1"):
        client.predict(name, dict(rows))

    def infer_label(data):
        inputs = [{"name": "X", "datatype": "FP32", "shape": [1, 2], "data": data}]
        return silo.http("POST", f"/v2/models/{name}/infer", {"inputs": inputs, "outputs": [{"name": "best"}]})

    assert infer_label([0, 0])[0] == 400
    assert [(output["name"], output["data"]) for output in infer_label([1, 3])[1]["outputs"]] == [("best", [1])]
