"""Token classification, compared with PyTorch and seqeval."""

import json
import re
import string
import sys
from functools import partial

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
from seqeval import metrics
from silos import ROOT
from task_parity import ROWS, TOLERANCE, Task
from test_mixed_devices import start

import orleansml

OUTPUT = {"name": "entities", "type": "token_classification"}
TAGS = ["O", "B-person", "I-person", "B-place", "I-place"]
NAMES = {"person": ["Zoë", "Jose\u0301 Silva", "Ada King"], "place": ["Köln", "São Paulo", "東京"]}
FILLERS = ["we", "met", "in", "and", "saw", "😀", "🎉", ",", "cafe\u0301"]
VOCABULARY = [
    *("[PAD]", "[UNK]", "[CLS]", "[SEP]", "we", "met", "in", "and", "saw", ",", "東", "京", "😀"),
    *string.ascii_lowercase,
    *("##oe", "##ose", "##ilva", "##da", "##ing", "##oln", "##ao", "##aulo", "##afe"),
]
MAX_TOKENS = 24


def sentence(random, parts):
    """Returns a text with a leading space, which an import must not trim, and its spans."""
    text, spans = "", []
    for _ in range(parts):
        text += f" {random.choice(FILLERS)}"
        if label := random.choice(["", *NAMES]):
            name = str(random.choice(NAMES[label]))
            spans.append({"start": len(text) + 1, "end": len(text) + 1 + len(name), "label": str(label)})
            text += f" {name}"
    return {"text": text, "entities": spans}


def sentences(seed, count):
    random = np.random.default_rng(seed)
    return [sentence(random, random.integers(1, 4)) for _ in range(count)]


def words_of(text):
    return list(re.finditer(r"[東京]|[^\s東京]+", text))


def tags_of(text, spans):
    def tag(word):
        span = next((span for span in spans if span["start"] <= word.start() < span["end"]), None)
        return "O" if span is None else f"{'B' if word.start() == span['start'] else 'I'}-{span['label']}"

    return [tag(word) for word in words_of(text)]


def encode(tokenizer, rows):
    """Labels each word's first token, as the examples of transformers do."""
    words = [[word[0] for word in words_of(text)] for text in rows.text]
    batch = tokenizer(words, is_split_into_words=True, padding=True, return_tensors="pt")
    labels = torch.full_like(batch["input_ids"], -100)
    for row, (text, spans) in enumerate(zip(rows.text, rows.entities, strict=True)):
        for word, tag in enumerate(tags_of(text, json.loads(spans))):
            labels[row, batch.word_to_tokens(row, word).start] = TAGS.index(tag)
    return dict(batch), labels


def config(**keys):
    torch.manual_seed(0)
    sizes = {"hidden_size": 16, "intermediate_size": 16, "num_attention_heads": 2, "num_hidden_layers": 1}
    return transformers.BertConfig(
        max_position_embeddings=MAX_TOKENS,
        hidden_dropout_prob=0,
        attention_probs_dropout_prob=0,
        initializer_range=0.2,
        **{"vocab_size": len(VOCABULARY)} | sizes | keys,
    )


def create_tokenizer(vocabulary):
    pieces = tokenizers.models.WordPiece({word: i for i, word in enumerate(vocabulary)}, unk_token="[UNK]")
    words = tokenizers.Tokenizer(pieces)
    words.normalizer = tokenizers.normalizers.BertNormalizer()
    words.pre_tokenizer = tokenizers.pre_tokenizers.BertPreTokenizer()
    words.post_processor = tokenizers.processors.BertProcessing(("[SEP]", 3), ("[CLS]", 2))
    return transformers.PreTrainedTokenizerFast(tokenizer_object=words, pad_token="[PAD]", model_max_length=MAX_TOKENS)


def deploy(client, name, module, tokenizer):
    sample = tokenizer(["we met Ada King", "in"], padding=True, return_tensors="pt")
    return client.deploy(module.eval(), name, dict(sample), tokenizer=tokenizer)


def predict(version, texts):
    return [json.loads(spans) for spans in version.predict(pd.DataFrame({"text": texts}))["prediction"]]


def ranges(spans):
    return [{key: span[key] for key in ("start", "end", "label")} for span in spans]


def scores(version, split):
    return next(each for each in version.raw["evaluations"] if each["split"] == split)


def write_lines(path, rows):
    path.write_text("".join(f"{json.dumps(row)}\n" for row in rows))
    return path


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


@pytest.fixture(scope="module")
def tokenizer():
    return create_tokenizer(VOCABULARY)


@pytest.fixture(scope="module")
def task(client, tokenizer):
    """An imported token classifier, which keeps its layer."""
    module = transformers.BertForTokenClassification(config(id2label=dict(enumerate(TAGS))))
    deploy(client, "tokens-own", module, tokenizer)
    rows = pd.DataFrame(sentences(0, ROWS))
    rows["entities"] = rows.entities.map(json.dumps)

    def loss(model, part):
        inputs, labels = encode(tokenizer, part)
        return model(**inputs, labels=labels).loss

    return Task("tokens-own", module, rows, loss, OUTPUT, ["text"], "entities").store(client)


@pytest.fixture(scope="module")
def trained(silo, client, tokenizer, tmp_path_factory):
    """A plain encoder with a new layer, trained from JSON Lines."""
    deploy(client, "tokens-encoder", transformers.BertModel(config(), add_pooling_layer=False), tokenizer)
    random = np.random.default_rng(1)
    rows = [sentence(random, random.integers(1, 6)) for _ in range(400)]
    silo.oml("dataset", "import", "tokens-lines", write_lines(tmp_path_factory.mktemp("lines") / "rows.jsonl", rows))

    keys = {"dataset": "tokens-lines", "input_features": "all", "output_features": [OUTPUT], "progress": False}
    trainer = {"epochs": 20, "optimizer": {"learning_rate": 0.02}}
    return client.get_model(
        client.train(model="tokens-new", start_from="tokens-encoder", trainer=trainer, **keys).model
    )


def check_scores(version, task, expected):
    """The model is still poor, so its tags include every invalid sequence."""
    actual = [tags_of(row.text, json.loads(row.entities)) for row in task.rows.itertuples()]
    served = [tags_of(*row) for row in zip(task.rows.text, predict(version, task.rows.text), strict=True)]
    reported = scores(version, "train")["metrics"]

    assert 0.05 < reported["entity_f1"] < 0.95
    assert reported["entity_f1"] == pytest.approx(metrics.f1_score(actual, expected))
    assert reported["entity_precision"] == pytest.approx(metrics.precision_score(actual, expected))
    assert reported["entity_recall"] == pytest.approx(metrics.recall_score(actual, expected))
    assert metrics.f1_score(expected, served) == 1


def predict_tags(module, tokenizer, rows):
    inputs, labels = encode(tokenizer, rows)
    best = module(**inputs).logits.argmax(2)
    return [[TAGS[tag] for tag in row[known >= 0]] for row, known in zip(best, labels, strict=True)]


def test_twenty_central_steps_agree_with_pytorch_and_seqeval(client, task, tokenizer):
    version, expected = client.get_model(parity.train_centrally(client, task).model), parity.descend(task, task.rows)

    assert parity.update_error(client, version.id, task, expected) < TOLERANCE
    check_scores(version, task, predict_tags(expected, tokenizer, task.rows))


def test_a_round_of_fedavg_agrees_with_pytorch_and_seqeval(silo, client, task, tokenizer, tmp_path):
    version = parity.simulate_round(silo, task, tmp_path, evaluation={"dataset": task.dataset, "split": "train"})
    expected = parity.federated_average(task)

    assert parity.update_error(client, version, task, expected) < TOLERANCE
    check_scores(client.get_model(version), task, predict_tags(expected, tokenizer, task.rows))


def test_python_and_node_devices_label_raw_spans_as_pytorch_does(silo, client, task, tmp_path, request):
    job, token = "tokens-mixed", enrolment_token(silo, "default")
    apps = [
        partial(start, tmp_path, [sys.executable, ROOT / "examples/federated-python/device.py"]),
        partial(javascript_devices.start_node, javascript_devices.link(tmp_path / "app")),
    ]
    submit(silo, silo.key, job, len(apps), 1, **parity.job_of(task, job))

    devices = []
    for launch, (site, rows) in zip(apps, task.rows.groupby(parity.SITES), strict=True):
        examples = tmp_path / f"{site}.json"
        examples.write_text(rows.assign(entities=rows.entities.map(json.loads)).to_json(orient="records"))
        devices.append(launch(silo.url, job, examples, tmp_path / f"{site}-store", token))
        request.addfinalizer(devices[-1].kill)

    assert [device.wait(400) for device in devices] == [0, 0]
    assert parity.update_error(client, f"{job}@1", task, parity.federated_average(task)) < TOLERANCE


def deploy_lookup(client):
    """Deploys a model that tags each token by a table. The tokens that begin no word have a wrong tag."""
    vocabulary = [*VOCABULARY, "si", "##lva", "ki", "##ng"]
    tags = dict.fromkeys([*FILLERS, "[UNK]", "c"], "O") | dict.fromkeys("zja", "B-person")
    tags |= dict.fromkeys(["si", "ki"], "I-person") | dict.fromkeys("ks東", "B-place")
    module = transformers.BertForTokenClassification(config(vocab_size=len(vocabulary), id2label=dict(enumerate(TAGS))))

    with torch.no_grad():
        for name, values in module.named_parameters():
            values.fill_(name.endswith("LayerNorm.weight"))
        rows = [TAGS.index(tags.get(token, "I-place")) for token in vocabulary]
        module.bert.embeddings.word_embeddings.weight.copy_(torch.eye(16)[rows])
        module.classifier.weight.copy_(torch.eye(len(TAGS), 16))
    return deploy(client, "tokens-lookup", module, create_tokenizer(vocabulary))


def test_served_spans_are_right_for_accents_emoji_and_long_texts(silo, client, tmp_path):
    version = deploy_lookup(client)
    random = np.random.default_rng(2)
    rows = [sentence(random, parts) for parts in (*range(1, 30), 200)]
    texts = [row["text"] for row in rows]

    served = predict(version, texts)

    assert [ranges(spans) for spans in served] == [row["entities"] for row in rows]
    assert all(texts[-1][span["start"] : span["end"]] == span["text"] for span in served[-1])

    file = write_lines(tmp_path / "texts.jsonl", [{"text": text} for text in texts])
    silo.oml("predict", version.id, "--file", file, "--output", tmp_path / "spans.csv")
    assert [ranges(json.loads(spans)) for spans in pd.read_csv(tmp_path / "spans.csv").predicted_entities] == [
        row["entities"] for row in rows
    ]


def test_the_consumers_of_models_agree(silo, client, task, tmp_path):
    task_consumers.check(silo, client, task, tmp_path)


def test_conll_files_become_spans_that_seqeval_finds_too(silo, client, tmp_path):
    words = ["#tag", 'Zoe\u0308"', "😀", "New", "York", "NA", "Ada", "King"]
    tags = ["O", "I-person", "O", "B-place", "E-place", "I-place", "B-person", "B-person"]
    lines = [f"{word} NN {tag}" for word, tag in zip(words, tags, strict=True)]
    (tmp_path / "train.txt").write_text("\r\n".join(["-DOCSTART- -X- O", "", *lines, "\t", "NA\tO", ""]))

    silo.oml("dataset", "import", "tokens-conll", tmp_path / "train.txt", "--split-by", "file-name")

    rows = client.export_dataset("tokens-conll")
    assert list(rows.text) == [" ".join(words), "NA"]
    found, none = (json.loads(spans) for spans in rows.entities)
    assert none == []
    assert [(span["label"], rows.text[0][span["start"] : span["end"]]) for span in found] == [
        (label, " ".join(words[first : last + 1]))
        for label, first, last in metrics.sequence_labeling.get_entities(tags)
    ]


def test_a_new_layer_learns_the_spans_of_json_lines(trained):
    rows = sentences(3, 20)

    assert [ranges(spans) for spans in predict(trained, [row["text"] for row in rows])] == [
        row["entities"] for row in rows
    ]
    assert scores(trained, "test")["baseline"]["entity_f1"] < 0.5 < scores(trained, "test")["metrics"]["entity_f1"]


def test_a_new_layer_continues_centrally_and_on_devices(silo, client, task, trained, tmp_path):
    keys = {"dataset": "tokens-lines", "input_features": "all", "output_features": [OUTPUT], "progress": False}
    client.set_alias(trained.id)
    run = client.train(model="tokens-new", start_from=trained.id, trainer={"epochs": 1}, lora=2, **keys)
    before, after = scores(trained, "test"), scores(client.get_model(run.model), "test")
    assert after["baseline"]["loss"] == pytest.approx(before["metrics"]["loss"], rel=TOLERANCE)

    evaluation = {"dataset": task.dataset, "split": "train"}
    model = {"start": trained.id, "register_as": "tokens-fl"}
    parity.simulate_round(silo, task, tmp_path, name="tokens-continued", model=model, evaluation=evaluation)
    assert scores(client.get_model("tokens-fl@1"), "train")["metrics"]["entity_f1"] > 0.95

    model = {"start": "tokens-encoder", "register_as": "tokens-fl-new"}
    model["output_features"] = [OUTPUT | {"classes": list(NAMES)}]
    parity.simulate_round(silo, task, tmp_path, name="tokens-fresh", model=model, evaluation=evaluation)
    assert scores(client.get_model("tokens-fl-new@1"), "train")["metrics"]["loss"] < 1.3


@pytest.mark.parametrize(
    ("spans", "message"),
    [
        ([[0, 9, "person"]], "outside its text of 5 characters"),
        ([[0, 3, "person"], [2, 5, "place"]], "overlaps another"),
        ([{"start": 3, "end": 5, "label": "person", "text": "Ada"}], "covers 'da', expected its text 'Ada'"),
    ],
)
def test_wrong_spans_are_rejected_with_their_row(client, task, spans, message):
    name = f"tokens-wrong-{len(message)}"
    with pytest.warns(orleansml.DataWarning, match="stored as JSON"):
        client.import_dataset(
            name, pd.DataFrame({"text": ["😀 Ada"] * 8, "entities": [spans] * 8}), validation=0, test=0
        )

    with pytest.raises(orleansml.OrleansMlError, match=f"Row 1 .*{message}"):
        client.train(model=name, dataset=name, start_from=task.start, input_features="all", output_features=[OUTPUT])
