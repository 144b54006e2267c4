"""The cluster trains a deployed module as PyTorch does, or says how it differs."""

import copy
import uuid

import numpy as np
import pandas as pd
import pytest
import torch
import transformers
from federated_jobs import TARGET, snapshot, submit
from torch import nn
from torch.nn import functional

import orleansml

pytestmark = pytest.mark.filterwarnings("error::orleansml.DeploymentWarning", "ignore::orleansml.TrainingWarning")

ROWS = 24
TRAINER = {"epochs": 3, "batch_size": ROWS, "optimizer": {"type": "sgd", "learning_rate": 0.1}}
SMALL = {"hidden_size": 8, "intermediate_size": 8, "num_hidden_layers": 1, "num_attention_heads": 2}
SENTIMENTS = ["positive", "negative", "neutral"]


class Plain(nn.Module):
    def __init__(self):
        super().__init__()
        self.body, self.head = nn.Linear(4, 6), nn.Linear(6, 2)

    def forward(self, x):
        return self.head(self.body(x).tanh())


class Mixed(nn.Module):
    """Has a branch for each behavior that ONNX cannot express."""

    def __init__(self):
        super().__init__()
        self.embedding = nn.Embedding(5, 6, padding_idx=-1)
        self.standardize = nn.BatchNorm1d(4, affine=False)
        self.backbone = nn.Sequential(nn.Linear(4, 6), nn.BatchNorm1d(6))
        self.fixed = nn.BatchNorm1d(6)
        self.encoder, self.kernel, self.head = nn.Linear(4, 6), nn.Parameter(torch.randn(6, 4)), nn.Linear(6, 2)

    def train(self, mode=True):
        super().train(mode)
        self.fixed.eval()
        return self

    def forward(self, x):
        embedded = self.embedding(x.abs().long().clamp(max=4)).mean(1)
        x = self.standardize(x)
        with torch.no_grad():
            features = self.backbone(x)
        codes = self.encoder(x)
        codes = codes + (codes.round() - codes).detach()
        kernel = functional.batch_norm(self.kernel.reshape(1, 6, -1), None, None, training=True, momentum=0.0)
        return self.head(self.fixed(embedded + features + codes + x @ kernel.reshape(6, 4).T))


class Reverse(torch.autograd.Function):
    @staticmethod
    def forward(_, x):
        return x.view_as(x)

    @staticmethod
    def backward(_, gradient):
        return -gradient


class Adversarial(Plain):
    def __init__(self):
        super().__init__()
        nn.init.zeros_(self.head.weight)

    def forward(self, x):
        return self.head(Reverse.apply(self.body(x).tanh()))


class StandardizedConvolution(nn.Conv1d):
    def forward(self, x):
        flat = self.weight.reshape(1, self.out_channels, -1)
        kernel = functional.batch_norm(flat, None, None, training=True, momentum=0.0)
        return functional.conv1d(x, kernel.reshape_as(self.weight), self.bias)


class Logits(nn.Module):
    def __init__(self, model):
        super().__init__()
        self.model = model

    def forward(self, input_ids):
        return self.model(input_ids).logits


@pytest.fixture(autouse=True)
def seeded():
    torch.manual_seed(0)


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.project_key("py", "operator"))


@pytest.fixture
def name():
    return f"py.step-{uuid.uuid4().hex[:8]}"


def train(client, start, inputs, target, kind="category", **config):
    """Takes full-batch steps of SGD, which PyTorch can repeat."""
    name = f"{start}-{uuid.uuid4().hex[:4]}"
    frame = pd.DataFrame({key: list(values.numpy()) for key, values in inputs.items()} | {"y": target})
    client.import_dataset(name, frame, validation=0, test=0)
    outputs = [{"name": "y", "type": kind}]
    defaults = {"start_from": start, "input_features": "all", "output_features": outputs, "trainer": TRAINER}
    return client.train(model=name, dataset=name, **(defaults | config))


def train_locally(module, x, labels):
    module = copy.deepcopy(module).train()
    optimizer = torch.optim.SGD(module.parameters(), 0.1)
    for _ in range(3):
        optimizer.zero_grad()
        functional.cross_entropy(module(x), labels).backward()
        optimizer.step()
    return module


def floats(module):
    return {name: tensor for name, tensor in module.state_dict().items() if tensor.is_floating_point()}


def bert(labels):
    config = transformers.BertConfig(
        vocab_size=16, max_position_embeddings=8, id2label=dict(enumerate(labels)), **SMALL
    )
    return transformers.BertForSequenceClassification(config)


def gpt():
    sizes = {"vocab_size": 16, "n_embd": 8, "n_layer": 1, "n_head": 2, "n_positions": 8}
    return transformers.GPT2ForSequenceClassification(transformers.GPT2Config(num_labels=3, pad_token_id=0, **sizes))


def cycle(values):
    return [values[row % len(values)] for row in range(ROWS)]


def test_padding_detach_no_grad_and_batch_normalization_train_as_in_pytorch(silo, client, name):
    module, x, labels = Mixed(), 3 * torch.randn(ROWS, 4) + 2, torch.arange(ROWS) % 2
    expected = train_locally(module, x, labels)

    client.deploy(module, name, (x,))
    run = train(client, name, {"x": x}, labels.numpy())
    client.load_weights(run.model, module)

    torch.testing.assert_close(floats(module), floats(expected), rtol=1e-4, atol=1e-5)
    assert not module.embedding.weight[-1].any()
    assert any("No gradient reaches 'backbone.0.weight'" in note for note in run.notes), run.notes

    # The job's preparation compares the devices' gradients with those of the training engine.
    submit(silo, silo.project_key("py", "operator"), name, 2, 1, model={"start": run.model})
    silo.oml("federated-job", "cancel", name)


def test_a_model_under_no_grad_still_has_gradients_for_its_inputs(client, name):
    class Probe(Plain):
        def forward(self, x):
            return self.head(torch.no_grad()(self.body)(x))

    x = torch.randn(ROWS, 4)
    client.deploy(Probe(), name, (x,))

    runs = [
        train(client, name, {"x": x}, cycle("ab"), trainer=TRAINER | {"adversarial": {"epsilon": epsilon}})
        for epsilon in (1e-6, 1)
    ]

    weak, strong = (client.predict(run.model, {"x": x})["probability_a"] for run in runs)
    assert (weak - strong).abs().max() > 1e-3


def test_a_custom_backward_function_is_reported_with_its_parameters(client, name):
    names = r"differs for 'body.weight' \(by 200%\), 'body.bias' \(by 200%\)\. .* forward of Reverse"

    with pytest.warns(orleansml.DeploymentWarning, match=names):
        client.deploy(Adversarial(), name, torch.randn(8, 4))
    client.deploy(Adversarial(), name, torch.randn(8, 4), check_training=False, alias="champion")


def test_dropout_in_place_is_not_served(client, name):
    module, x = nn.Sequential(nn.Linear(4, 6), nn.Dropout(0.5, inplace=True), nn.Linear(6, 2)), torch.randn(8, 4)

    served = client.deploy(module, name, x).predict(x)["prediction"]

    np.testing.assert_allclose(np.stack(served), module.eval()(x).detach(), atol=1e-6)


def test_a_hook_that_changes_a_gradient_is_reported(client, name):
    module = Plain()
    module.body.weight.register_hook(lambda gradient: gradient.triu())

    with pytest.warns(orleansml.DeploymentWarning, match=r"differs for 'body.weight' \(by \d+%\)\.$"):
        client.deploy(module, name, pd.DataFrame(np.random.default_rng(0).normal(size=(8, 4)), columns=list("abcd")))


def test_the_scores_keep_the_order_of_id2label(client, name):
    module, ids = bert([label.upper() for label in SENTIMENTS]), {"input_ids": torch.randint(1, 16, (ROWS, 4))}
    client.deploy(module, name, ids)

    for target, classes in [
        (SENTIMENTS, SENTIMENTS),
        (["neutral", "positive"], ["positive", "NEGATIVE", "neutral"]),
        ([0, 1], ["0", "1", "2"]),
    ]:
        run = train(client, name, ids, cycle(target))
        assert client.load_weights(run.model, module).classes == {"y": classes}
        served = client.predict(run.model, ids)[[f"probability_{label}" for label in classes]]
        np.testing.assert_allclose(served, module.eval()(**ids).logits.softmax(1).detach(), atol=1e-5)

    extended = train(client, name, ids, cycle(["mixed", "neutral", "positive"]))
    assert "The final layer of 'y' was extended with the classes 'mixed'." in extended.notes
    with pytest.raises(orleansml.InvalidInputError, match="expected the order of the module's id2label"):
        client.deploy(module, name, ids, classes=["NEGATIVE", "NEUTRAL", "POSITIVE"])


def test_tags_keep_the_order_of_a_wrapped_modules_id2label(client, name):
    module, ids = Logits(bert(["toxic", "insult", "spam"])), {"input_ids": torch.randint(1, 16, (ROWS, 4))}
    client.deploy(module, name, ids)

    run = train(client, name, ids, cycle(["toxic,spam", "insult", "toxic"]), "tags")
    client.load_weights(run.model, module)

    served = client.predict(run.model, ids)[[f"y_{tag}_probability" for tag in ("toxic", "insult", "spam")]]
    np.testing.assert_allclose(served, module.eval()(**ids).sigmoid().detach(), atol=1e-5)


def test_a_decoders_classifier_is_its_final_layer(client, name):
    module, ids = gpt(), {"input_ids": torch.randint(1, 16, (ROWS, 4))}
    before = module.score.weight.clone()
    client.deploy(module, name, ids)

    client.load_weights(train(client, name, ids, cycle("abc"), lora={"targets": ["c_attn"]}).model, module)
    other = train(client, name, ids, cycle("abcde"), start_from={"model": name, "rates": {"trunk": 0}})

    assert not module.score.weight.equal(before)
    assert f"{5 * 8 + 5} are trained" in other.notes[0]


@pytest.mark.filterwarnings("ignore")
def test_a_plain_export_trains_its_standardized_kernels_and_pooled_classifier(client, name, tmp_path):
    layers = [StandardizedConvolution(2, 4, 3), nn.Tanh(), nn.Conv1d(4, 2, 1), nn.AdaptiveAvgPool1d(1), nn.Flatten()]
    module, x, labels = nn.Sequential(*layers), torch.randn(ROWS, 2, 5), torch.arange(ROWS) % 2
    options = {"input_names": ["x"], "dynamic_axes": {"x": {0: "batch"}}, "dynamo": False}
    torch.onnx.export(module, (x,), tmp_path / "model.onnx", **options)
    client.import_model(name, tmp_path / "model.onnx")

    run = train(client, name, {"x": x.flatten(1)}, labels.numpy())
    head = train(client, name, {"x": x.flatten(1)}, labels.numpy(), start_from={"model": name, "rates": {"trunk": 0}})

    expected = train_locally(module, x, labels)(x).softmax(1)[:, 1].detach()
    np.testing.assert_allclose(client.predict(run.model, x)["probability_1"], expected, atol=1e-5)
    assert "38 parameters: 10 are trained" in head.notes[0]


@pytest.mark.filterwarnings("ignore")
def test_constants_that_stay_fixed_are_listed(client, name, tmp_path):
    class Distances(Plain):
        def __init__(self):
            super().__init__()
            self.centers = nn.Parameter(torch.randn(2, 6))

        def forward(self, x):
            return -(self.body(x)[:, None] - self.centers).square().sum(2)

    x, options = torch.randn(ROWS, 4), {"input_names": ["x"], "dynamic_axes": {"x": {0: "batch"}}, "dynamo": False}
    torch.onnx.export(Distances(), (x,), tmp_path / "model.onnx", **options)
    client.import_model(name, tmp_path / "model.onnx")

    notes = train(client, name, {"x": x}, cycle("ab")).notes

    assert any("'centers' (12 values) were not recognized as parameters" in note for note in notes), notes


def test_a_new_regression_head_is_returned_in_the_targets_units(client, name):
    module, x = Plain(), torch.randn(ROWS, 4)
    client.deploy(module, name, (x,))
    first = train(client, name, {"x": x}, (500 + 100 * x[:, 0]).numpy(), "number")
    second = train(client, name, {"x": x}, (600 + 100 * x[:, 0]).numpy(), "number", start_from=first.model)

    for run in (first, second):
        with pytest.warns(orleansml.DeploymentWarning, match="new head"):
            heads = client.load_weights(run.model, module).heads
        own = functional.linear(module.body(x).tanh(), heads["heads.y.0.weight"], heads["heads.y.0.bias"])
        np.testing.assert_allclose(own.detach().flatten(), client.predict(run.model, x)["prediction"], rtol=1e-5)


@pytest.mark.parametrize("dtype", [torch.float16, torch.bfloat16])
def test_a_module_in_half_precision_is_served_in_fp32(client, name, dtype):
    module, x = Plain().to(dtype), torch.randn(8, 4).to(dtype)

    version = client.deploy(module, name, x)

    assert module.body.weight.dtype == dtype
    assert "served in FP32" in repr(version)
    np.testing.assert_allclose(
        np.stack(version.predict(x)["prediction"]), module.float()(x.float()).detach(), atol=1e-6
    )


def test_devices_can_train_position_embeddings_that_are_resized_bicubically(silo, client, name):
    config = transformers.Dinov2Config(image_size=20, patch_size=4, **SMALL)
    client.deploy(transformers.Dinov2ForImageClassification(config), name, {"pixel_values": torch.randn(2, 3, 8, 8)})

    submit(silo, silo.project_key("py", "operator"), name, 2, 1, model={"start": name, "output_features": TARGET})

    assert snapshot(silo, name)["phase"] == "running"
    silo.oml("federated-job", "cancel", name)
