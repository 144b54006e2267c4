"""Resizes and crops decoded images as the cluster does."""

from typing import Any

import numpy as np
from PIL import Image, ImageOps

from .._transport import Json
from ..errors import InvalidInputError
from ._training import Array


def resize_image(value: Any, resize: Json) -> Array:
    """Returns height × width × channels bytes."""
    image = _on_white(_as_image(value))
    size = np.array([resize["width"], resize["height"]])

    source = np.array(image.size)
    if edge := resize.get("shortestEdge"):
        resized = edge * source // source.min()
    else:
        resized = np.array([resize.get("resizeWidth") or size[0], resize.get("resizeHeight") or size[1]])

    # Resampling only the crop bounds the memory for very long images.
    offset = (resized - size) // 2
    (left, top), (right, bottom) = offset * source / resized, (offset + size) * source / resized
    method = Image.Resampling[(resize.get("filter") or "bilinear").upper()]
    image = image.resize(size.tolist(), method, (left, top, right, bottom))
    return np.atleast_3d(np.asarray(image.convert("L") if resize.get("channels") == 1 else image))


def _as_image(value: Any) -> Image.Image:
    if isinstance(value, Image.Image):
        if value.mode.startswith("I;16"):
            # Pillow's own conversion would turn every value above 255 white.
            return Image.fromarray((np.asarray(value) >> 8).astype(np.uint8))
        if value.mode not in ("I", "F"):
            return ImageOps.exif_transpose(value)

    expected = InvalidInputError("expected a Pillow image, or height × width × channels integers from 0 to 255")
    try:
        pixels = np.asarray(value)
    except ValueError:
        raise expected from None

    has_shape = pixels.ndim >= 2 and pixels.shape[2:] in ((), (1,), (3,), (4,)) and pixels.size > 0
    if not has_shape or pixels.dtype.kind not in "iu" or pixels.min() < 0 or pixels.max() > 255:
        raise expected
    return Image.fromarray((pixels[..., 0] if pixels.shape[2:] == (1,) else pixels).astype(np.uint8))


def _on_white(image: Image.Image) -> Image.Image:
    if image.has_transparency_data:
        image = Image.alpha_composite(Image.new("RGBA", image.size, "white"), image.convert("RGBA"))
    return image.convert("RGB")
