"""orleansml.device against a silo, compared with federated training in plain PyTorch."""

import copy
import threading
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace
from unittest.mock import patch

import numpy as np
import pytest
import torch
from federated_jobs import CLASSES, TARGET, Convolutional, as_examples, enrolment_token, signals, submit
from torch.nn.functional import cross_entropy

import orleansml
from orleansml.device import Device, TorchTraining, _connection, _device

DATA = [signals(count, seed=count) for count in (12, 20, 28)]
WORK = {"steps": 3, "batch": 0, "learning_rate": 0.2, "max_examples": 100}


def descend(module, data, extra_gradient=lambda name, parameter: 0):
    for _ in range(WORK["steps"]):
        module.zero_grad()
        cross_entropy(module(data[0]), data[1]).backward()
        with torch.no_grad():
            for name, parameter in module.named_parameters():
                parameter -= WORK["learning_rate"] * (parameter.grad + extra_gradient(name, parameter))
    return len(data[1])


def federated_average(start, rounds, proximal=0, updates_statistics=True, data=DATA):
    model = copy.deepcopy(start).train(updates_statistics)
    base = model.state_dict()
    for _ in range(rounds):
        sites = [copy.deepcopy(model) for _ in data]
        counts = [descend(*each, lambda name, p: proximal * (p - base[name])) for each in zip(sites, data)]
        shares = [(site.state_dict(), count / sum(counts)) for site, count in zip(sites, counts)]
        model.load_state_dict({name: sum(state[name] * share for state, share in shares) for name in base})
    return model.eval()


class NumPyClient:
    def __init__(self, data):
        self.net, self.data = Convolutional(), data

    def get_parameters(self, config):
        return [tensor.numpy() for tensor in self.net.state_dict().values()]

    def fit(self, parameters, config):
        base = dict(zip(self.net.state_dict(), map(torch.tensor, parameters), strict=True))
        self.net.load_state_dict(base)
        count = descend(self.net, self.data, lambda name, p: config["proximal_mu"] * (p - base[name]))
        return self.get_parameters(config), count, {}


@pytest.fixture(scope="module")
def clinic(silo, tmp_path_factory):
    torch.manual_seed(0)
    start, key = Convolutional().eval(), silo.project_key("clinic", "operator")
    client, token = orleansml.Client(silo.url, key), enrolment_token(silo, "clinic")
    client.deploy(start, "clinic.start", {"signal": DATA[0][0]})
    folder = tmp_path_factory.mktemp("devices")

    def job(name, rounds, model=None, **sections):
        model = {"start": "clinic.start", "register_as": name, "output_features": TARGET} | (model or {})
        for index in range(len(DATA)):
            device(name, index).enrol()
        submit(silo, key, name, len(DATA), rounds, model=model, work=WORK, **sections)

    def device(name, index, **options):
        created = Device(silo.url, name, folder / str(index), enrolment_token=token, threads=1, **options)
        created.examples = as_examples(DATA[index % len(DATA)])
        return created

    def result(name):
        module = Convolutional().eval()
        client.load_weights(f"{name}@1", module)
        return module

    return SimpleNamespace(start=start, job=job, device=device, result=result, folder=folder)


# A device notices the end of its job only between two polls.
@patch.multiple(_device, _LONG_POLL_SECONDS=1, _POLL_SECONDS=0.5)
def run_together(*runs):
    """Stops all devices as soon as one of them fails."""
    cancel = threading.Event()
    with ThreadPoolExecutor(len(runs)) as pool:
        futures = [pool.submit(run, cancel) for run in runs]
        for future in futures:
            future.add_done_callback(lambda done: done.exception() and cancel.set())
        try:
            outcomes = [future.result(timeout=240) for future in futures]
        finally:
            cancel.set()
    assert all(outcome.ended for outcome in outcomes)


def weights(module):
    return torch.cat([tensor.flatten() for tensor in module.state_dict().values() if tensor.is_floating_point()])


def test_a_graph_a_pytorch_loop_and_a_flower_client_compute_fedprox_under_secure_aggregation(clinic, monkeypatch):
    job = "clinic.secure"
    secure = {"enabled": True, "ring_bits": 64, "levels": 2**24}
    clinic.job(job, 2, {"freeze_statistics": False}, secure=secure, strategy={"type": "fedprox", "proximal": 0.5})
    loop = TorchTraining(Convolutional(), lambda module, _: descend(module, DATA[1]))
    restarts = []

    def restart_before_each_message(cancel):
        def messages():
            return len(list((clinic.folder / "0").glob("jobs/*/round/*.message")))

        while True:
            restarts.append(messages())
            outcome = clinic.device(job, 0, may_train=lambda: messages() == restarts[-1]).take_part(cancel)
            if outcome.ended or cancel.wait(0.05):
                return outcome

    run_together(
        restart_before_each_message,
        clinic.device(job, 1, training=loop).run,
        clinic.device(job, 2, training=NumPyClient(DATA[2])).run,
    )

    expected = federated_average(clinic.start, 2, proximal=0.5)
    assert set(restarts) >= {1, 2, 3}
    torch.testing.assert_close(weights(clinic.result(job)), weights(expected), atol=1e-5, rtol=0)

    monkeypatch.delattr(_connection.Connection, "call")
    predictions = clinic.device(job, 0).predict([{"signal": signal} for signal in DATA[2][0].numpy()])
    probabilities = expected(DATA[2][0]).softmax(1).detach()
    np.testing.assert_allclose([row["label_probabilities"] for row in predictions], probabilities, atol=1e-4)
    assert [row["label"] for row in predictions] == [CLASSES[index] for index in probabilities.argmax(1)]


def test_scaffold_and_personal_weights_agree_between_the_graph_and_a_pytorch_loop(clinic):
    job = "clinic.scaffold"
    clinic.job(job, 3, {"personal": ["head.*"], "freeze_statistics": True}, strategy={"type": "scaffold"})
    loop = TorchTraining(copy.deepcopy(clinic.start), lambda module, _: descend(module, DATA[0]))
    devices = [clinic.device(job, 0), clinic.device(job, 1, training=loop), clinic.device(job, 2)]

    run_together(*(device.run for device in devices))

    graph, torch_loop, other = (each.predict(as_examples(DATA[1]))[0]["label_probabilities"] for each in devices)
    np.testing.assert_allclose(graph, torch_loop, atol=1e-5)
    assert not np.allclose(graph, other, atol=1e-3)

    for signal, message in [(np.zeros((8, 3)), "expected the shape"), (np.full((3, 8), np.nan), "expected finite")]:
        with pytest.raises(orleansml.InvalidInputError, match=message):
            devices[0].predict([{"signal": signal}])
