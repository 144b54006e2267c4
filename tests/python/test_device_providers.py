"""A Python device checks its execution provider. The provider here is the CPU's under another name, with faults."""

import numpy as np
import onnx
import pytest
from federated_jobs import TARGET, Convolutional, as_examples, enrolment_token, signals, submit
from test_devices import run_together

import orleansml
from orleansml._onnx_runtime import onnxruntime
from orleansml.device import Device
from orleansml.device._interruption import Interruption
from orleansml.device._provider import CPU, Provider
from orleansml.device._sessions import Sessions

FAKE = "FakeExecutionProvider"
# As with a new adapter, the gradient of `a` is zero while `b` is.
GRAPH = """<ir_version: 8, opset_import: ["": 17]>
    step (float[64] x, float[64] b) => (float loss, float[64] "gradient/b", float[64] "gradient/a")
    <float ratio = {0.5}, bool drops = {1}> {
        "gradient/b", mask = Dropout(x, ratio, drops)
        scaled = Mul(x, frozen)
        "gradient/a" = Mul(scaled, b)
        loss = ReduceSum<keepdims = 0>(x)
    }"""
X = np.linspace(1, 2, 64, dtype=np.float32)


@pytest.fixture
def train(tmp_path, monkeypatch):
    """Runs three steps. `fault(step, outputs)` changes the provider's outputs."""
    graph = onnx.parser.parse_model(GRAPH)
    graph.graph.initializer.append(onnx.numpy_helper.from_array(np.ones_like(X), "frozen"))
    onnx.save(graph, tmp_path / "training", save_as_external_data=True, location="frozen", size_threshold=0)

    def run(fault, placement=FAKE, x=X):
        class Session(onnxruntime.InferenceSession):
            def __init__(self, model, options, providers, **settings):
                super().__init__(model, options, [CPU], **settings)
                self.ep_name, self.is_fake = placement, providers != [CPU]

            def get_providers(self):
                return [FAKE, CPU]

            def get_provider_graph_assignment_info(self):
                return [self]

            def run(self, *arguments):
                outputs = super().run(*arguments)
                if self.is_fake:
                    fault(len(steps), outputs)
                return outputs

        monkeypatch.setattr(onnxruntime, "InferenceSession", Session)
        monkeypatch.setattr(onnxruntime, "get_available_providers", lambda: [FAKE, CPU])
        sessions, steps = Sessions(tmp_path.joinpath, 1, provider), []
        for step in range(3):
            steps.append(sessions.run("training", {"x": x, "b": np.full_like(X, step)}, Interruption()))
            np.testing.assert_allclose(steps[-1]["gradient/a"], step * X, rtol=1e-3)
            assert 0 < np.count_nonzero(steps[-1]["gradient/b"]) < len(X), "a real step has dropout"
        return provider.status

    run.provider = provider = Provider(FAKE)
    return run


def scale(output, factor, first_step=0):
    def fault(step, outputs):
        if step >= first_step:
            outputs[output] *= factor

    return fault


def unplug(step, _):
    if step == 2:
        raise RuntimeError("The GPU was unplugged.")


def test_a_provider_that_only_rounds_differently_is_used_despite_dropout(train):
    status = train(scale(2, 1.0001))

    assert (status.name, status.fallback_reason) == (FAKE, None)
    assert status.difference == pytest.approx(1e-4, rel=0.01)


@pytest.mark.parametrize(
    ("fault", "placement", "reason"),
    [
        (scale(0, 1.01), FAKE, "'loss' differs from the CPU's by 0.01"),
        (scale(1, 1.01), FAKE, "'gradient/b' differs"),
        (scale(2, 1.01), FAKE, "'gradient/a' differs"),
        (scale(2, np.nan, first_step=2), FAKE, "'gradient/a' is infinite or NaN"),
        (unplug, FAKE, "unplugged"),
        (scale(0, 1), CPU, "ran none of the graph's operators"),
    ],
)
def test_a_faulty_provider_changes_no_step_and_is_not_reported_as_in_use(train, fault, placement, reason, caplog):
    status = train(fault, placement)

    assert status.name == CPU and reason in status.fallback_reason
    assert caplog.messages == [status.fallback_reason]


def test_examples_that_also_fail_on_the_cpu_do_not_cost_the_provider(train):
    with pytest.raises(orleansml.InvalidInputError, match="failed on this device's examples"):
        train(scale(0, 1), x=X[:3])

    assert train.provider.is_usable


def test_a_device_without_the_requested_provider_finishes_its_job_and_says_why(silo, tmp_path):
    key, data = silo.project_key("providers", "operator"), signals(8, seed=0)
    orleansml.Client(silo.url, key).deploy(Convolutional().eval(), "providers.start", {"signal": data[0]})
    token = enrolment_token(silo, "providers")
    device = Device(silo.url, "providers.job", tmp_path, enrolment_token=token, provider="QNNExecutionProvider")
    device.examples = as_examples(data)
    submit(silo, key, "providers.job", 1, 1, model={"start": "providers.start", "output_features": TARGET})

    run_together(device.run)

    assert device.provider.name == CPU
    assert "instead of QNNExecutionProvider: this ONNX Runtime has only" in device.provider.fallback_reason
