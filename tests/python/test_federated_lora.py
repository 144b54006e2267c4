"""Python, .NET and Node.js devices fine-tune a language model with LoRA, and `peft` loads the result."""

import copy
import json
import os
import signal
import sys
from functools import partial

import javascript_devices
import numpy as np
import pytest
import tiny_language_model as lm
import torch
from federated_jobs import enrolment_token, submit
from script_tasks import until
from silos import ROOT, SETTINGS, Silo
from test_mixed_devices import is_exchanging_secrets, start

import orleansml

JOB, BASE, ROUNDS = "ward.assistant", "ward.base", 3
WORK = {"steps": 5, "batch": 0, "learning_rate": 0.1, "max_examples": 100}
DOTNET_APP = ROOT / "examples/federated-dotnet/bin/Release/net11.0/OrleansMl.Examples.FederatedDotnet.dll"


def adapter_of(model):
    return torch.nn.utils.parameters_to_vector(p for name, p in model.named_parameters() if "lora_" in name).detach()


def train_round(model, tokenizer, data):
    """FedAvg with `peft`, in place."""
    average = 0
    for rows in data:
        local = copy.deepcopy(model)
        optimizer = torch.optim.SGD([p for p in local.parameters() if p.requires_grad], WORK["learning_rate"])
        for _ in range(WORK["steps"]):
            optimizer.zero_grad()
            lm.loss_of(local, tokenizer, rows).backward()
            optimizer.step()
        average += adapter_of(local) * len(rows) / sum(map(len, data))
    torch.nn.utils.vector_to_parameters(average, [p for p in model.parameters() if p.requires_grad])


@pytest.mark.parametrize("three_silos", [SETTINGS], indirect=True)
def test_three_sdks_train_an_adapter_securely_through_a_kill_and_peft_gives_the_same_logits(
    three_silos, tmp_path, request
):
    apps = {
        "dotnet": partial(start, tmp_path, ["dotnet", DOTNET_APP]),
        "python": partial(start, tmp_path, [sys.executable, ROOT / "examples/federated-python/device.py"]),
        "node": partial(javascript_devices.start_node, javascript_devices.link(tmp_path / "app")),
    }
    data = {name: lm.counting(12 + 14 * index, seed=index) for index, name in enumerate(apps)}
    victim, silo, _ = three_silos
    key, token = silo.project_key("ward", "operator"), enrolment_token(silo, "ward")
    cluster = Silo(",".join(each.url for each in three_silos), key)
    client, tokenizer = orleansml.Client(cluster.url, key), lm.create_tokenizer()
    base = lm.deploy_base(client, BASE, tokenizer)

    model = {"start": BASE, "register_as": JOB, "register_every": 1, "lora": 4}
    model |= {"input_features": lm.INPUTS, "output_features": lm.OUTPUTS}
    secure = {"enabled": True, "ring_bits": 64, "levels": 2**24}
    submit(silo, key, JOB, len(apps), ROUNDS, model=model, work=WORK, secure=secure)

    devices = {}
    for name, launch in apps.items():
        examples = tmp_path / f"{name}.json"
        examples.write_text(json.dumps(data[name]))
        with open(tmp_path / f"{name}.log", "w") as log:
            devices[name] = launch(cluster.url, JOB, examples, tmp_path / f"{name}-store", token, stdout=log)
        request.addfinalizer(devices[name].kill)

    until(partial(is_exchanging_secrets, silo, JOB, devices), "the secure aggregation of round 2")
    os.kill(victim.process_id, signal.SIGKILL)
    assert {name: process.wait(400) for name, process in devices.items()} == dict.fromkeys(apps, 0)

    cluster.oml("model", "export", f"{JOB}@{ROUNDS}", tmp_path / "last", "--adapter")
    trained = lm.with_adapter(base, tmp_path / "last")
    served = lm.served_logits(client, f"{JOB}@{ROUNDS}")
    np.testing.assert_allclose(lm.next_token_logits(trained, tokenizer), served, atol=1e-4)
    for name, rows in data.items():
        printed = json.loads((tmp_path / f"{name}.log").read_text().splitlines()[-1])["next_token_logits"]
        np.testing.assert_allclose([printed], lm.next_token_logits(trained, tokenizer, [rows[0]["prompt"]]), atol=1e-4)
        assert lm.loss_of(trained, tokenizer, rows) < 0.95 * lm.loss_of(base, tokenizer, rows)

    # The first round's adapter is a known start, from which the rounds around the kill must follow.
    expected = lm.with_adapter(base, client.export_adapter(f"{JOB}@1", tmp_path / "first"), is_trainable=True)
    first = adapter_of(expected)
    for _ in range(ROUNDS - 1):
        train_round(expected, tokenizer, list(data.values()))
    assert (adapter_of(trained) - adapter_of(expected)).norm() < 1e-3 * (adapter_of(expected) - first).norm()
