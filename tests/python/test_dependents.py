"""A change names its dependents, a dry run says the same, and each dependent then does what was said."""

import json
import uuid

import numpy as np
import pandas as pd
import pytest

onnx = pytest.importorskip("onnx")

from test_converters import upload
from waiting import eventually

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")


def call(silo, method, path, body=None, key=None):
    status, response = silo.http(method, f"/api/v1/{path}", body, key)
    assert status < 300, response
    return response


def register(silo, model, graph, **query):
    file = onnx.parser.parse_model(f'<ir_version: 8, opset_import: ["" : 17]> g {graph}').SerializeToString()
    status, version = upload(silo, model.removeprefix("converted-"), {"model.onnx": file}, **query)
    assert status == 201, version
    return version


def plus(offset, name="x"):
    return f"(float[N, 1] {name}) => (float[N, 1] y) <float[1] b = {{{offset}}}> {{ y = Add({name}, b) }}"


def outcomes(response):
    return {effect["dependent"].split(" '")[0]: effect["outcome"] for effect in response.get("effects", [])}


def change(silo, *command):
    """Runs a command after its dry run, and checks that both report the same outcomes."""
    planned = json.loads(silo.oml(*command, "--dry-run", "--json").stdout)
    done = json.loads(silo.oml(*command, "--json").stdout)
    assert outcomes(planned) == outcomes(done)
    return done


def predict(silo, model, row):
    return call(silo, "POST", f"models/{model}/predict", {"instances": [row]})["predictions"][0]


def scoring_version(silo, topic, event):
    """Publishes an event, and returns the version with which the subscription scored it."""
    name = uuid.uuid4().hex
    call(silo, "POST", f"topics/{topic}/events", {"events": [{"id": name, "data": event}]})

    def find():
        events = call(silo, "GET", f"topics/{topic}-out/events?from=earliest")["events"]
        return [each["data"]["version"] for each in events if each["data"]["event"] == name]

    return eventually(find)[0]


def test_subscriptions_pipelines_and_learners_stay_on_the_last_version_that_fits(start_silo):
    silo = start_silo()
    model = "converted-fare"
    register(silo, model, plus(10), target="y")
    for topic in ("rides", "rides-out"):
        call(silo, "PUT", f"topics/{topic}", {"partitions": 1})
    call(silo, "PUT", "topics/rides/subscriptions/score", {"model": model, "output": "rides-out"})
    call(silo, "PUT", "pipelines/fares", {"steps": [{"name": "a", "model": model}], "outputs": {"y": "a.y"}})
    learner = orleansml.Client(silo.url, silo.key).save_learner(
        "paid", "own", {"model": model, "online": {"per_key": "k"}}
    )
    learner.publish(pd.DataFrame({"k": ["a", "b"] * 20, "x": 1.0, "y": [12.0, 10.0] * 20}))
    learner.wait()
    dependents = ["subscription", "pipeline", "learner"]

    def served():
        return scoring_version(silo, "rides", {"x": 1}), np.ravel(predict(silo, "fares", {"x": 1})["outputs"]["y"])[0]

    assert outcomes(call(silo, "GET", f"models/{model}/versions/2/effects")) == dict.fromkeys(dependents, "follows")
    assert outcomes(register(silo, model, plus(20), target="y")) == dict.fromkeys(dependents, "follows")
    assert served() == (2, 21)
    # An idle learner polls for its version, so it would skip one that is replaced at once.
    eventually(lambda: learner.status()["version"] == 2)
    assert outcomes(register(silo, model, plus(30, "km"), target="y")) == {}

    promoted = change(silo, "model", "promote", f"{model}@3", "--if", "any")

    assert outcomes(promoted) == dict.fromkeys(dependents, "stays") | {"callers of": "at_risk"}
    silo.stop()
    silo = start_silo(data=silo.data, key=silo.key)
    assert served() == (2, 21)
    reason = f"stays on {model}@2, because version 3 has no input 'x'"
    assert reason in silo.oml("subscription", "show", "rides", "score").stdout
    assert reason in silo.oml("pipeline", "show", "fares").stdout
    rejection = silo.oml("model", "delete", f"{model}@2", check=False).stderr
    assert all(dependent in rejection for dependent in dependents), rejection

    assert scoring_version(silo, "rides", {"km": 1}) == 3
    assert "warning" not in call(silo, "GET", "topics/rides/subscriptions/score")
    assert served() == (2, 21)

    rolled_back = change(silo, "model", "alias", model, "champion", 1)
    assert outcomes(rolled_back) == dict.fromkeys(dependents, "follows") | {"callers of": "at_risk"}
    assert served() == (1, 11)


def test_a_pipeline_does_not_mislabel_reordered_classes(silo):
    model = f"converted-{uuid.uuid4().hex[:8]}"
    graph = "(float[N, 1] x) => (float[N, 2] p) <float[1, 2] w = {{{}}}> {{ s = MatMul(x, w) p = Softmax(s) }}"
    register(silo, model, graph.format("1, -1"), label=["cat", "dog"])
    call(silo, "PUT", f"pipelines/{model}-p", {"steps": [{"name": "a", "model": model}], "outputs": {"p": "a.p"}})
    before = predict(silo, f"{model}-p", {"x": 2})
    register(silo, model, graph.format("-1, 1"), label=["dog", "cat"])

    moved = silo.oml("model", "alias", model, "champion", 2)

    assert f"warning: pipeline '{model}-p@1': The pipeline stays on {model}@1" in moved.stderr
    assert predict(silo, f"{model}-p", {"x": 2}) == before
    key = call(silo, "POST", "keys", {"name": model, "roles": ["reader"], "models": [model]})["secret"]
    (hidden,) = call(silo, "GET", f"models/{model}/versions/2/effects", key=key)["effects"]
    assert (hidden["dependent"], hidden["outcome"]) == ("a model of project 'default'", "stays")


def test_a_rollback_names_the_split_that_keeps_the_bad_version(silo):
    model = f"converted-{uuid.uuid4().hex[:8]}"
    for offset in (1, 2):
        register(silo, model, plus(offset))
    split = [{"version": "1", "weight": 1}, {"version": "2", "weight": 1}]
    call(silo, "PUT", f"models/{model}/serving", {"policy": {"traffic": {"split": split}}})

    with pytest.warns(orleansml.OrleansMlWarning, match="still routes requests to version 2"):
        orleansml.Client(silo.url, silo.key).set_alias(f"{model}@1")


def test_imports_and_definitions_name_the_forecasts_views_and_models_that_read_them(silo, tmp_path):
    name = f"sales-{uuid.uuid4().hex[:8]}"
    client = orleansml.Client(silo.url, silo.key)
    days = pd.date_range("2025-01-01", periods=127)
    noise = np.random.default_rng(0).normal(size=len(days))
    rows = pd.DataFrame({"store": "Oslo", "day": days, "sold": 80 + 2 * days.dayofweek + noise})
    files = {"first": rows[:120], "week": rows[120:], "dozens": rows.assign(sold=rows.sold / 12)}
    for file, table in files.items():
        table.to_csv(tmp_path / f"{file}.csv", index=False, sep=";", decimal=",")
    silo.oml("dataset", "import", name, tmp_path / "first.csv", "--test", 0, "--validation", 0)
    output = {"name": "sold", "type": "forecast", "time": "day", "series": ["store"], "horizon": 7}
    client.train({"model": name, "dataset": name, "input_features": "all", "output_features": [output]}, progress=False)
    view = tmp_path / "view.yaml"
    view.write_text(json.dumps({"dataset": name, "keys": ["store"], "time": "day"}))
    silo.oml("feature-view", "create", name, view)
    client.import_dataset(f"{name}-staff", rows.assign(staff=rows.sold / 10).drop(columns="sold")[:120])
    staff = {"model": f"{name}-staff", "dataset": f"{name}-staff", "time": "day", "features": [name]}
    columns = {
        "input_features": [{"name": "sold", "type": "number"}],
        "output_features": [{"name": "staff", "type": "number"}],
    }
    client.train(staff | columns, progress=False)

    appended = change(silo, "dataset", "append", name, tmp_path / "week.csv")
    replaced = change(silo, "dataset", "import", name, tmp_path / "dozens.csv")

    assert (appended["id"], outcomes(appended)) == (f"{name}@2", {"forecast": "follows", "feature view": "follows"})
    assert (replaced["id"], outcomes(replaced)["forecast"]) == (f"{name}@3", "stays")

    assert outcomes(change(silo, "feature-view", "create", name, view)) == {}
    silo.oml("feature-view", "publish", name)
    before = predict(silo, f"{name}-staff", {"store": "Oslo"})
    with pytest.warns(orleansml.OrleansMlWarning):
        client.import_dataset(name, rows.rename(columns={"sold": "units"}))
    assert "lacks the feature 'sold'" in silo.oml("feature-view", "publish", name, check=False).stdout
    assert outcomes(change(silo, "feature-view", "create", name, view)) == {f"model {name}-staff@1": "stays"}
    silo.oml("feature-view", "publish", name)
    assert predict(silo, f"{name}-staff", {"store": "Oslo"}) == before


@pytest.mark.parametrize(("appended", "amount"), [("id,amount\n2,969.125", 969.125), ("id;amount\n2;969.125", 969125)])
def test_only_a_file_that_can_have_decimal_commas_inherits_them(silo, tmp_path, appended, amount):
    name = f"amounts-{uuid.uuid4().hex[:8]}"
    (tmp_path / "first.csv").write_text("id;amount\n1;2,5\n")
    (tmp_path / "next.csv").write_text(appended)
    silo.oml("dataset", "import", name, tmp_path / "first.csv", "--test", 0, "--validation", 0)

    silo.oml("dataset", "append", name, tmp_path / "next.csv")

    silo.oml("dataset", "export", name, tmp_path / "all.csv")
    assert sorted(pd.read_csv(tmp_path / "all.csv").amount) == [2.5, amount]
