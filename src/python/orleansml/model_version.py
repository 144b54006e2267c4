"""A version of a model."""

from collections.abc import Iterable, Mapping
from typing import Any

import pandas as pd

from . import _metrics, _predictions, _references, _shap, _tasks
from ._display import Displayed
from ._transport import Json, Transport, api
from .trainability import Trainability


class ModelVersion(Displayed):
    """An immutable version in the model registry."""

    def __init__(self, transport: Transport, raw: Json, check: str | None = None) -> None:
        self._check = check
        self._transport = transport
        self.raw = raw
        """The version as the HTTP API returned it."""
        self._reference: str | None = self.id.rpartition("@")[2]

    @classmethod
    def _find(cls, transport: Transport, name: str, reference: str | None) -> "ModelVersion":
        found = cls(transport, _references.find_version(transport, name, reference))
        found._reference = reference
        return found

    @property
    def id(self) -> str:
        """The name and version, such as `churn@3`."""
        return str(self.raw["id"])

    @property
    def name(self) -> str:
        return self.id.rpartition("@")[0]

    @property
    def version(self) -> int:
        return int(self.id.rpartition("@")[2])

    @property
    def signature(self) -> pd.DataFrame:
        """A row per input and output."""
        rows = [
            (tensor.get("column") or tensor["name"], role, tensor["datatype"], tensor["shape"], tensor["allowsMissing"])
            for role in ("input", "output")
            for tensor in self.raw["signature"][f"{role}s"]
        ]
        return pd.DataFrame(rows, columns=["name", "role", "type", "shape", "allows_missing"]).set_index("name")

    @property
    def metrics(self) -> pd.DataFrame:
        """The metrics that training reported; empty for an imported model."""
        return _metrics.metrics_table(self.raw.get("evaluations", []))

    def trainability(self) -> Trainability:
        """Returns whether the cluster can fine-tune this version, and its parameter groups."""
        return Trainability(self._transport.get(api("models", self.name, "versions", self.version, "trainability")))

    def predict(self, rows: _predictions.Rows, *, errors: _predictions.OnError = "raise") -> pd.DataFrame:
        """Returns this version's predictions: see `Client.predict`."""
        return _predictions.predict(self._transport, self.name, str(self.version), rows, errors)

    def forecast(
        self,
        series: Mapping[str, object] | None = None,
        steps: int | None = None,
        *,
        known: pd.DataFrame | None = None,
        history: "pd.Series[Any] | pd.DataFrame | None" = None,
        request_key: str | None = None,
        ids: bool = False,
    ) -> pd.DataFrame:
        """Returns the `value`, `lower` and `upper` of a series' next steps, indexed by time.

        `known` has one row per step with the columns that are known ahead. `history`, indexed by time, replaces the
        series' observations in the model's dataset. Pass the target's values, or a frame that adds the known columns.

        If `get_model` was given a name or alias that has a traffic policy, the policy chooses the version.
        `request_key`, `ids` and the result's `attrs` are as for `Client.predict`.
        """
        call = _tasks.Call(self._transport, self.raw, self._reference, request_key, ids)
        return _tasks.forecast(call, series, steps, known, history)

    def rank(
        self,
        candidates: pd.DataFrame,
        context: Mapping[str, object] | None = None,
        *,
        top: int | None = None,
        request_key: str | None = None,
        ids: bool = False,
    ) -> pd.DataFrame:
        """Returns the candidates with their `score`, the best first. `context` holds the values that they share.

        A traffic policy applies as for `forecast`.
        """
        call = _tasks.Call(self._transport, self.raw, self._reference, request_key, ids)
        return _tasks.rank(call, candidates, context, top)

    def recommend(
        self,
        user: _tasks.Id | None = None,
        history: _tasks.History | None = None,
        *,
        top: int | None = None,
        exclude: Iterable[_tasks.Id] | None = None,
        candidates: Iterable[_tasks.Id] | None = None,
        repeats: bool | None = None,
        request_key: str | None = None,
        ids: bool = False,
    ) -> pd.DataFrame:
        """Returns the best items for a user, a history or both, with the columns `item` and `score`.

        `history` is a list of items with the newest last, or a DataFrame with the columns `item` and `time`. It may be
        empty. The result's `attrs` hold the number of `events` used, and whether the list is `personalized`.

        A traffic policy applies as for `forecast`. By default, a split keeps each user on one version.
        """
        call = _tasks.Call(self._transport, self.raw, self._reference, request_key, ids)
        filters = {"exclude": _tasks.list_ids(exclude), "candidates": _tasks.list_ids(candidates)}
        return _tasks.recommend(call, user, history, top=top, repeats=repeats, **filters)

    def similar_items(
        self,
        item: _tasks.Id,
        *,
        top: int | None = None,
        exclude: Iterable[_tasks.Id] | None = None,
        candidates: Iterable[_tasks.Id] | None = None,
    ) -> pd.DataFrame:
        """Returns the items that users take with or after an item, as `recommend` does."""
        return self.recommend(history=[item], top=top, exclude=exclude, candidates=candidates, repeats=False)

    def shap_values(
        self,
        rows: _predictions.Rows,
        background: _predictions.Rows,
        *,
        explained_class: str | int | None = None,
        output: str | None = None,
        samples: int = 4,
        seed: int = 42,
    ) -> pd.DataFrame:
        """Returns interventional SHAP values, with a row per row of `rows` and a column per input.

        `background` holds up to 1,000 rows to compare with, such as a sample of the training data. The values are
        exact for trees and linear models; otherwise they are estimated from `samples` feature orders per row.
        The result's `attrs` hold the `method`, the `scale`, and each row's `base_values` and explained `classes`.
        """
        label = str(explained_class).lower() if isinstance(explained_class, bool) else explained_class
        options = {"class": None if label is None else str(label), "output": output, "samples": samples, "seed": seed}
        return _shap.shap_values(self._transport, self.raw, rows, background, options)

    def _title(self) -> str:
        task = self.raw["signature"].get("task", "unknown")
        return self.id if task == "unknown" else f"{self.id} ({task})"

    def _tables(self) -> list[pd.DataFrame]:
        return [self.signature, self.metrics]

    def _remarks(self) -> list[str]:
        return [*filter(None, [self._check]), *_metrics.remarks(self.raw)]
