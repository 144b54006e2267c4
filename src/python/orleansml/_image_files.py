"""Packs a folder of images, or the images that a table refers to, into the ZIP file that an import uploads."""

import csv
import shutil
import zipfile
from collections.abc import Iterable, Iterator
from pathlib import Path

import pandas as pd

from .errors import InvalidInputError

_MAX_DEPTH = 32

Entry = tuple[str, Path | None]


def list_folder(folder: Path, prefix: str = "") -> Iterator[Entry]:
    """Hidden files and folders are listed without their content, so that the import can report them."""
    if prefix.count("/") > _MAX_DEPTH:
        raise InvalidInputError(
            f"'{folder}' is more than {_MAX_DEPTH} folders deep. Check for a symbolic link to a parent folder."
        )
    for path in sorted(folder.iterdir()):
        if path.name.startswith("."):
            yield prefix + path.name, None
        elif path.is_dir():
            yield from list_folder(path, f"{prefix}{path.name}/")
        else:
            yield prefix + path.name, path if path.is_file() else None


def list_referenced(table: pd.DataFrame | Path, columns: list[str], encoding: str | None) -> list[Entry]:
    """Returns the existing files that some columns name. The import reports the missing ones with their rows."""
    folder, frame = (table.parent, _read(table, encoding)) if isinstance(table, Path) else (Path(), table)
    cells = (cell for column in columns if column in frame for cell in frame[column] if isinstance(cell, str))
    paths = {Path(cell.strip().replace("\\", "/")) for cell in cells}
    return [(path.as_posix(), folder / path) for path in sorted(paths) if (folder / path).is_file()]


def pack(entries: Iterable[Entry], target: Path) -> Path:
    """Entries have no timestamps, so the same images give the same archive."""
    files = list(entries)
    with zipfile.ZipFile(target, "w") as archive:
        for name, path in files:
            entry = zipfile.ZipInfo(name)
            entry.file_size = path.stat().st_size if path else 0
            with archive.open(entry, "w") as output:
                if path:
                    with path.open("rb") as file:
                        shutil.copyfileobj(file, output)
    return target


def _read(table: Path, encoding: str | None) -> pd.DataFrame:
    suffix = table.suffix.lower()
    try:
        if suffix in {".json", ".jsonl", ".ndjson"}:
            return pd.read_json(table, lines=suffix != ".json", encoding=encoding)
        if suffix in {".csv", ".tsv", ".txt"}:
            # Only paths are taken from here. The cluster reads the table, and rejects invalid bytes.
            with table.open(encoding=encoding or "utf-8-sig", errors="replace", newline="") as file:
                separator = max(",;\t|", key=file.readline().count)
                file.seek(0)
                return pd.DataFrame(list(csv.DictReader(file, delimiter=separator, skipinitialspace=True)))
    except (ValueError, LookupError, csv.Error) as error:
        raise InvalidInputError(f"Cannot read the image paths in '{table}': {error}. Pass `images`.") from error
    return pd.DataFrame()
