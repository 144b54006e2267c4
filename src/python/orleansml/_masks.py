"""Reads the masks that a segmentation model predicts."""

import base64
import struct
import zlib
from typing import Any

import numpy as np
import numpy.typing as npt

_PREFIX = "data:image/png;base64,"


def is_mask(value: Any) -> bool:
    return isinstance(value, str) and value.startswith(_PREFIX)


def decode(url: str) -> npt.NDArray[np.uint8]:
    """Returns height × width values. The cluster stores one unfiltered byte per pixel, so Pillow is not needed."""
    file = base64.b64decode(url.removeprefix(_PREFIX))
    width, height = struct.unpack_from(">II", file, 16)

    data, position = b"", 8
    while position < len(file):
        length, kind = struct.unpack_from(">I4s", file, position)
        if kind == b"IDAT":
            data += file[position + 8 : position + 8 + length]
        position += length + 12
    return np.frombuffer(zlib.decompress(data), np.uint8).reshape(height, width + 1)[:, 1:].copy()
