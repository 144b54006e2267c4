import time
from collections.abc import Iterable, Sequence
from typing import Any, Literal

import pandas as pd

from .. import _outcomes, _predictions, _references, _tasks
from .._bodies import given, json_body, listed
from .._transport import api, new_id
from .._warnings import warn_of_effects
from ..errors import ConflictError, InvalidInputError
from ..evaluation import Promotion
from ..model_version import ModelVersion
from ..run import Run
from ..search import Search
from .datasets import dataset_id
from .tasks import TaskCalls

Model = ModelVersion | Run | Search | str
"""A version: `name`, `name@3`, `name@alias`, or a result that has one."""

_HISTORY_PAUSE_SECONDS = 0.5


def _left_out(quality: dict[str, Any]) -> dict[str, int | None]:
    return {
        "implausible_labels": quality["total"].get("implausibleLabels"),
        "early_outcomes": quality.get("earlyOutcomes"),
    }


class ModelCalls(TaskCalls):
    def predict(
        self,
        model: Model,
        rows: _predictions.Rows,
        *,
        errors: _predictions.OnError = "raise",
        request_key: str | None = None,
        ids: bool = False,
    ) -> pd.DataFrame:
        """Returns a model's predictions, with the index of `rows`.

        `rows` is a DataFrame, whose columns are matched by name, or an array, a tensor or a dict of these.
        An image input takes paths, the bytes of files, or Pillow images.
        The result has the column `prediction` and, for a classifier, a column `probability_CLASS` per class.
        A model with several outputs gets a column per output. With `errors="coerce"`, a row of a DataFrame that
        cannot be scored gets missing values and a warning instead of raising InvalidInputError.

        A traffic policy chooses one version for all rows; calls with the same `request_key` stay on one version of a
        split or canary. The result's `attrs` hold the version in `model` and, if the policy counted the call, the
        `prediction_id` of its first request. With `ids=True`, every row gets the columns `prediction_id` and
        `prediction_row`, which `report_outcomes` needs. A DataFrame's columns that continuous training stores, such as
        its key, are sent too.
        """
        name, reference = _references.split(model_id(model))
        return _predictions.predict(self._transport, name, reference, rows, errors, request_key, ids)

    def recommend(
        self,
        model: Model,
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
        """Like `ModelVersion.recommend`, but follows an alias on each call, and needs only the role `predictor`."""
        name, reference = _references.split(model_id(model))
        call = _tasks.Call(self._transport, {"id": name}, reference, request_key, ids)
        filters = {"exclude": _tasks.list_ids(exclude), "candidates": _tasks.list_ids(candidates)}
        return _tasks.recommend(call, user, history, top=top, repeats=repeats, **filters)

    def report_outcomes(
        self,
        model: Model,
        predictions: pd.DataFrame,
        *,
        label: "_outcomes.Column | None" = None,
        actual: "_outcomes.Column | None" = None,
        value: "_outcomes.Column | None" = None,
        spans: "_outcomes.Column | None" = None,
        query: "_outcomes.Column | None" = None,
        key: "_outcomes.Column | None" = None,
        report_id: "_outcomes.Column | None" = None,
        unobservable: "_outcomes.Column | bool" = False,
        correct: bool = False,
        label_name: str | None = None,
    ) -> dict[str, int]:
        """Reports what happened to rows from `predict(..., ids=True)`, or from the output of `oml predict --file`.

        The ground truth is `label` (a class), `actual` (a number or a grade) or `spans` (a list of start, end and label
        per text). `query` names each row's query, if one call scored several. `value` is a reward for traffic
        experiments, where higher is better. Each is a column's name, a Series that is aligned by its index, or a
        sequence with one element per row. Reporting a row again has no effect, unless `correct` is set: the
        outcome then replaces the earlier one, and counts as `corrected`.

        With continuous training, `key` gives each row's value of the model's key column in place of a prediction ID.
        A key can have a new case after its outcome, so give each row a `report_id` if you may report it again later.
        `unobservable` marks all rows, or those where it is true, as never having an outcome; their labels are not sent.

        `label_name` is the column that the ground truth is about. A version that predicts another one does not count
        it: such an outcome is `unknown`, and also `mismatched`.

        Returns the number of outcomes that were `joined` with their predictions, `counted` in an experiment,
        `repeated`, `unknown` or `late`, and of the rows that were `skipped` for lack of an ID or an outcome.
        """
        name, _ = _references.split(model_id(model))
        fields = given(label=label, actual=actual, value=value, spans=spans, query=query, key=key, id=report_id)
        if unobservable is not False:
            fields["unobservable"] = [True] * len(predictions) if unobservable is True else unobservable
        return _outcomes.report(self._transport, name, predictions, fields, correct, label_name)

    def withdraw_items(self, name: str, items: Iterable[str | int], *, restore: bool = False) -> list[str]:
        """Hides items from all lists of a recommender, or restores them. Returns the items that are withdrawn now."""
        path = api("models", name, "serving")
        changed = dict.fromkeys(str(item) for item in _tasks.list_ids(items) or [])
        while True:
            current = self._transport.get(path)
            before = dict.fromkeys(current["policy"].get("withdrawn") or [])
            after = [item for item in before if item not in changed] if restore else [*(before | changed)]
            if after == [*before]:
                return after

            patch = {"policy": {"withdrawn": after}, "expected": current["revision"], "commandId": new_id()}
            try:
                self._transport.send("PATCH", path, json_body(patch))
            except ConflictError:
                # Try again only if another caller has changed the policy first.
                if self._transport.get(path)["revision"] == current["revision"]:
                    raise
            else:
                return after

    def get_quality(self, name: str) -> pd.DataFrame:
        """Returns a monitored model's metrics on ground truth: a row per version, with its number of `outcomes`.

        The metrics leave out `implausible_labels` and `early_outcomes`, which are columns if there are any.
        """
        rows = {
            found["version"]: {"outcomes": found["total"]["outcomes"]}
            | {column: count for column, count in _left_out(found).items() if count}
            | {metric["name"]: metric["value"] for metric in found["total"].get("taskMetrics", [])}
            for found in self._transport.get(api("models", name, "watch"))["quality"]
            if "version" in found
        }
        return pd.DataFrame.from_dict(rows, orient="index").rename_axis("version")

    def get_model(self, model: Model) -> ModelVersion:
        """Returns a version. A name alone means the champion, or the newest version if there is none."""
        name, reference = _references.split(model_id(model))
        return ModelVersion._find(self._transport, name, reference)

    def list_models(self) -> pd.DataFrame:
        """Returns a row per model, newest first."""
        rows = [
            (found["name"], found["latestVersion"], found["aliases"], pd.Timestamp(found["updatedAt"]))
            for found in self._transport.pages(api("models"))
        ]
        return pd.DataFrame(rows, columns=["name", "latest_version", "aliases", "updated"]).set_index("name")

    def list_versions(self, name: str) -> pd.DataFrame:
        """Returns a row per version of a model, newest first, with its aliases and training metrics."""
        aliases = self.get_aliases(name)
        rows = []
        for found in self._transport.pages(api("models", name, "versions")):
            number = int(found["id"].rpartition("@")[2])
            row = {
                "version": number,
                "aliases": [alias for alias, version in aliases.items() if version == number],
                "created": pd.Timestamp(found["createdAt"]),
            }
            rows.append(row | {key: found.get(key) for key in ("dataset", "split")} | (found.get("metrics") or {}))
        return pd.DataFrame(rows).set_index("version") if rows else pd.DataFrame()

    def get_history(self, name: str, *, limit: int = 30, timeout: float = 60) -> pd.DataFrame:
        """Returns a row per version of a model, newest first, with its score on the batch of rows that followed it.

        `first_score` is the first version's score on the same rows, and `attrs["metric"]` names the metric. The first
        call starts the scoring. Versions that are not scored after `timeout` seconds have missing values.
        """
        deadline = time.monotonic() + timeout
        history = self._transport.get(api("models", name, "history"), limit=limit)
        while history.get("pendingBatches") and time.monotonic() < deadline:
            time.sleep(_HISTORY_PAUSE_SECONDS)
            history = self._transport.get(api("models", name, "history"), limit=limit)

        fields = {"batch": "dataset", "rows": "rows", "score": "score", "first_score": "firstScore"}
        rows = [
            {"version": each["version"]}
            | {key: (each.get("nextBatch") or {}).get(wire) for key, wire in fields.items()}
            for each in history["versions"]
        ]
        table = pd.DataFrame(rows, columns=["version", *fields]).set_index("version")
        table.attrs["metric"] = history.get("batchMetric")
        return table

    def get_aliases(self, name: str) -> dict[str, int]:
        return dict(self._transport.get(api("models", name))["aliases"])

    def set_alias(
        self,
        model: Model,
        alias: str = "champion",
        *,
        reason: str | None = None,
        expected: int | None = None,
        resume: bool = False,
    ) -> None:
        """Points an alias at a version, such as `churn@3`. The champion serves requests that name no version.

        With `expected`, it raises `ConflictError` unless the alias still points to that version (0: to none).
        A move to an earlier version suspends automatic promotions; `resume=True` resumes them.
        """
        version = self.get_model(_versioned(model))
        keys = given(version=version.version, reason=reason, expected=expected, resume=resume or None)
        body = json_body(keys | {"commandId": new_id()})
        warn_of_effects(self._transport.send("PUT", api("models", version.name, "aliases", alias), body))

    def delete_alias(self, name: str, alias: str, *, expected: int | None = None) -> None:
        query = given(expected=expected, commandId=new_id())
        warn_of_effects(self._transport.send("DELETE", api("models", name, "aliases", alias), **query))

    def promote(
        self,
        model: Model,
        *,
        condition: Literal["better", "no_regression", "any"] | None = None,
        when: str | Sequence[str] | None = None,
        wait: bool = True,
        progress: bool | None = None,
        **keys: Any,
    ) -> Promotion:
        """Makes a version the champion if it passes the comparison with the current one; warns if it does not.

        `condition` is the key `if` of a promotion document, and `when` lists rules such as "roc_auc >= 0.7".
        The default condition is "no_regression" for an update with `rows: new`, and otherwise "better".
        The document's other keys, such as `alias`, `dataset`, `slices` and `canary`, can be passed as keyword arguments.
        For a version from `deploy`, pass a hold-out dataset: `dataset="churn-holdout", split="all"`.
        """
        for key, value in keys.items():
            if key == "data" or isinstance(value, pd.DataFrame):
                raise InvalidInputError(
                    f"{key}: promote compares versions on a stored dataset. Store the rows with "
                    "import_dataset('holdout', rows), then pass dataset='holdout', split='all'."
                )

        document = given(model=_versioned(model), when=listed(when), **{"if": condition}) | keys
        if "dataset" in document:
            document["dataset"] = dataset_id(document["dataset"])
        promotion = Promotion(self._transport, self._submit("promote", document))
        return promotion.wait(progress=progress) if wait else promotion


def model_id(model: Model) -> str:
    if isinstance(model, ModelVersion):
        return model.id
    if not isinstance(model, Run | Search):
        return model
    if model.model is None:
        advice = "" if model.status in ("succeeded", "failed", "cancelled") else " Call wait() first."
        raise InvalidInputError(f"{model.id} has not registered a model (status: {model.status}).{advice}")
    return model.model


def _versioned(model: Model) -> str:
    name, version = _references.split(model_id(model))
    if version is None:
        raise InvalidInputError(f"Expected a version, such as '{name}@2' or '{name}@latest', got {name!r}.")
    return f"{name}@{version}"
