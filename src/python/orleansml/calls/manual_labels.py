import base64
import io
import os
import uuid
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from .. import _frames
from .._bodies import Body, json_body
from .._transport import TRANSFER_TIMEOUT, api
from .._warnings import warn
from ..errors import DataWarning
from .datasets import DatasetCalls

_OWN_COLUMNS = ("row_id", "label", "annotator", "label_action")


class ManualLabelCalls(DatasetCalls):
    def next_rows(self, labeling: str, count: int = 10, *, order: str = "active") -> pd.DataFrame:
        """Returns up to 200 rows whose labels would help most, indexed by row ID.

        Values are strings, and images are arrays. `order` is "active", "uncertainty", "disagreement", "diversity",
        "random", "test" (random test rows) or "overlap" (rows that others labeled).
        """
        return _rows_of(self._read_labels(labeling, "next", count=count, order=order))

    def set_labels(self, labeling: str, labels: "Mapping[Any, Any] | pd.Series[Any]", *, decide: bool = False) -> int:
        """Stores up to 10,000 labels under the API key's name, all or none, and returns their number.

        `labels` maps row IDs, or values of the labeling's only key column, to classes. None removes a label.
        With `decide`, the labels are review decisions, which override everyone's labels.
        """
        changes = [_change(row, label, decide) for row, label in labels.items()]
        return self._change_labels(labeling, changes)

    def skip_rows(self, labeling: str, rows: "list[Any] | pd.Index[Any]") -> int:
        """Records that the caller cannot label these rows, so that `next_rows` does not return them again."""
        return self._change_labels(labeling, [{"row": str(row), "action": "skip"} for row in rows])

    def review_labels(self, labeling: str, count: int = 10, *, part: int = 1) -> pd.DataFrame:
        """Returns rows whose labels are tied, disputed or probably wrong, most doubtful first."""
        queue = self._read_labels(labeling, "review", count=count, part=part)
        return _rows_of(queue).assign(
            current_label=[row.get("label") for row in queue["rows"]],
            suggested_label=[row.get("suggested") for row in queue["rows"]],
            review_reason=[row["reason"] for row in queue["rows"]],
        )

    def label_progress(self, labeling: str) -> dict[str, Any]:
        """Counts the labels by class and by person."""
        return self._read_labels(labeling, "progress")

    def label_agreement(self, labeling: str) -> dict[str, Any]:
        """Returns Krippendorff's `alpha`, and Cohen's kappa for the `pairs` of people with rows in common."""
        return self._read_labels(labeling, "agreement")

    def import_labels(
        self,
        labeling: str,
        labels: pd.DataFrame | str | os.PathLike[str],
        *,
        column: str | None = None,
        skip_unknown_rows: bool = False,
        encoding: str | None = None,
    ) -> int:
        """Imports a DataFrame or file of labels, all or none, and returns the number that changed.

        Rows are identified by `row_id`, as a column or the index, or by the labeling's key columns.
        `encoding` names that of a text file that is not UTF-8.
        """
        content: bytes | Path
        if isinstance(labels, pd.DataFrame):
            frame = labels.reset_index() if labels.index.name == "row_id" else labels
            name, content = "the DataFrame", _frames.to_parquet(_frames.to_scoring_table(frame)[0])
        else:
            content = Path(labels)
            name = content.name

        query = {
            "name": name,
            "column": column,
            "skip-unknown-rows": skip_unknown_rows,
            "encoding": encoding,
            "commandId": uuid.uuid4().hex,
        }
        body = Body("application/octet-stream", [content])
        receipt = self._transport.send("POST", api("labelings", labeling, "labels", "import"), body, **query)
        _warn(receipt)
        return int(receipt["stored"])

    def export_labels(self, labeling: str, *, resolved: bool = False) -> pd.DataFrame:
        """Returns the manual labels as strings: each person's, or with `resolved` each row's final one.

        As in the CSV file, text that a spreadsheet would run as a formula starts with an apostrophe.
        """
        content = self._transport.call(
            "GET",
            api("labelings", labeling, "labels", "export"),
            lambda response: response.read(),
            query={"resolved": resolved},
            timeout=TRANSFER_TIMEOUT,
        )
        return pd.read_csv(io.BytesIO(content), dtype=str, keep_default_na=False, na_values=[""])

    def _read_labels(self, labeling: str, resource: str, **query: object) -> dict[str, Any]:
        # A silo's first request indexes the dataset, so it gets the timeout of transfers.
        result: dict[str, Any] = self._transport.send("GET", api("labelings", labeling, resource), **query)
        return result

    def _change_labels(self, labeling: str, changes: list[dict[str, str]]) -> int:
        body = json_body({"changes": changes, "commandId": uuid.uuid4().hex})
        return int(self._transport.send("POST", api("labelings", labeling, "labels"), body)["stored"])


def _change(row: object, label: Any, decide: bool) -> dict[str, str]:
    if pd.isna(label):
        return {"row": str(row), "action": "reopen" if decide else "remove"}
    return {"row": str(row), "label": str(label), "action": "decide" if decide else "label"}


def _rows_of(queue: dict[str, Any]) -> pd.DataFrame:
    _warn(queue)
    records = [row["values"] | {image["column"]: _pixels(image) for image in row["images"]} for row in queue["rows"]]
    index = pd.Index([row["id"] for row in queue["rows"]], name="row_id")
    frame = pd.DataFrame(records, index=index, columns=None if records else queue["columns"])
    return frame.rename(columns={name: f"data.{name}" for name in _OWN_COLUMNS})


def _pixels(image: dict[str, Any]) -> Any:
    return np.frombuffer(base64.b64decode(image["pixels"]), dtype=np.uint8).reshape(image["shape"])


def _warn(result: dict[str, Any]) -> None:
    for note in result["notes"]:
        warn(note, DataWarning)
