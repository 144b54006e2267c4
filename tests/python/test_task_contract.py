"""Takes every registered task through a model's life. A new task fails here until it has a case."""

import base64
import io
import json
import math
import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

import numpy as np
import onnx
import pandas as pd
import pytest
from onnx import numpy_helper
from PIL import Image
from silos import ROOT

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")

SCHEMA = json.loads((ROOT / "docs/schema/training-run.schema.json").read_text())
UNNAMED = {"number", "category", "binary", "ordinal", "tags", "vector", "representation"}
OUTPUTS = SCHEMA["properties"]["output_features"]["items"]["oneOf"]
TASKS = [key for output in OUTPUTS for key in output["properties"]["type"]["enum"] if key not in UNNAMED]


def encode_image():
    file = io.BytesIO()
    Image.new("RGB", (16, 16), "red").save(file, "PNG")
    return {"b64": base64.b64encode(file.getvalue()).decode()}


class Case(NamedTuple):
    file: str
    output: dict
    metric: str
    instance: dict
    start: str | None = None
    options: str = ""


TEXT = {"text": "ada met bo"}
FORECAST = {"name": "y", "time": "day", "series": ["store"], "horizon": 7}
CASES = {
    "loss": Case("points.csv", {"name": "loss"}, "loss", {"x": [1]}, "regression"),
    "causal_lm": Case("texts.csv", {"name": "passage"}, "perplexity", TEXT, "llama", "--drop query --drop grade"),
    "token_classification": Case("entities.jsonl", {"name": "label"}, "entity_f1", TEXT, "encoder"),
    "semantic_segmentation": Case("scenes", {"name": "mask"}, "mean_iou", {"image": encode_image()}, "segformer"),
    "reranking": Case("texts.csv", {"name": "grade"}, "ndcg_at_10", {"query": "ada", "passage": "bo"}, "encoder"),
    "text_embedding": Case("texts.csv", {"name": "passage"}, "ndcg_at_10", TEXT, "encoder", "--drop grade"),
    "ranking": Case("ranks.csv", {"name": "grade", "query": "user"}, "ndcg_at_10", {"x": 1}, options="--group user"),
    "forecast": Case("series.csv", FORECAST, "mase", {"day": "2025-07-20", "store": "a"}, options="--time day"),
    "anomaly": Case("odd.csv", {"name": "odd"}, "roc_auc", {"x": 3, "z": 0}),
}


def write_tables(folder):
    random = np.random.default_rng(0)
    x = random.normal(size=400)
    words = [" ".join(random.choice(["ada", "bo", "met", "saw", "sky"], 3)) for _ in range(200)]
    days = np.tile(pd.date_range("2025-01-01", periods=200), 2)
    tables = {
        "points": {"x": x, "y": 2 * x + random.normal(size=400)},
        "texts": {"query": words[:10] * 20, "passage": words, "grade": random.integers(0, 2, 200)},
        "ranks": {
            "user": np.arange(400) // 10,
            "x": x,
            "grade": np.clip(x + random.normal(size=400), 0, 3).astype(int),
        },
        "series": {"day": days, "store": np.repeat(["a", "b"], 200), "y": 20 + 5 * (np.arange(400) % 200 % 7) + x},
        "odd": {"x": x, "z": random.normal(size=400), "odd": abs(x) > 1.5},
    }
    for name, columns in tables.items():
        pd.DataFrame(columns).to_csv(folder / f"{name}.csv", index=False)

    spans = [{"text": f"{text} {i}", "label": [[0, text.index(" "), "PER"]]} for i, text in enumerate(words)]
    pd.DataFrame(spans).to_json(folder / "entities.jsonl", orient="records", lines=True)

    graph = """<ir_version: 8, opset_import: ["": 17]> regression (float[N, 1] x, float[N, 1] y)
        => (float loss, float[N, 1] estimate) <float[1, 1] table = {0.5}, float[1, 1] head = {1}> {
        hidden = MatMul(x, table)
        estimate = MatMul(hidden, head)
        error = Sub(estimate, y)
        square = Mul(error, error)
        loss = ReduceMean<keepdims = 0>(square)
    }"""
    onnx.save(onnx.parser.parse_model(graph), folder / "regression")


def widen(file):
    """Repeats a toy model's hidden units, so that its layers are large enough to quantize."""
    model = onnx.load(file)
    for tensor in model.graph.initializer:
        if (axis := {"table": 1, "head": 0, "first": 0, "last": 1}.get(tensor.name)) is not None:
            weights = numpy_helper.to_array(tensor)
            times = 1024 // weights.shape[axis]
            weights = weights.repeat(times, axis) / (times if tensor.name in ("head", "last") else 1)
            tensor.CopyFrom(numpy_helper.from_array(weights, tensor.name))
    onnx.save(model, file)


@pytest.fixture(scope="module")
def folder(silo, tmp_path_factory):
    folder = tmp_path_factory.mktemp("contract")
    subprocess.run([sys.executable, Path(__file__).with_name("task_cases.py")], cwd=folder, check=True)
    write_tables(folder)
    for start in sorted({case.start for case in CASES.values() if case.start}):
        widen(folder / start if start == "regression" else folder / start / "model.onnx")
        silo.oml("model", "import", f"contract-{start}", start, cwd=folder)
    return folder


@pytest.mark.parametrize("key", TASKS)
def test_a_task_works_with_every_shared_feature(silo, folder, key):
    case, name = CASES[key], f"contract-{key}"

    def oml(*arguments):
        done = silo.oml(*arguments, cwd=folder)
        return done.stdout + done.stderr

    def predict(model):
        status, response = silo.http("POST", f"/api/v1/models/{model}/predict", {"instances": [case.instance]})
        assert status == 200, response
        return response["predictions"][0]["outputs"]

    oml("dataset", "import", name, case.file, "--validation", "0.2", "--test", "0.2", *case.options.split())
    config = {"model": name, "dataset": name, "input_features": "all"}
    config |= {"output_features": [case.output | {"type": key}]}
    config |= {"start_from": f"contract-{case.start}", "trainer": {"epochs": 2}} if case.start else {}
    (folder / "run.yaml").write_text(json.dumps(config))

    assert case.output["name"] in oml("train", "run.yaml", "--check")
    assert re.search(rf"^[^:\n]+: .*\b{case.metric} \d", oml("train", "run.yaml", "--follow"), re.MULTILINE)

    client = orleansml.Client(silo.url, silo.key)
    version = client.get_model(f"{name}@1").raw
    test = next(each for each in version["evaluations"] if each["split"] == "test")
    score = test["metrics"][case.metric]
    assert math.isfinite(test["baseline"][case.metric])

    oml("model", "export", f"{name}@1", f"{name}.omlbundle")
    oml("model", "import", f"{name}-bundled", f"{name}.omlbundle")
    if key == "forecast":
        # A bundle holds no observations.
        history = pd.read_csv(folder / case.file).set_index("day").y[:200]
        assert client.get_model(f"{name}-bundled").forecast(history=history).value.iloc[0] == predict(name)["y"]
    else:
        assert predict(f"{name}-bundled") == predict(name)

    compared = json.loads(silo.oml("model", "compare", f"{name}@1", "--json").stdout)["slices"][0]["metrics"]
    if key == "forecast":
        # A comparison treats a forecast as a regression, and counts its origins from the end of each series.
        assert compared["meanAbsoluteError"] == pytest.approx(test["metrics"]["mae"], rel=0.2)
    else:
        assert compared[case.metric] == pytest.approx(score, rel=1e-3)

    status, page = silo.http("GET", f"/console/models/{name}/versions/1")
    assert status == 200
    assert any(
        float(shown) == pytest.approx(score, rel=2e-3) for shown in re.findall(r">\s*(\d+\.?\d*)\b", page.decode())
    )

    quantized = silo.oml("model", "quantize", f"{name}@1", check=False)
    if case.start:
        assert quantized.returncode == 0, quantized.stderr
        assert predict(f"{name}/versions/2").keys() == predict(f"{name}/versions/1").keys()
    else:
        assert "no weights to quantize" in quantized.stderr
