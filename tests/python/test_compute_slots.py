"""Bulk work takes the slot that it asks for and can use. `scripts/fake-gpu-worker` runs the GPU slot's jobs on the CPU."""

import json

import numpy as np
import onnx
import pandas as pd
import pytest
from PIL import Image
from silos import ROOT, Silo
from tiny_encoders import COLORS, color_classifier, color_encoder

import orleansml

PROBE = {
    "dataset": "photos",
    "input_features": [{"name": "image", "type": "image", "encoder": {"type": "pretrained", "model": "vision"}}],
    "output_features": [{"name": "label", "type": "category"}],
}
LINEAR = {
    "dataset": "line",
    "input_features": [{"name": "x", "type": "number"}],
    "output_features": [{"name": "y", "type": "number"}],
}


def compute(accelerator):
    return {"compute": {"accelerator": accelerator}} if accelerator else {}


def device(task):
    return task["attempts"][-1]["slot"].split("/")[1]


def submit(silo, folder, document, *command):
    (folder / "document.yaml").write_text(json.dumps(document))
    return json.loads(silo.oml(*command, folder / "document.yaml", "--follow", "--json").stdout)


def score(silo, folder, model, dataset, accelerator):
    document = {"model": model, "dataset": dataset, "output": "scored", "chunk_rows": 100}
    job = submit(silo, folder, document | compute(accelerator), "job", "create")
    silo.oml("dataset", "export", "scored", folder / f"{job['id']}.parquet")
    return pd.read_parquet(folder / f"{job['id']}.parquet"), " ".join((job.get("notes") or {}).get("compute", []))


@pytest.fixture(scope="module")
def photos(tmp_path_factory):
    """Enough photos for several calls of the model to be in flight."""
    folder = tmp_path_factory.mktemp("photos")
    random = np.random.default_rng(0)
    for channel, color in enumerate(COLORS):
        (folder / color).mkdir()
        for i in range(50):
            pixels = random.integers(0, 100, (20, 30, 3), np.uint8)
            pixels[..., channel] += 30 + i
            Image.fromarray(pixels).save(folder / color / f"{i}.png")
    return folder


@pytest.fixture(scope="module")
def node(tmp_path_factory, photos):
    """A silo with a GPU slot, and the runs that it has trained."""
    folder = tmp_path_factory.mktemp("node")
    settings = {"Silo:Slots": "cuda:0", "Workers:Path": str(ROOT / "scripts/fake-gpu-worker")}
    silo = Silo.start(folder / "data", settings)
    try:
        (folder / "vision.onnx").write_bytes(color_encoder())
        silo.oml("model", "import", "vision", folder / "vision.onnx")
        silo.oml("dataset", "import", "photos", photos)
        pd.DataFrame({"x": range(300), "y": [i * i % 97 for i in range(300)]}).to_csv(folder / "line.csv", index=False)
        silo.oml("dataset", "import", "line", folder / "line.csv")

        trees = LINEAR | {"model_type": "trees", "trees": {"num_iterations": 5}} | compute("cuda")
        configs = {"probe": PROBE, "linear": LINEAR, "trees": trees}
        yield silo, {name: submit(silo, folder, config | {"model": name}, "train") for name, config in configs.items()}
    finally:
        silo.stop()


def test_only_a_run_that_can_use_the_gpu_takes_its_slot(node):
    _, runs = node

    assert {name: device(run) for name, run in runs.items()} == {"probe": "cuda:0", "linear": "cpu:0", "trees": "cpu:0"}


def test_a_job_gives_the_served_predictions_on_each_kind_of_slot(node, tmp_path):
    silo, _ = node
    served, notes = score(silo, tmp_path, "probe", "photos", None)
    assert (len(served), notes) == (150, "")

    for accelerator, slot in [("cpu", "cpu:0"), ("cuda", "cuda:0"), ("auto", "cuda:0")]:
        scored, notes = score(silo, tmp_path, "probe", "photos", accelerator)

        pd.testing.assert_frame_equal(scored, served)
        assert notes.endswith(f"/{slot}.")


def test_an_evaluation_gives_the_served_metrics_on_a_gpu_slot(node):
    silo, _ = node
    client = orleansml.Client(silo.url, key=silo.key)

    served, on_gpu = (client.evaluate("probe", split="all", accelerator=each) for each in (None, "cuda"))

    pd.testing.assert_frame_equal(on_gpu.metrics, served.metrics)
    devices = [device(silo.http("GET", f"/api/v1/work/{task.id}")[1]) for task in (served, on_gpu)]
    assert devices == ["evaluate:0", "cuda:0"]


def test_trees_are_scored_on_a_cpu_and_cannot_ask_for_a_gpu(node, tmp_path):
    silo, _ = node

    assert score(silo, tmp_path, "trees", "line", "auto")[1].endswith("/cpu:0.")
    for path in ["/api/v1/jobs", "/api/v1/work/evaluate"]:
        status, problem = silo.http("POST", path, {"model": "trees", "dataset": "line"} | compute("cuda"))
        assert status == 400
        assert "trees@1 cannot run on a GPU, because the operator ai.onnx.ml.TreeEnsemble" in problem["error"]


def test_the_gradients_of_an_imported_model_are_computed_on_the_requested_slot(node, tmp_path):
    silo, _ = node
    graph = "slope (float[N, 1] x) => (float[N, 1] y) <float[1, 1] weight = {0.3}> { y = MatMul(x, weight) }"
    onnx.save(onnx.parser.parse_model('<ir_version: 8, opset_import: ["": 17]>' + graph), tmp_path / "slope.onnx")
    silo.oml("model", "import", "slope", tmp_path / "slope.onnx", "--dataset", "line", "--target", "y")

    silo.oml("model", "report", "slope", "--full", "--accelerator", "cuda", "--set", "attack_steps=2")

    tasks = [item["key"] for item in silo.http("GET", "/api/v1/work")[1]["items"]]
    analyses = [silo.http("GET", f"/api/v1/work/{task}")[1] for task in tasks if task.startswith("analysis-")]
    assert {device(task) for task in analyses} == {"cuda:0"}


def test_a_cluster_without_compute_slots_still_scores_and_evaluates(start_silo, photos, tmp_path):
    silo = start_silo({"Silo:Roles": "gateway,serve"})
    (tmp_path / "colors.onnx").write_bytes(color_classifier())
    silo.oml("model", "import", "colors", tmp_path / "colors.onnx", "--labels", ",".join(COLORS), "--target", "label")
    silo.oml("dataset", "import", "photos", photos)

    scored, notes = score(silo, tmp_path, "colors", "photos", "auto")
    document = {"model": "colors", "dataset": "photos", "split": "all"} | compute("cpu")
    evaluation = submit(silo, tmp_path, document, "task", "create", "evaluate")

    assert (len(scored), notes) == (150, "")
    assert evaluation["result"]["slices"][0]["metrics"]["accuracy"] == 1
