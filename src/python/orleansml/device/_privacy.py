"""Clipping and noise for differential privacy."""

import math
import os

import numpy as np

from .._transport import Json
from ._training import Array

_NOISE_BITS = 40
_CANDIDATES = 1 << 16


def floor_log2(value: float) -> int:
    return math.frexp(value)[1] - 1


def clip(values: Array, privacy: Json) -> Array:
    norm = float(np.linalg.norm(values.astype(np.float64)))
    return values if norm <= privacy["clip"] else values * np.float32(privacy["clip"] / norm)


def add_noise(values: Array, privacy: Json) -> Array:
    """Adds integers, because the gaps between floating-point samples reveal the value (Mironov 2012)."""
    bits = _NOISE_BITS - floor_log2(privacy["clip"] * max(1, privacy["noise"]))
    levels = np.rint(values.astype(np.float64) * 2.0**bits).astype(np.int64)
    return np.asarray((levels + draw_noise(privacy, bits, values.size)) / 2.0**bits, np.float32)


def draw_noise(privacy: Json, bits: int, count: int) -> Array:
    """Returns discrete Gaussian noise in units of 2^-bits. Its deviation also covers the rounding to these units."""
    deviation = privacy["noise"] * (privacy["clip"] * 2.0**bits + math.sqrt(count) / 2)
    noise, filled = np.empty(count, np.int64), 0
    while filled < count:
        samples = _sample(deviation)[: count - filled]
        noise[filled : filled + samples.size] = samples
        filled += samples.size
    return noise


def _sample(deviation: float) -> Array:
    """Rejection sampling from the discrete Laplace distribution (Canonne, Kamath and Steinke 2020, algorithm 3).

    The acceptance probabilities have double precision. The scale is a power of two, so that remainders are uniform.
    """
    scale = 1 << int(deviation).bit_length()
    words = np.frombuffer(os.urandom(3 * 8 * _CANDIDATES), np.int64).reshape(3, -1)
    uniform = ((words[1:] & (2**53 - 1)) + 1) / 2.0**53

    remainder, is_negative = words[0] & (scale - 1), words[0] < 0
    magnitude = remainder + scale * (-np.log(uniform[0])).astype(np.int64)
    exponent = remainder / scale + (magnitude - deviation**2 / scale) ** 2 / (2 * deviation**2)
    is_accepted = (uniform[1] <= np.exp(-exponent)) & ~(is_negative & (magnitude == 0))
    return np.extract(is_accepted, np.where(is_negative, -magnitude, magnitude))
