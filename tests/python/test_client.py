"""The Python client against a silo: DataFrames, training, predictions, features and errors."""

import datetime
import json
import os
import signal
import threading
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import Request, urlopen

import numpy as np
import pandas as pd
import pytest
from silos import ROOT
from waiting import eventually

import orleansml
from orleansml import _instances, _predictions

pytestmark = pytest.mark.filterwarnings("error::orleansml.OrleansMlWarning")


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.project_key("py", "operator"))


def unique(name):
    return f"py.{name}-{uuid.uuid4().hex[:6]}"


@pytest.fixture(scope="module")
def parcels():
    return pd.read_csv(ROOT / "examples/parcels.csv", parse_dates=["ordered"])


def train(client, frame, target, kind, **keys):
    name = unique(target)
    dataset = client.import_dataset(name, frame)
    keys = {"input_features": "all", "model_type": "trees", "trees": {"num_iterations": 20}} | keys
    return client.train(model=name, dataset=dataset, output_features=[{"name": target, "type": kind}], **keys)


@pytest.fixture(scope="module")
def run(client, parcels):
    return train(client, parcels, "late", "category")


def test_a_dataframe_comes_back_with_its_values(client):
    frame = pd.DataFrame(
        {
            "count": pd.array([2**60 + 1, None, -3], "Int64"),
            "flag": pd.array([True, None, False], "boolean"),
            "price": [0.1, np.nan, 1e300],
            "code": ["007", "NA", ""],
            "city": pd.Categorical(["Oslo", None, "=1+1"]),
            "size": pd.Categorical([3, 1, 3]),
            "seen": pd.to_datetime(["2025-03-31 14:05:30.000001", None, "1900-01-01 00:00:00.0"]).as_unit("us"),
        },
        index=pd.Index([30, 10, 20], name="id"),
    )
    name = unique("types")

    client.import_dataset(name, frame[:2])
    appended = client.append_dataset(name, frame[2:])

    expected = frame.reset_index().astype({"size": "int64"}).assign(city=["Oslo", None, "=1+1"])
    pd.testing.assert_frame_equal(client.export_dataset(name), expected)
    assert (appended.version, client.list_datasets().loc[name, "rows"]) == (2, 3)
    assert client.append_dataset(name, frame[:1].assign(price=None, code=np.nan)).columns.loc["price", "missing"] == 2


def test_every_lossy_conversion_is_reported(client):
    frame = pd.DataFrame(
        {
            "local": pd.to_datetime(["2025-07-01 12:00"]).tz_localize("Europe/Oslo"),
            "fine": pd.to_datetime(["2025-01-01 00:00:00.000000001"]),
            "took": [datetime.timedelta(minutes=1)],
            "ratio": [np.inf],
            "grade": pd.Categorical(["b"], ["b", "a"], ordered=True),
            7: [1],
        },
        index=["first"],
    )

    with pytest.warns(orleansml.DataWarning) as caught:
        stored = client.import_dataset(unique("lossy"), frame).to_pandas()

    said = "\n".join(str(warning.message) for warning in caught)
    assert all(text in said for text in ["Europe/Oslo", "nanoseconds", "seconds.", "infinite", "order", "'7'", "index"])
    assert {warning.filename for warning in caught} == {__file__}
    assert stored.loc[0, ["local", "took", "7"]].tolist() == [pd.Timestamp("2025-07-01 10:00"), 60, 1]


@pytest.mark.parametrize(
    ("frame", "message"),
    [
        (pd.DataFrame({"mixed": [1, "a"]}), "'mixed' holds values of type int, str"),
        (pd.DataFrame({"tags": [["a"], ["b"]]}), "'tags' holds values of type list"),
        (pd.DataFrame({"gaps": [[1, None], [1, 2]]}), "'gaps' holds values of type list"),
        (pd.DataFrame([[1, 2]], columns=[1, "1"]), "'1' is repeated"),
    ],
)
def test_a_column_that_cannot_be_stored_is_rejected_by_name(client, frame, message):
    with pytest.raises(orleansml.InvalidInputError, match=message):
        client.import_dataset(unique("bad"), frame)


def test_predictions_keep_the_index_and_reproduce_the_test_score(client, run, monkeypatch):
    rows = client.export_dataset(run.raw["spec"]["dataset"], "test")
    rows = rows.set_axis([f"r{i % 7}" for i in range(len(rows))]).assign(unused=[{"a": 1}] * len(rows))
    monkeypatch.setattr(_predictions, "CHUNK_ROWS", 20)

    predicted = client.predict(run, rows[rows.columns[::-1]])

    assert list(predicted.columns) == ["prediction", "probability_no", "probability_yes"]
    assert predicted.index.equals(rows.index)
    np.testing.assert_allclose(predicted["probability_no"] + predicted["probability_yes"], 1, rtol=1e-12)
    likelihood = np.where(rows["late"] == "yes", predicted["probability_yes"], predicted["probability_no"])
    assert -np.log(likelihood).mean() == pytest.approx(run.metrics.loc["log_loss", "test"], abs=1e-5)
    assert (predicted["prediction"] == rows["late"]).mean() == pytest.approx(run.metrics.loc["accuracy", "test"])

    evaluation = client.evaluate(run, rows.drop(columns="unused").reset_index(drop=True), slices={"by": "express"})
    assert evaluation.metrics.loc["roc_auc", run.model] == pytest.approx(run.metrics.loc["roc_auc", "test"])
    assert len(evaluation.slices) == 3


@pytest.mark.parametrize(("labels", "kind"), [([0, 1], "binary"), ([5, 20], "category"), (["01", "1"], "category")])
def test_labels_have_the_type_of_the_target_column(client, parcels, labels, kind):
    frame = parcels.assign(late=np.array(labels)[(parcels["late"] == "yes").astype(int)])

    predicted = client.predict(train(client, frame, "late", kind), frame)

    assert predicted["prediction"].dtype == frame["late"].dtype
    assert (predicted["prediction"] == frame["late"]).mean() > 0.8
    assert set(predicted.columns[1:]) == {f"probability_{label}" for label in labels}


def test_a_column_of_vectors_is_stored_and_scored(client):
    vectors = np.random.default_rng(0).random((200, 3), np.float32)
    frame = pd.DataFrame({"embedding": list(vectors), "shift": np.arange(200) % 2})
    frame["y"] = vectors[:, 0] * 5 + frame["shift"]
    name = unique("vectors")
    dataset = client.import_dataset(name, frame)

    run = client.train(
        model=name, dataset=dataset, input_features="all", output_features=[{"name": "y", "type": "number"}]
    )

    assert np.corrcoef(client.predict(run, frame)["prediction"], frame["y"])[0, 1] > 0.9


def test_predictions_follow_the_traffic_policy(client, silo, parcels, monkeypatch):
    name, keys = unique("split"), {"input_features": "all", "model_type": "trees"}
    keys |= {"dataset": client.import_dataset(name, parcels), "output_features": [{"name": "late", "type": "category"}]}
    for iterations in (20, 25):
        client.train(model=name, trees={"num_iterations": iterations}, **keys)
    silo.oml("model", "traffic", "set", name, "--split", "1=1", "--split", "2=1")
    rows = parcels[:30]
    expected = {model: client.predict(model, rows) for model in (f"{name}@1", f"{name}@2")}
    monkeypatch.setattr(_instances, "_MAX_ROWS", 10)

    served = {}
    for key in map(str, range(24)):
        predicted = client.predict(name, rows, request_key=key)
        served[key] = predicted.attrs["model"]
        pd.testing.assert_frame_equal(predicted, expected[served[key]])
        assert predicted.attrs["prediction_id"].startswith(served[key][-1])

    assert set(served.values()) == set(expected)
    for model, key in {model: key for key, model in served.items()}.items():
        with pytest.warns(orleansml.DataWarning, match="did not count .*weight_kg"):
            assert client.predict(name, rows.assign(weight_kg="2"), request_key=key).attrs == {"model": model}


def test_outcomes_are_joined_with_the_rows_of_a_dataframe_and_of_a_file(client, silo, run, parcels, tmp_path):
    name = run.model.partition("@")[0]
    with pytest.raises(orleansml.InvalidInputError, match="no prediction IDs.*watch.quality or traffic"):
        client.predict(name, parcels, ids=True)
    path = f"/api/v1/models/{name}"
    assert silo.http("PUT", f"{path}/serving", {"policy": {"traffic": {}, "watch": {"quality": {}}}})[0] == 200

    try:
        rows = parcels.astype({"weight_kg": str})
        rows.loc[3, "weight_kg"] = "heavy"
        with pytest.warns(orleansml.DataWarning, match="1 row"):
            frame = client.predict(name, rows, ids=True, errors="coerce")
        rows.to_csv(tmp_path / "rows.csv", index=False)
        silo.oml("predict", name, "--file", tmp_path / "rows.csv", "--output", tmp_path / "scored.csv")
        file = pd.read_csv(tmp_path / "scored.csv")

        # Each row's own prediction is reported as its label, so only a wrong join can lower the accuracy.
        for scored, labels in [(frame[::-1], frame["prediction"]), (file, "predicted_late")]:
            with pytest.warns(orleansml.DataWarning, match="1 row.* no prediction ID"):
                counts = client.report_outcomes(name, scored, label=labels, value=[1] * len(rows))
            assert (counts["joined"], counts["counted"], counts["skipped"]) == (len(rows) - 1, len(rows) - 1, 1)

        assert client.report_outcomes(name, file[:3], label="predicted_late")["repeated"] == 3
        arrays = client.predict(name, dict(parcels[:3].drop(columns="late")), ids=True)
        assert client.report_outcomes(name, arrays, label="prediction")["joined"] == 3
        assert frame["prediction"].nunique() == 2

        # An outcome counts once its prediction is stored, which happens in the background.
        def count_outcomes():
            return [each["total"]["outcomes"] for each in silo.http("GET", f"{path}/watch")[1]["quality"]]

        eventually(lambda: 2 * (len(rows) - 1) + 3 in count_outcomes())
        assert "Accuracy 1 (" in silo.oml("model", "monitoring", name).stdout
    finally:
        silo.http("PUT", f"{path}/serving", {"policy": {}})


def test_doubtful_rows_cause_warnings_and_unreadable_rows_errors(client, run, parcels):
    rows = parcels[:3].set_axis(["a", "b", "c"])

    with pytest.warns(orleansml.DataWarning, match="never saw 'Zed'"):
        client.predict(run, rows.assign(carrier="Zed"))

    unreadable = rows.assign(weight_kg=["1", "heavy", "2"])
    with pytest.raises(orleansml.InvalidInputError, match="Row b .*heavy"):
        client.predict(run, unreadable)
    with pytest.warns(orleansml.DataWarning, match="1 row"):
        assert client.predict(run, unreadable, errors="coerce")["prediction"].isna().tolist() == [False, True, False]


def test_a_key_that_may_only_predict_gets_the_same_probabilities(silo, client, run, parcels):
    predictor = orleansml.Client(silo.url, silo.project_key("py", "predictor"))

    assert predictor.predict(run.model, parcels).iloc[:, 2].equals(client.predict(run, parcels).iloc[:, 2])
    with pytest.raises(orleansml.PermissionDeniedError):
        predictor.import_dataset(unique("denied"), parcels)


def test_leakage_is_a_python_warning_and_blocks_a_promotion(client, parcels):
    with pytest.warns(orleansml.TrainingWarning, match="refund"):
        leaky = train(client, parcels.assign(refund=(parcels["late"] == "yes") * 9.5), "late", "category")
    name = client.get_model(leaky).name

    with pytest.warns(orleansml.DeploymentWarning, match="not promoted"):
        assert not client.promote(leaky, when="warnings == 0").promoted
    assert client.promote(leaky, condition="any").promoted

    client.set_alias(leaky, "staging")
    client.delete_alias(name, "champion")
    assert client.list_versions(name).loc[1, "aliases"] == ["staging"]


def test_a_training_set_has_only_values_that_were_available(client):
    history, view = unique("rates"), unique("view")
    days = pd.to_datetime(["2025-01-01", "2025-02-01"])
    client.import_dataset(history, pd.DataFrame({"shop": [7, 7], "day": days, "rate": [0.2, 0.9]}))
    client.save_feature_view(view, {"dataset": history, "keys": ["shop"], "time": "day"})
    orders = pd.DataFrame({"shop": 7, "at": pd.date_range("2024-12-15", periods=30, freq="3D"), "sold": range(30)})

    joined = client.training_set(unique("joined"), orders, view, time="at").to_pandas()

    expected = pd.merge_asof(orders, pd.DataFrame({"at": days, "rate": [0.2, 0.9]}), on="at")
    np.testing.assert_array_equal(joined.sort_values("sold")["rate"], expected["rate"])

    keys = pd.DataFrame({"shop": [8, 7]}, index=["x", "y"])
    pd.testing.assert_frame_equal(
        client.read_features(view, keys, at="2025-01-15"), pd.DataFrame({"rate": [np.nan, 0.2]}, index=keys.index)
    )


def test_ctrl_c_cancels_a_search_and_a_timeout_does_not(client, run, capsys):
    search = client.auto(run.raw["spec"]["dataset"], "late", model=unique("auto"), budget="1h", wait=False)
    with pytest.raises(TimeoutError):
        search.wait(timeout=0, progress=True)
    assert not search.refresh().raw["cancelRequested"]
    assert search.id in capsys.readouterr().err

    previous = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        with pytest.raises(KeyboardInterrupt):
            threading.Timer(0.3, os.kill, [os.getpid(), signal.SIGINT]).start()
            search.wait()
    finally:
        signal.signal(signal.SIGINT, previous)

    with pytest.raises(orleansml.TaskFailedError, match="cancelled"):
        client.get_task(search.id).wait(timeout=300)


def test_runs_are_compared_by_their_metrics_and_differing_parameters(silo, client):
    experiment, api = unique("compared"), "/api/2.0/mlflow"
    _, created = silo.http("POST", f"{api}/experiments/create", {"name": experiment})
    for depth, rmse in [("2", 3.5), ("4", 1.5), ("8", "Infinity")]:
        _, started = silo.http("POST", f"{api}/runs/create", created)
        batch = {
            "run_id": started["run"]["info"]["run_id"],
            "params": [{"key": "depth", "value": depth}, {"key": "seed", "value": "1"}],
            "metrics": [{"key": "rmse", "value": rmse, "timestamp": 1}],
        }
        assert silo.http("POST", f"{api}/runs/log-batch", batch)[0] == 200

    runs = client.compare_runs(experiment, order_by="metrics.rmse ASC")

    assert runs.iloc[:, 4:].to_dict("list") == {"metrics.rmse": [1.5, 3.5, np.inf], "params.depth": ["4", "2", "8"]}
    assert client.compare_runs(experiment, filter="metrics.rmse < 2", all_params=True)["params.seed"].tolist() == ["1"]


def test_errors_have_a_type_and_the_message_of_the_server(silo, client):
    with pytest.raises(orleansml.NotFoundError, match="py.absent"):
        client.get_model("py.absent")
    with pytest.raises(orleansml.InvalidInputError, match="model_tipe"):
        client.train(model="py.m", dataset="py.d", model_tipe="trees")
    with pytest.raises(orleansml.AuthenticationError, match="OML_API_KEY"):
        orleansml.Client(silo.url, "wrong").list_models()


def test_html_shows_names_as_text(client):
    dataset = client.import_dataset(unique("html"), pd.DataFrame({"<script>x</script>": range(30)}))

    assert "&lt;script&gt;" in dataset._repr_html_()
    assert "<script>" not in dataset._repr_html_()


@pytest.fixture
def proxy(silo):
    """Starts a server that forwards each GET to the silo and handles each POST with a function; returns its address."""
    servers = []

    def forward(request):
        with urlopen(Request(silo.url + request.path, headers=dict(request.headers))) as response:
            request.send_response(response.status)
            request.end_headers()
            request.wfile.write(response.read())

    def start(handle):
        handler = type("Handler", (BaseHTTPRequestHandler,), {"do_GET": forward, "do_POST": handle})
        servers.append(ThreadingHTTPServer(("127.0.0.1", 0), handler))
        threading.Thread(target=servers[-1].serve_forever, daemon=True).start()
        return f"http://127.0.0.1:{servers[-1].server_port}"

    yield start
    for server in servers:
        server.shutdown()
        server.server_close()


def test_an_append_whose_response_is_lost_happens_once(silo, client, proxy):
    responses = []

    def forward_and_lose_first_response(request):
        body = request.rfile.read(int(request.headers["Content-Length"]))
        with urlopen(Request(silo.url + request.path, body, dict(request.headers))) as response:
            responses.append(response.read())
        if len(responses) > 1:
            request.send_response(201)
            request.end_headers()
            request.wfile.write(responses[-1])

    name, frame = unique("once"), pd.DataFrame({"x": range(50)})
    client.import_dataset(name, frame)

    orleansml.Client(proxy(forward_and_lose_first_response), silo.key).append_dataset(name, frame + 50)

    assert [json.loads(response)["id"] for response in responses] == [f"{name}@2"] * 2
    assert client.get_dataset(name).rows == 100


def test_a_gateway_with_a_long_retry_after_is_skipped(silo, client, proxy):
    def reject(request):
        request.rfile.read(int(request.headers["Content-Length"]))
        request.send_response(503)
        request.send_header("Retry-After", "120")
        request.end_headers()

    both = orleansml.Client(f"{proxy(reject)},{silo.url}", silo.key)

    assert both.import_dataset(unique("failover"), pd.DataFrame({"x": range(50)})).rows == 50


def test_a_redirect_is_not_followed_with_the_key(silo, proxy):
    def redirect(request):
        request.rfile.read(int(request.headers["Content-Length"]))
        request.send_response(302)
        request.send_header("Location", f"{silo.url}/api/v1/status")
        request.end_headers()

    with pytest.raises(orleansml.OrleansMlError, match="302"):
        orleansml.Client(proxy(redirect), silo.key).submit("features", {})


def test_the_history_scores_a_version_on_the_rows_that_were_appended_after_it(client):
    name = unique("history")
    a = np.random.default_rng(0).normal(size=400)
    rows = pd.DataFrame({"a": a, "y": 2 * a + np.random.default_rng(1).normal(size=400)})
    client.import_dataset(name, rows[:300])
    client.train(model=name, dataset=name, input_features="all", output_features=[{"name": "y", "type": "number"}])
    client.append_dataset(name, rows[300:])

    history = client.get_history(name)

    assert history.attrs["metric"] == "rmse"
    assert history.loc[1, "rows"] == 100
    assert history.loc[1, "score"] == pytest.approx(1, abs=0.3)


def test_few_rows_get_the_predictions_and_warnings_of_a_table(client, parcels, run, monkeypatch):
    model = run.model
    rows = parcels.dropna()[:20].assign(carrier=lambda frame: ["unheard of", *frame.carrier[1:]])
    routes, call = [], client._transport.call

    def record(method, path, *rest, **options):
        routes.append(path.rpartition("/")[2])
        return call(method, path, *rest, **options)

    def predict():
        with pytest.warns(orleansml.DataWarning) as warnings:
            return client.predict(model, rows), [str(each.message) for each in warnings]

    monkeypatch.setattr(client._transport, "call", record)
    few, few_warnings = predict()
    assert "file" not in routes
    monkeypatch.setattr(_predictions, "_FEW_ROWS", 0)
    table, table_warnings = predict()

    assert "file" in routes
    pd.testing.assert_frame_equal(few, table)
    assert (few.attrs, few_warnings) == (table.attrs, table_warnings)


def test_a_model_that_replaces_a_deleted_one_is_described_again(silo):
    client, name = orleansml.Client(silo.url, silo.key), unique("again").removeprefix("py.")
    sizes = pd.DataFrame({"size": np.arange(60.0)})
    for labels in ([1, 2], ["1", "2"]):
        client.import_dataset(name, sizes.assign(kind=np.repeat(labels, 30)))
        with pytest.warns(orleansml.TrainingWarning, match="leakage"):
            client.train(
                model=name, dataset=name, input_features="all", output_features=[{"name": "kind", "type": "category"}]
            )

        assert client.predict(name, sizes[:1]).prediction.tolist() == labels[:1]
        for kind in ("model", "dataset"):
            client.delete(kind, name, purge=True)
