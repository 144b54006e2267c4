"""Resizes and crops decoded images and masks as the cluster does."""

import reprlib
from typing import Any

import numpy as np
from PIL import Image, ImageOps

from .._transport import Json
from ..errors import InvalidInputError
from ._training import Array

_IGNORED_CLASS = 255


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


def resize_mask(value: Any, image: Any, column: Json) -> Array:
    """Returns the class indices of a segmentation mask at the graph's size."""
    values, encoding = _mask_values(value), column["maskEncoding"]
    width, height = _as_image(image).size
    if values.shape != (height, width):
        raise InvalidInputError(f"expected a mask of its upright image's {width} × {height} pixels")

    known, ignored = encoding["values"], encoding.get("ignoreIndex")
    accepted = range(256) if encoding.get("mergesInstances") else [*known, ignored]
    for unknown in sorted(set(np.unique(values).tolist()) - set(accepted)):
        allowed = reprlib.repr(known) + ("" if ignored is None else f" or the ignored {ignored}")
        raise InvalidInputError(f"expected the job's mask_values {allowed}, but not {unknown}")

    indices = np.ones(256, np.uint8)
    if ignored is not None:
        indices[ignored] = _IGNORED_CLASS
    indices[known] = range(len(known))
    rows, columns = (
        (2 * np.arange(size) + 1) * source // (2 * size)
        for source, size in zip(values.shape, column["shape"], strict=True)
    )
    return indices[values[np.ix_(rows, columns)].astype(np.uint8)]


def _mask_values(value: Any) -> Array:
    """Returns palette indices or gray values."""
    if isinstance(value, Image.Image):
        if value.format in ("JPEG", "MPO"):
            raise InvalidInputError("expected a lossless mask, because JPEG changes the class values along edges")
        value = ImageOps.exif_transpose(value)

    expected = InvalidInputError("expected a mask with one integer class value per pixel, without RGB colors")
    try:
        pixels = np.asarray(value)
    except ValueError:
        raise expected from None
    if pixels.ndim < 2 or pixels.shape[2:] not in ((), (1,), (3,), (4,)) or pixels.dtype.kind not in "biu":
        raise expected

    pixels = np.atleast_3d(pixels)
    if (pixels[..., :3] != pixels[..., :1]).any() or (pixels[..., 3:] != 255).any():
        raise expected
    return pixels[..., 0]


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
