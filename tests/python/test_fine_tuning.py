"""The life of a PyTorch transformer in the cluster, from its registration to the return of its weights."""

import copy
import os
import signal

import numpy as np
import pandas as pd
import pytest
import torch
import transformers
from script_tasks import until
from test_script_ddp import is_running

import orleansml

CLASSES = ["billing", "delivery", "refund"]
LENGTH = 8


def questions(rows, seed):
    """One token among the first three decides the label. The others are noise, and padding follows them."""
    random = np.random.default_rng(seed)
    labels = random.integers(0, len(CLASSES), rows)
    mask = (np.arange(LENGTH) < random.integers(4, LENGTH + 1, (rows, 1))).astype(np.int64)
    ids = random.integers(10, 16, (rows, LENGTH)) * mask
    ids[:, 0] = 1
    ids[np.arange(rows), random.integers(1, 4, rows)] = 2 + labels
    return pd.DataFrame({"input_ids": list(ids), "attention_mask": list(mask), "topic": np.array(CLASSES)[labels]})


def tensors(rows):
    return {name: torch.tensor(np.stack(rows[name])) for name in ("input_ids", "attention_mask")}


def served_logits(silo, key, version, inputs):
    body = {
        "inputs": [
            {"name": name, "datatype": "INT64", "shape": list(ids.shape), "data": ids.flatten().tolist()}
            for name, ids in inputs.items()
        ],
        "outputs": [{"name": "logits"}],
    }
    status, response = silo.http("POST", f"/v2/models/{version.replace('@', '/versions/')}/infer", body, key)
    assert status == 200, response
    return torch.tensor(response["outputs"][0]["data"]).view(response["outputs"][0]["shape"])


@pytest.mark.filterwarnings("ignore::orleansml.TrainingWarning")
def test_a_transformer_is_fine_tuned_through_a_crash_and_returns_to_pytorch(start_silo):
    torch.manual_seed(0)
    sizes = {"vocab_size": 16, "hidden_size": 32, "intermediate_size": 32, "max_position_embeddings": 16}
    layers = {"num_hidden_layers": 2, "num_attention_heads": 2, "num_labels": 3, "initializer_range": 0.1}
    module = transformers.BertForSequenceClassification(transformers.BertConfig(**sizes, **layers)).eval()
    before = copy.deepcopy(module.state_dict())
    silo = start_silo()
    key = silo.project_key("help", "operator")
    client = orleansml.Client(silo.url, key)

    client.deploy(module, "help.bert", tensors(questions(8, seed=0)))
    client.import_dataset("help.questions", questions(600, seed=1))
    config = {
        "model": "help.router",
        "dataset": "help.questions",
        "input_features": "all",
        "output_features": [{"name": "topic", "type": "category"}],
        "lora": {"rank": 4},
    }
    trainer = {"epochs": 12, "batch_size": 16, "optimizer": {"learning_rate": 0.005}}
    run = client.train(
        config, start_from="help.bert", workers=2, trainer=trainer, checkpoints={"every_steps": 30}, wait=False
    )

    # The silo dies, and its workers with it.
    until(lambda: run.refresh().raw.get("checkpoints") or run.done, "a checkpoint")
    os.kill(silo.process_id, signal.SIGKILL)
    until(lambda: not is_running(silo.process_id), "the silo's end")
    assert not run.done, run.raw
    silo = start_silo(data=silo.data, key=silo.key)
    client = orleansml.Client(silo.url, key)

    first = client.get_run(run.id).wait()
    assert len(first.raw["attempts"]) > 1
    assert any("divided among 2 workers" in note for note in first.notes), first.notes
    assert first.metrics.loc["accuracy", "test"] > 0.9

    client.append_dataset("help.questions", questions(200, seed=2))
    second = client.train(config, start_from=first.model, rows="new")
    assert second.metrics.loc["forgetting", "test"] < 0.05

    report = client.model_report(second.model, full=True)
    assert report.tables

    # A longer input than any in training shows that the graph kept its dynamic shapes.
    rows = questions(40, seed=3)
    inputs = {name: torch.nn.functional.pad(ids, (0, 3)) for name, ids in tensors(rows).items()}
    client.load_weights(second.model, module)
    with torch.no_grad():
        expected = module(**inputs).logits
    torch.testing.assert_close(served_logits(silo, key, second.model, inputs), expected, rtol=1e-4, atol=1e-4)
    assert [CLASSES[index] for index in expected.argmax(1)] == list(client.predict(second.model, rows)["prediction"])

    changed = {name for name, tensor in module.state_dict().items() if not torch.equal(tensor, before[name])}
    matrices = {f"{name}.weight" for name, child in module.named_modules() if isinstance(child, torch.nn.Linear)}
    assert changed == matrices | {"classifier.bias"}


def test_a_deployed_classifier_is_replaced_by_its_fine_tuned_version(silo):
    torch.manual_seed(0)
    module = torch.nn.Sequential(torch.nn.Linear(2, 8), torch.nn.BatchNorm1d(8), torch.nn.Linear(8, 1))
    inputs = pd.DataFrame(np.random.default_rng(0).normal(size=(200, 2)), columns=["a", "b c"])
    rows = inputs.assign(trend=np.where(inputs["a"] > inputs["b c"], "up", "down"))
    client = orleansml.Client(silo.url, silo.project_key("py", "operator"))
    client.deploy(module, "py.trend", inputs, classes=["up", "down"], target="trend")
    client.import_dataset("py.trend", rows)

    run = client.train(
        model="py.trend",
        dataset="py.trend",
        start_from="py.trend",
        input_features="all",
        output_features=[{"name": "trend", "type": "category"}],
        trainer={"epochs": 5, "optimizer": {"learning_rate": 0.02}},
    )

    # Requests without a version move to the new one only if its inputs and outputs suit the old one's callers.
    served = client.predict("py.trend", inputs)
    client.load_weights(run.model, module)
    expected = module.eval()(torch.tensor(inputs.to_numpy(), dtype=torch.float32)).sigmoid().detach().flatten()
    assert served.attrs["model"] == run.model
    assert (served["prediction"] == rows["trend"]).mean() > 0.9
    np.testing.assert_allclose(served["probability_down"], expected, atol=1e-5)
