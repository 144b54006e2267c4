"""The parts of orleansml.device whose failure no trained model would show."""

from types import SimpleNamespace

import numpy as np
import pytest
from safetensors.numpy import load, save

from orleansml.device._interruption import Declined, Interruption
from orleansml.device._privacy import draw_noise
from orleansml.device._secure import SecureRound
from orleansml.device._store import Store
from orleansml.device._training import Trained
from orleansml.device._update import train_update


def test_noise_has_the_probabilities_of_the_discrete_gaussian():
    noise = draw_noise({"noise": 0.002, "clip": 250}, bits=0, count=1_000_000)

    values = np.arange(-12, 13)
    expected = np.exp(-(values**2) / (2 * 1.5**2))
    np.testing.assert_allclose([np.mean(noise == value) for value in values], expected / expected.sum(), atol=0.003)


def test_a_locally_private_update_is_clipped_noisy_and_without_counts():
    base = {"w": np.zeros(250_000, np.float32)}
    plan = {
        "model": {"tensors": [{"name": "w", "shape": [250_000]}]},
        "work": {},
        "strategy": "fedavg",
        "update": {"encoding": "float32"},
        "privacy": {"clip": 5, "noise": 0.01},
    }
    training = SimpleNamespace(train=lambda _: Trained({"w": base["w"] + 1}, examples=77, steps=3))

    update, _ = train_update({"plan": plan, "round": 1}, base, {}, training, Interruption())

    assert [load(update)["w"].mean(), load(update)["w"].std()] == pytest.approx([0.01, 0.05], abs=0.001)
    assert b'"__metadata__":{"examples":"1"}' in update


@pytest.mark.parametrize(("survivors", "gone"), [([2, 3], [3]), ([2], [3]), ([2, 3], [4])])
def test_a_device_reveals_no_share_to_a_cheating_server(tmp_path, survivors, gone):
    neighbours = np.array([2, 3])
    responses = {
        "shares": {"threshold": np.array([2]), "devices": neighbours, "keys": np.full((2, 96), 9, np.uint8)},
        "update": {"devices": neighbours, "shares": np.zeros((2, 92), np.uint8)},
        "unmask": {"survivors": np.array(survivors), "gone": np.array(gone)},
    }
    server = SimpleNamespace(await_step=lambda _, step: save(responses[step]), call=lambda *_: 0, upload=lambda *_: 0)
    plan, store = {"secure": {"valueRange": 1, "levels": 65536, "ringBits": 32}}, Store(tmp_path)
    store.write("update", save({"values": np.zeros(4, np.float32), "weight": np.array(1), "steps": np.array(1)}))

    with pytest.raises(Declined, match="No secret share is revealed"):
        SecureRound({"task": "task", "group": "group", "plan": plan}, 1, store).send(server)
