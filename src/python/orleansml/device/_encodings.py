"""The encodings of an update."""

import math

import numpy as np

from .._transport import Json
from ._random import draw
from ._training import Array, Tensors

_BLOCK = 1024


def flatten(layout: list[Json], tensors: Tensors, prefix: str = "") -> Array:
    """Joins the plan's tensors into one vector, with zeros for those that are absent."""
    return np.concatenate(
        [np.ravel(tensors.get(prefix + tensor["name"], np.zeros(tensor["shape"], np.float32))) for tensor in layout]
    )


def unflatten(layout: list[Json], values: Array) -> Tensors:
    pieces = np.split(values, np.cumsum([math.prod(tensor["shape"]) for tensor in layout])[:-1])
    return {tensor["name"]: piece.reshape(tensor["shape"]) for tensor, piece in zip(layout, pieces, strict=True)}


def encode(encoding: Json, layout: list[Json], values: Array) -> tuple[Tensors, Array]:
    """Returns the file's tensors, and the values as the server will decode them."""
    kind = encoding["encoding"]
    if kind == "float32":
        return unflatten(layout, values), values

    if kind in ("int8", "int4"):
        file, decoded = {}, {}
        for name, tensor in unflatten(layout, values).items():
            file[name], file[f"{name}.scale"], decoded[name] = _quantize(tensor, is_packed=kind == "int4")
        return file, flatten(layout, decoded)

    kept = min(values.size, math.ceil(encoding["share"] * values.size))
    if kind == "topK":
        indices = np.sort(np.argpartition(np.abs(values), -kept)[-kept:])
        file = {"indices": indices.astype(np.int32)}
    else:
        indices, file = _random_mask(int(encoding["seed"]), values.size, kept), {}

    sparse = np.zeros_like(values)
    sparse[indices] = values[indices]
    return file | {"values": values[indices]}, sparse


def _quantize(tensor: Array, is_packed: bool) -> tuple[Array, Array, Array]:
    """Rounds stochastically, so that the mean over devices is unbiased."""
    largest = 7 if is_packed else 127
    blocks = np.pad(tensor.ravel(), (0, -tensor.size % _BLOCK)).reshape(-1, _BLOCK)
    scales = np.abs(blocks).max(axis=1, keepdims=True) / np.float32(largest)
    scaled = blocks / np.where(scales > 0, scales, 1) + np.random.default_rng().random(blocks.shape)
    levels = np.floor(scaled).clip(-largest, largest).astype(np.float32)

    codes: Array = (levels + largest + 1).astype(np.uint8).ravel()
    if is_packed:
        codes = (codes[::2] | codes[1::2] << 4)[: (tensor.size + 1) // 2]
    else:
        codes = codes[: tensor.size].reshape(tensor.shape)
    return codes, scales.ravel(), (levels * scales).ravel()[: tensor.size]


def _random_mask(seed: int, count: int, kept: int) -> Array:
    """Floyd's sample, drawn with SplitMix64."""
    taken = np.zeros(count, bool)
    for last, number in enumerate(draw(seed, kept), count - kept):
        index = int(number) * (last + 1) >> 64
        taken[last if taken[index] else index] = True
    return np.flatnonzero(taken)
