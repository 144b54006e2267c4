"""Checks every cell of task_matrix.py: it works, or is rejected at once. A new task fails here until it has a row."""

import functools
import json
import math
import os
import re
import subprocess

import onnx
import pytest
from silos import ROOT
from task_matrix import CAPABILITIES, KINDS, PAGE, find_limit, render
from task_probes import FederatedProbes, LearnerProbes, ModelProbes, RecommenderProbes, Rejected, unique

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")

SCHEMA = json.loads((ROOT / "docs/schema/training-run.schema.json").read_text())
UNNAMED = {"number", "category", "binary", "ordinal", "tags", "vector", "representation"}
OUTPUTS = SCHEMA["properties"]["output_features"]["items"]["oneOf"]
TASKS = [key for output in OUTPUTS for key in output["properties"]["type"]["enum"] if key not in UNNAMED]
PROBES = {"federated": FederatedProbes, "learner": LearnerProbes, "recommendation": RecommenderProbes}
DOTNET_TESTS = ROOT / "tests/OrleansMl.Client.Tests/bin/Release/net11.0/OrleansMl.Client.Tests"


@pytest.fixture(scope="module")
def probes(silo, task_versions, tmp_path_factory, request):
    folder = tmp_path_factory.mktemp("contract")

    @functools.cache
    def get(kind):
        create = PROBES.get(kind, ModelProbes)
        versions = task_versions("regression" if kind == "learner" else kind)
        return create(silo, versions, folder, functools.partial(call_dotnet, kind))

    @functools.cache
    def run_dotnet():
        """Makes the calls for all selected kinds in one process."""
        if silo.data is None:
            pytest.skip("OML_TEST_DATA is not set")
        cells = [item.callspec.params for item in request.session.items if "capability" in item.fixturenames]
        models = {
            kind: {"name": get(kind).name, "row": get(kind).instance, "topic": getattr(get(kind), "topic", None)}
            for kind in {cell["kind"] for cell in cells}
        }
        file = folder / "calls.json"
        file.write_text(json.dumps(json.loads((silo.data / "silo.json").read_text()) | {"models": models}))
        command = [DOTNET_TESTS, "--explicit", "only", "--filter-class", "*.TaskContractTests"]
        subprocess.run(command, env=os.environ | silo.environment() | {"OML_TEST_CALLS": str(file)}, check=True)
        return json.loads(file.read_text())

    def call_dotnet(kind, entrance):
        result = run_dotnet()[kind][entrance]
        if "rejection" in result:
            raise Rejected(result["rejection"])
        return result["value"]

    return get


def test_the_manual_shows_the_matrix_of_all_tasks():
    assert set(TASKS) <= set(KINDS)
    assert PAGE.read_text() == render(), "Run scripts/docs."


@pytest.mark.parametrize("capability", CAPABILITIES)
@pytest.mark.parametrize("kind", KINDS)
def test_a_cell_works_or_is_rejected_with_its_reason(probes, kind, capability):
    probe = getattr(probes(kind), capability)

    if limit := find_limit(kind, capability):
        # A task that fails only after it was accepted raises another error.
        with pytest.raises((Rejected, orleansml.InvalidInputError, orleansml.NotFoundError), match=limit.error):
            probe()
    else:
        probe()


@pytest.mark.parametrize("task", TASKS)
def test_the_command_line_and_the_console_show_a_tasks_metric(silo, probes, task):
    model = probes(task)
    (model.folder / "run.yaml").write_text(json.dumps(model.brief_config()))
    assert re.search(r"\b(y|loss)\b", model.oml("train", "run.yaml", "--check"))

    watched = silo.oml("train", "run.yaml", "--follow", cwd=model.folder)
    # A run that ends within a second may print only its table of scores, without a line of progress.
    assert re.search(rf"^([^:\n]+: .*\b)?{model.metric} +\d", watched.stdout + watched.stderr, re.MULTILINE)

    test = next(each for each in model.version.raw["evaluations"] if each["split"] == "test")
    assert math.isfinite(test["baseline"][model.metric])

    status, page = silo.http("GET", f"/console/models/{model.name}/versions/1")
    assert status == 200
    assert pytest.approx(model.score, rel=2e-3) in map(float, re.findall(r">\s*(\d+\.?\d*)\b", page.decode()))


@pytest.mark.parametrize("task", TASKS)
def test_a_task_is_quantized_unless_it_has_no_weights(probes, task):
    model = probes(task)

    if "start_from" in model.versions.config:
        name = model.versions.copy(unique(model.name), [1])
        model.client.quantize(f"{name}@1", model.dataset)
        assert type(model.predict(f"{name}/versions/2")) is type(model.expected)
    else:
        with pytest.raises(orleansml.OrleansMlError, match="no weights to quantize"):
            model.client.quantize(f"{model.name}@1")


@pytest.mark.parametrize(("reduction", "has_slices"), [("ReduceMean", True), ("ReduceMax", False)])
def test_a_batchs_loss_is_sliced_only_if_it_is_a_mean(probes, reduction, has_slices):
    model = probes("loss")
    graph = f"""<ir_version: 8, opset_import: ["": 17]> line (float[N, 1] x, float[N, 1] y)
        => (float loss, float[N, 1] estimate) <float[1, 1] slope = {{2}}> {{
        estimate = MatMul(x, slope)
        error = Sub(estimate, y)
        square = Mul(error, error)
        loss = {reduction}<keepdims = 0>(square)
    }}"""
    onnx.save(onnx.parser.parse_model(graph), model.folder / "line.onnx")
    start = model.client.import_model(unique("line"), model.folder / "line.onnx")

    report = model.client.model_report(model.client.train(model.brief_config() | {"start_from": start.id}))

    assert any("region = 'south'" in message for message in report.findings.message) == has_slices
    assert any("Skipped weak slices" in note for note in report.notes) != has_slices
