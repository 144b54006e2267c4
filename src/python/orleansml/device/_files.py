"""The cache of a device's graphs and weights. Each file is named by its SHA-256."""

import hashlib
import os
import re
from collections.abc import Collection
from http import HTTPStatus
from pathlib import Path

from .._transport import Json
from ..errors import InvalidInputError, OrleansMlError, UnavailableError
from ._connection import PART_BYTES, Connection
from ._store import Store

_HASH = re.compile("[0-9a-f]{64}")


class FileCache:
    def __init__(self, folder: Path, connection: Connection) -> None:
        self._folder = folder
        self._connection = connection
        self._verified: set[Path] = set()

    def path(self, file: Json) -> Path:
        if not _HASH.fullmatch(file["sha256"]):
            raise OrleansMlError(f"Expected a SHA-256 from the gateway, got {file['sha256']!r}.")
        return self._folder / str(file["sha256"])

    def has(self, file: Json) -> bool:
        path = self.path(file)
        if not path.exists() or (path not in self._verified and _hash_of(path) != path.name):
            return False
        self._verified.add(path)
        return True

    def fetch(self, file: Json, route: str) -> Path:
        """Downloads a missing or damaged file, from where the last attempt ended."""
        path = self.path(file)
        if self.has(file):
            return path

        self._folder.mkdir(parents=True, exist_ok=True)
        partial = path.with_suffix(".part")
        with partial.open("ab") as output:
            while (start := output.tell()) < file["bytes"]:
                span = f"bytes={start}-{min(start + PART_BYTES, file['bytes']) - 1}"
                response = self._connection.call("GET", route, headers={"Range": span})
                if response.status != HTTPStatus.PARTIAL_CONTENT:
                    if len(response.content) != file["bytes"]:
                        raise UnavailableError(f"Expected {span} of {path.name}, but received something else.")
                    output.truncate(output.seek(0))
                output.write(response.content)
                output.flush()
            os.fsync(output.fileno())

        if (received := _hash_of(partial)) != path.name:
            partial.unlink()
            raise UnavailableError(f"A download was damaged: expected the SHA-256 {path.name}, got {received}.")
        self._verified.add(partial.replace(path))
        return path

    def add(self, file: Json, content: bytes) -> None:
        if (received := hashlib.sha256(content).hexdigest()) != file["sha256"]:
            raise InvalidInputError(f"expected a file with the SHA-256 {file['sha256']}, got {received}")
        Store(self._folder).write(received, content)
        self._verified.add(self.path(file))

    def keep_only(self, hashes: Collection[str]) -> None:
        for path in self._folder.glob("*"):
            if _HASH.fullmatch(path.stem) and path.stem not in hashes:
                path.unlink()
                self._verified.discard(path)


def _hash_of(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()
