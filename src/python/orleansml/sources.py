"""Data that the cluster reads through a named connection."""

from collections.abc import Sequence
from dataclasses import KW_ONLY, dataclass

from ._bodies import given
from ._transport import Json
from .dataset import Dataset


@dataclass(frozen=True)
class SqlQuery:
    """The rows of a SELECT statement.

    A sync needs a `cursor`: an integer, date or timestamp column that grows as rows are added. `key` names the columns
    that identify a row, so that an update replaces it. The newest `lookback` rows (10,000) are checked for changes.
    """

    connection: str
    query: str
    _: KW_ONLY
    cursor: str | None = None
    key: str | Sequence[str] | None = None
    lookback: int | None = None


@dataclass(frozen=True)
class S3Prefix:
    """The objects whose keys begin with a prefix, in S3 or Azure Blob Storage."""

    connection: str
    prefix: str


@dataclass(frozen=True)
class SyncResult:
    """If `new_rows` is 0, no version was created, and `dataset` is the latest one."""

    dataset: Dataset
    new_rows: int
    notes: list[str]


Source = SqlQuery | S3Prefix


def source_json(source: Source) -> Json:
    fields = given(**vars(source))
    if isinstance(source, SqlQuery) and source.key is not None:
        fields["key"] = [source.key] if isinstance(source.key, str) else list(source.key)
    return fields
