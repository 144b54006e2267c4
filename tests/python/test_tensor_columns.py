"""Lists of any rank and length keep their values from import to prediction, and train as PyTorch's padded batches do."""

import copy
import io
import json
import os
import subprocess

import javascript_devices
import numpy as np
import pandas as pd
import pyarrow.parquet as pq
import pytest
import torch
from federated_jobs import enrolment_token, snapshot, submit
from silos import ROOT
from test_devices import run_together
from torch import nn
from torch.nn.utils.rnn import pad_sequence

import orleansml
from orleansml.device import Device

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.TrainingWarning")

CLASSES = ["a", "b"]
TARGET = [{"name": "y", "type": "category"}]
STEPS = 20
LEARNING_RATE = 0.2
PLAIN_SGD = {
    "epochs": STEPS,
    "batch_size": 64,
    "optimizer": {"type": "sgd", "learning_rate": LEARNING_RATE},
}


class Hashed(nn.Module):
    """Every bit of an ID matters, and -1 is padding."""

    def __init__(self):
        super().__init__()
        self.table, self.frame, self.head = nn.Embedding(101, 4), nn.Linear(3, 4), nn.Linear(4, 2)

    def forward(self, ids, frames):
        mask = (ids != -1).unsqueeze(2)
        hidden = torch.tanh(self.table(ids % 101) + self.frame(frames)) * mask
        return self.head(hidden.sum(1) / mask.sum(1))


class Tagger(nn.Module):
    """Returns the mean loss over a batch's positions, so that a batch cannot be split by length."""

    def __init__(self):
        super().__init__()
        self.head = nn.Linear(3, 2)

    def forward(self, frames, tags):
        logits = self.head(frames)
        return {
            "loss": nn.functional.cross_entropy(logits.flatten(0, 1), tags.flatten(), ignore_index=-1),
            "logits": logits,
        }


class Forecaster(nn.Module):
    """Predicts 3 steps of 2 channels from a history of any length."""

    def __init__(self):
        super().__init__()
        self.step, self.head = nn.Linear(3, 5), nn.Linear(5, 6)

    def forward(self, frames):
        # Rows of zeros are padding.
        mask = frames.abs().sum(2, keepdim=True) > 0
        return self.head((torch.tanh(self.step(frames)) * mask).sum(1) / mask.sum(1)).view(-1, 3, 2)


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.key)


def sequences(count):
    random = np.random.default_rng(0)
    lengths = random.integers(1, 8, count)
    return pd.DataFrame(
        {
            "row": range(count),
            "ids": [random.integers(-(2**62), 2**62, length) for length in lengths],
            "frames": [random.normal(size=(length, 3)).astype(np.float32) for length in lengths],
            "y": random.choice(CLASSES, count),
        }
    )


def padded(column, value=0):
    return pad_sequence([torch.tensor(cell) for cell in column], batch_first=True, padding_value=value)


def as_lists(column):
    return [None if cell is None else [np.asarray(part).tolist() for part in cell] for cell in column]


def descend(module, loss):
    trained = copy.deepcopy(module)
    optimizer = torch.optim.SGD(trained.parameters(), LEARNING_RATE)
    for _ in range(STEPS):
        optimizer.zero_grad()
        loss(trained).backward()
        optimizer.step()
    return trained


def simulate(silo, folder, name, data, model, **sections):
    """Trains one round on one .NET device, and returns the version."""
    job = {"name": name, "cohort": {"size": 1, "quorum": 1, "overprovision": 1}, "stop": {"rounds": 1}}
    (folder / "job.yaml").write_text(json.dumps(job | sections | {"model": model | {"register_as": name}}))
    (folder / "simulation.yaml").write_text(json.dumps({"job": "job.yaml", "devices": 1, "data": data}))
    silo.oml("federated-job", "simulate", folder / "simulation.yaml")
    return f"{name}@1"


def assert_same_weights(client, version, module, expected):
    client.load_weights(version, module)
    torch.testing.assert_close(module.state_dict(), expected.state_dict(), rtol=1e-3, atol=1e-5)


@pytest.mark.parametrize("form", ["parquet", "jsonl", "csv"])
def test_lists_survive_an_import_and_an_export(client, silo, tmp_path, form):
    columns = {
        "ids": [[2**63 - 1, -(2**63)], [], None, [2**24 + 1]],
        "grid": [[[1.5, 2.0]], [[3.0, 4.0], [5.0, 6.0]], [], [[7.0], [8.0]]],
        "cube": [[[[row, 1], [2, 3]]] for row in range(4)],
    }
    rows = pd.DataFrame({"row": range(4)} | columns)
    file, options = tmp_path / f"rows.{form}", []
    if form == "parquet":
        rows.to_parquet(file)
    elif form == "jsonl":
        file.write_text("\n".join(map(json.dumps, rows.to_dict("records"))))
    else:
        rows.to_csv(file, index=False)
        options = [word for name in columns for word in ("--column", f"{name}=tensor")]

    silo.oml("dataset", "import", f"lists-{form}", file, *options)

    _, version = silo.http("GET", f"/api/v1/datasets/lists-{form}/versions/1")
    found = {column["name"]: (column.get("datatype"), column["shape"]) for column in version["schema"][1:]}
    assert found == {"ids": ("INT64", [-1]), "grid": ("FP32", [-1, -1]), "cube": ("INT64", [1, 2, 2])}
    silo.oml("dataset", "export", f"lists-{form}", tmp_path / "out.parquet")
    assert pq.read_table(tmp_path / "out.parquet").to_pydict() == {"row": [0, 1, 2, 3]} | columns


def test_an_append_turns_short_integer_vectors_into_exact_tensors(client):
    lists = [[1, 2], [3, 4], [5, 2**40 + 1], [6]]
    client.import_dataset("growing", pd.DataFrame({"ids": lists[:2]}))
    client.append_dataset("growing", pd.DataFrame({"ids": lists[2:3]}))
    client.append_dataset("growing", pd.DataFrame({"ids": lists[3:]}))

    assert as_lists(client.export_dataset("growing").ids) == lists
    assert client.export_dataset("growing@1").ids[0].dtype == np.int64


def test_ragged_rows_train_like_padded_batches_and_are_scored_unpadded(client, silo, tmp_path):
    torch.manual_seed(0)
    module, rows = Hashed(), sequences(48)
    inputs = {"ids": padded(rows.ids, -1), "frames": padded(rows.frames)}
    labels = torch.tensor([CLASSES.index(label) for label in rows.y])
    client.deploy(module, "hashed", inputs, classes=CLASSES, dynamic_length=True)
    client.import_dataset("hashed", rows, validation=0, test=0)
    config = {"model": "hashed-tuned", "dataset": "hashed", "output_features": TARGET, "trainer": PLAIN_SGD}

    with pytest.raises(orleansml.OrleansMlError, match="Padding 'ids' with 0.* changes a row's result"):
        client.train(config, start_from="hashed", input_features="all")
    features = [
        {"name": "ids", "type": "tensor", "preprocessing": {"pad_value": -1}},
        {"name": "frames", "type": "tensor"},
    ]
    run = client.train(config, start_from="hashed", input_features=features)

    expected = descend(module, lambda model: nn.functional.cross_entropy(model(**inputs), labels))
    assert_same_weights(client, run.model, module, expected)
    probabilities = expected(**inputs).softmax(1).detach().numpy()
    predicted = np.array(CLASSES)[probabilities.argmax(1)].tolist()
    accuracy = np.mean(rows.y == predicted)

    frame = client.predict(run.model, rows)
    np.testing.assert_allclose(frame.filter(like="probability_").to_numpy(), probabilities, atol=1e-4)
    assert client.evaluate(run.model, "hashed", split="all").metrics.loc["accuracy"].iloc[0] == pytest.approx(accuracy)

    silo.oml("dataset", "export", "hashed", tmp_path / "rows.csv")
    silo.oml("dataset", "export", "hashed", tmp_path / "rows.parquet")
    for file in ("rows.csv", "rows.parquet"):
        scored = pd.read_csv(io.StringIO(silo.oml("predict", run.model, "--file", tmp_path / file).stdout))
        assert scored.sort_values("row").predicted_y.tolist() == predicted

    job = {"model": run.model, "dataset": "hashed", "keep": ["row", "ids"], "prefix": "p_", "output": "hashed-scored"}
    (tmp_path / "job.json").write_text(json.dumps(job))
    silo.oml("job", "create", tmp_path / "job.json", "--follow")
    scored = client.export_dataset("hashed-scored").sort_values("row")
    assert (scored.p_y.tolist(), as_lists(scored.ids)) == (predicted, as_lists(rows.ids))


def test_padding_does_not_hide_columns_of_unequal_length(client):
    rows = sequences(8)
    inputs = {"ids": padded(rows.ids, -1), "frames": padded(rows.frames)}
    client.deploy(Hashed(), "unequal", inputs, classes=CLASSES, dynamic_length=True)
    rows.at[0, "ids"] = rows.ids[0][:-1]
    client.import_dataset("unequal", rows, validation=0, test=0)

    with pytest.raises(orleansml.OrleansMlError, match="row 0.*'ids' has the length 5, but 'frames' has 6"):
        client.train(
            model="unequal", dataset="unequal", start_from="unequal", input_features="all", output_features=TARGET
        )


@pytest.fixture(scope="module")
def forecast(client):
    """A deployed forecaster, its dataset, and the weights after PyTorch's steps on one padded batch."""
    torch.manual_seed(0)
    module, rows = Forecaster(), sequences(40).drop(columns=["ids", "y"])
    rows["future"] = [np.outer([1, 2, 3], frames.mean(0)[:2]).astype(np.float32) + 1 for frames in rows.frames]
    frames, future = padded(rows.frames), torch.tensor(np.stack(rows.future))
    client.deploy(module, "forecaster", {"frames": frames}, dynamic_length=True)
    client.import_dataset("series", rows, validation=0, test=0)

    expected = descend(module, lambda model: nn.functional.mse_loss(model(frames), future))
    return rows, expected, expected(frames).detach().numpy()


def test_a_forecaster_keeps_its_last_layer_and_is_scored_against_the_mean_of_each_step(client, silo, forecast):
    rows, expected, predicted = forecast
    future = np.stack(rows.future)
    outputs = [{"name": "future", "type": "vector"}]

    run = client.train(
        model="forecasts",
        dataset="series",
        start_from="forecaster",
        input_features="all",
        output_features=outputs,
        trainer=PLAIN_SGD,
    )

    assert_same_weights(client, run.model, Forecaster(), expected)
    np.testing.assert_allclose(np.stack(client.predict(run.model, rows)["prediction"]), predicted, atol=1e-4)
    error, baseline = np.abs(predicted - future).mean(), np.abs(future.mean(0) - future).mean()
    [trained] = run.raw["evaluations"]
    assert (trained["examples"], trained["metrics"]["mae"], trained["baseline"]["mae"]) == pytest.approx(
        (40, error, baseline), rel=1e-3
    )
    assert client.evaluate(run.model, "series", split="all").metrics.loc["mae"].tolist() == pytest.approx(
        [error, baseline], rel=1e-3
    )
    silo.oml("model", "evaluate", run.model, "--dataset", "series", "--split", "train", "--check")


def test_devices_train_a_vector_target_from_ragged_examples(client, silo, forecast, tmp_path):
    _, expected, _ = forecast
    work = {"steps": STEPS, "batch": 0, "learning_rate": LEARNING_RATE, "max_examples": 100}
    model = {"start": "forecaster", "output_features": [{"name": "future", "type": "vector"}]}
    data = {"type": "dataset", "name": "series", "split": "train", "inputs": ["frames"], "target": "future"}
    evaluation = {"dataset": "series", "split": "train"}

    version = simulate(silo, tmp_path, "simulated", data, model=model, work=work, evaluation=evaluation)

    assert_same_weights(client, version, Forecaster(), expected)


def test_all_device_sdks_pad_for_a_batch_loss_only_with_a_value_that_it_ignores(client, silo, tmp_path):
    torch.manual_seed(0)
    module, rows = Tagger(), sequences(12)[["frames"]]
    rows["tags"] = [(frames[:, 0] > 0).astype(np.int64) for frames in rows.frames]
    inputs = {"frames": padded(rows.frames), "tags": padded(rows.tags, -1)}
    client.deploy(module, "tagger", inputs, dynamic_length=True)
    client.import_dataset("tagged", rows, validation=0, test=0)
    expected = descend(module, lambda model: model(**inputs)["loss"])
    work = {"steps": STEPS, "batch": 0, "learning_rate": LEARNING_RATE, "max_examples": 100}
    model = {"start": "tagger", "output_features": [{"name": "loss", "type": "loss"}]}
    ignored = model | {"input_features": [{"name": "tags", "type": "tensor", "pad_value": -1}]}

    submit(silo, silo.key, "unpadded", 1, 1, model=model | {"register_as": "unpadded"}, work=work)
    assert "so the examples of a batch must have equal shapes" in json.dumps(snapshot(silo, "unpadded"))

    # Both devices have all rows, so their average equals either result.
    submit(silo, silo.key, "tags", 2, 1, model=ignored | {"register_as": "tags"}, work=work)
    token, examples = enrolment_token(silo, "default"), tmp_path / "examples.json"
    rows.map(np.ndarray.tolist).to_json(examples, orient="records")
    app = (ROOT / "examples/federated-node/device.mjs").read_text()
    command = ["node", "--input-type=module", "--eval", app, "device", silo.url, "tags", examples, tmp_path / "node"]
    environment = os.environ | {"OML_ENROLMENT_TOKEN": token}
    with subprocess.Popen(command, cwd=javascript_devices.build(), env=environment, stdout=subprocess.DEVNULL) as node:
        device = Device(silo.url, "tags", tmp_path / "python", enrolment_token=token, threads=1)
        device.examples = rows
        try:
            run_together(device.run)
        finally:
            node.kill()
    assert_same_weights(client, "tags@1", Tagger(), expected)

    data = {"type": "dataset", "name": "tagged", "split": "train", "inputs": ["frames"], "target": "tags"}
    assert_same_weights(
        client, simulate(silo, tmp_path, "tags-simulated", data, model=ignored, work=work), Tagger(), expected
    )
