"""The requests of forecasts, rankings and recommendations."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import pandas as pd

from ._bodies import given, json_body
from ._predictions import columns_read_by, has_traffic_policy, require_id, routing_headers
from ._transport import TRANSFER_TIMEOUT, Json, Transport, api, read_json
from ._warnings import warn
from .errors import DataWarning, InvalidInputError

Id = str | int
History = pd.DataFrame | Iterable[Id] | Iterable[dict[str, Any]]


@dataclass(frozen=True)
class Call:
    """A call on a version that was looked up by `reference`, which is None for the model's name alone.

    Without a lookup, the version's `id` is only the name, and the server resolves the reference.
    """

    transport: Transport
    version: Json
    reference: str | None
    request_key: str | None
    wants_ids: bool

    def send(self, action: str, body: Json) -> Json:
        name, _, number = self.version["id"].partition("@")
        is_routed = not number or has_traffic_policy(self.transport, name, self.reference)
        reference = self.reference if is_routed else number
        path = api("models", name, action) if reference is None else api("models", name, "versions", reference, action)
        headers = routing_headers(self.reference, self.request_key)
        response: Json = self.transport.call(
            "POST", path, read_json, body=json_body(body), timeout=TRANSFER_TIMEOUT, headers=headers
        )
        return response

    def identify(self, frame: pd.DataFrame, response: Json, rows: Sequence[int]) -> pd.DataFrame:
        """Adds the version and the ID to a result. `rows` are the positions of its rows in the request."""
        prediction = response.get("predictionId")
        if self.wants_ids:
            frame = frame.assign(prediction_id=require_id(prediction), prediction_row=list(rows))
        frame.attrs.update(model=f"{response['model']}@{response['version']}", prediction_id=prediction)
        return frame


def forecast(
    call: Call,
    series: Mapping[str, object] | None,
    steps: int | None,
    known: pd.DataFrame | None,
    history: "pd.Series[Any] | pd.DataFrame | None",
) -> pd.DataFrame:
    observed = None if history is None else _observations(history, call.version)
    body = given(series=series, steps=steps, known=None if known is None else _records(known), history=observed)
    response = call.send("forecast", body)
    if note := response.get("note"):
        warn(note, DataWarning)

    frame = pd.DataFrame(response["points"], columns=["time", "value", "lower", "upper"])
    frame["time"] = _read_times(frame["time"], call.version["signature"]["inputs"])
    if known is not None:
        _check_times(known.index, pd.Index(frame["time"]))
    frame.attrs.update(interval=response["interval"])
    return call.identify(frame.set_index("time"), response, range(len(frame)))


def rank(call: Call, candidates: pd.DataFrame, context: Mapping[str, object] | None, top: int | None) -> pd.DataFrame:
    if "score" in candidates.columns:
        raise InvalidInputError("candidates: the result adds the column 'score', so rename the existing one.")

    inputs = candidates[[name for name in candidates.columns if name in columns_read_by(call.version)]]
    response = call.send("rank", given(candidates=_records(inputs), context=context, top=top))
    for message in response.get("warnings") or []:
        warn(message, DataWarning)

    ranking = response["ranking"]
    rows = [each["index"] for each in ranking]
    return call.identify(candidates.iloc[rows].assign(score=[each["score"] for each in ranking]), response, rows)


def recommend(call: Call, user: Id | None, history: History | None, **options: object) -> pd.DataFrame:
    if isinstance(history, pd.DataFrame):
        if "item" not in history.columns:
            raise InvalidInputError(f"history: expected the columns 'item' and 'time', got {list(history.columns)}.")
        events = _records(history.filter(["item", "time"]))
    else:
        events = [item if isinstance(item, dict) else {"item": item} for item in list_ids(history) or []]

    response = call.send("recommend", given(user=user, history=None if history is None else events, **options))
    frame = pd.DataFrame(response["items"], columns=["item", "score"])
    frame.attrs.update(events=response["events"], personalized=response["personalized"])
    return call.identify(frame, response, [0] * len(frame))


def list_ids(ids: Any) -> list[Any] | None:
    """Returns one ID or several as a list."""
    if ids is None:
        return None
    return list(ids) if isinstance(ids, Iterable) and not isinstance(ids, str) else [ids]


def _check_times(known: "pd.Index[Any]", steps: "pd.Index[Any]") -> None:
    """Rejects rows of `known`, which the server matches by position, that are dated differently from the steps."""
    if not isinstance(known, pd.DatetimeIndex) or not isinstance(steps, pd.DatetimeIndex):
        return
    if known.tz is None and steps.tz is not None:
        # The steps are in UTC, and the model's time zone is unknown here.
        return
    if steps.tz is None:
        known = known.tz_localize(None)

    # The server skips the steps at which the series is closed, with their rows.
    if len(known) > len(steps) and (len(known) < 3 or pd.infer_freq(known) is not None) and steps.isin(known).all():
        return

    for dated, step in zip(known, steps, strict=False):
        if dated != step:
            raise InvalidInputError(
                f"known: the row dated {dated} would be used for the step at {step}. "
                "Send one row per step, closed ones included, beginning after the last value of the history."
            )


def _drop_missing(values: "pd.Series[Any]") -> "pd.Series[Any]":
    present = values.dropna()
    if len(present) > 0 and pd.isna(values.iloc[-1]):
        warn(f"history: the last value is missing, so the forecast starts after {present.index[-1]}.", DataWarning)
    return present


def _observations(history: "pd.Series[Any] | pd.DataFrame", version: Json) -> list[Json]:
    if isinstance(history, pd.Series):
        return [_observation(time, value) for time, value in _drop_missing(history).items()]

    output = version["signature"]["outputs"][0]
    target = output.get("column") or output["name"]
    if target not in history.columns:
        raise InvalidInputError(f"history: expected the column {target!r}, got {list(history.columns)}.")

    observations = _observations(history[target], version)
    known = history.dropna(subset=[target]).drop(columns=target)
    if known.empty:
        return observations
    return [each | {"known": values} for each, values in zip(observations, _records(known), strict=True)]


def _observation(time: object, value: object) -> Json:
    return {"time": "-".join(map(str, time)) if isinstance(time, tuple) else time, "value": value}


def _read_times(times: "pd.Series[Any]", inputs: list[Json]) -> "pd.Series[Any]":
    kind = "text" if any(each.get("continuesTime") for each in inputs) else inputs[0].get("kind")
    if kind == "date":
        has_offsets = bool(times.str.contains(r"[+-]\d\d:\d\d$").any())
        return pd.to_datetime(times, format="ISO8601", utc=has_offsets)
    return times if kind == "text" else pd.to_numeric(times)


def _records(frame: pd.DataFrame) -> list[Json]:
    rows = frame.to_dict("records")
    return [{str(name): None if pd.isna(value) is True else value for name, value in row.items()} for row in rows]
