"""PyTorch modules on their way to the cluster and back."""

import copy
import json
import re
import urllib.request
import uuid

import numpy as np
import onnx
import pandas as pd
import pytest
import torch
import torchvision
import transformers
from onnx import numpy_helper
from sklearn.tree import DecisionTreeRegressor
from torch import nn

import orleansml


class Network(nn.Module):
    """Its two normalization layers start with equal values, which exporters merge."""

    def __init__(self):
        super().__init__()
        self.stem = nn.Sequential(nn.Conv2d(3, 4, 3), nn.BatchNorm2d(4, momentum=0.3), nn.Dropout2d(0.1))
        self.body = nn.Sequential(nn.Conv2d(4, 4, 3), nn.BatchNorm2d(4), nn.Flatten(), nn.Dropout(0.25))
        self.fc = nn.Linear(16, 3)
        self.stem.requires_grad_(False)

    def forward(self, images):
        return self.fc(self.body(self.stem(images)))


class Recurrent(nn.Module):
    def __init__(self):
        super().__init__()
        self.embedding, self.lstm = nn.Embedding(20, 8), nn.LSTM(8, 8, batch_first=True)
        self.dropout, self.decoder = nn.Dropout(0.5), nn.Linear(8, 20)
        self.decoder.weight = self.embedding.weight

    def forward(self, tokens):
        return self.decoder(self.dropout(self.lstm(self.embedding(tokens))[0][:, -1]))


class Branching(nn.Linear):
    def forward(self, steps):
        return super().forward(steps.mean(1) if steps.shape[1] < 50 else steps.sum(1))


def bert():
    sizes = {"vocab_size": 20, "hidden_size": 8, "intermediate_size": 8, "max_position_embeddings": 32}
    layers = {"num_hidden_layers": 1, "num_attention_heads": 2, "num_labels": 3, "initializer_range": 0.5}
    config = transformers.BertConfig(attention_probs_dropout_prob=0.25, hidden_dropout_prob=0.5, **sizes, **layers)
    return transformers.BertForSequenceClassification(config)


def tokens(rows, length):
    ids = torch.randint(1, 20, (rows, length))
    mask = (torch.arange(length) <= torch.arange(rows)[:, None] + 1).long()
    return {"input_ids": ids, "attention_mask": mask}


@pytest.fixture(autouse=True)
def seeded():
    torch.manual_seed(0)


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.project_key("py", "operator"))


@pytest.fixture
def name():
    return f"py.torch-{uuid.uuid4().hex[:8]}"


@pytest.fixture(scope="module")
def deployed(client):
    """A `Network` and its version."""
    torch.manual_seed(0)
    module = Network()
    module.body[1].running_mean.normal_()
    state = copy.deepcopy(module.state_dict())

    with pytest.warns(orleansml.DeploymentWarning) as warnings:
        version = client.deploy(module, "py.torch-network", torch.randn(4, 3, 6, 6), classes=["a", "b", "c"])

    frozen, dropout = (str(each.message) for each in warnings if each.category is orleansml.DeploymentWarning)
    assert "runs 'stem.1' in evaluation mode, because their parameters are frozen" in frozen
    assert "runs Dropout2d ('stem.2') in evaluation mode" in dropout
    assert all(child.training for child in module.modules())
    torch.testing.assert_close(module.state_dict(), state, rtol=0, atol=0)
    return module, version


def send(silo, path, body=None):
    headers = {"Authorization": f"Bearer {silo.key}", "Content-Type": "application/octet-stream"}
    with urllib.request.urlopen(urllib.request.Request(f"{silo.url}/api/v1/models/{path}", body, headers)) as response:
        return response.read()


def download(silo, version):
    return onnx.load_from_string(send(silo, f"{version.name}/versions/{version.version}/onnx"))


def initializers(model):
    return {tensor.name: numpy_helper.to_array(tensor) for tensor in model.graph.initializer}


def nodes(model, operator):
    return [node for node in model.graph.node if node.op_type == operator]


def dropout_ratios(model):
    assert all(len(node.input) == 2 for node in nodes(model, "Dropout"))
    return sorted(float(initializers(model)[node.input[1]]) for node in nodes(model, "Dropout"))


def served(version, rows):
    return np.stack(version.predict(rows)["prediction"])


def test_a_module_keeps_its_parameters_dropout_and_batch_normalization(silo, deployed):
    module, version = deployed

    model = download(silo, version)

    for key, tensor in module.state_dict().items():
        assert key.endswith("num_batches_tracked") or np.array_equal(initializers(model)[key], tensor), key
    declared = json.loads({entry.key: entry.value for entry in model.metadata_props}["orleansml.parameters"])
    assert declared == {key: not key.startswith("stem") for key, _ in module.named_parameters()}
    assert dropout_ratios(model) == [0.25]
    first, second = nodes(model, "BatchNormalization")
    assert [*first.input[1:2], *second.input[1:2]] == ["stem.1.weight", "body.1.weight"]
    assert onnx.helper.get_node_attr_value(first, "momentum") == pytest.approx(0.7)


def test_a_transformer_keeps_its_names_attention_dropout_and_sequence_length(silo, client, name):
    module = bert().eval()
    rows = tokens(3, 11) | {"position_ids": torch.arange(11).repeat(3, 1)}

    version = client.deploy(module, name, tokens(4, 6) | {"position_ids": torch.arange(6).repeat(4, 1)})

    assert set(version.signature.index) == {*rows, "logits"}
    np.testing.assert_allclose(served(version, rows), module(**rows).logits.detach(), atol=1e-5)
    assert dropout_ratios(download(silo, version)) == [0.25, 0.5, 0.5, 0.5, 0.5]


def test_a_recurrent_module_with_tied_weights_makes_the_round_trip(silo, client, name):
    module, other, rows = Recurrent().eval(), Recurrent().eval(), tokens(3, 9)["input_ids"]

    version = client.deploy(module, name, (rows[:, :4],))
    result = client.load_weights(version, other)

    np.testing.assert_allclose(served(version, {"tokens": rows}), other(rows).detach(), atol=1e-5)
    assert result.loaded == list(module.state_dict())
    assert "decoder.weight" not in initializers(download(silo, version))
    assert dropout_ratios(download(silo, version)) == [0.5]


def test_a_length_stays_fixed_if_the_export_is_wrong_for_other_lengths(client, name):
    with pytest.warns(orleansml.DeploymentWarning, match="only the sample's sequence length"):
        version = client.deploy(Branching(3, 2), name, torch.randn(4, 5, 3), dynamic_length=True)

    assert version.signature.loc["input", "shape"] == [-1, 5, 3]


def test_a_column_may_have_the_name_of_a_parameter(client, name):
    module, other = nn.Linear(2, 1), nn.Linear(2, 1)
    frame = pd.DataFrame({"weight": [1.0, 2.0, 5.0], "linear": [3.0, 0.0, 1.0]})

    client.load_weights(client.deploy(module, name, frame), other)

    torch.testing.assert_close(other.state_dict(), module.state_dict())


def test_weights_and_statistics_are_loaded_in_the_modules_dtype(client, deployed):
    module, version = deployed
    other = Network().double()

    client.load_weights(version, other)

    torch.testing.assert_close(other.state_dict(), copy.deepcopy(module).double().state_dict(), rtol=0, atol=0)


@pytest.mark.parametrize(
    ("layer", "replacement", "message"),
    [
        ("fc", lambda: nn.Linear(16, 5), r"'fc.weight' is \[3, 16\] in the version and \[5, 16\] in the module"),
        ("fc", nn.Identity, "The module lacks 'fc.weight', 'fc.bias'"),
        ("extra", nn.PReLU, "The version lacks 'extra.weight'"),
    ],
)
def test_a_module_that_does_not_match_is_left_unchanged(client, deployed, layer, replacement, message):
    torch.manual_seed(1)
    other = Network()
    setattr(other, layer, replacement())
    state = copy.deepcopy(other.state_dict())

    with pytest.raises(orleansml.InvalidInputError, match=message):
        client.load_weights(deployed[1], other)

    torch.testing.assert_close(other.state_dict(), state, rtol=0, atol=0)


def test_a_new_head_is_reported_and_returned(silo, client, deployed, name):
    module, version = deployed
    model, other = download(silo, version), Network()
    heads = {"fc.weight": "heads.label.0.weight", "fc.bias": "heads.label.0.bias"}
    for tensor in model.graph.initializer:
        tensor.name = heads.get(tensor.name, tensor.name)
    for node in model.graph.node:
        node.input[:] = [heads.get(tensor, tensor) for tensor in node.input]
    send(silo, f"{name}/import", model.SerializeToString())

    with pytest.warns(orleansml.DeploymentWarning, match="new head.*The version lacks 'fc.weight', 'fc.bias'"):
        result = client.load_weights(name, other)

    torch.testing.assert_close(result.heads, {new: module.state_dict()[old] for old, new in heads.items()})
    torch.testing.assert_close(other.body.state_dict(), module.body.state_dict())


def test_a_version_lists_its_parameter_groups(silo, deployed):
    _, version = deployed

    shown = silo.oml("model", "show", version.id).stdout
    as_json = json.loads(silo.oml("model", "show", version.id, "--json").stdout)

    assert re.search(r"trainable: 327 parameters.*\nstem +120 +all\s*\nbody +156\s*\nfc +51", shown, re.DOTALL), shown
    assert [group["name"] for group in as_json["trainability"]["groups"]] == ["trunk", "heads", "stem", "body", "fc"]
    assert version.trainability().groups.loc["stem"].tolist() == [120, 120]


def test_a_version_that_is_not_trainable_names_the_operator(client, name):
    rows = np.arange(8.0).reshape(4, 2)

    found = client.deploy(DecisionTreeRegressor().fit(rows, rows[:, 0]), name, rows).trainability()

    assert not found.is_trainable
    assert re.search(r"the operator ai.onnx.ml.TreeEnsemble\w* \(node ", found.reason)


class Logits(nn.Module):
    def __init__(self):
        super().__init__()
        self.bert = bert()

    def forward(self, input_ids, attention_mask):
        return self.bert(input_ids, attention_mask).logits


def vit():
    module = torchvision.models.VisionTransformer(8, 4, 1, 2, 8, 8, num_classes=3)
    for zeros in (module.class_token, module.heads.head.weight):
        nn.init.normal_(zeros)
    return module


FIXED = {
    "vit": (vit, lambda rows: {"x": torch.randn(rows, 3, 8, 8)}),
    "bert": (Logits, lambda rows: tokens(rows, 7)),
    "lstm": (Recurrent, lambda rows: {"tokens": tokens(rows, 3)["input_ids"]}),
}


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize(
    ("kind", "size", "dynamo"),
    [("vit", 1, True), ("bert", 4, True), ("vit", 4, False), ("bert", 1, False), ("lstm", 4, False)],
)
def test_a_plain_export_gets_a_dynamic_batch_size(silo, client, name, tmp_path, kind, size, dynamo):
    create, inputs = FIXED[kind]
    module, example, rows, path = create().eval(), inputs(size), inputs(6), tmp_path / "model.onnx"
    torch.onnx.export(
        module, tuple(example.values()), path, input_names=list(example), dynamo=dynamo, external_data=False
    )

    version = json.loads(send(silo, f"{name}/import", path.read_bytes()))

    assert "is now dynamic" in version["notes"][0]
    assert not version["unbatched"]
    np.testing.assert_allclose(served(client.get_model(name), rows), module(**rows).detach(), atol=1e-4)
    assert send(silo, f"{name}/versions/1/onnx?original=true") == path.read_bytes()
