import os
from collections.abc import Mapping
from pathlib import Path
from typing import Literal

import pandas as pd

from .. import _frames, _references
from .._bodies import given, json_body, multipart
from .._transport import Json, api, new_id
from .._warnings import warn
from ..dataset import Dataset
from ..errors import DataWarning, InvalidInputError
from ..privacy_budget import PrivacyBudget
from .tasks import TaskCalls

Table = pd.DataFrame | str | os.PathLike[str]
ColumnKind = Literal["number", "integer", "boolean", "date", "text"]
PersonalDataAction = Literal["drop", "pseudonymize", "redact", "keep"]


class DatasetCalls(TaskCalls):
    def import_dataset(
        self,
        name: str,
        data: Table,
        *,
        time: str | None = None,
        group: str | None = None,
        stratify: str | None = None,
        split_by: str | None = None,
        validation: float | None = None,
        test: float | None = None,
        seed: int | None = None,
        kinds: Mapping[str, ColumnKind] | None = None,
        personal_data: Literal["drop", "pseudonymize", "keep"] | None = None,
        personal_columns: Mapping[str, PersonalDataAction] | None = None,
    ) -> Dataset:
        """Stores a DataFrame, or a CSV, Excel, JSON or Parquet file, as the dataset's next version.

        The fractions `validation` and `test` (0.1 each) are held out: the latest rows if `time` names a column,
        whole groups if `group` does, otherwise rows chosen by a hash. Alternatively, `split_by` names a column that
        holds each row's split. `kinds` overrides the kinds of columns.

        Columns that look like personal data cause a `DataWarning`, unless `personal_data` says what to do with them.
        `personal_columns` sets the action of single columns. The dataset applies the same actions to later imports.
        """
        splits = given(time=time, group=group, stratifyBy=stratify, validation=validation, test=test, seed=seed)
        if split_by is not None:
            splits |= {"kind": "given", "column": split_by}
        options = given(
            splits=splits or None, columnKinds=kinds, personalData=personal_data, personalColumns=personal_columns
        )
        return self._upload(name, data, options, kinds or {})

    def append_dataset(self, name: str, data: Table) -> Dataset:
        """Creates the dataset's next version from its rows and these, which must have the same columns."""
        kinds = {column["name"]: column["kind"] for column in self.get_dataset(name).raw["schema"]}
        return self._upload(name, data, {"append": True}, kinds)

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

    def _upload(self, name: str, data: Table, options: Json, kinds: Mapping[str, str]) -> Dataset:
        files: dict[str, bytes | Path]
        if isinstance(data, pd.DataFrame):
            files = {"DataFrame.parquet": _frames.to_dataset(data, kinds)}
        elif isinstance(data, str | os.PathLike):
            files = {Path(data).name: Path(data)}
        else:
            raise InvalidInputError(f"Expected a pandas DataFrame or a file's path, got {type(data).__name__}.")

        body = multipart({"options": options | {"commandId": new_id()}}, files)
        dataset = Dataset(self._transport, self._transport.send("POST", api("datasets", name, "import"), body))

        for note in dataset.notes:
            if note.startswith("blocked: "):
                warn(f"{dataset.id} is {note}", DataWarning)
            elif note.startswith("warning: "):
                warn(note.removeprefix("warning: "), DataWarning)
        return dataset


def dataset_id(dataset: Dataset | str) -> str:
    if isinstance(dataset, Dataset):
        return dataset.id
    if not isinstance(dataset, str):
        raise InvalidInputError(
            f"Expected a dataset or its name, got {type(dataset).__name__}. Store a DataFrame with import_dataset."
        )
    return dataset
