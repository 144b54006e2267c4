"""Request bodies that can be sent again."""

import datetime
import json
import os
import uuid
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from .errors import InvalidInputError

Document = Mapping[str, Any] | str | os.PathLike[str]
"""A YAML document of the cluster: a dict, the YAML text, or the path of a file."""


@dataclass(frozen=True)
class Body:
    content_type: str
    pieces: Sequence[bytes | Path]

    @property
    def length(self) -> int:
        return sum(piece.stat().st_size if isinstance(piece, Path) else len(piece) for piece in self.pieces)

    def chunks(self) -> Iterator[bytes]:
        for piece in self.pieces:
            if not isinstance(piece, Path):
                yield piece
                continue
            with piece.open("rb") as file:
                yield from iter(lambda: file.read(1 << 20), b"")


def to_json(value: object) -> bytes:
    return json.dumps(value, ensure_ascii=False, allow_nan=False, default=_plain).encode()


def json_body(value: object) -> Body:
    return Body("application/json", [to_json(value)])


def document_body(document: Document) -> Body:
    """JSON is valid YAML, so a dict needs no YAML library."""
    if isinstance(document, Mapping):
        return Body("application/yaml", [to_json(dict(document))])
    if isinstance(document, str) and ("\n" in document or ": " in document):
        return Body("application/yaml", [document.encode()])
    return Body("application/yaml", [Path(document).read_bytes()])


def multipart(fields: Mapping[str, object], files: Mapping[str, bytes | Path]) -> Body:
    """Returns a form with fields, as JSON unless they are bytes, followed by files."""
    boundary = uuid.uuid4().hex
    pieces: list[bytes | Path] = []

    def add(disposition: str, content: bytes | Path) -> None:
        head = f"--{boundary}\r\nContent-Disposition: form-data; {disposition}\r\n\r\n"
        pieces.extend([head.encode(), content, b"\r\n"])

    for name, value in fields.items():
        add(f'name="{name}"', value if isinstance(value, bytes) else to_json(value))
    for name, content in files.items():
        safe_name = "".join(c if c.isprintable() and c not in '"\\' else "_" for c in name)
        add(f'name="file"; filename="{safe_name}"', content)

    return Body(f"multipart/form-data; boundary={boundary}", [*pieces, f"--{boundary}--\r\n".encode()])


def given(**keys: object) -> dict[str, Any]:
    """Returns the keys that are not None."""
    return {name: value for name, value in keys.items() if value is not None}


def listed(value: str | Sequence[Any] | None) -> list[Any] | None:
    if value is None:
        return None
    return [value] if isinstance(value, str) else list(value)


def plain_time(value: Any) -> str | float | None:
    """Returns a date or a duration as a table's column is read: ISO 8601 to the microsecond, or seconds."""
    if pd.isna(value):
        return None
    if isinstance(value, np.timedelta64 | datetime.timedelta):
        return float(pd.Timedelta(value) / pd.Timedelta(seconds=1))

    time = pd.Timestamp(value)
    time = time if time.tz is None else time.tz_convert(None)
    return str(time.to_pydatetime(warn=False)).removesuffix(" 00:00:00")


def _plain(value: Any) -> object:
    if isinstance(value, np.ndarray) and value.dtype.kind in "Mm":
        return list(value) if value.ndim else value[()]
    if isinstance(value, np.datetime64 | np.timedelta64):
        # tolist() would return a bare count of nanoseconds.
        return plain_time(value)
    if isinstance(value, pd.Period):
        return str(value)
    if hasattr(value, "isoformat"):
        return value.isoformat()
    if isinstance(value, np.generic) or hasattr(value, "tolist"):
        return value.tolist()
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    if isinstance(value, Mapping):
        return dict(value)
    raise InvalidInputError(f"Expected text, a number, a boolean, a list or a dict, got {type(value).__name__}.")
