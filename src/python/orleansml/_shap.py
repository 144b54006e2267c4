"""SHAP values against a background of the caller's choice."""

import re
from collections.abc import Mapping
from typing import Any

import numpy as np
import pandas as pd

from . import _frames, _instances
from ._bodies import json_body
from ._predictions import Rows
from ._transport import Json, Transport, api
from .errors import InvalidInputError

_ROWS_PER_REQUEST = 500


def shap_values(transport: Transport, version: Json, rows: Rows, background: Rows, options: Json) -> pd.DataFrame:
    name, _, number = version["id"].rpartition("@")
    inputs = version["signature"]["inputs"]
    instances, reference = _instances_of(rows, inputs), _instances_of(background, inputs)
    if not instances:
        raise InvalidInputError("rows: expected at least one row, got none.")

    explained: list[Json] = []
    for start in range(0, len(instances), _ROWS_PER_REQUEST):
        chunk = instances[start : start + _ROWS_PER_REQUEST]
        body = json_body({"instances": chunk, "background": reference, "options": options})
        response = transport.send("POST", api("models", name, "versions", number, "shap"), body)
        explained += response["rows"]

    index = rows.index if isinstance(rows, pd.DataFrame | pd.Series) else None
    frame = pd.DataFrame([row["values"] for row in explained], index, response["features"], float)
    frame.attrs.update({key: response[key] for key in ("model", "output", "method", "scale")})
    frame.attrs["base_values"] = [row["base"] for row in explained]
    frame.attrs["classes"] = [row.get("class") for row in explained]
    return frame


def _instances_of(rows: Rows, inputs: list[Json]) -> list[Any]:
    if isinstance(rows, list) and rows and isinstance(rows[0], Mapping):
        rows = pd.DataFrame(rows)
    if not isinstance(rows, pd.DataFrame):
        return _instances.of(_instances.arrays_of(rows))

    given = _frames.columns_of(rows)
    # Converters replace the characters of a column's name that ONNX does not allow.
    available = {re.sub(r"\W", "_", name): values for name, values in given.items()} | dict(given)
    wanted = {
        key: column
        for tensor in inputs
        for key, column in (
            [(column, column) for column in tensor.get("columns") or []]
            or [(tensor["name"], tensor.get("column") or tensor["name"])]
        )
    }
    if missing := [column for column in wanted.values() if column not in available]:
        raise InvalidInputError(
            f"The DataFrame lacks the model's input(s) {missing}. "
            "If the model was imported without column names, pass an array."
        )
    return _instances.of({key: _array_of(available[column]) for key, column in wanted.items()})


def _array_of(values: "pd.Series[Any]") -> Any:
    cells = values.to_numpy(object)
    if len(cells) and np.ndim(cells[0]) > 0:
        return np.stack(list(cells))
    return np.array(
        [cell.isoformat() if hasattr(cell, "isoformat") and pd.notna(cell) else cell for cell in cells], object
    )
