"""Imports tiny Hugging Face models, and compares the served results with those of transformers."""

import base64
import hashlib
import io
import json
import string
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer

import numpy as np
import pytest
import torch
import transformers
from PIL import Image

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::torch.jit.TracerWarning", "ignore::DeprecationWarning")

TEXTS = ["Café au lait", "ok 你好 😀", "", "far too long " * 20]
LETTERS = [prefix + letter for prefix in ("", "##") for letter in string.ascii_lowercase]
VOCABULARY = ["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", *LETTERS]
MODULES = [{"type": "models.Transformer", "path": ""}, {"type": "models.Pooling", "path": "1_Pooling"}]
COMMIT = "c0ffee"


def write(folder, files):
    for name, content in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(content if isinstance(content, str) else json.dumps(content))


def predict(silo, model, instances):
    status, body = silo.http("POST", f"/api/v1/models/{model}/predict", {"instances": instances})
    assert status == 200, body
    rows = [prediction["outputs"] for prediction in body["predictions"]]
    return {name: [row[name] for row in rows] for name in rows[0]}


class Bert(torch.nn.Module):
    def __init__(self):
        super().__init__()
        sizes = {"hidden_size": 8, "intermediate_size": 8, "num_hidden_layers": 1, "num_attention_heads": 2}
        config = transformers.BertConfig(vocab_size=len(VOCABULARY), max_position_embeddings=32, **sizes)
        self.bert = transformers.BertModel(config)

    def forward(self, ids, mask):
        return self.bert(input_ids=ids, attention_mask=(mask[:, None, None, :] - 1) * 1e4).to_tuple()

    def hidden_states(self, max_tokens):
        tokenizer = transformers.BertTokenizer({token: i for i, token in enumerate(VOCABULARY)})
        rows = [tokenizer(text, truncation=True, max_length=max_tokens, return_tensors="pt") for text in TEXTS]
        return tokenizer, [self.bert(**row).last_hidden_state[0].detach().numpy() for row in rows]


@pytest.fixture(scope="module")
def bert(tmp_path_factory):
    torch.manual_seed(0)
    model, path = Bert().eval(), tmp_path_factory.mktemp("bert") / "model.onnx"
    inputs = ["input_ids", "attention_mask"]
    torch.onnx.export(
        model,
        tuple(torch.ones(2, 5, dtype=torch.long) for _ in inputs),
        path,
        input_names=inputs,
        output_names=["last_hidden_state", "pooler_output"],
        dynamic_axes={name: {0: "batch", 1: "tokens"} for name in inputs},
        dynamo=False,
    )
    return model, path


@pytest.fixture
def folder(bert, tmp_path):
    """A graph and a vocabulary. The graph is a symbolic link, as in Hugging Face's cache."""
    (tmp_path / "onnx").mkdir()
    (tmp_path / "onnx/model.onnx").symlink_to(bert[1])
    write(tmp_path, {"vocab.txt": "\r\n".join(VOCABULARY)})
    return tmp_path


def test_a_graph_and_a_vocabulary_become_an_encoder_and_the_assumptions_are_stated(silo, bert, folder):
    printed = silo.oml("model", "import", "hf-bare", folder).stdout

    means = [states.mean(0) for states in bert[0].hidden_states(32)[1]]
    served = predict(silo, "hf-bare", [{"text": text} for text in TEXTS])
    np.testing.assert_allclose(served["embedding"], means / np.linalg.norm(means, axis=1, keepdims=True), atol=1e-5)
    for note in ("Assumed an uncased", "Assumed mean pooling", "Assumed embeddings of unit length", "32 tokens"):
        assert note in printed


@pytest.mark.parametrize("mode", ["cls_token", "max_tokens", "lasttoken"])
def test_a_sentence_transformers_folder_sets_the_pooling_and_the_length(silo, bert, folder, mode):
    tokenizer, hidden = bert[0].hidden_states(14)
    tokenizer.save_pretrained(folder)
    write(folder, {"modules.json": MODULES, "sentence_bert_config.json": {"max_seq_length": 14}})
    write(folder, {"1_Pooling/config.json": {"pooling_mode_mean_tokens": False, f"pooling_mode_{mode}": True}})

    assert "Assumed" not in silo.oml("model", "import", f"hf-{mode}", folder).stdout

    expected = [{"cls_token": row[0], "max_tokens": row.max(0), "lasttoken": row[-1]}[mode] for row in hidden]
    served = predict(silo, f"hf-{mode}", [{"text": text} for text in TEXTS])
    np.testing.assert_allclose(served["embedding"], expected, atol=1e-5)


@pytest.mark.parametrize(
    ("files", "message"),
    [
        ({"modules.json": [*MODULES, {"type": "models.Dense"}]}, "the module 'Dense'"),
        ({"modules.json": MODULES}, "1_Pooling/config.json, which is missing"),
        ({"tokenizer_config.json": {"tokenizer_class": "BertJapaneseTokenizer"}}, "BertJapaneseTokenizer"),
        ({"tokenizer_config.json": {"do_lower_case": "yes"}}, "do_lower_case: expected true or false"),
        ({"vocab.txt": "\n".join([*VOCABULARY, "extra"])}, "58 tokens"),
        ({"steps.yaml": "text: { max_tokens: 33 }"}, "a lower text.max_tokens"),
        ({"steps.yaml": "image: { size: 8 }"}, "the graph takes tokens"),
        ({"steps.yaml": "poling: cls"}, "line 1"),
    ],
)
def test_files_that_do_not_fit_the_graph_are_rejected(silo_environment, folder, files, message):
    write(folder, {"steps.yaml": {}} | files)

    with pytest.raises(orleansml.InvalidInputError, match=message):
        orleansml.Client().import_model("hf-rejected", folder, preprocessing=folder / "steps.yaml")


def test_a_folder_of_safetensors_gets_the_command_that_converts_it(oml, tmp_path):
    write(tmp_path, {"model.safetensors": "", "config.json": {}})

    printed = oml("model", "import", "hf-rejected", tmp_path, check=False).stderr

    assert "optimum-cli export onnx" in printed
    assert 'pip install "optimum-onnx[onnxruntime]"' in printed


@pytest.mark.parametrize(
    ("family", "settings", "steps"),
    [
        ("ViT", {"size": 16}, None),
        ("DeiT", {"size": 20, "crop_size": 16}, None),
        ("CLIP", {"size": 16, "crop_size": 16}, None),
        ("ConvNext", {"size": 16, "crop_pct": 0.8}, None),
        ("MobileViT", {"size": 20, "crop_size": 16}, None),
        (
            "MobileNetV2",
            {"size": 20, "crop_size": 16, "resample": 2},
            "image: {resize: 20, mean: [127.5], std: [127.5]}",
        ),
    ],
)
def test_a_classifier_with_a_fixed_batch_gets_the_pixels_of_its_processor(silo, tmp_path, family, settings, steps):
    # The embedding is the input of the final layer, which here is the image itself.
    # The graph's input has the name of that new output, so it must be renamed.
    torch.manual_seed(0)
    model = torch.nn.Sequential(torch.nn.Flatten(), torch.nn.Linear(3 * 16 * 16, 2))
    names = {"input_names": ["embedding"], "output_names": ["logits"]}
    torch.onnx.export(model, torch.zeros(1, 3, 16, 16), tmp_path / "model.onnx", dynamo=False, **names)
    processor = getattr(transformers, f"{family}ImageProcessorPil")(**settings)
    if steps is None:
        processor.save_pretrained(tmp_path)
    write(tmp_path, {"config.json": {"id2label": {"1": "dog", "0": "cat"}}, "steps.yaml": steps or {}})
    # Pillow clips bicubic overshoot between its two passes, so the values stay away from 0 and 255.
    image, file = Image.fromarray(np.random.default_rng(0).integers(32, 224, (30, 47, 3), np.uint8)), io.BytesIO()
    image.save(file, "PNG")

    name = f"hf-{family.lower()}"
    imported = silo.oml("model", "import", name, tmp_path, "--preprocessing", tmp_path / "steps.yaml", "--json")

    pixels = processor([image] * 2, return_tensors="pt").pixel_values
    served = predict(silo, name, [{"image": base64.b64encode(file.getvalue()).decode()}] * 2)
    np.testing.assert_allclose(served["embedding"], pixels.flatten(1), atol=0.02)
    np.testing.assert_allclose(served["probabilities"], model(pixels).softmax(1).detach(), atol=0.005)
    assert json.loads(imported.stdout)["signature"]["classLabels"] == ["cat", "dog"]


@contextmanager
def serving(respond):
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            status, content = respond(self.path, self.headers["Authorization"])
            self.send_response(status)
            if isinstance(content, str):
                self.send_header("Location", content)
            self.end_headers()
            self.wfile.write(b"" if isinstance(content, str) else content)

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.fixture
def hub(folder, monkeypatch):
    """A private repository. Its graph is on a CDN that rejects the token. Yields the files that are served."""
    files = {name: (folder / name).read_bytes() for name in ("vocab.txt", "onnx/model.onnx")}
    listed = [{"rfilename": name, "lfs": {"sha256": hashlib.sha256(data).hexdigest()}} for name, data in files.items()]
    listed += [{"rfilename": "model.safetensors"}, {"rfilename": "onnx/model_int8.onnx"}]
    listing = json.dumps({"sha": COMMIT, "siblings": listed}).encode()
    with serving(lambda _, token: (400, b"") if token else (200, files["onnx/model.onnx"])) as cdn:
        routes = {
            "/api/models/acme/tiny/revision/refs%2Fpr%2F1?blobs=true": (200, listing),
            f"/acme/tiny/resolve/{COMMIT}/onnx/model.onnx": (302, cdn),
            f"/acme/tiny/resolve/{COMMIT}/vocab.txt": (307, "/cache"),
            "/cache": (200, files["vocab.txt"]),
        }
        with serving(lambda path, token: routes[path] if token == "Bearer secret" else (401, b"")) as endpoint:
            monkeypatch.setenv("HF_ENDPOINT", endpoint)
            monkeypatch.setenv("HF_TOKEN", "secret")
            yield files


@pytest.mark.filterwarnings("ignore:Assumed")
@pytest.mark.parametrize("client", ["oml", "python"])
def test_a_hub_model_is_downloaded_at_one_commit_and_verified(silo, silo_environment, hub, monkeypatch, client):
    def run():
        arguments = (f"hf-hub-{client}", "hf://acme/tiny@refs/pr/1")
        if client == "oml":
            return silo.oml("model", "import", *arguments, check=False).stderr
        try:
            orleansml.Client().import_model(*arguments)
        except orleansml.OrleansMlError as error:
            return str(error)
        return ""

    assert run() == ""
    version = silo.http("GET", f"/api/v1/models/hf-hub-{client}/versions/1")[1]
    assert version["lineage"]["source"] == f"hf://acme/tiny@{COMMIT}"
    assert version["signature"]["inputs"][0]["preprocessed"]

    hub["onnx/model.onnx"] = hub["onnx/model.onnx"][:-1]
    assert "SHA-256" in run()
    monkeypatch.setenv("HF_TOKEN", "expired")
    assert "set HF_TOKEN" in run()
