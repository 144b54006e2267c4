"""Packs a folder of code by the same rules as the command line."""

import io
import zipfile
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path

from .errors import InvalidInputError

_ALWAYS_IGNORED = [".*", "__pycache__", "node_modules", "mlruns", "oml-data"]
_MAX_BYTES = 1 << 30
_MAX_DEPTH = 32


def find_entry(path: Path) -> str:
    if not path.is_dir():
        return path.name
    for name in ("main.py", "__main__.py"):
        if (path / name).is_file():
            return name
    raise InvalidInputError(f"The folder {path} has no main.py. Name the file to run with entry=.")


def pack(folder: Path) -> bytes:
    """Returns a ZIP file without hidden files, caches, virtual environments and what `.omlignore` lists."""
    ignore_file = folder / ".omlignore"
    lines = ignore_file.read_text(encoding="utf-8").splitlines() if ignore_file.is_file() else []
    patterns = [line for line in (line.strip().strip("/") for line in lines) if line and not line.startswith("#")]

    files = dict(_list(folder, "", [*patterns, *_ALWAYS_IGNORED]))
    if sum(file.stat().st_size for file in files.values()) > _MAX_BYTES:
        raise InvalidInputError(f"The folder {folder} holds more than 1 GiB. List its data files in .omlignore.")

    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED, compresslevel=1, strict_timestamps=False) as archive:
        for name, file in files.items():
            archive.write(file, name)
    return content.getvalue()


def _list(folder: Path, prefix: str, patterns: list[str]) -> Iterator[tuple[str, Path]]:
    if prefix.count("/") > _MAX_DEPTH:
        raise InvalidInputError(f"{prefix} is more than {_MAX_DEPTH} folders deep. Check for a loop of symbolic links.")

    for entry in folder.iterdir():
        name = prefix + entry.name
        if any(fnmatchcase(name if "/" in pattern else entry.name, pattern) for pattern in patterns):
            continue
        if not entry.is_dir():
            yield name, entry
        elif not ((entry / "pyvenv.cfg").exists() or (entry / "conda-meta").exists()):
            yield from _list(entry, f"{name}/", patterns)
