"""Predictions for DataFrames and arrays."""

import functools
import json
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from http.client import HTTPResponse, IncompleteRead
from itertools import chain, islice
from typing import Any, Literal, TypeAlias, cast
from urllib.parse import quote, unquote

import numpy as np
import numpy.typing as npt
import pandas as pd

from . import _frames, _image_rows, _instances, _kept_columns, _references
from ._bodies import Body, json_body
from ._prediction_frame import PredictionFrame, is_task
from ._transport import TRANSFER_TIMEOUT, Json, Transport, api, new_id, read_json
from ._warnings import warn
from .errors import DataWarning, InvalidInputError, NotFoundError, PermissionDeniedError

Rows: TypeAlias = "pd.DataFrame | pd.Series[Any] | npt.NDArray[Any] | Sequence[Any] | Mapping[str, Any]"
Columns: TypeAlias = "dict[str, pd.Series[Any]]"
OnError = Literal["raise", "coerce"]

CHUNK_ROWS = 50_000
# Up to this many rows, JSON costs less than writing, uploading and opening a Parquet file.
_FEW_ROWS = 200
ID_COLUMNS = ["prediction_id", "prediction_row"]
_MAX_DESCRIPTIONS = 32
_NOTES_SHOWN = 5
_MATCHED_BY_POSITION = "The model has no column names"
_PRINTABLE = "".join(map(chr, range(32, 127)))

# The kinds of values, as pandas names them, that JSON requests and tables read alike.
_NUMBER_KINDS = {"integer", "floating", "mixed-integer-float"}
_PLAIN_KINDS = {"BYTES": {"string"}, "BOOL": {"boolean"}}
_ISO_DATE = re.compile(r"\d{4}-\d\d-\d\d([T ]\d\d:\d\d:\d\d)?")
_KEY = {"datatype": "BYTES", "allowsMissing": True}
_TIME = {"datatype": "INT64", "kind": "date", "allowsMissing": True}


@dataclass
class _Call:
    """The requests of one `predict`. The first uses the caller's reference, and pins the others to its version.

    A request for a version number gets no prediction ID, so a call that wants IDs is never pinned.
    """

    transport: Transport
    name: str
    reference: str | None
    headers: dict[str, str]
    wants_ids: bool
    version: str | None = None
    prediction_id: str | None = None

    @property
    def path(self) -> str:
        reference = self.reference if self.wants_ids else self.version or self.reference
        return api("models", self.name) if reference is None else api("models", self.name, "versions", reference)


def predict(
    transport: Transport,
    name: str,
    reference: str | None,
    rows: Rows,
    errors: OnError,
    request_key: str | None = None,
    ids: bool = False,
) -> pd.DataFrame:
    if errors not in ("raise", "coerce"):
        raise InvalidInputError(f"errors: expected 'raise' or 'coerce', got {errors!r}.")
    if isinstance(rows, list) and rows and isinstance(rows[0], Mapping):
        rows = pd.DataFrame(rows)

    index = rows.index if isinstance(rows, pd.DataFrame | pd.Series) else None
    version = _find_version(transport, name, reference)
    kept: set[str] = set()
    if isinstance(rows, pd.DataFrame) and _may_have_kept_columns(rows, reference, version):
        rows, kept = _kept_columns.prepare(rows, _describe(transport, name, reference))

    # Only predictions with IDs are stored, and an outcome can find any of them by its key.
    needs_ids = ids or bool(kept)
    if needs_ids and request_key is None:
        # The key keeps all requests of this call on one version of a split or canary.
        request_key = new_id()

    call = _Call(transport, name, reference, routing_headers(reference, request_key), needs_ids)

    if images := _image_rows.find(rows, version, columns_read_by(version) | kept if version else None):
        scored = _score_images(call, images)
    elif not isinstance(rows, pd.DataFrame):
        scored = _score_arrays(call, _instances.arrays_of(rows))
    elif version is None:
        scored = _score_frame(call, rows, len(rows))
    else:
        scored = _score_data_frame(call, rows, version, kept)

    # The version that serves the call is known only after the first response.
    scored = chain(list(islice(scored, 1)), scored)
    if version and call.version and version["id"] != f"{name}@{call.version}":
        version = _find_version(transport, name, call.version)

    builder = PredictionFrame(version and version["signature"], _training_data(transport, version))
    frame = _collect(scored, builder, index, errors, ids)
    frame.attrs["model"] = version["id"] if version else "@".join(filter(None, [name, call.version]))
    if call.prediction_id:
        frame.attrs["prediction_id"] = call.prediction_id
    return frame


def routing_headers(reference: str | None, request_key: str | None) -> dict[str, str]:
    # The cluster keeps a version that is called by its number, unless we looked that number up ourselves.
    headers = {} if reference is not None and reference.isdecimal() else {"X-Version-Resolved": "true"}

    # Printable ASCII is sent as it is, so that a key selects the same version as over HTTP.
    return headers if request_key is None else headers | {"X-Request-Key": quote(str(request_key), safe=_PRINTABLE)}


def has_traffic_policy(transport: Transport, name: str, reference: str | None) -> bool:
    if reference is not None and reference.isdecimal():
        return False
    policy = transport.get(api("models", name, "serving"))["policy"]
    traffic = policy.get("traffic") or ({"aliases": []} if (policy.get("watch") or {}).get("quality") else None)
    return traffic is not None and (reference is None or reference in traffic["aliases"])


def _score_data_frame(call: _Call, frame: pd.DataFrame, version: Json, kept: set[str]) -> Iterator[Json]:
    """Sends the first rows as JSON if a table would cost more, or if a traffic policy must count and shadow them."""
    columns = _frames.columns_of(frame)
    if vectors := _arrays_with_vectors(columns, columns_read_by(version) | kept):
        yield from _score_arrays(call, vectors)
        return

    @functools.cache
    def is_traffic() -> bool:
        return not call.wants_ids and has_traffic_policy(call.transport, call.name, call.reference)

    # Only a table is divided into its queries or series.
    is_few = len(frame) <= _FEW_ROWS and not is_task(version["signature"])
    first: list[Json] = []
    uncounted = None
    if len(frame) and (is_few or is_traffic()):
        try:
            arrays = _plain_arrays(columns, version, kept)
            count = _instances.rows_per_request(arrays)
            first = list(_score_arrays(call, {name: values[:count] for name, values in arrays.items()}))
        except InvalidInputError as error:
            # The route for tables converts more values, and can skip rows.
            uncounted = error if is_traffic() else None

    # Every chunk goes to the same version, even if an alias moves meanwhile. A traffic policy still chooses it.
    if uncounted:
        path = _description_path(call.name, call.reference)
        call.version = call.transport.call("GET", path, read_json, headers=call.headers)["versions"][0]
    elif not first and not call.wants_ids:
        call.version = version["id"].rpartition("@")[2]

    yield from first
    if len(first) < len(frame):
        yield from _score_frame(call, frame[len(first) :], len(frame) if call.wants_ids else CHUNK_ROWS)
    if uncounted:
        warn(f"The traffic policy did not count or shadow this call. {uncounted}", DataWarning)


def _plain_arrays(columns: Columns, version: Json, kept: set[str]) -> _instances.Arrays:
    """Returns the first chunk of the columns that the version reads, which must need no conversion."""
    arrays = {}
    for tensor in version["signature"]["inputs"]:
        for name in tensor.get("columns") or [tensor.get("column") or tensor["name"]]:
            if name in columns:
                arrays[name] = _plain_array(name, columns[name], tensor)
            elif not (tensor.get("optional") or tensor.get("feature")):
                raise InvalidInputError(f"The DataFrame has no column {name!r}.")

    # What remains are the keys and the time of feature views, and the kept columns.
    time = (version["lineage"].get("data") or {}).get("time")
    for name in (columns_read_by(version) | kept) & columns.keys() - arrays.keys():
        arrays[name] = _plain_array(name, columns[name], _TIME if name == time and name not in kept else _KEY)
    if not arrays:
        raise InvalidInputError("The DataFrame has none of the model's columns.")
    return arrays


def _plain_array(name: str, column: "pd.Series[Any]", tensor: Json) -> npt.NDArray[Any]:
    column = column if len(column) <= CHUNK_ROWS else column.iloc[:CHUNK_ROWS]
    # Converting cell by cell is what makes JSON slow, so NumPy's own types stay.
    values = column.to_numpy(None if isinstance(column.dtype, np.dtype) and column.dtype.kind in "biufM" else object)
    present = values[~pd.isna(values)]
    kind = pd.api.types.infer_dtype(present)
    if kind == "string" and tensor.get("kind") == "date" and all(map(_ISO_DATE.fullmatch, present)):
        kind = "datetime"
    expected = (
        {"datetime", "datetime64"}
        if tensor.get("kind") == "date"
        else _PLAIN_KINDS.get(tensor["datatype"], _NUMBER_KINDS)
    )
    if kind != "empty" and kind not in expected and not (tensor is _KEY and kind == "integer"):
        raise InvalidInputError(f"Column {name!r} has {kind} values, but its input is {tensor['datatype']}.")
    if len(present) < len(values) and not (tensor.get("allowsMissing") or tensor.get("feature")):
        raise InvalidInputError(f"Column {name!r} has missing values.")
    if kind in _NUMBER_KINDS and np.isinf(present.astype(float)).any():
        raise InvalidInputError(f"Column {name!r} has infinite values.")
    if kind == "string" and not all(value.strip() for value in present):
        raise InvalidInputError(f"Column {name!r} has blank strings.")
    if values.dtype.kind == "M":
        return np.where(np.isnat(values), cast(Any, None), np.datetime_as_string(values, "us"))
    return values


def _find_version(transport: Transport, name: str, reference: str | None) -> Json | None:
    try:
        model = transport.get(api("models", name))
        number = model["aliases"].get(reference or "champion", reference or model["latestVersion"])
        if not str(number).isdecimal():
            return _references.find_version(transport, name, reference)
        return _read_fixed(transport, api("models", name, "versions", number), model["createdAt"])
    except PermissionDeniedError:
        # The role 'predictor' may call a model, but not read its description.
        return None


@functools.lru_cache(maxsize=_MAX_DESCRIPTIONS)
def _read_fixed(transport: Transport, path: str, created_at: str) -> Json:
    """Reads a version, whose columns never change. `created_at` distinguishes it from a deleted one with the same name."""
    found: Json = transport.get(path)
    return found


def _may_have_kept_columns(frame: pd.DataFrame, reference: str | None, version: Json | None) -> bool:
    # A request for a version number is not stored, and only a version that the cluster trained is retrained.
    if len(frame) == 0 or (reference or "").isdecimal():
        return False
    return version is None or bool(version["lineage"].get("run"))


def _description_path(name: str, reference: str | None) -> str:
    segments = [name] if reference is None else [name, "versions", reference]
    return "/v2/models/" + "/".join(quote(segment, safe="") for segment in segments)


def _describe(transport: Transport, name: str, reference: str | None) -> Json:
    """Returns the signature of the served version, which the role 'predictor' may read too."""
    try:
        found = transport.call("GET", _description_path(name, reference), read_json, headers={"Prefer": "signature"})
    except (PermissionDeniedError, NotFoundError):
        # The prediction itself reports these.
        return {}
    return found.get("signature") or {}


def _training_data(transport: Transport, version: Json | None) -> Json | None:
    """The target column's kind is recorded only in the training dataset."""
    if version is None or not version["lineage"].get("run") or not version["lineage"].get("dataset"):
        return None
    try:
        name, number = _references.split(version["lineage"]["dataset"])
        return _read_fixed(transport, api("datasets", name, "versions", number or "latest"), version["createdAt"])
    except (PermissionDeniedError, NotFoundError):
        return None


def columns_read_by(version: Json) -> set[str]:
    inputs = version["signature"]["inputs"]
    wanted = {tensor.get("column") or tensor["name"] for tensor in inputs}
    wanted |= {key for tensor in inputs for key in (tensor.get("feature") or {}).get("keys", [])}
    if any(tensor.get("feature") for tensor in inputs):
        wanted.add((version["lineage"].get("data") or {}).get("time"))
    return wanted


def _arrays_with_vectors(columns: Columns, wanted: set[str]) -> _instances.Arrays | None:
    """Returns the model's columns if one of them holds vectors or tensors, which are sent as JSON."""
    columns = {name: values for name, values in columns.items() if name in wanted}
    vectors = [name for name, values in columns.items() if len(values) and _holds_vectors(values)]
    if not vectors:
        return None

    arrays = {name: values.to_numpy(object) for name, values in columns.items()}
    return arrays | {name: _instances.to_numpy([_to_array(cell) for cell in arrays[name]]) for name in vectors}


def _holds_vectors(values: "pd.Series[Any]") -> bool:
    return values.dtype.kind == "O" and np.ndim(values.array[0]) > 0


def _to_array(cell: Any) -> npt.NDArray[Any]:
    # An exported tensor is an array of arrays.
    is_nested = isinstance(cell, np.ndarray) and cell.dtype == object and cell.ndim == 1
    return _instances.to_numpy([_to_array(part) for part in cell] if is_nested else cell)


def _score_frame(call: _Call, frame: pd.DataFrame, chunk_rows: int) -> Iterator[Json]:
    if len(frame) == 0:
        return
    table, left_out = _frames.to_scoring_table(frame)

    missing_features = 0
    for start in range(0, len(frame), chunk_rows):
        try:
            lines, features, reading = _score_table(call, table.slice(start, chunk_rows))
        except InvalidInputError as error:
            message = "\n".join([str(error), *(f"Not sent: {reason}" for reason in left_out)])
            raise InvalidInputError(message, error.code, error.status) from None
        # Numbered columns are as positional as an array's, but named columns suggest that their order does not matter.
        if start == 0 and reading.startswith(_MATCHED_BY_POSITION) and not isinstance(frame.columns, pd.RangeIndex):
            warn(reading.partition("\n")[0], DataWarning)
        for warning in (line for line in reading.splitlines() if start == 0 and line.startswith("warning: ")):
            warn(warning.removeprefix("warning: "), DataWarning)
        if call.wants_ids:
            call.version = next((line["id"][0].partition("-")[0] for line in lines if line.get("id")), None)
        missing_features += features.get("missingRows", 0)
        yield from lines

    _warn_of_missing_features(missing_features, len(frame))


def _warn_of_missing_features(missing: int, rows: int) -> None:
    if missing:
        warn(f"{missing:,} of {rows:,} row(s) have missing features.", DataWarning)


def _score_table(call: _Call, table: Any) -> tuple[list[Json], Json, str]:
    """Returns the predictions, the summary of the feature lookup, and the notes on how the table was read."""

    def read(response: HTTPResponse) -> tuple[list[Json], Json, str]:
        whole_lines = (json.loads(line) for line in response if line.endswith(b"\n"))
        lines = [_prediction_of(line) for line in whole_lines]
        if len(lines) != table.num_rows:
            raise IncompleteRead(b"")
        features = json.loads(unquote(response.headers.get("X-Feature-Join", "{}")))
        return lines, features, unquote(response.headers.get("X-Table-Reading", ""))

    return call.transport.call(
        "POST",
        f"{call.path}/predict/file",
        read,
        query={"name": "DataFrame", "format": "parquet"},
        body=Body("application/octet-stream", [_frames.to_parquet(table)]),
        accept="application/x-ndjson",
        timeout=TRANSFER_TIMEOUT,
        headers=call.headers,
    )


def _prediction_of(line: Json) -> Json:
    if "prediction" not in line:
        return {"error": line["error"]}
    prediction: Json = line["prediction"]
    if "predictionId" in line:
        prediction["id"] = (line["predictionId"], line["predictionRow"])
    return prediction


def _score_arrays(call: _Call, arrays: _instances.Arrays) -> Iterator[Json]:
    step = _instances.rows_per_request(arrays)
    for start in range(0, _instances.count_rows(arrays), step):
        chunk = {name: values[start : start + step] for name, values in arrays.items()}
        yield from _score_instances(call, _instances.of(chunk))


def _score_images(call: _Call, images: _image_rows.ImageRows) -> Iterator[Json]:
    def score(instances: list[Any]) -> list[Json]:
        try:
            return _score_instances(call, instances)
        except InvalidInputError as error:
            if len(instances) == 1:
                return [{"error": str(error).rstrip(".")}]
            # One damaged file fails its whole request.
            return [prediction for instance in instances for prediction in score([instance])]

    for request in images.requests():
        yield from score(request) if isinstance(request, list) else [{"error": str(request).rstrip(".")}]


def _score_instances(call: _Call, instances: list[Any]) -> list[Json]:
    def read(response: HTTPResponse) -> Any:
        call.prediction_id = response.headers.get("X-Prediction-Id", call.prediction_id)
        return read_json(response)

    body = json_body({"instances": instances})
    response = call.transport.call(
        "POST", f"{call.path}/predict", read, body=body, timeout=TRANSFER_TIMEOUT, headers=call.headers
    )
    call.version = str(response["version"])
    _warn_of_missing_features((response.get("features") or {}).get("missingRows", 0), len(instances))
    return [
        prediction | ({"id": (response["predictionId"], row)} if response.get("predictionId") else {})
        for row, prediction in enumerate(response["predictions"])
    ]


def require_id(prediction_id: str | None) -> str:
    if not prediction_id:
        raise InvalidInputError(
            "ids: the cluster issued no prediction IDs. The model's serving policy needs watch.quality or traffic, "
            "and the model must be named without a version, or by an alias that is listed in traffic.aliases."
        )
    return prediction_id


def _collect(
    scored: Iterator[Json], builder: PredictionFrame, index: "pd.Index[Any] | None", errors: OnError, wants_ids: bool
) -> pd.DataFrame:
    positions: list[int] = []
    ids: list[tuple[str, int]] = []
    failures: list[str] = []
    notes: Counter[str] = Counter()

    for position, prediction in enumerate(scored):
        if "error" in prediction:
            label = position if index is None else index[position]
            failures.append(f"Row {label} has no prediction: {prediction['error']}.")
            if errors == "raise":
                raise InvalidInputError(f"{failures[0]} To score the other rows, pass errors='coerce'.")
            continue
        if wants_ids:
            prediction_id, row = prediction.get("id") or (None, 0)
            ids.append((require_id(prediction_id), row))
        positions.append(position)
        notes.update(prediction.get("notes", []))
        builder.add(prediction)

    if notes:
        shown = [f"{note} ({count:,} row(s))" for note, count in notes.most_common(_NOTES_SHOWN)]
        others = [f"and {len(notes) - len(shown):,} more"] if len(notes) > len(shown) else []
        warn("; ".join(shown + others), DataWarning)

    frame = builder.build()
    if wants_ids:
        frame = frame.join(pd.DataFrame(ids, columns=ID_COLUMNS))
    if failures:
        warn(f"{len(failures):,} row(s) could not be scored. {failures[0]}", DataWarning)
        frame = frame.convert_dtypes(convert_floating=False, convert_string=False).set_axis(positions)
        frame = frame.reindex(np.arange(len(positions) + len(failures)))
    return frame if index is None else frame.set_axis(index)
