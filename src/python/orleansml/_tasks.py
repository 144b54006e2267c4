"""The requests of forecasts and rankings."""

from collections.abc import Mapping
from typing import Any

import pandas as pd

from ._bodies import given, json_body
from ._predictions import columns_read_by
from ._transport import Json, Transport, api
from ._warnings import warn
from .errors import DataWarning, InvalidInputError


def forecast(
    transport: Transport,
    version: Json,
    series: Mapping[str, object] | None,
    steps: int | None,
    known: pd.DataFrame | None,
    history: "pd.Series[Any] | None",
) -> pd.DataFrame:
    observed = None if history is None else [{"time": time, "value": value} for time, value in history.dropna().items()]
    body = given(series=series, steps=steps, known=None if known is None else _records(known), history=observed)
    response = _send(transport, version, "forecast", body)
    if note := response.get("note"):
        warn(note, DataWarning)

    frame = pd.DataFrame(response["points"], columns=["time", "value", "lower", "upper"])
    is_date = version["signature"]["inputs"][0].get("kind") == "date"
    frame["time"] = pd.to_datetime(frame["time"], format="ISO8601") if is_date else frame["time"].astype(int)
    frame.attrs.update(interval=response["interval"], prediction_id=response.get("predictionId"))
    return frame.set_index("time")


def rank(
    transport: Transport, version: Json, candidates: pd.DataFrame, context: Mapping[str, object] | None, top: int | None
) -> pd.DataFrame:
    if "score" in candidates.columns:
        raise InvalidInputError("candidates: the result adds the column 'score', so rename the existing one.")

    inputs = candidates[[name for name in candidates.columns if name in columns_read_by(version)]]
    response = _send(transport, version, "rank", given(candidates=_records(inputs), context=context, top=top))
    for message in response.get("warnings") or []:
        warn(message, DataWarning)

    ranking = response["ranking"]
    return candidates.iloc[[each["index"] for each in ranking]].assign(score=[each["score"] for each in ranking])


def _records(frame: pd.DataFrame) -> list[Json]:
    rows = frame.to_dict("records")
    return [{str(name): None if pd.isna(value) is True else value for name, value in row.items()} for row in rows]


def _send(transport: Transport, version: Json, action: str, body: Json) -> Json:
    name, _, number = version["id"].rpartition("@")
    response: Json = transport.send("POST", api("models", name, "versions", number, action), json_body(body))
    return response
