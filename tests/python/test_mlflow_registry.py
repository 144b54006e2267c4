"""MLflow's unchanged client against the cluster: artifacts, logged models, the registry and invocations."""

import contextlib
import http.client
import json
import re
import sqlite3
import urllib.parse
from pathlib import Path
from types import SimpleNamespace

import pytest

mlflow = pytest.importorskip("mlflow")
skl2onnx = pytest.importorskip("skl2onnx")
np = pytest.importorskip("numpy")
pd = pytest.importorskip("pandas")
LogisticRegression = pytest.importorskip("sklearn.linear_model").LogisticRegression
MlflowException = mlflow.MlflowException

pytestmark = pytest.mark.filterwarnings("ignore::FutureWarning")
ARTIFACTS = "/api/2.0/mlflow-artifacts/artifacts/"


@pytest.fixture
def client(silo_environment, url, request):
    mlflow.set_tracking_uri(url)
    mlflow.set_experiment(request.node.name)
    return mlflow.MlflowClient()


@pytest.fixture(scope="module")
def fitted():
    random = np.random.default_rng(1)
    rows = pd.DataFrame(random.normal(size=(300, 3)).astype("float32"), columns=["age", "monthly fee", "calls"])
    model = LogisticRegression().fit(rows, (rows["age"] > rows["monthly fee"]).astype(int))
    graph = skl2onnx.to_onnx(model, rows.to_numpy()[:1])
    return SimpleNamespace(rows=rows.head(20), model=model, graph=graph, labels=model.predict(rows.head(20)).tolist())


@pytest.fixture(scope="module")
def console(silo):
    """Returns a function that reads a page as a signed-in administrator."""
    with pytest.importorskip("requests").Session() as browser:
        form = browser.get(silo.url + "/console/sign-in").text
        fields = dict(re.findall(r'type="hidden" name="([^"]+)" value="([^"]*)"', form))
        browser.post(silo.url + "/console/sign-in", {**fields, "key": silo.key}).raise_for_status()

        def read(path):
            page = browser.get(f"{silo.url}/console/{path}", allow_redirects=False)
            assert page.status_code == 200, path
            return page.text

        yield read


def log_onnx(fitted, name):
    signature = mlflow.models.infer_signature(fitted.rows)
    return mlflow.onnx.log_model(
        fitted.graph, name="onnx", signature=signature, pip_requirements=[], registered_model_name=name
    )


def log_sklearn(fitted, name=None, **options):
    return mlflow.sklearn.log_model(fitted.model, name="sk", pip_requirements=[], registered_model_name=name, **options)


def send(silo, method, target, body=None, key=None, content_type="application/json"):
    """Sends the target as it is, which URL libraries would normalize."""
    connection = http.client.HTTPConnection(urllib.parse.urlsplit(silo.url).netloc, timeout=300)
    connection.request(
        method, target, body, {"Authorization": f"Bearer {key or silo.key}", "Content-Type": content_type}
    )
    response = connection.getresponse()
    answer = SimpleNamespace(status=response.status, headers=response.headers, text=response.read().decode())
    connection.close()
    return answer


def invoke(silo, model, fitted):
    return silo.http("POST", f"/api/v1/models/{model}/invocations", {"dataframe_split": fitted.rows.to_dict("split")})


def root_of(run):
    return ARTIFACTS + run.info.artifact_uri.removeprefix("mlflow-artifacts:/")


def test_artifacts_of_any_name_are_listed_downloaded_and_deleted(client, silo):
    files = {"größe+1.txt": "a", "loss%step%3.png": "b", "d/empty": "", "d/e/what? 😀.html": "<script>", "d0": "c"}
    with mlflow.start_run() as run:
        mlflow.log_text("replaced", "d0")
        for name, text in files.items():
            mlflow.log_text(text, name)
    run_id = run.info.run_id

    folder = Path(client.download_artifacts(run_id, "", "."))
    assert {str(path.relative_to(folder)): path.read_text() for path in folder.rglob("*") if path.is_file()} == files
    listed = [(each.path, each.is_dir, each.file_size) for each in client.list_artifacts(run_id, "d")]
    assert listed == [("d/e", True, None), ("d/empty", False, 0)]
    page = send(silo, "GET", root_of(run) + urllib.parse.quote("/d/e/what? 😀.html"))
    assert page.headers["Content-Type"] == "application/octet-stream"
    assert page.headers["Content-Disposition"].startswith("attachment")

    assert send(silo, "PUT", root_of(run) + "/d0/below-a-file", "x").status == 400
    assert send(silo, "DELETE", root_of(run) + "/d").status == 200
    assert [each.path for each in client.list_artifacts(run_id)] == ["d0", "größe+1.txt", "loss%step%3.png"]
    assert send(silo, "GET", root_of(run) + "/d/empty").status == 404


def test_artifact_paths_cannot_leave_their_run_or_project(client, silo, project_key):
    with mlflow.start_run() as other:
        mlflow.log_text("secret", "file")
    with mlflow.start_run() as run:
        pass
    to_other = f"{other.info.run_id}/artifacts/file"

    for up in ["../../", "%2e%2e/%2e%2e/", "..%2f..%2f", "%252e%252e/%252e%252e/", "..%5c..%5c"]:
        for method in ["PUT", "GET", "DELETE"]:
            assert send(silo, method, f"{root_of(run)}/{up}{to_other}").status == 400, (method, up)
    outsider = project_key("outsider")
    for method in ["PUT", "GET", "DELETE"]:
        assert send(silo, method, root_of(other) + "/file", key=outsider).status == 404
    assert send(silo, "PUT", ARTIFACTS + "anywhere/file", "x").status == 404

    assert mlflow.artifacts.load_text(other.info.artifact_uri + "/file") == "secret"
    assert client.list_artifacts(run.info.run_id) == []


def test_artifacts_count_towards_the_projects_quota(silo, project_key):
    assert silo.http("POST", "/api/v1/projects", {"name": "tight", "quotas": {"storedBytes": 1000}})[0] < 300
    key = project_key("tight")
    info = silo.http("POST", "/api/2.0/mlflow/runs/create", {"experiment_id": "0"}, key)[1]["run"]["info"]
    root = ARTIFACTS + info["artifact_uri"].removeprefix("mlflow-artifacts:/")

    assert send(silo, "PUT", root + "/a", "a" * 600, key).status == 200
    rejected = send(silo, "PUT", root + "/b", "b" * 600, key)
    assert rejected.status == 409
    assert "stores 600 bytes" in rejected.text
    assert send(silo, "DELETE", root + "/a", key=key).status == 200
    assert send(silo, "PUT", root + "/b", "b" * 600, key).status == 200
    assert [send(silo, "PUT", f"{root}/{n}", f"{n}" * 100, key).status for n in range(5)] == [200] * 4 + [409]


def test_logged_models_load_back_and_are_searched_by_their_metrics(client, fitted):
    ids = []
    for depth, auc in [(1, 0.7), (2, 0.9), (3, 0.8)]:
        with mlflow.start_run() as run:
            ids.append(log_sklearn(fitted, params={"depth": depth}, tags={"team": "a"}).model_id)
            mlflow.log_metric("auc", auc, model_id=ids[-1])

    def search(condition, **options):
        return [m.model_id for m in mlflow.search_logged_models(None, condition, output_format="list", **options)]

    assert search("metrics.auc > 0.75", order_by=[{"field_name": "metrics.auc", "ascending": False}]) == ids[1:]
    assert search("params.depth = '1' AND tags.team = 'a'") == ids[:1]
    by_param = mlflow.search_logged_models(None, "params.depth = '2'", output_format="list")
    assert [metric.value for metric in by_param[0].metrics] == [0.9]
    logged = client.get_logged_model(ids[2])
    assert (logged.status, logged.source_run_id, logged.metrics[0].value) == ("READY", run.info.run_id, 0.8)
    with pytest.raises(MlflowException, match="Changing param values"):
        client.log_model_params(ids[2], {"depth": "4"})
    for uri in [f"models:/{ids[2]}", f"runs:/{run.info.run_id}/sk"]:
        assert mlflow.pyfunc.load_model(uri).predict(fitted.rows).tolist() == fitted.labels


def test_an_onnx_flavor_is_served_and_other_flavors_say_how_to_serve_them(client, silo, oml, fitted):
    with mlflow.start_run():
        log_sklearn(fitted, "Churn Model")
        status, error = invoke(silo, "churn-model", fitted)
        assert (status, "orleansml.deploy" in error["error"]) == (404, True)
        served = log_onnx(fitted, "Churn Model")
        log_sklearn(fitted, "Churn Model")
    client.delete_logged_model(served.model_id)

    assert invoke(silo, "churn-model", fitted) == (200, {"predictions": fitted.labels})
    assert "'sklearn'" in invoke(silo, "churn-model/versions/3", fitted)[1]["error"]
    assert client.get_model_version("Churn Model", "2").status_message == "Served as churn-model@2."
    assert "'churn-model'" in oml("model", "show", "Churn Model", check=False).stderr

    client.set_registered_model_alias("Churn Model", "Champion", "2")
    assert silo.http("GET", "/api/v1/models/churn-model")[1]["aliases"] == {"champion": 2}
    assert client.get_registered_model("Churn Model").aliases == {"Champion": "2"}
    with pytest.raises(MlflowException, match="This change would break requests"):
        client.set_registered_model_alias("Churn Model", "champion", "3")
    assert mlflow.onnx.load_model("models:/Churn Model@champion").graph.node == fitted.graph.graph.node
    assert mlflow.sklearn.load_model("models:/Churn Model/latest").coef_.tolist() == fitted.model.coef_.tolist()

    client.copy_model_version("models:/Churn Model@champion", "churn model")
    assert invoke(silo, "churn-model-2/versions/1", fitted)[1] == {"predictions": fitted.labels}


def test_invocations_take_every_request_form_of_mlflows_server(client, silo, fitted):
    log_onnx(fitted, "forms")
    rows = fitted.rows[["calls", "monthly fee", "age"]]
    path = "/api/v1/models/forms/invocations"

    for body in [
        {"dataframe_split": rows.to_dict("split")},
        {"dataframe_split": {"data": fitted.rows.to_numpy().tolist()}},
        {"dataframe_records": rows.to_dict("records")},
        {"instances": rows.to_dict("records")},
        {"inputs": rows.to_dict("list")},
        {"inputs": fitted.rows.to_numpy().tolist(), "params": {}},
    ]:
        assert silo.http("POST", path, body) == (200, {"predictions": fitted.labels}), body
    answer = send(silo, "POST", path, rows.to_csv(index=False, quoting=1), content_type="text/csv")
    assert json.loads(answer.text) == {"predictions": fitted.labels}

    wider, notes = rows.assign(customer="c1"), ["ignored columns that the model does not have: customer"]
    for body in [{"dataframe_split": wider.to_dict("split")}, {"dataframe_records": wider.to_dict("records")}]:
        assert silo.http("POST", path, body) == (200, {"predictions": fitted.labels, "notes": notes})
    status, error = silo.http("POST", path, {"inputs": rows.rename(columns={"age": "aeg"}).to_dict("list")})
    assert (status, "aeg" in error["error"]) == (400, True)

    for body in [{}, {"inputs": [], "instances": []}, {"inputs": {"age": [1], "calls": []}}, {"dataframe_split": []}]:
        assert silo.http("POST", path, body)[0] == 400, body


def test_onnx_weights_in_a_separate_file_are_served_and_a_broken_file_registers_nothing(client, silo):
    onnx = pytest.importorskip("onnx")
    weights = np.arange(1000, dtype="float32").reshape(1000, 1)
    graph = onnx.parser.parse_model(
        '<ir_version: 8, opset_import: ["" : 17]> g (float[N, 1000] x) => (float[N, 1] y) { y = MatMul(x, w) }'
    )
    graph.graph.initializer.append(onnx.numpy_helper.from_array(weights, "w"))
    logged = mlflow.onnx.log_model(graph, name="big", pip_requirements=[], registered_model_name="weights")

    assert any(each.path.endswith(".data") for each in client.list_logged_model_artifacts(logged.model_id))
    status, answer = silo.http("POST", "/api/v1/models/weights/invocations", {"inputs": [[1] * 1000]})
    assert (status, np.ravel(answer["predictions"]).tolist()) == (200, [499500])

    Path("model.onnx").write_text("not a model")
    client.log_model_artifact(logged.model_id, "model.onnx")
    with pytest.raises(MlflowException, match="INVALID_PARAMETER_VALUE"):
        mlflow.register_model(logged.model_uri, "weights")
    assert [each.version for each in client.search_model_versions("name = 'weights'")] == ["1"]
    assert mlflow.onnx.load_model("models:/weights/1").graph.name == "g"


def test_approval_applies_to_the_champion_and_to_the_stage_production(client, silo, fitted, project_key, monkeypatch):
    operator, trainer = project_key("bank", "operator"), project_key("bank")
    monkeypatch.setenv("MLFLOW_TRACKING_TOKEN", operator)
    mlflow.set_experiment("risk")
    logged = log_onnx(fitted, "Risk")
    assert silo.http("PUT", "/api/v1/models/bank.risk/review", {"isRequired": True})[0] == 200
    mlflow.register_model(logged.model_uri, "Risk")

    for change in [
        lambda: client.set_registered_model_alias("Risk", "champion", "2"),
        lambda: client.transition_model_version_stage("Risk", "2", "Production"),
        lambda: client.delete_registered_model_alias("Risk", "champion"),
        lambda: client.delete_model_version("Risk", "1"),
        lambda: client.delete_registered_model("Risk"),
        lambda: client.rename_registered_model("Risk", "Old"),
    ]:
        with pytest.raises(MlflowException, match="approv"):
            change()
    assert silo.http("POST", "/api/v1/models/bank.risk/versions/2/propose", {}, trainer)[0] == 200
    assert silo.http("POST", "/api/v1/models/bank.risk/versions/2/approve", {}, operator)[0] == 200
    assert client.transition_model_version_stage("Risk", "2", "production").aliases == ["champion"]

    monkeypatch.setenv("MLFLOW_TRACKING_TOKEN", trainer)
    with pytest.raises(MlflowException, match="PERMISSION_DENIED"):
        mlflow.register_model(logged.model_uri, "Risk")
    monkeypatch.setenv("MLFLOW_TRACKING_TOKEN", project_key("other-bank"))
    assert client.search_registered_models() == client.search_model_versions() == []
    with pytest.raises(MlflowException, match="PERMISSION_DENIED"):
        client.get_registered_model("bank.Risk")
    client.create_registered_model("Risk")
    with pytest.raises(MlflowException, match="not found"):
        client.create_model_version("Risk", "models:/bank.Risk/1")


def test_renaming_keeps_callers_working_and_deleting_stops_serving(client, silo, fitted):
    logged = log_onnx(fitted, "before")
    mlflow.register_model(logged.model_uri, "before", tags={"round": "2"})
    client.rename_registered_model("before", "after")

    assert "'before'" in invoke(silo, "after", fitted)[1]["error"]
    assert [(v.name, v.version) for v in client.search_model_versions("name = 'after' AND tag.round = '2'")] == [
        ("after", "2")
    ]
    client.delete_model_version("after", "2")
    assert "was deleted" in invoke(silo, "before/versions/2", fitted)[1]["error"]
    assert invoke(silo, "before", fitted)[0] == 200
    assert mlflow.register_model(logged.model_uri, "after").version == "3"

    client.delete_registered_model("after")
    assert invoke(silo, "before", fitted)[0] == 404
    assert silo.http("GET", "/api/v1/models/before/versions")[0] == 404
    assert mlflow.register_model(logged.model_uri, "before").status_message == "Served as before-2@1."


def test_a_model_trained_in_the_cluster_loads_in_mlflow_and_predicts_the_same(client, silo, oml):
    random = np.random.default_rng(2)
    rows = pd.DataFrame(
        {
            "monthly fee": np.where(random.random(300) < 0.1, np.nan, random.normal(size=300)),
            "plan": random.choice(["basic", "plus", None], 300),
            "since": pd.Timestamp("2024-01-01") + pd.to_timedelta(random.integers(0, 700, 300), "D"),
            "calls": random.integers(0, 50, 300),
        }
    )
    rows.assign(left=np.where((rows["calls"] > 25) ^ (rows["plan"] == "plus"), "gone", "stays")).to_csv(
        "a.csv", index=False
    )
    config = {"model": "native", "dataset": "native", "model_type": "trees", "input_features": "all"}
    Path("train.yaml").write_text(json.dumps({**config, "output_features": [{"name": "left", "type": "category"}]}))
    oml("dataset", "import", "native", "a.csv")
    oml("train", "train.yaml", "--follow")

    client.set_registered_model_alias("native", "champion", "1")
    client.set_model_version_tag("native", "1", "checked", "yes")
    version = client.search_registered_models("name = 'native'")[0].latest_versions[0]
    assert (version.version, version.aliases, version.tags) == ("1", ["champion"], {"checked": "yes"})
    assert len(mlflow.onnx.load_model("models:/native@champion").graph.input) == 4

    answer = send(silo, "POST", "/api/v1/models/native/invocations", rows.to_csv(index=False), content_type="text/csv")
    served = json.loads(answer.text)["predictions"]
    assert set(served) == {"gone", "stays"}
    assert mlflow.pyfunc.load_model("models:/native@champion").predict(rows).tolist() == served


def test_a_default_flavor_is_aliased_loaded_shown_in_the_console_and_deleted(client, console, fitted):
    logged = log_sklearn(fitted, "everyday")
    mlflow.register_model(logged.model_uri, "everyday")
    client.set_registered_model_alias("everyday", "champion", "1")

    assert mlflow.pyfunc.load_model("models:/everyday@champion").predict(fitted.rows).tolist() == fitted.labels
    assert "not served" in console("models")
    assert "everyday@2</a>" in console("models/everyday")
    assert "sklearn" in console("models/everyday/versions/1")
    client.delete_registered_model_alias("everyday", "champion")
    client.delete_model_version("everyday", "1")
    client.delete_registered_model("everyday")


def test_a_stored_version_cannot_take_over_requests_without_a_version(client, silo, console, fitted):
    log_onnx(fitted, "mixed")
    log_sklearn(fitted, "mixed")
    stored = "/api/v1/models/mixed/versions/2"

    with pytest.raises(MlflowException, match="do not specify a version. Version 1 currently serves"):
        client.set_registered_model_alias("mixed", "champion", "2")
    client.set_registered_model_alias("mixed", "challenger", "2")
    assert silo.http("POST", stored + "/propose", {})[0] == 200
    status, error = silo.http("POST", stored + "/approve", {})
    assert (status, "--keep-alias" in error["error"]) == (409, True)
    assert silo.http("POST", stored + "/approve", {"keepsAlias": True})[0] == 200
    assert invoke(silo, "mixed", fitted)[0] == 200
    assert "mixed@2</a>" in console("models/mixed")


def test_the_champion_is_not_deleted_and_a_deleted_model_is_restored_with_its_metadata(client, silo, oml, fitted):
    log_onnx(fitted, "Heir")
    client.set_model_version_tag("Heir", "1", "checked", "yes")
    client.set_registered_model_alias("Heir", "champion", "1")

    for delete in lambda: client.delete_model_version("Heir", "1"), lambda: client.delete_registered_model("Heir"):
        with pytest.raises(MlflowException, match="alias 'champion'"):
            delete()
    client.delete_registered_model_alias("Heir", "champion")
    client.delete_registered_model("Heir")
    assert client.search_registered_models("name = 'Heir'") == []

    oml("trash", "restore", "model", "heir")
    assert client.get_model_version("Heir", "1").tags == {"checked": "yes"}
    assert invoke(silo, "heir", fitted) == (200, {"predictions": fitted.labels})


def test_a_version_in_use_cannot_be_deleted(client, silo, oml, fitted):
    logged = log_onnx(fitted, "used")
    for _ in range(4):
        mlflow.register_model(logged.model_uri, "used")
    client.set_registered_model_alias("used", "nightly", "3")
    fitted.rows.to_csv("used.csv", index=False)
    oml("dataset", "import", "used", "used.csv")

    def save(command, name, document):
        Path("document.yaml").write_text(json.dumps(document))
        oml(*command.split(), name, "document.yaml")

    def pipeline(model):
        return {"steps": [{"name": "a", "model": model}], "outputs": {"label": "a.output_label"}}

    save("pipeline create", "chain", pipeline("used@1"))
    save("feature-view create", "scores", {"model": "used@2"})
    save("schedule create", "yearly", {"cron": "0 0 1 7 *", "batch": {"model": "used@nightly", "dataset": "used"}})
    shadow = {"policy": {"traffic": {"shadow": {"version": "4", "share": 1}}}}
    assert silo.http("PUT", "/api/v1/models/used/serving", shadow)[0] == 200

    for version, user in enumerate(
        ["pipeline 'chain@1'", "feature view 'scores@1'", "schedule 'yearly'", "traffic"], 1
    ):
        with pytest.raises(MlflowException, match=user):
            client.delete_model_version("used", str(version))
    assert silo.http("PUT", "/api/v1/models/used/serving", {"policy": {}})[0] == 200
    with pytest.raises(MlflowException, match=r"chain@1.*scores@1.*yearly"):
        client.delete_registered_model("used")

    save("pipeline create", "chain", pipeline("used@5"))
    oml("retention", "pin", "model", "chain@1")
    with pytest.raises(MlflowException, match="chain@1"):
        client.delete_model_version("used", "1")
    oml("retention", "unpin", "model", "chain@1")
    for version in "1", "4":
        client.delete_model_version("used", version)


def test_only_complete_logged_models_are_registered_and_copies_do_not_need_them(client, silo):
    logged = mlflow.initialize_logged_model("partial")
    Path("weights.bin").write_text("first half")
    client.log_model_artifact(logged.model_id, "weights.bin")

    for status in "PENDING", "FAILED":
        with pytest.raises(MlflowException, match=f"READY, got {status}"):
            mlflow.register_model(logged.model_uri, "partial")
        client.finalize_logged_model(logged.model_id, "FAILED")
    client.finalize_logged_model(logged.model_id, "READY")
    assert mlflow.register_model(logged.model_uri, "partial").version == "1"

    copy = {"name": "partial", "source": "models:/partial/1", "model_id": "m-purged"}
    assert silo.http("POST", "/api/2.0/mlflow/model-versions/create", copy)[0] == 200
    assert Path(mlflow.artifacts.download_artifacts("models:/partial/2"), "weights.bin").read_text() == "first half"


def test_a_prompt_is_rejected_and_registers_nothing(client):
    message = "does not support MLflow's prompts. Log the text as an artifact"
    client.create_registered_model("no-prompt")

    with pytest.raises(MlflowException, match=message):
        client.register_prompt("greeting", "Hello, {{name}}")
    with pytest.raises(MlflowException, match=message):
        client.set_registered_model_tag("no-prompt", "mlflow.prompt.is_prompt", "true")

    with pytest.raises(MlflowException, match="RESOURCE_DOES_NOT_EXIST"):
        client.get_registered_model("greeting")
    assert client.get_registered_model("no-prompt").tags == {}


def test_an_interrupted_registration_is_reported_and_can_be_deleted(client, silo):
    if silo.data is None:
        pytest.skip("needs the silo's database")
    client.create_registered_model("interrupted")
    client.create_model_version("interrupted", "s3://bucket/model")
    with contextlib.closing(sqlite3.connect(silo.data / "oml.db", timeout=60)) as database, database:
        assert database.execute("DELETE FROM oml_registered_version WHERE model = 'interrupted'").rowcount == 1

    assert client.get_model_version("interrupted", "1").status == "FAILED_REGISTRATION"
    client.delete_model_version("interrupted", "1")
    assert silo.http("GET", "/api/2.0/mlflow/model-versions/get?name=interrupted&version=1")[0] == 404


def test_a_model_with_one_named_column_rejects_another_column(client, silo, fitted):
    rows = fitted.rows[["age"]]
    graph = skl2onnx.to_onnx(LogisticRegression().fit(rows, fitted.labels), rows.to_numpy()[:1])
    log_onnx(SimpleNamespace(graph=graph, rows=rows), "single")

    for column, status in [("age", 200), ("price", 400)]:
        assert silo.http("POST", "/api/v1/models/single/invocations", {"dataframe_records": [{column: 3}]})[0] == status
