"""The device's folder. An entry is either complete or absent, even after a crash."""

import json
import os
import shutil
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..errors import ConflictError


@dataclass(frozen=True)
class Store:
    folder: Path

    def child(self, name: str) -> "Store":
        return Store(self.folder / name)

    def has(self, name: str) -> bool:
        return (self.folder / name).exists()

    def read(self, name: str) -> bytes:
        return (self.folder / name).read_bytes()

    def read_json(self, name: str) -> Any:
        return json.loads(self.read(name)) if self.has(name) else None

    def write(self, name: str, content: bytes) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        temporary = self.folder / f"{name}.tmp"
        with open(temporary, "wb", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
            file.write(content)
            file.flush()
            os.fsync(file.fileno())
        temporary.replace(self.folder / name)

    def write_json(self, name: str, value: object) -> None:
        self.write(name, json.dumps(value).encode())

    def remove(self, name: str) -> None:
        (self.folder / name).unlink(missing_ok=True)

    def clear(self) -> None:
        """Removes all entries in one step."""
        removed = self.folder.with_suffix(".removed")
        shutil.rmtree(removed, ignore_errors=True)
        if self.folder.exists():
            shutil.rmtree(self.folder.rename(removed))

    @contextmanager
    def locked(self) -> Iterator[None]:
        """Two users of a folder could mask two updates with the same secrets. SQLite's lock works on every system."""
        self.folder.mkdir(parents=True, exist_ok=True)
        with closing(sqlite3.connect(self.folder / "lock", timeout=0)) as lock:
            try:
                lock.execute("BEGIN EXCLUSIVE")
            except sqlite3.OperationalError as error:
                raise ConflictError(
                    f"{self.folder} cannot be locked ({error}). Give each running device a folder of its own."
                ) from error
            yield
