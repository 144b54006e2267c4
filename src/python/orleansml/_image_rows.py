"""Rows with image files, which are read one request at a time."""

import base64
import io
import os
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from . import _frames, _instances
from ._transport import Json
from .errors import InvalidInputError

_MAX_ROWS = 16
_MAX_BYTES = 8 << 20


class ImageRows:
    """The columns of a request, of which those named in `images` hold paths, bytes or Pillow images."""

    def __init__(self, columns: dict[str, Any], images: set[str]) -> None:
        self._images = images
        self._arrays = _instances.arrays_of(
            {name: np.fromiter(values, object) if name in images else values for name, values in columns.items()}
        )

    def requests(self) -> Iterator[list[Any] | InvalidInputError]:
        """Yields the instances of each request, or the error of a row whose file cannot be read."""
        pending: list[Any] = []
        total = 0
        for row in range(_instances.count_rows(self._arrays)):
            try:
                instance, size = self._read(row)
            except InvalidInputError as error:
                if pending:
                    yield pending
                yield error
                pending, total = [], 0
                continue

            if pending and (len(pending) == _MAX_ROWS or total + size > _MAX_BYTES):
                yield pending
                pending, total = [], 0
            pending.append(instance)
            total += size

        if pending:
            yield pending

    def _read(self, row: int) -> tuple[Any, int]:
        encoded = {name: _encode(self._arrays[name][row]) for name in self._images}
        files = {name: None if text is None else [{"b64": text}] for name, text in encoded.items()}
        size = sum(len(text or "") for text in encoded.values())
        if "" in files:
            return files[""], size

        others = {name: values[row : row + 1] for name, values in self._arrays.items() if name not in files}
        return (_instances.of(others)[0] if others else {}) | files, size


def find(rows: Any, version: Json | None, wanted: set[str] | None) -> ImageRows | None:
    """Returns None if the rows have no image files. Without the model's description, the values' types decide."""
    inputs = version["signature"]["inputs"] if version else []
    named = {
        name for spec in inputs if spec.get("kind") == "imageFile" for name in (spec["name"], spec.get("column"), "")
    }
    if version and not named:
        return None

    if isinstance(rows, pd.DataFrame):
        columns: dict[str, Any] = {
            name: values for name, values in _frames.columns_of(rows).items() if wanted is None or name in wanted
        }
    else:
        columns = dict(rows) if isinstance(rows, Mapping) else {"": rows}

    images = {
        name
        for name, values in columns.items()
        if isinstance(values, list | tuple | np.ndarray | pd.Series)
        and (name in named if version else _has_files(values))
    }
    return ImageRows(columns, images) if images else None


def _has_files(values: Any) -> bool:
    if getattr(values, "dtype", np.dtype(object)) != np.dtype(object):
        return False
    return any(isinstance(value, os.PathLike) or hasattr(value, "getexif") or _is_image(value) for value in values)


def _is_image(value: object) -> bool:
    return isinstance(value, bytes) and value.startswith((b"\xff\xd8", b"\x89PNG", b"RIFF"))


def _encode(value: Any) -> str | None:
    if isinstance(value, Mapping):
        # The image cells of Hugging Face datasets.
        value = value.get("bytes") or value.get("path")

    # The base64 of JPEG, PNG and WebP files begins with these characters.
    if isinstance(value, str) and value.startswith(("data:", "/9j/", "iVBORw0K", "UklGR")):
        return value
    if isinstance(value, str | os.PathLike):
        try:
            value = Path(value).read_bytes()
        except OSError as error:
            raise InvalidInputError(f"Cannot read the image file {str(value)[:200]!r}: {error.strerror}.") from None
    elif hasattr(value, "getexif"):
        value = _to_png(value)

    if isinstance(value, bytes | bytearray):
        return base64.b64encode(value).decode()
    if pd.api.types.is_scalar(value) and pd.isna(value):
        return None
    raise InvalidInputError(f"Expected a path, a file's bytes or a Pillow image, got {type(value).__name__}.")


def _to_png(image: Any) -> bytes:
    from PIL import ImageOps

    upright = ImageOps.exif_transpose(image)
    if upright.mode in ("CMYK", "YCbCr", "HSV", "F"):
        upright = upright.convert("RGB")

    file = io.BytesIO()
    upright.save(file, "PNG", compress_level=1)
    return file.getvalue()
