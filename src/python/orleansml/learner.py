"""A learner: a model or an anomaly detector for each key of a topic."""

import time
from collections.abc import Mapping
from typing import Any

import pandas as pd

from . import _frames, _instances
from ._bodies import json_body, to_json
from ._predictions import require_id
from ._transport import Json, Transport, api, new_id
from ._warnings import warn
from .errors import DataWarning, InvalidInputError, UnavailableError

_MAX_ROWS = 1_000
_MAX_BYTES = 500_000
_POLL_SECONDS = 0.2

_Key = str | int | tuple[str | int, ...]


class Learner:
    """A topic's learner. Keys are strings or integers, or tuples of them for several fields."""

    def __init__(self, transport: Transport, topic: str, name: str) -> None:
        self._transport = transport
        self.topic = topic
        self.name = name

    def __repr__(self) -> str:
        return f"Learner({self.topic!r}, {self.name!r})"

    def publish(self, events: pd.DataFrame) -> None:
        """Stores rows as events in their order, without waiting until they are learned."""
        run, suppressed, sent = new_id(), 0, 0
        for batch in _batches(events):
            body = json_body({"events": [{"id": f"{run}-{sent + i}", "data": row} for i, row in enumerate(batch)]})
            receipts = self._transport.send("POST", api("topics", self.topic, "events"), body)["receipts"]
            suppressed += sum(receipt.get("suppressed", False) for receipt in receipts)
            sent += len(batch)

        if suppressed:
            warn(f"{suppressed} rows were not published, because they contain an erased value.", DataWarning)

    def wait(self) -> Json:
        """Waits until no event is left to learn, and returns the status."""
        while (status := self._transport.get(self._path()))["lag"] > 0:
            if status["isStalled"]:
                raise UnavailableError(" ".join(status["warnings"]))
            time.sleep(_POLL_SECONDS)
        return self.status()

    def status(self, *, top: int = 10) -> Json:
        """Returns the counts, the progressive `scores` by the age of the key, the `topKeys` and the `worstKeys`."""
        status: Json = self._transport.get(self._path(), top=top)
        for warning in status["warnings"]:
            warn(warning, DataWarning)
        if status["dead"]:
            command = f"oml topic dead {self.topic} {self.name}"
            warn(f"{status['dead']} events could not be learned. List them: {command}", DataWarning)
        return status

    def learn(self, key: _Key, event: Mapping[str, Any], *, event_id: str | None = None) -> Json:
        """Stores one event, and returns its evaluation once predictions for the key reflect it."""
        body = json_body({"key": key, "id": event_id or new_id(), "data": _rows(pd.DataFrame([event]))[0]})
        result: Json = self._transport.send("POST", self._path("learn"), body)
        return result

    def predict(self, key: _Key, rows: pd.DataFrame, *, explain: bool = False, ids: bool = False) -> pd.DataFrame:
        """Returns a key's predictions with the index of `rows`. `explain` adds a column for each contribution.

        `ids` adds the columns that `report_outcomes` needs, as for `Client.predict`.
        """
        predictions = []
        for batch in _batches(rows):
            body = json_body({"key": key, "instances": batch, "explain": explain})
            predictions += self._transport.send("POST", self._path("predict"), body)["predictions"]

        for warning in dict.fromkeys(text for each in predictions for text in each.pop("warnings", [])):
            warn(warning, DataWarning)
        for each in predictions:
            prediction_id = each.pop("predictionId", None)
            row = each.pop("predictionRow", None)
            if ids:
                each.update(prediction_id=require_id(prediction_id), prediction_row=row)
        return pd.json_normalize(predictions).set_axis(rows.index)

    def history(self, key: _Key) -> pd.DataFrame:
        """Returns a key's most recent events, each with the prediction that was made before it was learned."""
        return pd.json_normalize(self._transport.get(self._path("keys"), key=_text(key))["recent"])

    def reset(self, key: _Key) -> None:
        """Makes a key forget its events, in all learners of the topic."""
        self._transport.send("POST", self._path("reset"), json_body({"key": key, "id": new_id()}))

    def _path(self, *segments: str) -> str:
        return api("topics", self.topic, "learners", self.name, *segments)


def _text(key: _Key) -> str:
    values = key if isinstance(key, tuple) else (key,)
    if len(values) == 1:
        return str(values[0])
    return "|".join(str(value).replace("\\", "\\\\").replace("|", "\\|") for value in values)


def _rows(frame: pd.DataFrame) -> list[Any]:
    if not isinstance(frame, pd.DataFrame):
        raise InvalidInputError(f"Expected the rows as a pandas DataFrame, got {type(frame).__name__}.")
    columns = {name: values.to_numpy(object) for name, values in _frames.columns_of(frame).items()}
    return _instances.of(columns) if columns else [{}] * len(frame)


def _batches(frame: pd.DataFrame) -> list[list[Any]]:
    batches: list[list[Any]] = []
    size = 0
    for row in _rows(frame):
        length = len(to_json(row))
        if not batches or len(batches[-1]) == _MAX_ROWS or size + length > _MAX_BYTES:
            batches.append([])
            size = 0
        batches[-1].append(row)
        size += length
    return batches
