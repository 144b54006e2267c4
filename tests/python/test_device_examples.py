"""A Python device preprocesses raw examples as the cluster does."""

import json

import numpy as np
import onnx
import pandas as pd
import pytest
from federated_jobs import enrolment_token, submit
from PIL import Image
from silos import ROOT
from test_devices import run_together
from tiny_encoders import text_encoder

import orleansml
from orleansml.device import Device


def complete_encoder():
    """Hugging Face's library has no defaults for these keys."""
    model = onnx.load_from_string(text_encoder())
    [step] = json.loads(model.metadata_props[0].value)["inputs"]
    tokenizer = json.loads(step["tokenizer"])
    tokenizer["model"] |= {"continuing_subword_prefix": "##", "max_input_chars_per_word": 100}
    model.metadata_props[0].value = json.dumps(
        {"inputs": [step | {"tokenizer": json.dumps(tokenizer), "maxTokens": 4}]}
    )
    return model.SerializeToString()


def test_photos_texts_dates_and_missing_values_get_the_served_predictions(silo, tmp_path):
    random, key = np.random.default_rng(0), silo.project_key("depot", "operator")
    table = pd.read_csv(
        ROOT / "examples/parcels.csv", parse_dates=["ordered"], true_values=["yes"], false_values=["no"]
    ).head(80)
    table.loc[::7, "weight_kg"] = None
    table["remark"] = [" ".join(random.choice(["good", "bad", "späť"], 1 + row % 6)) for row in table.index]
    table["photo"] = [str(tmp_path / f"{row}.png") for row in table.index]
    for row, path in enumerate(table["photo"]):
        Image.fromarray(random.integers(0, 256, (3, 3, 3 + row % 2), np.uint8)).resize((20 + row, 40)).save(path)

    client = orleansml.Client(silo.url, key)
    (tmp_path / "words.onnx").write_bytes(complete_encoder())
    silo.oml("model", "import", "depot.words", tmp_path / "words.onnx")
    client.import_dataset("depot.parcels", table, kinds={"photo": "image"})
    types = {"ordered": "date", "carrier": "category", "weight_kg": "number", "express": "binary"}
    inputs = [
        *({"name": name, "type": kind} for name, kind in types.items()),
        {"name": "remark", "type": "text", "encoder": {"type": "pretrained", "model": "depot.words"}},
        {"name": "photo", "type": "image", "preprocessing": {"height": 16, "width": 16}},
    ]
    features = {"input_features": inputs, "output_features": [{"name": "late", "type": "binary"}]}
    config = {"model": "depot.late", "dataset": "depot.parcels", "trainer": {"epochs": 1}} | features

    token, examples = enrolment_token(silo, "depot"), table.assign(photo=table["photo"].map(Image.open))
    devices = [Device(silo.url, "depot.late", tmp_path / name, enrolment_token=token, threads=1) for name in "ab"]
    for index, device in enumerate(devices):
        device.examples = examples[index::2]
        device.enrol()
    submit(silo, key, "depot.late", 2, 1, model={"config": json.dumps(config)}, work={"learning_rate": 0.01})
    run_together(*(device.run for device in devices))
    with pytest.warns(orleansml.DataWarning, match="truncated to the model's limit of 4 tokens"):
        local = [row["late_probability"] for row in devices[0].predict(examples)]

    assert np.std(local) > 0.005
    np.testing.assert_allclose(local, client.predict("depot.late@latest", table).iloc[:, -1], atol=5e-4)
