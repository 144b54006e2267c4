"""Looks at the folders around an uploaded path, which the cluster cannot see."""

import os
from itertools import takewhile
from pathlib import Path

from .errors import InvalidInputError

_DELTA = "Delta Lake"
_MARKERS = [
    (_DELTA, "_delta_log/*"),
    ("Hudi", ".hoodie/*"),
    ("Iceberg", "metadata/*.metadata.json*"),
    ("Iceberg", "metadata/*-m0.avro"),
]


def require_outside_tables(path: Path) -> None:
    """Rejects a path inside a table, and a table that cannot be imported."""
    for full in dict.fromkeys([Path(os.path.abspath(path)), path.resolve()]):
        for folder in [full, *full.parents]:
            kind = next((name for name, pattern in _MARKERS if any(folder.glob(pattern))), None)
            if kind is None or (kind, folder) == (_DELTA, full):
                continue
            advice = (
                f"Import the table's own folder, '{folder}'."
                if kind == _DELTA
                else f"{kind} tables are not supported. Export the table as plain Parquet, and import that."
            )
            raise InvalidInputError(
                f"'{path}' has files of the {kind} table '{folder}', which include deleted and outdated rows. {advice}"
            )


def name_with_partitions(path: Path) -> str:
    """Returns a path's last segment with the `name=value` folders directly above it."""
    full = Path(os.path.abspath(path))
    folders = takewhile(lambda name: name.find("=") > 0, (parent.name for parent in full.parents))
    return "/".join([*reversed(list(folders)), full.name])
