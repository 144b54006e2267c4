"""Everyday scripts with MLflow's unchanged client and a project's API key.

Autologging only warns when the server fails, so every test reads back what it logged.
"""

import json
import math
import secrets
from pathlib import Path

import pytest

mlflow = pytest.importorskip("mlflow")
np = pytest.importorskip("numpy")
pytest.importorskip("sklearn")

from sklearn.datasets import load_iris
from sklearn.linear_model import LogisticRegression
from sklearn.model_selection import GridSearchCV

FEATURES, LABELS = load_iris(return_X_y=True, as_frame=True)


@pytest.fixture(scope="module")
def key(project_key):
    return project_key("everyday", role="admin")


@pytest.fixture
def client(silo, key, monkeypatch, tmp_path):
    """A client in a new, active experiment."""
    for name, value in silo.environment(key).items():
        monkeypatch.setenv(name, value)
    monkeypatch.setenv("MLFLOW_HTTP_REQUEST_MAX_RETRIES", "0")
    monkeypatch.setenv("MLFLOW_EXPERIMENT_ID", "")
    monkeypatch.chdir(tmp_path)

    # Inferring a model's requirements starts another Python process and does not involve the server.
    monkeypatch.setattr(mlflow.models, "infer_pip_requirements", lambda *_, fallback=None, **__: fallback or [])

    mlflow.set_tracking_uri(silo.url)
    mlflow.set_experiment(f"Everyday {secrets.token_hex(4)}")
    yield mlflow.MlflowClient()

    while mlflow.active_run():
        mlflow.end_run()
    mlflow.set_tracking_uri(None)
    mlflow.tracking.fluent._active_experiment_id = None


def fit(**parameters):
    return LogisticRegression(max_iter=300, **parameters).fit(FEATURES, LABELS)


def test_the_quick_start_logs_registers_and_loads_a_model(client):
    model = fit()
    with mlflow.start_run() as run:
        mlflow.log_params({"solver": "lbfgs", "max_iter": 300})
        mlflow.log_metric("accuracy", 0.97)
        mlflow.set_tag("Training Info", "iris")
        logged = mlflow.sklearn.log_model(
            model,
            name="iris_model",
            signature=mlflow.models.infer_signature(FEATURES, model.predict(FEATURES)),
            registered_model_name="Quick Start",
        )
        mlflow.set_logged_model_tags(logged.model_id, {"data": "iris"})

    stored = client.get_run(run.info.run_id)
    assert stored.info.status == "FINISHED"
    assert stored.data.params == {"solver": "lbfgs", "max_iter": "300"}
    assert stored.data.metrics == {"accuracy": 0.97}
    assert stored.data.tags["Training Info"] == "iris"
    assert [output.model_id for output in stored.outputs.model_outputs] == [logged.model_id]
    assert client.get_logged_model(logged.model_id).tags["data"] == "iris"

    version = logged.registered_model_version
    client.set_registered_model_alias("Quick Start", "best", version)
    client.transition_model_version_stage("Quick Start", version, "Staging")
    for uri in [
        logged.model_uri,
        f"runs:/{run.info.run_id}/iris_model",
        f"models:/Quick Start/{version}",
        "models:/Quick Start@best",
        "models:/Quick Start/Staging",
    ]:
        assert list(mlflow.pyfunc.load_model(uri).predict(FEATURES)) == list(model.predict(FEATURES)), uri


def test_autolog_of_a_grid_search_records_each_candidate(client):
    mlflow.sklearn.autolog(log_post_training_metrics=False)
    try:
        with mlflow.start_run() as run:
            search = GridSearchCV(LogisticRegression(max_iter=300), {"C": [0.01, 1, 10]}, cv=2).fit(FEATURES, LABELS)
    finally:
        mlflow.sklearn.autolog(disable=True)

    parent = client.get_run(run.info.run_id)
    assert parent.data.params["best_C"] == str(search.best_params_["C"])
    assert parent.data.metrics["best_cv_score"] == search.best_score_
    assert parent.inputs.dataset_inputs
    assert "cv_results.csv" in [file.path for file in client.list_artifacts(run.info.run_id)]

    children = mlflow.search_runs(filter_string=f"tags.mlflow.parentRunId = '{run.info.run_id}'")
    assert sorted(children["metrics.mean_test_score"]) == sorted(search.cv_results_["mean_test_score"])

    models = {model.name: model for model in mlflow.search_logged_models(output_format="list")}
    assert set(models) == {"model", "best_estimator"}
    assert mlflow.sklearn.load_model(models["best_estimator"].model_uri).C == search.best_params_["C"]


def test_lightgbm_autolog_records_the_learning_curve(client):
    lightgbm = pytest.importorskip("lightgbm")
    rows = lightgbm.Dataset(FEATURES.to_numpy(), LABELS)
    curves = {}

    mlflow.lightgbm.autolog()
    try:
        with mlflow.start_run() as run:
            booster = lightgbm.train(
                {"objective": "multiclass", "num_class": 3, "verbose": -1, "num_threads": 1},
                rows,
                num_boost_round=5,
                valid_sets=[rows],
                callbacks=[lightgbm.record_evaluation(curves)],
            )
    finally:
        mlflow.lightgbm.autolog(disable=True)

    history = client.get_metric_history(run.info.run_id, "training-multi_logloss")
    assert [(point.step, point.value) for point in history] == list(enumerate(curves["training"]["multi_logloss"]))
    assert client.get_run(run.info.run_id).data.params["num_boost_round"] == "5"
    assert "feature_importance_gain.png" in [file.path for file in client.list_artifacts(run.info.run_id)]

    loaded = mlflow.lightgbm.load_model(f"runs:/{run.info.run_id}/model")
    np.testing.assert_array_equal(loaded.predict(FEATURES.to_numpy()), booster.predict(FEATURES.to_numpy()))


def test_nested_runs_are_filtered_sorted_and_paged(client):
    with mlflow.start_run(run_name="sweep") as parent:
        for depth, loss in [(2, 0.5), (4, 0.2), (8, 0.3), (16, math.nan)]:
            with mlflow.start_run(run_name=f"depth-{depth}", nested=True):
                mlflow.log_param("max depth", depth)
                mlflow.log_metric("loss", 9.0, step=0)
                mlflow.log_metric("loss", loss, step=1)

    def names(text, **options):
        return [run.info.run_name for run in mlflow.search_runs(filter_string=text, output_format="list", **options)]

    children = f"tags.`mlflow.parentRunId` = '{parent.info.run_id}'"
    assert names(children, order_by=["metrics.loss"]) == ["depth-4", "depth-8", "depth-2", "depth-16"]
    assert names("metrics.loss < 0.4 and params.`max depth` != '4'") == ["depth-8"]
    assert names("attributes.run_name ILIKE 'SW%' and status = 'FINISHED'") == ["sweep"]

    experiments = [parent.info.experiment_id]
    first = client.search_runs(experiments, max_results=3)
    second = client.search_runs(experiments, max_results=3, page_token=first.token)
    assert len({run.info.run_id for run in [*first, *second]}) == 5
    assert not second.token
    assert mlflow.get_parent_run(first[0].info.run_id).info.run_name == "sweep"


def test_artifacts_and_dataset_inputs_are_read_back(client):
    Path("plots/2024").mkdir(parents=True)
    Path("plots/2024/größe+1.txt").write_text("one")
    Path("plots/empty").touch()

    with mlflow.start_run() as run:
        mlflow.log_artifacts("plots", "plots")
        mlflow.log_dict({"threshold": 0.4}, "config.json")
        mlflow.log_table({"row": [1]}, "table.json")
        mlflow.log_table({"row": [2]}, "table.json")
        mlflow.log_input(mlflow.data.from_pandas(FEATURES, name="iris"), context="training")

    folder = Path(mlflow.artifacts.download_artifacts(run_id=run.info.run_id, dst_path="copy"))
    assert (folder / "plots/2024/größe+1.txt").read_text() == "one"
    assert (folder / "plots/empty").read_bytes() == b""
    assert json.loads((folder / "config.json").read_text()) == {"threshold": 0.4}
    assert list(mlflow.load_table("table.json", [run.info.run_id])["row"]) == [1, 2]
    assert list(mlflow.search_runs(filter_string="datasets.name = 'iris'")["run_id"]) == [run.info.run_id]


def test_evaluate_records_metrics_on_the_run_and_the_model(client):
    model = fit()
    with mlflow.start_run() as run:
        logged = mlflow.sklearn.log_model(model, name="model")
        result = mlflow.models.evaluate(
            logged.model_uri,
            FEATURES.assign(label=LABELS),
            targets="label",
            model_type="classifier",
            evaluators="default",
            evaluator_config={"log_model_explainability": False, "max_classes_for_multiclass_roc_pr": 0},
        )

    accuracy = model.score(FEATURES, LABELS)
    assert result.metrics["accuracy_score"] == pytest.approx(accuracy)
    assert client.get_run(run.info.run_id).data.metrics["accuracy_score"] == pytest.approx(accuracy)
    assert "confusion_matrix.png" in [file.path for file in client.list_artifacts(run.info.run_id)]

    found = mlflow.search_logged_models(filter_string="metrics.accuracy_score > 0.9", output_format="list")
    assert [each.model_id for each in found] == [logged.model_id]


def test_an_evaluation_dataset_merges_records_by_their_inputs_and_stays_in_its_project(client, silo, project_key):
    dataset = mlflow.genai.create_dataset("questions", tags={"team": "a"})
    dataset.merge_records([{"inputs": {"q": f"Größe {n}", "n": n}, "expectations": {"a": 1.5}} for n in range(1200)])
    dataset.merge_records([{"inputs": {"n": 0, "q": "Größe 0"}, "expectations": {"b": True}, "outputs": "yes"}])

    found = mlflow.genai.get_dataset(dataset_id=dataset.dataset_id)
    rows = found.to_df()
    assert [inputs["n"] for inputs in rows["inputs"]] == list(range(1200))
    assert (rows["expectations"][0], rows["outputs"][0]) == ({"a": 1.5, "b": True}, "yes")
    assert json.loads(found.schema)["expectations"] == {"a": "float", "b": "boolean"}
    assert found.digest != dataset.digest

    assert found.delete_records([*rows["dataset_record_id"][:2], "unknown"]) == 2
    (listed,) = mlflow.genai.search_datasets(filter_string="tags.team = 'a'")
    assert json.loads(listed.profile) == {"num_records": 1198}

    path, other = f"/api/3.0/mlflow/datasets/{dataset.dataset_id}", project_key(f"p{secrets.token_hex(4)}")
    for records in [
        "{}",
        "[{}]",
        '[{"inputs": {"a": NaN}}]',
        '[{"inputs": {"a": "\\ud800"}}]',
        '[{"inputs": {}, "source": 1}]',
    ]:
        assert silo.http("POST", f"{path}/records", {"records": records})[0] == 400, records
    assert silo.http("GET", f"{path}/records", key=other)[0] == 404
    assert silo.http("POST", "/api/3.0/mlflow/datasets/search", {}, other) == (200, {})
    silo.http("DELETE", path, key=other)
    assert client.get_dataset(dataset.dataset_id).name == "questions"


def test_a_registered_scorer_is_loaded_by_version(client):
    scorers = mlflow.genai.scorers
    for rule in ("Be brief.", "Be polite."):
        scorers.Guidelines(name="tone", guidelines=rule, model="openai:/none").register()

    assert [scorer.guidelines for scorer in scorers.list_scorers()] == ["Be polite."]
    assert scorers.get_scorer(name="tone", version=1).guidelines == "Be brief."
    scorers.delete_scorer(name="tone", version="all")
    assert scorers.list_scorers() == []
