"""A model that is moved as a bundle behaves in an empty cluster as it did in its own."""

import hashlib
import io
import time
import zipfile

import numpy as np
import pandas as pd
import pytest
import tiny_encoders
from silos import Silo

import orleansml
from orleansml._bodies import document_body
from orleansml.errors import InvalidInputError

pytestmark = pytest.mark.filterwarnings("ignore")

OUTPUTS = [{"name": "left", "type": "binary"}]
INPUTS = [{"name": "age", "type": "number"}, {"name": "city", "type": "category"}, {"name": "review", "type": "text"}]
PIPELINE = """# é😀 model: moved
steps:
  - name: a
    type: cascade
    stages:
      - model: &first moved@latest
        accept: left_probability > 0.9
      - { model: "moved" }
    outputs: [left]
  - name: b
    model: *first
outputs: { left: a.left, score: b.left_probability }
"""
WATCH = {
    "windowSeconds": 10,
    "outOfDistribution": {},
    "alerts": [{"name": "unfamiliar", "measure": "outOfDistributionShare", "above": 0.2}],
}


def customers(seed, count=400):
    generator = np.random.default_rng(seed)
    age = generator.normal(40, 10, count).round(2)
    return pd.DataFrame(
        {
            "age": age,
            "city": generator.choice(["Oslo", "Rome"], count),
            "review": [" ".join(generator.choice(["good", "bad", "so"], 6)) for _ in age],
            "left": age + generator.normal(0, 5, count) > 42,
        }
    )


def client_of(silo, key=None):
    return orleansml.Client(silo.url, key or silo.key)


@pytest.fixture(scope="module")
def empty(tmp_path_factory):
    started = Silo.start(tmp_path_factory.mktemp("empty") / "data")
    yield started
    started.stop()


@pytest.fixture(scope="module")
def bundle(silo, tmp_path_factory):
    folder, client = tmp_path_factory.mktemp("bundles"), client_of(silo)
    (folder / "words.onnx").write_bytes(tiny_encoders.text_encoder())
    client.import_model("moved-words", folder / "words.onnx")
    client.import_dataset("moved", customers(1).assign(account="unused-secret"))

    inputs = [*INPUTS[:2], INPUTS[2] | {"encoder": {"type": "pretrained", "model": "moved-words"}}]
    client.train(model="moved", dataset="moved", input_features=inputs, output_features=OUTPUTS, trainer={"epochs": 3})
    client.model_report("moved@1")
    assert silo.http("PUT", "/api/v1/models/moved/serving", {"policy": {"watch": WATCH}})[0] == 200
    return client.export_bundle("moved", folder / "moved.omlbundle")


def test_a_damaged_bundle_is_rejected_and_changes_nothing(bundle, empty, tmp_path):
    content = bundle.read_bytes()
    flipped = [content[:at] + bytes([content[at] ^ 1]) + content[at + 1 :] for at in (11, 300, len(content) // 2, -70)]
    with zipfile.ZipFile(bundle) as whole, zipfile.ZipFile(incomplete := io.BytesIO(), "w") as part:
        part.comment = whole.comment
        for name in whole.namelist()[:-1]:
            part.writestr(name, whole.read(name))
    body = incomplete.getvalue()[:-64]
    before = sorted((empty.data / "artifacts").rglob("*")), empty.http("GET", "/api/v1/models")

    for damaged in [b"", content[:-1], *flipped, body + hashlib.sha256(body).hexdigest().encode()]:
        (tmp_path / "damaged").write_bytes(damaged)
        with pytest.raises(InvalidInputError, match="not a valid model bundle"):
            client_of(empty).import_bundle("damaged", tmp_path / "damaged")

    assert (sorted((empty.data / "artifacts").rglob("*")), empty.http("GET", "/api/v1/models")) == before


def test_an_imported_bundle_predicts_rejects_and_alerts_alike_and_can_be_fine_tuned(bundle, silo, empty):
    source, target = client_of(silo), client_of(empty)
    empty.oml("model", "import", "churn", bundle)
    assert empty.http("POST", "/api/v1/storage/gc")[0] == 200

    for part in ("signature", "evaluations", "onnx", "weights"):
        assert target.get_model("churn").raw[part] == source.get_model("moved").raw[part]
    pd.testing.assert_frame_equal(target.model_report("churn@1").metrics, source.model_report("moved@1").metrics)

    rows = customers(2).drop(columns="left")
    drifted = {"instances": rows.assign(age=rows["age"] * 12).to_dict("records")}
    missing = {"instances": [{"age": None, "city": "Oslo", "review": "good"}]}
    routes = [(silo, "/api/v1/models/moved"), (empty, "/api/v1/models/churn")]
    original, copy = (cluster.http("POST", f"{route}/predict", drifted)[1] for cluster, route in routes)
    assert copy["predictions"] == original["predictions"]
    original, copy = (cluster.http("POST", f"{route}/predict", missing) for cluster, route in routes)
    assert original[0] == 400
    assert str(copy).replace("churn", "moved") == str(original)

    target.import_dataset("recent", customers(3))
    tuned = target.train(
        model="tuned",
        dataset="recent",
        start_from="churn",
        input_features=INPUTS,
        output_features=OUTPUTS,
        trainer={"epochs": 1},
    )
    lineage = target.get_model(tuned).raw["lineage"]
    assert (lineage["parent"], lineage["encoders"]) == ("churn@1", ["churn-words@1"])

    original, copy = (wait_for_alerts(cluster, route, drifted) for cluster, route in routes)
    assert original == copy == {("unit_change", "age")}


def test_a_bundle_holds_no_row(bundle):
    rows = customers(1)
    with zipfile.ZipFile(bundle) as archive:
        files = [archive.read(name) for name in archive.namelist()]
    documents = b"".join(content for content in files if content.startswith(b"{"))

    assert b"unused-secret" not in b"".join(files)
    assert not [review for review in rows["review"] if review.encode() in b"".join(files)]
    assert not [age for age in (rows["age"].min(), rows["age"].max()) if f":{age},".encode() in documents]
    assert b'"golden"' not in documents.replace(b'"golden":null', b"")


def wait_for_alerts(cluster, route, request):
    while True:
        found = cluster.http("GET", f"{route}/alerts")[1]
        if alerts := {(alert["cause"], alert["feature"]) for alert in found if alert.get("kind") == "input"}:
            return alerts
        cluster.http("POST", f"{route}/predict", request)
        time.sleep(0.5)


def test_a_pipeline_is_copied_into_a_project_with_its_models(bundle, silo, empty):
    client_of(silo)._transport.send("PUT", "/api/v1/pipelines/moved-line", document_body(PIPELINE))
    key, rows = empty.project_key("shop", "operator"), customers(4, 20).drop(columns="left")

    denied = silo.oml("model", "copy", "moved-line", "line", "--to-url", empty.url, "--to-api-key", key, check=False)
    copy = client_of(silo).copy_model("moved-line", "shop.line", to=client_of(empty, key))

    assert "default" in denied.stderr
    pinned = "shop.line-moved@1"
    assert copy.raw["pipeline"] == PIPELINE.replace("moved@latest", pinned).replace('"moved"', f'"{pinned}"')
    pd.testing.assert_frame_equal(copy.predict(rows), client_of(silo).predict("moved-line", rows))


def test_features_are_looked_up_where_the_view_exists_and_are_required_elsewhere(silo, empty):
    client = client_of(silo)
    client.import_dataset("moved-cities", pd.DataFrame({"city": ["Oslo", "Rome"], "rent": [1.5, 0.9]}))
    client.save_feature_view("moved-cities", {"dataset": "moved-cities", "keys": ["city"]})
    client.import_dataset("moved-keys", customers(5).drop(columns="review"))
    run = client.train(
        model="moved-joined",
        dataset="moved-keys",
        features=["moved-cities"],
        input_features="all",
        output_features=OUTPUTS,
        trainer={"epochs": 1},
    )
    keys = pd.DataFrame({"age": [30.0], "city": ["Rome"]})

    near, far = client.copy_model(run, "moved-near"), client.copy_model(run, "far", to=client_of(empty))

    pd.testing.assert_frame_equal(near.predict(keys), client.predict(run, keys))
    pd.testing.assert_frame_equal(far.predict(keys.assign(rent=0.9)), client.predict(run, keys))
    assert empty.http("POST", "/api/v1/models/far/predict", {"instances": keys.to_dict("records")})[0] == 400


@pytest.mark.parametrize("case", ["plain", "champion", "int8"])
def test_importing_again_after_sharing_the_view_serves_the_connected_version(silo, case):
    client, name, project = client_of(silo), f"again-{case}", f"again{case}"
    client.import_dataset(f"{name}-cities", pd.DataFrame({"city": ["Oslo", "Rome"], "rent": [1.5, 0.9]}))
    client.save_feature_view(name, {"dataset": f"{name}-cities", "keys": ["city"]})
    client.import_dataset(name, customers(5).drop(columns="review"))
    client.train(
        model=name,
        dataset=name,
        features=[name],
        input_features=[{"name": "age", "type": "number"}, {"name": "rent", "type": "number"}],
        output_features=OUTPUTS,
        combiner={"hidden": [256, 256]},
        trainer={"epochs": 1},
    )
    if case == "int8":
        client.quantize(name)
    source, target = f"{name}@latest", f"{project}.churn"
    keys = pd.DataFrame({"age": [30.0], "city": ["Rome"]})
    values = pd.DataFrame({"age": [30.0], "rent": [0.9]})
    silo.oml("project", "create", project)

    assert "import the bundle again" in silo.oml("model", "copy", source, target).stdout
    if case == "champion":
        client.set_alias(f"{target}@1", "champion")
        assert "still served by version 1" in silo.oml("model", "copy", source, target).stdout
    silo.oml("project", "share", "feature-view", name, "--with", project)
    client.copy_model(source, target)

    pd.testing.assert_frame_equal(client.predict(target, keys), client.predict(source, keys))
    pd.testing.assert_frame_equal(client.predict(target, values), client.predict(source, keys))
