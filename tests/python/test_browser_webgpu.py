"""A device in headless Chromium trains on WebGPU, with real shaders on a software adapter."""

import copy
import json
import secrets
import shutil
import subprocess
from types import SimpleNamespace

import javascript_devices
import pytest
import torch
import transformers
from federated_jobs import CLASSES, TARGET, enrolment_token, snapshot, submit
from script_tasks import until
from test_devices import WORK, descend, run_together
from torch import nn

import orleansml
from orleansml.device import Device

TOLERANCE = 1e-3
LABELS = torch.arange(6) % len(CLASSES)


@pytest.fixture
def lab(silo):
    """A project of its own, so that only this test's devices are eligible."""
    chromium = shutil.which("chromium-headless-shell") or shutil.which("chromium")
    if not chromium:
        pytest.skip("Chromium is not installed")

    project = f"webgpu{secrets.token_hex(3)}"
    key = silo.project_key(project, "operator")
    client, token = orleansml.Client(silo.url, key), enrolment_token(silo, project)
    torch.manual_seed(0)

    def deploy(name, module, inputs):
        client.deploy(module, f"{project}.{name}", inputs)
        [(column, values)] = inputs.items()
        return [{column: row.tolist(), "label": CLASSES[label]} for row, label in zip(values, LABELS, strict=True)]

    def job(name, start, devices=1, **model):
        name = f"{project}.{name}"
        model |= {"start": f"{project}.{start}", "register_as": name, "output_features": TARGET}
        submit(silo, key, name, devices, 1, model=model, work=WORK)
        return name

    def browse(*devices):
        devices = [{"url": silo.url, "enrolmentToken": token} | device for device in devices]
        command = ["node", javascript_devices.build() / "test/webgpu-device.mjs", chromium]
        return json.loads(subprocess.check_output(command, input=json.dumps(devices), text=True, timeout=400))

    def trained(name, start):
        until(lambda: snapshot(silo, name).get("endedAt"), "the job's end")
        module = copy.deepcopy(start)
        client.load_weights(f"{name}@1", module)
        return module

    return SimpleNamespace(deploy=deploy, job=job, browse=browse, trained=trained, token=token)


class Cnn(nn.Sequential):
    def __init__(self):
        super().__init__(
            *(nn.Conv2d(3, 4, 3, padding=1, bias=False), nn.BatchNorm2d(4), nn.ReLU(), nn.MaxPool2d(2)),
            *(nn.Conv2d(4, 6, 3, stride=2, padding=1), nn.ReLU(), nn.AdaptiveAvgPool2d(1), nn.Flatten()),
            nn.Linear(6, len(CLASSES)),
        )

    def forward(self, pixels):
        return super().forward(pixels)


def bert(dropout):
    # The embedding is large enough for a file of frozen weights.
    sizes = {"vocab_size": 300, "hidden_size": 16, "intermediate_size": 16, "max_position_embeddings": 32}
    layers = {"num_hidden_layers": 1, "num_attention_heads": 2, "initializer_range": 0.3}
    rates = {"hidden_dropout_prob": dropout, "attention_probs_dropout_prob": dropout}
    config = transformers.BertConfig(**sizes, **layers, **rates, id2label=dict(enumerate(CLASSES)))
    return transformers.BertForSequenceClassification(config).eval()


def assert_same_update(start, actual, expected):
    """The update is the learning rate times the sum of the steps' gradients."""
    errors = {}
    for name, before in start.named_parameters():
        update = expected.get_parameter(name) - before
        if update.any():
            errors[name] = ((actual.get_parameter(name) - before - update).norm() / update.norm()).item()
    print(f"{len(errors)} tensors, largest relative error {max(errors.values()):.1e}")
    assert len(errors) > 2 and max(errors.values()) < TOLERANCE, errors


def assert_on_webgpu(status):
    print(status)
    assert (status["name"], status.get("fallbackReason")) == ("webgpu", None)
    # Shaders round differently, so equal results would have come from the CPU.
    assert 0 < status["difference"] < TOLERANCE


def test_a_cnn_gets_the_gradients_of_pytorch_on_webgpu_and_after_each_kind_of_fallback(lab):
    start, pixels = Cnn().eval(), torch.randn(len(LABELS), 3, 8, 8)
    examples = lab.deploy("cnn", start, {"pixels": pixels})
    expected = copy.deepcopy(start).train()
    descend(expected, (pixels, LABELS))
    reasons = {
        "wrong": "differs from the CPU's by 0.010",
        "idle": "ran none of the graph's operators",
        "lost": "mapAsync",
        "missing": "Failed to get GPU adapter",
    }
    healthy, faulty = lab.job("healthy", "cnn"), lab.job("faulty", "cnn", len(reasons))

    status, *fallbacks = lab.browse(
        {"job": healthy, "examples": examples},
        *({"job": faulty, "examples": examples, "fault": fault} for fault in reasons),
    )

    assert_on_webgpu(status)
    assert_same_update(start, lab.trained(healthy, start), expected)
    for fallback, reason in zip(fallbacks, reasons.values(), strict=True):
        assert fallback["name"] == "cpu" and reason in fallback["fallbackReason"]
    assert_same_update(start, lab.trained(faulty, start), expected)


def test_a_transformer_with_lora_gets_the_gradients_of_the_cpu_and_is_checked_despite_dropout(lab, silo, tmp_path):
    start, ids = bert(dropout=0), {"input_ids": torch.randint(1, 16, (len(LABELS), 5))}
    examples = lab.deploy("bert", start, ids)
    lab.deploy("dropping", bert(dropout=0.3), ids)
    starts = {"cpu": "bert", "gpu": "bert", "dropout": "dropping"}
    jobs = {name: lab.job(name, model, lora=4) for name, model in starts.items()}
    reference = Device(silo.url, jobs["cpu"], tmp_path, enrolment_token=lab.token, threads=1)
    reference.examples = examples
    run_together(reference.run)

    for status in lab.browse(*({"job": jobs[name], "examples": examples} for name in ("gpu", "dropout"))):
        assert_on_webgpu(status)
    assert_same_update(start, lab.trained(jobs["gpu"], start), lab.trained(jobs["cpu"], start))
