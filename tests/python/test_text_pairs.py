"""Cross-encoders and embedding models, compared with PyTorch and scikit-learn."""

import copy
import json
import sys
from dataclasses import replace
from functools import partial

import javascript_devices
import numpy as np
import pandas as pd
import pytest
import task_consumers
import task_parity as parity
import torch
import transformers
from federated_jobs import enrolment_token, submit
from silos import ROOT
from sklearn import metrics
from task_parity import ROWS, TOLERANCE, Task
from test_federated_lora import DOTNET_APP
from test_mixed_devices import start
from test_token_classification import VOCABULARY, config, create_tokenizer, scores
from torch.nn import functional

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore:.*new head")

RERANKING = {"name": "relevance", "type": "reranking"}
EMBEDDING = {"name": "positive", "type": "text_embedding"}
ANCHOR = [{"name": "text", "column": "anchor", "type": "text"}]
ENCODER = "pairs-encoder"
TOKENIZER = create_tokenizer(VOCABULARY)


class PairEncoder(transformers.BertModel):
    """An encoder with a new head, under the names that the cluster gives its weights."""

    def add_head(self, weights):
        self.heads = torch.nn.ModuleDict({"relevance": torch.nn.Sequential(torch.nn.Linear(16, 1))})
        self.load_state_dict(weights, strict=False)
        return self


def texts(random, count, longest):
    """Some texts exceed the token limit, alone or in a pair."""
    return [" ".join(random.choice(VOCABULARY[4:39], length)) for length in random.integers(3, longest, count)]


def tokenize(*columns):
    options = {"padding": True, "truncation": True, "return_token_type_ids": True, "return_tensors": "pt"}
    return dict(TOKENIZER(*map(list, columns), **options))


def pool(module, *columns):
    inputs = tokenize(*columns)
    mask = inputs["attention_mask"].unsqueeze(2)
    return (module(**inputs).last_hidden_state * mask).sum(1) / mask.sum(1)


def embed(module, column):
    return functional.normalize(pool(module, column))


def logits_of(module, rows):
    return module.heads.relevance(pool(module, rows["query"], rows.passage))[:, 0]


def reranking_loss(module, rows):
    labels = torch.tensor(rows.relevance.to_numpy(np.float32))
    return functional.binary_cross_entropy_with_logits(logits_of(module, rows), labels)


def embedding_loss(module, rows):
    similarities = embed(module, rows.anchor) @ embed(module, rows.positive).T
    return functional.cross_entropy(20 * similarities, torch.arange(len(rows)))


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


@pytest.fixture(scope="module")
def encoder(client):
    module = PairEncoder(config(), add_pooling_layer=False).eval()
    client.deploy(module, ENCODER, tokenize(["we met a", "in"], ["b", "c d"]), tokenizer=TOKENIZER)
    return module


@pytest.fixture(scope="module")
def reranking(client, encoder):
    random = np.random.default_rng(0)
    rows = pd.DataFrame({"passage": texts(random, ROWS, 30), "query": np.tile(texts(random, 5, 30), 13)[:ROWS]})
    rows["relevance"] = random.choice([0, 0, 0.3, 1], ROWS)
    task = Task(ENCODER, encoder, rows, reranking_loss, RERANKING, ["query", "passage"], "relevance")
    task = replace(task, name="pairs-reranking").store(client)

    # Runs and jobs with one seed draw the same head, and this run leaves it unchanged.
    frozen = {"model": ENCODER, "rates": {"heads": 0}}
    run = parity.train_centrally(client, task, model="pairs-head", start_from=frozen, trainer={"epochs": 1})
    heads = client.load_weights(run.model, copy.deepcopy(encoder)).heads
    return replace(task, module=copy.deepcopy(encoder).add_head(heads))


@pytest.fixture(scope="module")
def embedding(client, encoder):
    random = np.random.default_rng(1)
    rows = pd.DataFrame({"anchor": texts(random, ROWS, 9)})
    rows["positive"] = rows.anchor + " " + texts(random, ROWS, 24)
    rows.loc[1, "anchor"], rows.loc[3, "positive"] = rows.anchor[0], rows.positive[2]
    task = Task(ENCODER, encoder, rows, embedding_loss, EMBEDDING, ["anchor"], "positive", rate=0.002)
    return replace(task, name="pairs-embedding", job_keys={"input_features": ANCHOR}).store(client)


@pytest.fixture(params=["reranking", "embedding"])
def task(request):
    return request.getfixturevalue(request.param)


@torch.no_grad()
def check_metrics(version, task, module):
    rows, reported = task.rows, scores(version, "train")["metrics"]
    if task.output is RERANKING:
        rows = rows.assign(score=logits_of(module, rows).numpy())
        queries = [(each.relevance.to_numpy(), each.score.to_numpy()) for _, each in rows.groupby("query")]
        assert reported["roc_auc"] == pytest.approx(metrics.roc_auc_score(rows.relevance >= 0.5, rows.score), abs=1e-3)
    else:
        corpus = rows.positive.unique()
        queries = [
            (np.isin(corpus, each.positive), (embed(module, corpus) @ embed(module, [anchor])[0]).numpy())
            for anchor, each in rows.groupby("anchor")
        ]

    ranked = [labels[np.argsort(-values)] >= 0.5 for labels, values in queries]
    ranks = np.array([1 + np.argmax(is_relevant) for is_relevant in ranked if is_relevant.any()])
    gains = [metrics.ndcg_score([labels], [values], k=10) for labels, values in queries]
    assert 0 < reported["ndcg_at_10"] < 1
    assert reported["ndcg_at_10"] == pytest.approx(np.mean(gains))
    assert reported["mrr_at_10"] == pytest.approx(np.mean((ranks <= 10) / ranks))


@torch.no_grad()
def predict(task, module, rows):
    return logits_of(module, rows).sigmoid() if task.output is RERANKING else embed(module, rows.anchor)


def test_twenty_central_steps_agree_with_pytorch_and_score_pairs(silo, client, reranking, tmp_path):
    version = client.get_model(parity.train_centrally(client, reranking).model)
    expected = parity.descend(reranking, reranking.rows)

    assert parity.update_error(client, version.id, reranking, expected) < TOLERANCE
    check_metrics(version, reranking, expected)

    pairs, served = reranking.rows[["query", "passage"]], predict(reranking, expected, reranking.rows)
    np.testing.assert_allclose(version.predict(pairs)["prediction"], served, atol=1e-4)
    pairs.to_csv(tmp_path / "pairs.csv", index=False)
    silo.oml("predict", version.id, "--file", tmp_path / "pairs.csv", "--output", tmp_path / "scores.csv")
    np.testing.assert_allclose(pd.read_csv(tmp_path / "scores.csv").predicted_relevance, served, atol=1e-4)


def test_twenty_central_steps_agree_with_pytorch_and_give_an_encoder(silo, client, embedding):
    run = parity.train_centrally(client, embedding, input_features=ANCHOR)
    expected = parity.descend(embedding, embedding.rows)

    assert parity.update_error(client, run.model, embedding, expected) < TOLERANCE
    check_metrics(client.get_model(run.model), embedding, expected)
    assert any(note.startswith(f"4 of {ROWS} training rows share a text") for note in run.notes)

    status, body = silo.http("POST", "/v1/embeddings", {"model": run.model, "input": list(embedding.rows.anchor)})
    assert status == 200, body
    assert body["usage"]["total_tokens"] == tokenize(embedding.rows.anchor)["attention_mask"].sum()
    served = [item["embedding"] for item in body["data"]]
    np.testing.assert_allclose(served, predict(embedding, expected, embedding.rows), atol=1e-4)

    feature = {"name": "positive", "type": "text", "encoder": {"type": "pretrained", "model": run.model}}
    keys = {"input_features": [feature], "output_features": [{"name": "site", "type": "category"}], "progress": False}
    probe = client.train(model="pairs-probe", dataset=embedding.dataset, **keys)
    assert len(client.predict(probe.model, embedding.rows[["positive"]])) == ROWS


def test_a_secure_round_on_three_sdks_agrees_with_pytorch(silo, client, task, tmp_path, request):
    job, token = f"{task.name}-mixed", enrolment_token(silo, "default")
    apps = [
        partial(start, tmp_path, ["dotnet", DOTNET_APP]),
        partial(start, tmp_path, [sys.executable, ROOT / "examples/federated-python/device.py"]),
        partial(javascript_devices.start_node, javascript_devices.link(tmp_path / "app")),
    ]
    sites = np.arange(ROWS) * len(apps) // ROWS
    sections = {"secure": {"enabled": True, "ring_bits": 64, "levels": 2**24}, "seed": 42}
    sections["evaluation"] = {"dataset": task.dataset, "split": "train"}
    submit(silo, silo.key, job, len(apps), 1, **parity.job_of(task, job), **sections)

    devices = []
    for launch, (site, rows) in zip(apps, task.rows.groupby(sites), strict=True):
        rows.to_json(examples := tmp_path / f"{site}.json", orient="records")
        with open(tmp_path / f"{site}.log", "w") as log:
            devices.append(launch(silo.url, job, examples, tmp_path / f"{site}-store", token, stdout=log))
        request.addfinalizer(devices[-1].kill)

    assert [device.wait(400) for device in devices] == [0, 0, 0]
    expected = parity.federated_average(task, sites)
    assert parity.update_error(client, f"{job}@1", task, expected) < TOLERANCE
    check_metrics(client.get_model(f"{job}@1"), task, expected)
    for site, rows in task.rows.groupby(sites):
        [printed] = json.loads((tmp_path / f"{site}.log").read_text().splitlines()[-1]).values()
        np.testing.assert_allclose(np.ravel(printed), predict(task, expected, rows[:1]).ravel(), atol=1e-3)


def test_the_consumers_of_models_agree(silo, client, task, tmp_path):
    if task.output is EMBEDDING:
        # An encoder's input is not tied to the column that it was trained on.
        rows = task.rows.rename(columns={"anchor": "text"})
        task = replace(task, name="pairs-texts", rows=rows, inputs=["text"], job_keys={}).store(client)

    task_consumers.check(silo, client, task, tmp_path)


def test_lora_continues_a_version_centrally_and_on_devices(silo, client, task, tmp_path):
    name, inputs = f"{task.name}-lora", task.job_keys.get("input_features", "all")
    rows = task.rows.assign(relevance=task.rows.relevance > 0.5) if task.output is RERANKING else task.rows
    client.import_dataset(name, rows, validation=0, test=0.25)
    keys = {"model": name, "dataset": name, "input_features": inputs, "output_features": [task.output], "lora": 2}
    keys |= {"trainer": {"epochs": 3, "optimizer": {"learning_rate": 0.01}}, "progress": False}

    first = client.get_model(client.train(start_from=ENCODER, **keys).model)
    second = client.get_model(client.train(start_from=first.id, **keys).model)

    assert scores(second, "test")["baseline"] == pytest.approx(scores(first, "test")["metrics"], rel=TOLERANCE)
    assert scores(second, "train")["metrics"]["loss"] < scores(first, "train")["metrics"]["loss"]
    client.set_alias(second.id)

    model = {"start": second.id, "register_as": f"{name}-devices"}
    evaluation = {"dataset": name, "split": "train"}
    parity.simulate_round(silo, task, tmp_path, model=model, evaluation=evaluation)
    federated = client.get_model(f"{name}-devices@1")
    assert scores(federated, "train")["metrics"]["loss"] != scores(second, "train")["metrics"]["loss"]


def test_an_imported_cross_encoder_serves_pairs_and_keeps_its_layer(silo, client, reranking, tmp_path):
    module = transformers.BertForSequenceClassification(config(num_labels=1)).eval()
    rows, inputs = reranking.rows, tokenize(reranking.rows["query"], reranking.rows.passage)
    client.deploy(module, "pairs-single", inputs, tokenizer=TOKENIZER)

    def loss(model, part):
        logits = model(**tokenize(part["query"], part.passage)).logits[:, 0]
        return functional.binary_cross_entropy_with_logits(logits, torch.tensor(part.relevance.to_numpy(np.float32)))

    task = replace(reranking, start="pairs-single", module=module, loss=loss)
    run = parity.train_centrally(client, task, model="pairs-own")
    assert parity.update_error(client, run.model, task, parity.descend(task, rows)) < TOLERANCE

    silo.oml("model", "export", "pairs-single", tmp_path / "model.onnx", "--original")
    TOKENIZER.save_pretrained(tmp_path)
    version = client.import_model("pairs-imported", tmp_path, preprocessing={"text": {"pairs": True}})
    served = version.predict(rows[["query", "passage"]])["prediction"]
    np.testing.assert_allclose(served, module(**inputs).logits[:, 0].detach(), atol=1e-4)

    with pytest.raises(orleansml.InvalidInputError, match="is a cross-encoder"):
        parity.train_centrally(client, replace(task, start=version.id, output={"name": "site", "type": "category"}))


@pytest.mark.parametrize(
    ("name", "keys", "message"),
    [
        ("reranking", {"input_features": [{"name": "query", "type": "text"}]}, "takes two text columns"),
        ("reranking", {"output_features": [RERANKING | {"column": "site", "name": "embedding"}]}, "another name"),
        ("embedding", {"input_features": ANCHOR, "trainer": {"batch_size": 1}}, "at least 2 rows"),
        ("embedding", {"input_features": ANCHOR, "privacy": {"epsilon": 8, "delta": 1e-5}}, "DP-SGD"),
    ],
)
def test_settings_that_cannot_work_are_rejected(client, request, name, keys, message):
    with pytest.raises(orleansml.InvalidInputError, match=message):
        parity.train_centrally(client, request.getfixturevalue(name), **keys)


def test_a_federated_batch_without_negatives_is_rejected(silo, embedding):
    sections = parity.job_of(embedding, "pairs-alone")
    sections["work"]["batch"] = 1

    with pytest.raises(AssertionError, match=r"work\.batch: in-batch negatives need at least 2 examples"):
        submit(silo, silo.key, "pairs-alone", 3, 1, **sections)
