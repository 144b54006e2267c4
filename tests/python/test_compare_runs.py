"""Comparing runs, and the tracked copies of the cluster's own training runs and searches."""

import csv
import io
import json
import urllib.parse

import pytest
from silos import ROOT

CONFIGURATION = """
model: rival.late
dataset: rival.parcels
input_features: all
output_features: [{name: late, type: binary}]
"""
TREES = "model_type: trees\ntrees: {num_iterations: 5, num_leaves: {choices: [2, 4]}}\n"


@pytest.fixture(scope="module")
def key(silo, project_key):
    key = project_key("rival", role="admin")
    silo.oml("dataset", "import", "rival.parcels", ROOT / "examples/parcels.csv", key=key)
    return key


@pytest.fixture(scope="module")
def mlflow_api(silo, key):
    def call(route, **fields):
        method, path = route.split()
        query = f"?{urllib.parse.urlencode(fields)}" if method == "GET" else ""
        status, body = silo.http(method, f"/api/2.0/mlflow/{path}{query}", None if query else fields, key)
        assert status == 200, body
        return body

    return call


@pytest.fixture(scope="module")
def get(silo, key):
    def call(path, key=key, **query):
        return silo.http("GET", f"{path}?{urllib.parse.urlencode(query, doseq=True)}", key=key)

    return call


@pytest.fixture(scope="module")
def logged(mlflow_api):
    """The IDs of three runs in the experiment `<b>Sweep</b>`, by name."""
    experiment = mlflow_api("POST experiments/create", name="<b>Sweep</b>")["experiment_id"]
    ids = {}
    for name, depth, loss in [("shallow", "2", 0.5), ("=1+1", "@4", -0.25), ("<i>deep</i>", "8", "NaN")]:
        ids[name] = mlflow_api("POST runs/create", experiment_id=experiment, run_name=name)["run"]["info"]["run_id"]
        mlflow_api(
            "POST runs/log-batch",
            run_id=ids[name],
            params=[{"key": "depth", "value": depth}, {"key": "seed", "value": "1"}],
            metrics=[{"key": "loss", "value": loss, "timestamp": 1}],
        )
    return ids


def test_a_comparison_shortens_long_parameters(silo, key, mlflow_api):
    experiment = mlflow_api("POST experiments/create", name="autologged")["experiment_id"]
    run = mlflow_api("POST runs/create", experiment_id=experiment, run_name="long")["run"]["info"]["run_id"]
    mlflow_api("POST runs/log-parameter", run_id=run, key="estimator", value="Pipeline(\n    steps=" + "x" * 400)

    compared = silo.oml("tracked-run", "compare", run, key=key)
    mlflow_api("POST experiments/delete", experiment_id=experiment)

    assert "Pipeline( steps=" + "x" * 23 + "…" in compared.stdout
    assert "--json" in compared.stderr


def test_runs_are_filtered_sorted_and_compared(get, logged):
    def compare(**query):
        return get("/api/v1/experiments/runs", experiment="<b>Sweep</b>", **query)[1]

    table = compare(orderBy="metrics.loss")
    assert [run["metrics"]["loss"] for run in table["runs"]] == [-0.25, 0.5, "NaN"]
    assert table["differingParams"] == ["depth"]

    assert [run["name"] for run in compare(filter="metrics.loss > 0")["runs"]] == ["shallow"]
    assert [run["name"] for run in compare(run=["shallow", logged["=1+1"]])["runs"]] == ["shallow", "=1+1"]
    assert "metric 'los'" in compare(orderBy="metrics.los")["notes"][0]
    assert compare(filter="metrics.loss >")["code"] == "invalid_input"


def test_csv_keeps_numbers_and_guards_formulas(oml, key, logged, tmp_path):
    oml("tracked-run", "list", "<b>Sweep</b>", "--sort", "metrics.loss", "--csv", tmp_path / "runs.csv", key=key)

    rows = list(csv.DictReader(io.StringIO((tmp_path / "runs.csv").read_text())))
    assert [(row["run_name"], row["params.depth"], row["metrics.loss"]) for row in rows] == [
        ("'=1+1", "'@4", "-0.25"),
        ("shallow", "2", "0.5"),
        ("<i>deep</i>", "8", "NaN"),
    ]


def test_the_console_shows_names_as_text(get, logged):
    assert b"rival.&lt;b&gt;Sweep" in get("/console/experiments")[1]

    page = get("/console/experiments/runs", experiment="rival.<b>Sweep</b>")[1]
    assert b"&lt;i&gt;deep" in page
    assert b"<i>" not in page
    assert b"<b>" not in page


def test_another_project_sees_nothing(silo, get, logged, project_key):
    other = project_key("bystander")

    assert [each["name"] for each in get("/api/v1/experiments", other)[1]["items"]] == ["bystander.Default"]
    assert b"Sweep" not in get("/console/experiments", other)[1]
    assert get("/api/v1/experiments/runs", other)[1]["runs"] == []
    assert get("/api/v1/experiments/runs", other, run=logged["shallow"])[0] == 404
    assert get("/api/v1/experiments/runs.csv", other, experiment="rival.<b>Sweep</b>")[0] == 404


def test_graphql_selects_what_the_caller_may_read(silo, key, logged, project_key):
    request = {
        "query": """query GetRun($data: MlflowGetRunInput!) { mlflowGetRun(input: $data) { run {
            __typename experiment { title: name } modelVersions { name } data { metrics { value timestamp } } } } }""",
        "variables": {"data": {"runId": logged["<i>deep</i>"]}},
    }

    assert silo.http("POST", "/graphql", request, key)[1]["data"]["mlflowGetRun"]["run"] == {
        "__typename": "MlflowRunExtension",
        "experiment": {"title": "<b>Sweep</b>"},
        "modelVersions": [],
        "data": {"metrics": [{"value": None, "timestamp": "1"}]},
    }

    denied = silo.http("POST", "/graphql", request, project_key("bystander"))[1]
    assert denied["data"] is None
    assert "not found" in denied["errors"][0]


def test_a_training_run_is_copied_with_its_scores_curves_and_version(oml, key, get, mlflow_api, tmp_path):
    (tmp_path / "net.yaml").write_text(CONFIGURATION + "trainer: {epochs: 2, optimizer: {learning_rate: 0.02}}")
    oml("train", tmp_path / "net.yaml", "--run-id", "net", "--follow", key=key)
    run = get("/api/v1/runs/rival.net")[1]

    [copy] = get("/api/v1/experiments/runs", run="rival.net")[1]["runs"]
    assert (copy["experiment"], copy["status"]) == ("rival.late", "finished")
    assert copy["params"]["trainer.optimizer.learning_rate"] == "0.02"
    assert copy["tags"]["oml.version"] == run["version"]
    for evaluation in run["evaluations"]:
        assert copy["metrics"][f"{evaluation['split']}_accuracy"] == evaluation["metrics"]["accuracy"]

    points = get("/api/v1/runs/rival.net/metrics", series="train")[1]
    curve = mlflow_api("GET metrics/get-history", run_id=copy["id"], metric_key="curve_train_loss")["metrics"]
    assert [(point["step"], point["value"]) for point in curve] == [(p["step"], p["values"]["loss"]) for p in points]

    [dataset] = mlflow_api("GET runs/get", run_id=copy["id"])["run"]["inputs"]["dataset_inputs"]
    assert (dataset["dataset"]["name"], dataset["dataset"]["digest"]) == ("rival.parcels", "v1")
    version = mlflow_api("GET model-versions/get", name="late", version=run["version"].split("@")[1])
    assert version["model_version"]["run_id"] == copy["id"]

    mlflow_api("POST runs/delete", run_id=copy["id"])
    assert get("/api/v1/runs/rival.net")[1]["phase"] == "succeeded"


def test_trials_and_the_final_run_are_nested_under_their_search(oml, key, get, tmp_path):
    training = "".join(f"  {line}\n" for line in (CONFIGURATION + TREES).splitlines())
    (tmp_path / "search.yaml").write_text(f"trials: 2\nensemble: 1\nbudget: 10m\ntraining:\n{training}")
    result = json.loads(oml("search", "create", tmp_path / "search.yaml", "--json", key=key).stdout)["result"]

    def find(text):
        return get("/api/v1/experiments/runs", experiment="late", filter=text, orderBy="start_time")[1]["runs"]

    [search] = find("tags.oml.kind = 'search'")
    *trials, best = find(f"tags.mlflow.parentRunId = '{search['id']}'")
    assert search["status"] == "finished"
    assert best["tags"]["oml.version"] == search["tags"]["oml.version"] == result["version"]
    assert [(each["params"]["trees.num_leaves"], each["metrics"]["cross_validation_log_loss"]) for each in trials] == [
        (each["values"]["trees.num_leaves"], each["metrics"]["log_loss"]) for each in result["trials"]
    ]
