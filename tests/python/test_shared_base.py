"""Versions on one frozen encoder store and load it once, and each is still an ordinary ONNX model."""

import hashlib
import io
import json
import os
import signal
import subprocess
import zipfile
from pathlib import Path

import numpy as np
import onnx
import onnxruntime
import pandas as pd
import pytest
from silos import ROOT

import orleansml
from orleansml.errors import InvalidInputError

pytestmark = pytest.mark.filterwarnings("ignore")

WORDS, WIDTH, OUTPUTS = 4_000, 256, 128
BASE_BYTES = 4 * WIDTH * (WORDS + WIDTH + OUTPUTS)
TEXTS = ["w1 w2", "w3 w3 w7"]


def encoder(seed=0):
    """Returns a random text encoder, of which only the last layer depends on the seed."""
    model = onnx.parser.parse_model(f"""<ir_version: 8, opset_import: ["": 17]>
        words (int64[N, T] ids, float[N, T] mask) => (float[N, {OUTPUTS}] embedding)
        <int64[1] one = {{1}}, int64[1] two = {{2}}> {{
            tokens = Gather(table, ids)
            weights = Unsqueeze(mask, two)
            masked = Mul(tokens, weights)
            pooled = ReduceSum<keepdims = 0>(masked, one)
            hidden = MatMul(pooled, first)
            active = Tanh(hidden)
            embedding = MatMul(active, last)
        }}""")
    for name, shape, source in [
        ("table", (WORDS, WIDTH), [1]),
        ("first", (WIDTH, WIDTH), [2]),
        ("last", (WIDTH, OUTPUTS), [3, seed]),
    ]:
        values = np.random.default_rng(source).normal(0, 0.1, shape).astype(np.float32)
        model.graph.initializer.append(onnx.numpy_helper.from_array(values, name))

    vocabulary = {"[PAD]": 0, "[UNK]": 1} | {f"w{i}": i + 2 for i in range(10)}
    wordpiece = {"type": "WordPiece", "unk_token": "[UNK]", "vocab": vocabulary}
    tokenizer = json.dumps({"pre_tokenizer": {"type": "BertPreTokenizer"}, "model": wordpiece})
    step = {"type": "text", "name": "text", "tokenizer": tokenizer, "maxTokens": 16, "ids": "ids", "mask": "mask"}
    onnx.helper.set_model_props(model, {"orleansml.preprocessing": json.dumps({"inputs": [step]})})
    return model.SerializeToString()


def import_encoder(silo, name, folder, seed=0, key=None):
    (folder / "encoder.onnx").write_bytes(encoder(seed))
    orleansml.Client(silo.url, key or silo.key).import_model(name, folder / "encoder.onnx")


def measure_disk(silo):
    assert silo.http("POST", "/api/v1/storage/gc")[0] == 200
    return sum(file.stat().st_size for file in (silo.data / "artifacts").rglob("*") if file.is_file())


def count_mappings(silo):
    """Returns how often the silo has mapped a stored file of the size of the embedding table."""
    files = (silo.data / "artifacts/objects").rglob("*")
    [table] = [file for file in files if file.stat().st_size == 4 * WORDS * WIDTH]
    return Path(f"/proc/{silo.process_id}/maps").read_text().count(table.name)


def predict(silo, name, version):
    status, body = silo.http("POST", f"/api/v1/models/{name}/versions/{version}/predict", {"instances": TEXTS})
    assert status == 200, body
    return body["predictions"]


def check_encoder(silo, name, version, seed):
    """The download is the uploaded file, and the silo computes what ONNX Runtime computes from it."""
    exported = silo.http("GET", f"/api/v1/models/{name}/versions/{version}/onnx")[1]
    assert exported == encoder(seed)

    inputs = {"ids": np.array([[3, 4, 0], [5, 5, 9]]), "mask": np.array([[1, 1, 0], [1, 1, 1]], np.float32)}
    [expected] = onnxruntime.InferenceSession(exported).run(None, inputs)
    served = [row["outputs"]["embedding"] for row in predict(silo, name, version)]
    np.testing.assert_allclose(served, expected, atol=1e-5)


def purge(silo, resource):
    status, body = silo.http("DELETE", f"/api/v1/resources/model/{resource}?purge=true&force=true")
    assert status == 200, body


def test_versions_share_their_base_through_a_kill_a_backup_and_deletions(start_silo, tmp_path):
    # The budget holds only two versions that share nothing.
    settings = {"OrleansMl:Predictor:MaxSessionBytes": str(int(5.5 * BASE_BYTES))}
    silo = start_silo(settings)
    for seed in range(6):
        import_encoder(silo, "words", tmp_path, seed)
    stored = measure_disk(silo)
    assert BASE_BYTES < stored < 1.2 * BASE_BYTES
    assert silo.http("GET", "/api/v1/storage")[1]["projects"][0]["bytes"] == stored

    os.kill(silo.process_id, signal.SIGKILL)
    subprocess.run([ROOT / "scripts/backup", silo.data, "--to", tmp_path / "backup.tar.gz"], check=True)
    subprocess.run([ROOT / "scripts/restore", tmp_path / "backup.tar.gz", "--to", tmp_path / "restored"], check=True)
    silo = start_silo(settings, data=tmp_path / "restored")

    for seed in range(6):
        check_encoder(silo, "words", seed + 1, seed)
    index = silo.http("POST", "/v2/repository/index", {"ready": True})[1]
    assert len(index) == 6
    assert count_mappings(silo) == 1

    for version in (1, 2, 3, 4):
        purge(silo, f"words@{version}")
    assert BASE_BYTES < measure_disk(silo) < 1.05 * BASE_BYTES
    check_encoder(silo, "words", 5, seed=4)

    # Another project pays for the whole model, and keeps it when the first one deletes its own.
    import_encoder(silo, "shop.words", tmp_path, seed=9, key=silo.project_key("shop", role="operator"))
    assert silo.http("GET", "/api/v1/projects/shop")[1]["usage"]["storedBytes"] == len(encoder(9))
    purge(silo, "words")
    assert measure_disk(silo) == len(encoder(9))
    check_encoder(silo, "shop.words", 1, seed=9)

    purge(silo, "shop.words")
    assert measure_disk(silo) == 0


def test_a_bundle_holds_the_encoder_of_a_trained_model_once(silo, tmp_path):
    client = orleansml.Client(silo.url, silo.key)
    import_encoder(silo, "base-words", tmp_path)
    client.import_dataset("base-rows", pd.DataFrame({"text": TEXTS * 30, "label": ["a", "b"] * 30}))
    client.train(
        model="base-head",
        dataset="base-rows",
        input_features=[{"name": "text", "type": "text", "encoder": {"type": "pretrained", "model": "base-words"}}],
        output_features=[{"name": "label", "type": "category"}],
        trainer={"epochs": 1},
    )

    bundle = client.export_bundle("base-head", tmp_path / "head.omlbundle")
    assert BASE_BYTES < bundle.stat().st_size < 1.1 * BASE_BYTES
    assert client.import_bundle("base-copy", bundle).raw["onnx"] == client.get_model("base-head").raw["onnx"]
    assert predict(silo, "base-copy", 1) == predict(silo, "base-head", 1)

    for change in ({"bytes": 1 << 60}, {"parts": []}):
        with pytest.raises(InvalidInputError, match="not a valid model bundle"):
            client.import_bundle("base-damaged", change_layout(bundle, change))


def change_layout(bundle, change):
    """Returns a bundle with a valid checksum and a wrong layout."""
    with zipfile.ZipFile(bundle) as whole, zipfile.ZipFile(changed := io.BytesIO(), "w") as copy:
        manifest = json.loads(whole.read("bundle.json"))
        manifest["layouts"][0] |= change
        copy.comment = whole.comment
        for name in whole.namelist():
            copy.writestr(name, json.dumps(manifest) if name == "bundle.json" else whole.read(name))

    body, path = changed.getvalue()[:-64], bundle.with_suffix(".changed")
    path.write_bytes(body + hashlib.sha256(body).hexdigest().encode())
    return path
