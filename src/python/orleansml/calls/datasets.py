import os
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Literal

import pandas as pd

from .. import _frames, _image_files, _lakes, _references
from .._bodies import given, json_body, listed, multipart
from .._transport import Json, api, new_id
from .._warnings import warn, warn_of_effects
from ..dataset import Dataset
from ..errors import DataWarning, InvalidInputError
from ..privacy_budget import PrivacyBudget
from ..sources import Source, SyncResult, source_json
from .tasks import TaskCalls

Table = pd.DataFrame | str | os.PathLike[str]
Folder = str | os.PathLike[str]
ColumnKind = Literal["number", "integer", "boolean", "date", "text", "image"]
PersonalDataAction = Literal["drop", "pseudonymize", "redact", "keep"]


class DatasetCalls(TaskCalls):
    def import_dataset(
        self,
        name: str,
        data: Table | Source,
        *,
        time: str | None = None,
        group: str | None = None,
        key: str | None = None,
        stratify: str | None = None,
        split_by: str | None = None,
        validation: float | None = None,
        test: float | None = None,
        seed: int | None = None,
        kinds: Mapping[str, ColumnKind] | None = None,
        personal_data: Literal["drop", "pseudonymize", "keep"] | None = None,
        personal_columns: Mapping[str, PersonalDataAction] | None = None,
        images: Folder | None = None,
        skip_bad_images: bool = False,
        unpivot: str | Sequence[str] | None = None,
        encoding: str | None = None,
        last_year: int | None = None,
    ) -> Dataset:
        """Stores a DataFrame, or a CSV, Excel, JSON or Parquet file, as the dataset's next version.

        The fractions `validation` and `test` (0.1 each) are held out: the latest rows if `time` names a column,
        whole groups if `group` does, otherwise rows chosen by a hash. Alternatively, `split_by` names a column that
        holds each row's split. With a `key` column, a row keeps its split when its other values change.
        `kinds` overrides the kinds of columns.

        A text file is UTF-8, unless its byte order mark or `encoding`, such as `windows-1252`, says otherwise.
        The dataset remembers the encoding for the files of later appends and syncs that are not UTF-8.
        `last_year` is the latest year that a two-digit year in the file can mean.

        `unpivot` lists columns that hold one series each. The columns `series` and `value` replace them.

        A folder can hold a Delta Lake table, or table files in Hive-style partitions.

        `data` can also be a folder or ZIP file of images, with one subfolder per class. A table's column of kind
        `image` holds paths, relative to the table's file, or to the folder or ZIP file `images`. `skip_bad_images`
        turns the error about unreadable or missing images into a warning.

        With a `SqlQuery` or an `S3Prefix`, the cluster reads the data directly from a database or bucket.

        Columns that look like personal data cause a `DataWarning`, unless `personal_data` says what to do with them.
        `personal_columns` sets the action of single columns. The dataset applies the same actions to later imports.
        """
        splits = given(
            time=time, group=group, key=key, stratifyBy=stratify, validation=validation, test=test, seed=seed
        )
        if split_by is not None:
            splits |= {"kind": "given", "column": split_by}
        options = given(
            splits=splits or None,
            columnKinds=kinds,
            table=given(unpivot=listed(unpivot), encoding=encoding, lastYear=last_year) or None,
            personalData=personal_data,
            personalColumns=personal_columns,
            skipBadImages=skip_bad_images or None,
        )
        return self._upload(name, data, images, options, kinds or {})

    def append_dataset(
        self,
        name: str,
        data: Table | Source,
        *,
        images: Folder | None = None,
        kinds: Mapping[str, ColumnKind] | None = None,
        skip_bad_images: bool = False,
        encoding: str | None = None,
        last_year: int | None = None,
    ) -> Dataset:
        """Creates the dataset's next version from its rows and these, which must have the same columns.

        `kinds` confirms that a file's values such as `007` or `10%` are plain numbers.
        """
        stored = {column["name"]: column["kind"] for column in self.get_dataset(name).raw["schema"]}
        options = given(
            append=True,
            columnKinds=kinds,
            table=given(encoding=encoding, lastYear=last_year) or None,
            skipBadImages=skip_bad_images or None,
        )
        return self._upload(name, data, images, options, stored)

    def sync_dataset(
        self,
        name: str,
        source: Source | None = None,
        *,
        full: bool = False,
        time: str | None = None,
        group: str | None = None,
        kinds: Mapping[str, ColumnKind] | None = None,
        personal_data: Literal["drop", "pseudonymize", "keep"] | None = None,
        personal_columns: Mapping[str, PersonalDataAction] | None = None,
        skip_bad_images: bool = False,
        encoding: str | None = None,
    ) -> SyncResult:
        """Appends the rows that a source has gained. The dataset remembers the source and options of its last sync.

        A sync of a bucket also removes the rows that its objects or its Delta Lake table no longer have.

        `full` reads everything and replaces the rows, which is required to change the source. The other options are
        those of `import_dataset`. Rows that changed or arrived too late cause a `DataWarning`.
        """
        if not isinstance(source, Source | None):
            raise InvalidInputError(f"Expected a SqlQuery or an S3Prefix, got {type(source).__name__}.")

        options = given(
            commandId=new_id(),
            splits=given(time=time, group=group) or None,
            columnKinds=kinds,
            table=given(encoding=encoding) or None,
            personalData=personal_data,
            personalColumns=personal_columns,
            skipBadImages=skip_bad_images or None,
        )
        request = given(source=source and source_json(source), options=options, full=full)
        response = self._transport.send("POST", api("datasets", name, "sync"), json_body(request))

        result = SyncResult(Dataset(self._transport, response["manifest"]), response["newRows"], response["notes"])
        _warn_of(result.dataset, result.notes)
        return result

    def list_connections(self) -> pd.DataFrame:
        """Returns a row per database or bucket that your projects may use."""
        rows = [
            (found["name"], found["type"], found["allowWrites"], found["description"])
            for found in self._transport.get(api("connections"))
        ]
        return pd.DataFrame(rows, columns=["name", "type", "allow_writes", "description"]).set_index("name")

    def check_connection(self, name: str) -> None:
        """Raises a `ConflictError` unless a silo can connect and authenticate."""
        self._transport.send("POST", api("connections", name, "test"))

    def get_dataset(self, dataset: str) -> Dataset:
        """Returns `name@version`, or the newest version of `name`."""
        return Dataset(self._transport, _references.find_dataset(self._transport, dataset))

    def export_dataset(self, dataset: str, split: str | None = None) -> pd.DataFrame:
        """Downloads a dataset version, or its train, validation or test split."""
        return self.get_dataset(dataset).to_pandas(split)

    def list_datasets(self) -> pd.DataFrame:
        """Returns a row per dataset, newest first."""
        rows = [
            (found["name"], found["latestVersion"], found["rows"], found["columns"], pd.Timestamp(found["updatedAt"]))
            for found in self._transport.pages(api("datasets"))
        ]
        return pd.DataFrame(rows, columns=["name", "version", "rows", "columns", "updated"]).set_index("name")

    def set_dataset_privacy(
        self,
        name: str,
        epsilon: float,
        delta: float | None = None,
        *,
        rows: int | None = None,
        columns: Mapping[str, Mapping[str, object]] | None = None,
    ) -> PrivacyBudget:
        """Makes a dataset private, or replaces its budget and declarations. The dataset need not exist yet.

        Nobody can then read its rows or statistics, and runs on it must set `privacy`. Together they may spend
        `epsilon` and `delta` (0.0001). `columns` declares public ranges and values, such as
        `{"age": {"min": 18, "max": 90}, "plan": {"values": ["basic", "plus"]}}`, and `rows` the approximate number
        of training rows.
        """
        policy = given(epsilon=epsilon, delta=delta, rows=rows, columns=columns)
        return PrivacyBudget(name, self._transport.send("PUT", api("datasets", name, "privacy"), json_body(policy)))

    def get_dataset_privacy(self, name: str) -> PrivacyBudget:
        """Returns a dataset's privacy budget and the runs that have spent it."""
        return PrivacyBudget(name, self._transport.get(api("datasets", name, "privacy")))

    def lift_dataset_privacy(self, name: str) -> PrivacyBudget:
        """Makes the rows of a private dataset readable again. Its ledger is kept."""
        return PrivacyBudget(name, self._transport.send("DELETE", api("datasets", name, "privacy")))

    def _upload(
        self, name: str, data: Table | Source, images: Folder | None, options: Json, kinds: Mapping[str, str]
    ) -> Dataset:
        options = options | {"commandId": new_id()}
        if isinstance(data, Source):
            if images is not None:
                raise InvalidInputError("`images` does not apply to data that is read through a connection.")
            body = json_body({"source": source_json(data), "options": options})
            manifest = self._transport.send("POST", api("datasets", name, "import-source"), body)
        else:
            with tempfile.TemporaryDirectory(prefix="oml-upload-") as temporary:
                body = multipart({"options": options}, _prepare_files(data, images, kinds, options, Path(temporary)))
                manifest = self._transport.send("POST", api("datasets", name, "import"), body)

        dataset = Dataset(self._transport, manifest)
        _warn_of(dataset, dataset.notes)
        return dataset


def _warn_of(dataset: Dataset, notes: list[str]) -> None:
    warn_of_effects(dataset.raw)
    for note in notes:
        if note.startswith("blocked: "):
            warn(f"{dataset.id} is {note}", DataWarning)
        elif note.startswith("warning: "):
            warn(note.removeprefix("warning: "), DataWarning)


def _prepare_files(
    data: Table, images: Folder | None, kinds: Mapping[str, str], options: Json, temporary: Path
) -> dict[str, bytes | Path]:
    time = options.get("splits", {}).get("time")
    encoding = options.get("table", {}).get("encoding")
    files: dict[str, bytes | Path] = {}
    columns = [name for name, kind in kinds.items() if kind in {"image", "imageFile"}]

    def add(path: Path) -> None:
        _lakes.require_outside_tables(path)
        archive = temporary / f"{len(files)}.zip"
        content = _image_files.pack(_image_files.list_folder(path), archive) if path.is_dir() else path
        files[_lakes.name_with_partitions(path)] = content

    table: pd.DataFrame | Path
    if isinstance(data, pd.DataFrame):
        paths = {name: data[name].map(_path_as_text) for name in columns if name in data}
        table = data.assign(**paths) if paths else data
        files["DataFrame.parquet"] = _frames.to_dataset(table, kinds, time)
    elif isinstance(data, str | os.PathLike):
        table = Path(data)
        add(table)
    else:
        raise InvalidInputError(f"Expected a pandas DataFrame or a file's path, got {type(data).__name__}.")

    if images is not None:
        add(Path(images))
    elif columns and (referenced := _image_files.list_referenced(table, columns, encoding)):
        files["referenced images"] = _image_files.pack(referenced, temporary / "referenced.zip")
    return files


def _path_as_text(cell: object) -> object:
    return os.fspath(cell) if isinstance(cell, os.PathLike) else cell


def dataset_id(dataset: Dataset | str) -> str:
    if isinstance(dataset, Dataset):
        return dataset.id
    if not isinstance(dataset, str):
        raise InvalidInputError(
            f"Expected a dataset or its name, got {type(dataset).__name__}. Store a DataFrame with import_dataset."
        )
    return dataset
