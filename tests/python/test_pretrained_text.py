"""Imported text models are padded, prompted and pooled as by transformers and Sentence Transformers.

The models have one token per character, and each position sees the tokens up to it.
"""

import json
import secrets
import string
import subprocess
import threading

import javascript_devices
import numpy as np
import onnx
import pytest
import tokenizers
from federated_jobs import enrolment_token, submit

import orleansml
from orleansml.device import Device

pytestmark = pytest.mark.filterwarnings("ignore:Assumed")

TOKENS = ["<unk>", "<s>", "</s>", "<pad>", "Ġ", "Ċ", ":", *string.ascii_lowercase]
START, END, PAD = 1, 2, 3
# Devices receive a table of this size as external data.
WIDTH = 160
TABLE = np.random.default_rng(0).normal(0, 0.3, (len(TOKENS), WIDTH)).astype(np.float32)
LABELS = [f"class {i}" for i in range(WIDTH)]
TEXTS = ["help", "helping", " help me\n", "ask: help"]
PROMPTS = {"prompts": {"query": "ask: ", "document": "", "other": "find:"}}


def ids(text):
    return [TOKENS.index(character) for character in text.replace(" ", "Ġ").replace("\n", "Ċ")]


def states(*tokens):
    return np.tanh(TABLE[list(tokens)].cumsum(0))


def softmax(scores):
    return np.exp(scores) / np.exp(scores).sum()


def sentence_transformer(mode="mean", saved_by="5.3.0", config=None, **pooling):
    return {
        "modules.json": [{"type": "models.Transformer", "path": ""}, {"type": "models.Pooling", "path": "1_Pooling"}],
        "1_Pooling/config.json": {"pooling_mode": mode, **pooling},
        "config_sentence_transformers.json": {"__version__": {"sentence_transformers": saved_by}, **(config or {})},
    }


def graph(output, has_mask, skipped):
    """An output other than the hidden states is the last position's, to which the token `skipped` adds nothing."""
    is_vector = output != "last_hidden_state"
    model = onnx.parser.parse_model(f"""<ir_version: 8, opset_import: ["": 17]>
        toy (int64[N, T] input_ids{", int64[N, T] attention_mask" * has_mask})
        => (float[N, {"" if is_vector else "T, "}{WIDTH}] {output}) <int64 one = {{1}}, int64 last = {{-1}}> {{
            vectors = Gather(table, input_ids)
            sums = CumSum(vectors, one)
            states = Tanh(sums)
            {output} = {"Gather<axis = 1>(states, last)" if is_vector else "Identity(states)"}
        }}""")
    table = TABLE * (np.arange(len(TOKENS)) != skipped)[:, None]
    model.graph.initializer.append(onnx.numpy_helper.from_array(table, "table"))
    return model


@pytest.fixture
def load(silo, tmp_path):
    """Imports a folder, and returns the version's name and notes."""

    def run(files, output="last_hidden_state", *, has_mask=True, skipped=None, padding=None, text=None, project=""):
        vocabulary = {token: i for i, token in enumerate(TOKENS)}
        tokenizer = tokenizers.Tokenizer(tokenizers.models.BPE(vocabulary, [], unk_token="<unk>"))
        tokenizer.pre_tokenizer = tokenizers.pre_tokenizers.ByteLevel(add_prefix_space=False)
        tokenizer.post_processor = tokenizers.processors.TemplateProcessing("<s> $A", special_tokens=[("<s>", START)])
        if padding:
            tokenizer.enable_padding(pad_id=PAD, pad_token="<pad>", **padding)
        tokenizer.save(str(tmp_path / "tokenizer.json"))
        onnx.save(graph(output, has_mask, skipped), tmp_path / "model.onnx")
        for path, content in ({"config.json": {"max_position_embeddings": 24}} | files).items():
            (tmp_path / path).parent.mkdir(exist_ok=True)
            (tmp_path / path).write_text(json.dumps(content))

        name = f"{project}text-{secrets.token_hex(4)}"
        orleansml.Client(silo.url, silo.key).import_model(name, tmp_path, preprocessing=text and {"text": text})
        return name, " ".join(silo.http("GET", f"/api/v1/models/{name}/versions/1")[1]["notes"])

    return run


@pytest.fixture
def check(silo):
    """Compares the results for all texts in one request with those of a function."""

    def run(name, expected, output="embedding"):
        status, body = silo.http("POST", f"/api/v1/models/{name}/predict", {"instances": TEXTS})
        assert status == 200, body
        served = [prediction["outputs"][output] for prediction in body["predictions"]]
        np.testing.assert_allclose(served, [expected(text) for text in TEXTS], atol=1e-5)

    return run


@pytest.mark.parametrize(
    ("config", "pad_token", "is_padded"),
    [({"pad_token_id": END}, None, True), ({"pad_token_id": END}, "<pad>", True), ({}, "<pad>", False)],
)
def test_a_decoder_classifies_a_text_as_it_does_alone(load, check, config, pad_token, is_padded):
    files = {"config.json": config, "tokenizer_config.json": {"pad_token": pad_token}}

    name, notes = load(files, "logits", skipped=config.get("pad_token_id"))

    check(name, lambda text: softmax(states(START, *ids(text))[-1]), "probabilities")
    assert ("Texts are not padded" not in notes) == is_padded


@pytest.mark.parametrize(
    ("config", "text", "prefix", "suffix", "note"),
    [
        ({"tokenizer_class": "LlamaTokenizer", "add_eos_token": True}, None, [START], [END], "eos_token is added"),
        ({"tokenizer_class": "GemmaTokenizerFast", "add_bos_token": False}, None, [], [], "bos_token is not added"),
        ({"tokenizer_class": "Qwen2Tokenizer", "add_eos_token": True}, None, [START], [], "eos_token is not added"),
        ({}, {"add_eos_token": True}, [START], [END], ""),
    ],
)
def test_a_conflict_about_special_tokens_is_resolved_and_noted(load, check, config, text, prefix, suffix, note):
    special = {"bos_token": "<s>", "eos_token": {"content": "</s>"}}
    files = sentence_transformer("lasttoken", saved_by="5.4.0") | {"tokenizer_config.json": special | config}

    name, notes = load(files, text=text)

    check(name, lambda text: states(*prefix, *ids(text), *suffix)[-1])
    assert note in notes


@pytest.mark.parametrize(
    ("files", "options", "length"),
    [
        ({}, {"has_mask": False, "padding": {"length": 12}}, 12),
        ({}, {"padding": {"length": 12}}, 12),
        ({}, {"text": {"padding": "max_length"}}, 24),
        ({"config.json": {"model_type": "siglip2", "max_position_embeddings": 16, "pad_token_id": END}}, {}, 16),
    ],
)
def test_a_model_that_reads_its_padding_gets_a_fixed_length(load, check, files, options, length):
    name, notes = load({"tokenizer_config.json": {"pad_token": "<pad>"}} | files, "text_embeds", **options)

    check(name, lambda text: states(*[START, *ids(text), *[PAD] * length][:length])[-1])
    assert f"padded to {length} tokens" in notes


def test_a_fixed_length_that_the_model_does_not_need_is_ignored(load, check):
    name, _ = load(sentence_transformer(saved_by="5.4.0"), padding={"length": 6})

    check(name, lambda text: states(START, *ids(text)).mean(0))


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"padding": {"length": 12, "direction": "left"}}, "padded on the left"),
        ({"text": {"prompt_name": "query"}}, "expected one of none, got 'query'"),
        ({"text": {"prompt": "a" * 23}}, "leaves no room"),
        ({"text": {"add_eos_token": True}}, "text.add_eos_token"),
    ],
)
def test_steps_that_cannot_be_applied_are_rejected(load, options, message):
    with pytest.raises(orleansml.InvalidInputError, match=message):
        load({}, has_mask=False, **options)


@pytest.mark.parametrize(
    ("config", "text", "prepare"),
    [
        ({}, None, str.strip),
        ({}, {"strip": False}, str),
        ({}, {"prompt": "passage: "}, lambda text: f"passage: {text}".strip()),
        ({}, {"prompt_name": "query"}, lambda text: f"ask: {text}".strip()),
        ({"default_prompt_name": "other"}, None, lambda text: f"find:{text}".strip()),
        ({"default_prompt_name": "other"}, {"prompt_name": "none"}, str.strip),
    ],
)
def test_a_text_gets_its_prompt_and_is_stripped(load, check, config, text, prepare):
    name, _ = load(sentence_transformer(config=PROMPTS | config), text=text)

    check(name, lambda text: states(START, *ids(prepare(text))).mean(0))


@pytest.mark.parametrize(("mode", "has_mask"), [("mean", True), ("max", False)])
def test_a_prompt_is_not_pooled_if_the_model_excludes_it(load, check, mode, has_mask):
    def pooled(text):
        skipped = len("ask:") + 1 if text.startswith("ask:") else 0
        return getattr(states(START, *ids(text.strip()))[skipped:], mode)(0)

    files = sentence_transformer(mode, config=PROMPTS, include_prompt=False)
    written, notes = load(files, has_mask=has_mask)
    added, _ = load(files, has_mask=has_mask, text={"prompt_name": "query"})

    check(written, pooled)
    check(added, lambda text: pooled(f"ask: {text}"))
    assert 'query is "ask: "' in notes


def test_class_names_survive_an_export_or_the_export_says_that_they_do_not(silo, load, tmp_path):
    def export(name):
        return silo.oml("model", "export", name, tmp_path / "exported").stderr

    def reimport(name, *options):
        imported = silo.oml("model", "import", name, tmp_path / "exported", "--json", *options)
        return json.loads(imported.stdout)["signature"]

    name, _ = load({"config.json": {"id2label": dict(enumerate(LABELS))}}, "logits")

    assert "--labels" not in export(name)
    signature = reimport(f"{name}-again")
    assert (signature["classLabels"], signature["task"]) == (LABELS, "classification")
    reimport(f"{name}-renamed", "--labels", ",".join(LABELS).upper())
    assert "--labels" in export(f"{name}-renamed")


REACT_NATIVE_APP = """
    import { MemoryStore } from "./dist/index.js";
    import { Device, runtime } from "./test/react-native.mjs";
    const [url, job, enrolmentToken, examples] = process.argv.slice(1);
    const device = new Device({ url, job, runtime, store: new MemoryStore(), enrolmentToken });
    device.examples = JSON.parse(examples);
    await device.run({ onOutcome: ({ reason }) => { if (/cannot load/.test(reason)) throw new Error(reason); } });
    console.log(JSON.stringify(await device.predict(device.examples)));"""


def test_python_and_react_native_devices_train_on_a_frozen_encoder_with_a_prompt(silo, load, tmp_path):
    key, job = silo.project_key("prompted", "operator"), "prompted.intent"
    special = {"tokenizer_class": "LlamaTokenizer", "eos_token": "</s>", "add_eos_token": True}
    files = sentence_transformer(config=PROMPTS, include_prompt=False) | {"tokenizer_config.json": special}
    encoder, _ = load(files, text={"prompt_name": "query"}, project="prompted.")
    examples = [{"text": text, "intent": "ab"[row % 2]} for row, text in enumerate(TEXTS)]
    target = {"name": "intent", "type": "category", "classes": ["a", "b"]}
    model = {"start": encoder, "register_as": job, "output_features": [target], "rates": {"trunk": 0}}
    submit(silo, key, job, 2, 1, model=model)

    token, cancel = enrolment_token(silo, "prompted"), threading.Event()
    device = Device(silo.url, job, tmp_path / "device", enrolment_token=token, threads=1)
    device.examples = examples
    command = ["node", "--input-type=module", "--eval", REACT_NATIVE_APP, silo.url, job, token, json.dumps(examples)]
    training = threading.Thread(target=device.run, args=[cancel])
    training.start()
    try:
        printed = subprocess.check_output(command, cwd=javascript_devices.build(), timeout=240)
        training.join(240)
    finally:
        cancel.set()

    body = silo.http("POST", f"/api/v1/models/{job}/predict", {"instances": TEXTS})[1]
    served = [prediction["outputs"]["intent_probabilities"] for prediction in body["predictions"]]
    for local in (json.loads(printed), device.predict(examples)):
        np.testing.assert_allclose([row["intent_probabilities"] for row in local], served, atol=1e-5)
