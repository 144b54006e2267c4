"""The exact distribution of a Python device's noise, which the conformance kit is too coarse to show."""

import numpy as np

from orleansml.device._privacy import draw_noise


def test_noise_has_the_probabilities_of_the_discrete_gaussian():
    noise = draw_noise({"noise": 0.002, "clip": 250}, bits=0, count=1_000_000)

    values = np.arange(-12, 13)
    expected = np.exp(-(values**2) / (2 * 1.5**2))
    np.testing.assert_allclose([np.mean(noise == value) for value in values], expected / expected.sum(), atol=0.003)
