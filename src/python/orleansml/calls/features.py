from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

import pandas as pd

from .. import _frames, _instances, _references
from .._bodies import Document, document_body, given, json_body, listed
from .._transport import api
from .._warnings import warn
from ..dataset import Dataset
from ..errors import DataWarning, InvalidInputError
from ..feature_view import FeatureView
from ..task import Task
from .datasets import DatasetCalls, dataset_id

_ROWS_PER_READ = 2_000
_DTYPES = {"number": "float64", "integer": "Int64", "boolean": "boolean", "date": "datetime64[us]"}


class FeatureCalls(DatasetCalls):
    def save_feature_view(self, name: str, definition: Document, *, progress: bool | None = None) -> FeatureView:
        """Creates or updates a feature view, and waits until it is served.

        `definition` has the keys of a view's YAML file: a dict, YAML text or the path of a file.
        """
        self._transport.send("PUT", api("features", name), document_body(definition))
        Task(self._transport, self._submit("features", {"views": [name]})).wait(progress=progress)

        view = self.get_feature_view(name)
        for note in (view.raw.get("published") or {}).get("notes", []):
            warn(note["text"], DataWarning)
        return view

    def get_feature_view(self, view: str) -> FeatureView:
        name, version = _references.split(view)
        return FeatureView(self._transport.get(api("features", name), version=version))

    def training_set(
        self,
        name: str,
        rows: pd.DataFrame | Dataset | str,
        features: str | Sequence[str | Mapping[str, Any]],
        *,
        time: str | None = None,
        progress: bool | None = None,
    ) -> Dataset:
        """Joins feature views to rows point-in-time, and stores the result as the dataset `name`.

        Each row gets the values that were available at its timestamp in the column `time`.
        A DataFrame is first imported as the dataset `NAME-data`, split by `time`.
        """
        if isinstance(rows, pd.DataFrame):
            rows = self.import_dataset(f"{name}-data", rows, time=time)

        document = given(dataset=dataset_id(rows), time=time, features=listed(features), output=name)
        result = Task(self._transport, self._submit("training-set", document)).wait(progress=progress).result

        dataset = self.get_dataset(result["dataset"])
        dataset.notes.extend(result["notes"])
        return dataset

    def read_features(self, view: str, keys: pd.DataFrame, *, at: datetime | str | None = None) -> pd.DataFrame:
        """Returns the values that the view serves for each row's keys, with the index of `keys`.

        `at` reads the values as of an earlier time. A time without a zone is UTC.
        """
        definition = self.get_feature_view(view)
        columns = _frames.columns_of(keys)
        if absent := [key for key in definition.keys if key not in columns]:
            raise InvalidInputError(f"The view {view!r} needs the key column(s) {absent}, got {list(columns)}.")

        rows = _instances.of({key: columns[key].to_numpy(object) for key in definition.keys})
        request = given(features=[view], at=None if at is None else pd.to_datetime(at, utc=True))
        values = []
        for start in range(0, len(rows), _ROWS_PER_READ):
            body = json_body(request | {"rows": rows[start : start + _ROWS_PER_READ]})
            values += self._transport.send("POST", api("features", "read"), body)["rows"]

        kinds = {feature["name"]: feature["kind"] for feature in definition.raw["features"]}
        frame = pd.DataFrame(values, index=keys.index, columns=list(kinds), dtype=object)
        return frame.astype({name: _DTYPES.get(kind, "object") for name, kind in kinds.items()})
