"""SplitMix64, the protocol's generator for choices that every SDK makes alike."""

import numpy as np

from ._training import Array

_ORDER_PURPOSE = 2


def draw(seed: int, count: int) -> Array:
    """Returns the generator's first numbers."""
    draws: Array = np.arange(1, count + 1, dtype=np.uint64) * np.uint64(0x9E3779B97F4A7C15) + np.uint64(seed % 2**64)
    draws = (draws ^ draws >> 30) * np.uint64(0xBF58476D1CE4E5B9)
    draws = (draws ^ draws >> 27) * np.uint64(0x94D049BB133111EB)
    return np.asarray(draws ^ draws >> 31)


def shuffle(order: list[int], seed: int, epoch: int) -> None:
    """Turns the previous epoch's order of examples into this epoch's."""
    for position in (_ORDER_PURPOSE, epoch):
        seed = int(draw(seed, 1)[0]) ^ position

    for last, number in zip(range(len(order) - 1, 0, -1), draw(seed, len(order) - 1).tolist(), strict=True):
        other = number * (last + 1) >> 64
        order[last], order[other] = order[other], order[last]
