"""A graph's own loss and causal language models, compared with PyTorch."""

import json
import math
import threading
from concurrent.futures import ThreadPoolExecutor

import javascript_devices
import numpy as np
import pandas as pd
import pytest
import task_consumers
import task_parity as parity
import tokenizers
import torch
import transformers
from federated_jobs import enrolment_token, submit
from script_tasks import until
from task_parity import ROWS, TOLERANCE, Task
from test_devices import run_together
from torch import nn
from torch.nn import functional

import orleansml
from orleansml.device import Device

LOSS = {"name": "loss", "type": "loss"}
WORDS = ["<s>", "</s>", "<pad>", "zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"]
MAX_TOKENS = 10


class Contrastive(nn.Module):
    """Each row must find its own positive among those of the batch. Only the loss reads the temperature."""

    def __init__(self):
        super().__init__()
        self.encoder = nn.Sequential(nn.Linear(6, 8), nn.Tanh(), nn.Linear(8, 4))
        self.temperature = nn.Parameter(torch.tensor(1.5))

    def forward(self, anchor, positive):
        embedding = self.encoder(anchor)
        scores = embedding @ self.encoder(positive).T / self.temperature
        return {"loss": functional.cross_entropy(scores, torch.arange(scores.shape[0])), "embedding": embedding}


class Gaussian(nn.Module):
    def __init__(self):
        super().__init__()
        self.net = nn.Sequential(nn.Linear(6, 8), nn.Tanh(), nn.Linear(8, 2))

    def forward(self, anchor, price):
        mean, log_variance = self.net(anchor).unbind(1)
        return {"loss": (price - mean) ** 2 / log_variance.exp() + log_variance, "mean": mean}


def tensors(rows, *names):
    def stack(name):
        values = [torch.tensor(value) for value in rows[name]]
        if not values[0].ndim:
            return torch.stack(values)
        return nn.utils.rnn.pad_sequence(values, True, -100 if name == "labels" else 0)

    return {name: stack(name) for name in names}


def own_loss(client, name, module, rows, *names, rate=0.05):
    client.deploy(module.eval(), name, tensors(rows[:4], *names))

    def loss(model, part):
        arguments = {key: x.float() if x.is_floating_point() else x for key, x in tensors(part, *names).items()}
        return model(**arguments)["loss"].mean()

    return Task(name, module, rows[list(names)], loss, LOSS, list(names[:-1]), names[-1], rate).store(client)


def language_model():
    torch.manual_seed(0)
    sizes = {"hidden_size": 16, "intermediate_size": 16, "num_attention_heads": 2, "num_key_value_heads": 1}
    config = transformers.Qwen2Config(
        vocab_size=len(WORDS), num_hidden_layers=1, initializer_range=0.2, use_cache=False, **sizes
    )
    return transformers.Qwen2ForCausalLM(config).eval()


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


@pytest.fixture(scope="module")
def vectors():
    random = np.random.default_rng(0)
    anchors = random.normal(size=(ROWS, 6)).astype(np.float32)
    positives = (anchors + 0.3 * random.normal(size=anchors.shape)).astype(np.float32)
    return pd.DataFrame({"anchor": list(anchors), "positive": list(positives), "price": anchors[:, :2].sum(1)})


@pytest.fixture(scope="module")
def scalar(client, vectors):
    torch.manual_seed(0)
    return own_loss(client, "loss-scalar", Contrastive(), vectors, "anchor", "positive", rate=0.2)


@pytest.fixture(scope="module")
def per_row(client, vectors):
    torch.manual_seed(0)
    return own_loss(client, "loss-per-row", Gaussian(), vectors, "anchor", "price")


@pytest.fixture(scope="module")
def labels(client):
    """The sequences have different lengths, and some labels are ignored."""
    random, names = np.random.default_rng(0), ["input_ids", "labels"]
    ids = [random.integers(0, len(WORDS), length) for length in random.integers(4, 8, ROWS)]
    rows = pd.DataFrame({"input_ids": ids, "labels": [np.where(row < 2, -100, row) for row in ids]})
    return own_loss(client, "loss-labels", language_model(), rows, *names)


@pytest.fixture(scope="module")
def tokenizer():
    words = tokenizers.Tokenizer(tokenizers.models.WordPiece({w: i for i, w in enumerate(WORDS)}, unk_token="<pad>"))
    words.pre_tokenizer = tokenizers.pre_tokenizers.BertPreTokenizer()
    words.post_processor = tokenizers.processors.TemplateProcessing(single="<s> $A", special_tokens=[("<s>", 0)])
    return transformers.PreTrainedTokenizerFast(
        tokenizer_object=words, eos_token="</s>", pad_token="<pad>", model_max_length=MAX_TOKENS
    )


@pytest.fixture(scope="module")
def causal_lm(client, tokenizer):
    """Completions continue counting. Their lengths vary, and the longest are truncated."""
    random, module = np.random.default_rng(0), language_model()
    starts, given, added = (random.integers(low, high, ROWS) for low, high in ((0, 10), (1, 4), (1, 8)))
    counts = [[WORDS[3 + (start + i) % 10] for i in range(n)] for start, n in zip(starts, given + added, strict=True)]
    rows = pd.DataFrame(
        [{"prompt": " ".join(w[:n]), "completion": " ".join(w[n:])} for w, n in zip(counts, given, strict=True)]
    )
    sample = tokenizer(["one two three", "four"], padding=True, return_tensors="pt", return_token_type_ids=False)
    client.deploy(module, "loss-lm", dict(sample), tokenizer=tokenizer)

    def loss(model, part):
        ids, targets = [], []
        for prompt, completion in zip(part.prompt, part.completion, strict=True):
            before, after = tokenizer.encode(prompt), [*tokenizer.encode(completion, add_special_tokens=False), 1]
            ids.append(torch.tensor(before + after)[:MAX_TOKENS])
            targets.append(torch.tensor([-100] * len(before) + after)[:MAX_TOKENS])
        pad = nn.utils.rnn.pad_sequence
        return model(input_ids=pad(ids, True, 2), labels=pad(targets, True, -100)).loss

    job_keys = {"input_features": [{"name": "text", "column": "prompt", "type": "text"}]}
    output = {"name": "completion", "type": "causal_lm"}
    return Task("loss-lm", module, rows, loss, output, ["prompt"], "completion", job_keys=job_keys).store(client)


@pytest.fixture(params=["scalar", "per_row", "labels", "causal_lm"])
def task(request):
    return request.getfixturevalue(request.param)


def scores(version, split):
    return next(each for each in version.raw["evaluations"] if each["split"] == split)


def test_twenty_central_steps_agree_with_pytorch(client, task):
    version, expected = client.get_model(parity.train_centrally(client, task).model), parity.descend(task, task.rows)

    assert parity.update_error(client, version.id, task, expected) < TOLERANCE
    loss = task.loss(expected, task.rows).item()
    assert scores(version, "train")["metrics"]["loss"] == pytest.approx(loss, rel=TOLERANCE)

    signature = version.raw["signature"]
    assert [tensor.get("column") or tensor["name"] for tensor in signature["inputs"]] == task.inputs
    assert "loss" not in [tensor["name"] for tensor in signature["outputs"]]


def test_a_round_of_fedavg_agrees_with_pytorch_and_is_scored_by_its_loss(silo, client, task, tmp_path):
    version = parity.simulate_round(silo, task, tmp_path, evaluation={"dataset": task.dataset, "split": "train"})
    expected = parity.federated_average(task)

    assert parity.update_error(client, version, task, expected) < TOLERANCE
    # The cluster computes a scalar loss for 32 rows at a time.
    size = ROWS if task.output is not LOSS else 32
    loss = np.mean([task.loss(expected, task.rows[i : i + size]).item() for i in range(0, ROWS, size)])
    assert scores(client.get_model(version), "train")["metrics"]["loss"] == pytest.approx(loss, rel=TOLERANCE)


def test_python_devices_keep_the_batches_of_a_scalar_loss_whole_and_predict_without_targets(
    silo, client, scalar, tmp_path
):
    job, token = "loss-python", enrolment_token(silo, "default")
    submit(silo, silo.key, job, 2, 1, **parity.job_of(scalar, job))
    devices = [Device(silo.url, job, tmp_path / str(site), enrolment_token=token, threads=1) for site in range(2)]
    for device, (_, rows) in zip(devices, scalar.rows.groupby(parity.SITES), strict=True):
        device.examples = rows

    cancel = threading.Event()
    with ThreadPoolExecutor(2) as pool:
        try:
            for future in [pool.submit(device.run, cancel) for device in devices]:
                future.result(timeout=240)
        finally:
            cancel.set()

    expected = parity.federated_average(scalar)
    assert parity.update_error(client, f"{job}@1", scalar, expected) < TOLERANCE
    anchor = scalar.rows.anchor[0]
    [prediction] = devices[0].predict([{"anchor": anchor}])
    np.testing.assert_allclose(prediction["embedding"], expected.encoder(torch.tensor(anchor)).detach(), atol=1e-3)


def test_python_and_node_devices_encode_prompts_and_completions_as_pytorch_does(
    silo, client, causal_lm, tokenizer, tmp_path, request
):
    job, token = "loss-sdks", enrolment_token(silo, "default")
    first, second = (rows for _, rows in causal_lm.rows.groupby(parity.SITES))
    second.to_json(tmp_path / "rows.json", orient="records")
    app = javascript_devices.link(tmp_path / "app")
    submit(silo, silo.key, job, 2, 1, **parity.job_of(causal_lm, job))
    node = javascript_devices.start_node(app, silo.url, job, tmp_path / "rows.json", tmp_path / "node", token)
    request.addfinalizer(node.kill)

    device = Device(silo.url, job, tmp_path / "python", enrolment_token=token, threads=1)
    device.examples = first.assign(completion=None)
    fault = "column 'completion': expected a text, got None"
    until(lambda: fault in device.take_part().reason, "the device to decline")
    device.examples = first
    with pytest.warns(orleansml.DataWarning, match=f"limit of {MAX_TOKENS} tokens"):
        run_together(device.run)

    expected = parity.federated_average(causal_lm)
    assert parity.update_error(client, f"{job}@1", causal_lm, expected) < TOLERANCE
    predictions = [device.predict(first[["prompt"]][:1])[0], json.loads(node.communicate(timeout=240)[0])]
    for rows, prediction in zip((first, second), predictions, strict=True):
        logits = expected(torch.tensor([tokenizer.encode(rows.prompt.iloc[0])])).logits[0, -1].detach()
        np.testing.assert_allclose(prediction["next_token_logits"], logits, atol=1e-3)


@pytest.mark.parametrize("name", ["per_row", "causal_lm"])
def test_the_consumers_of_models_agree(silo, client, name, tmp_path, request):
    task_consumers.check(silo, client, request.getfixturevalue(name), tmp_path)


def test_dp_sgd_trains_a_loss_per_row_and_rejects_a_scalar(client, per_row, scalar):
    keys = {"privacy": {"epsilon": 8}, "trainer": {"epochs": 2, "batch_size": 16}}

    assert parity.train_centrally(client, per_row, model="loss-private", **keys).model == "loss-private@1"
    with pytest.raises(orleansml.InvalidInputError, match="scalar for the whole batch"):
        parity.train_centrally(client, scalar, **keys)


def test_a_trained_version_continues_and_is_searched_stopped_and_promoted_by_its_loss(silo, client, scalar, tmp_path):
    client.import_dataset("loss-split", scalar.rows, validation=0.2, test=0.3)
    keys = {"model": "loss-gated", "dataset": "loss-split", "input_features": "all", "output_features": [LOSS]}
    gate = {"when": ["validation.loss < champion.validation.loss"]}
    trainer = {"epochs": 30, "optimizer": {"learning_rate": 0.02}, "early_stopping": {"patience": 3}}

    first = client.train(start_from=scalar.start, trainer={"epochs": 1}, progress=False, **keys)
    client.set_alias(first.model)
    second = client.train(start_from=first.model, trainer=trainer, promotion=gate, progress=False, **keys)

    assert client.get_aliases("loss-gated")["champion"] == 2
    before, after = (scores(client.get_model(run.model), "validation") for run in (first, second))
    assert after["baseline"]["loss"] == pytest.approx(before["metrics"]["loss"], rel=TOLERANCE)

    space = {"epochs": 5, "optimizer": {"learning_rate": {"choices": [1e-6, 0.05]}}}
    training = keys | {"model": "loss-searched", "start_from": scalar.start, "cross_validation": 2, "trainer": space}
    (tmp_path / "search.yaml").write_text(json.dumps({"training": training, "trials": 4}))
    silo.oml("search", "create", tmp_path / "search.yaml")
    assert "0.05" in client.get_model("loss-searched@1").raw["lineage"]["config"]


def test_lora_lowers_the_perplexity_of_plain_text_and_the_version_continues_texts(client, causal_lm, tokenizer):
    texts = causal_lm.rows.prompt + " " + causal_lm.rows.completion
    client.import_dataset("loss-texts", pd.DataFrame({"text": texts, "id": texts.index}), validation=0, test=0.3)
    keys = {"model": "loss-lora", "dataset": "loss-texts", "start_from": "loss-lm", "input_features": "all"}
    keys |= {"output_features": [{"name": "text", "type": "causal_lm"}], "lora": 4, "progress": False}

    client.set_alias(client.train(trainer={"epochs": 1}, **keys).model)
    version = client.get_model(client.train(trainer={"epochs": 20, "optimizer": {"learning_rate": 0.02}}, **keys).model)

    test = scores(version, "test")
    assert test["metrics"]["perplexity"] == pytest.approx(math.exp(test["metrics"]["loss"]))
    assert test["metrics"]["perplexity"] < 0.6 * test["baseline"]["perplexity"]

    module = language_model()
    client.load_weights(version.id, module)
    assert module.lm_head.weight.equal(causal_lm.module.lm_head.weight)
    prompts = ["one two three", "seven"]
    served = version.predict(pd.DataFrame({"text": prompts}))
    for prompt, logits in zip(prompts, served.to_numpy().tolist(), strict=True):
        expected = module(torch.tensor([tokenizer.encode(prompt)])).logits[0, -1].detach()
        np.testing.assert_allclose(np.ravel(logits), expected, atol=1e-4)

    client.promote(version.id)
    assert client.get_aliases("loss-lora")["champion"] == 2
