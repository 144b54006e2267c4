import math
import re
import time
from collections.abc import Sequence
from datetime import date, timedelta
from numbers import Real
from typing import Literal

from .. import _kept_columns, _references
from .._bodies import given, json_body, listed, plain_time
from .._transport import Json, api, new_id
from ..errors import InvalidInputError
from ..retraining import Retraining
from ..retraining_report import RetrainingReport
from .models import Model, model_id
from .tasks import TaskCalls

Duration = str | float | timedelta
"""A string such as "30d", seconds, or a timedelta."""

_POLL_SECONDS = 0.2
_UNIT_SECONDS = {"s": 1, "m": 60, "h": 3_600, "d": 86_400}


class RetrainingCalls(TaskCalls):
    def retrain(
        self,
        model: Model,
        *,
        continuous: bool = False,
        key: str | None = None,
        keep: str | Sequence[str] | None = None,
        wait: Duration | None = None,
        default_outcome: str | float | bool | None = None,
        min_outcomes: int | None = None,
        durable: bool | Literal[""] | None = None,
        accept: bool = False,
        follow: bool = True,
    ) -> Retraining:
        """Updates a classifier or regression from its reported outcomes, as `oml model retrain` does.

        `continuous` turns continuous training on, or changes the settings that you name; an empty string removes one.
        `key` is a column of the requests by whose value outcomes can be reported, and `keep` lists further columns to
        store, such as a person's key. A prediction waits for its outcome for `wait`, such as "30d" or seconds, and then
        gets `default_outcome` if that is set. `min_outcomes` new outcomes start a cycle. Each prediction is stored
        before its response is sent, unless the database is down or `durable` is False. With True, an outage fails it.

        Without `continuous`, one cycle runs now on all acknowledged outcomes. With `accept`, it also learns the rows of
        the last incident that were held back. `follow` waits for the cycle, and raises TaskFailedError if it fails.

        A recommender learns the events of its topic instead, and takes no settings. `accept` resumes its updates after
        a rollback.
        """
        named = given(
            key=key, keep=keep, wait=wait, default_outcome=default_outcome, min_outcomes=min_outcomes, durable=durable
        )
        if named and not continuous:
            raise InvalidInputError(f"{next(iter(named))}: a setting of continuous training needs continuous=True.")
        if continuous and accept:
            raise InvalidInputError("Expected either continuous or accept, not both.")

        name = _name_of(model)
        if continuous:
            changes = given(
                key=key,
                keep=[] if isinstance(keep, str) and not keep else listed(keep),
                waitSeconds=wait if wait is None or wait == "" else seconds_of(wait, "wait"),
                defaultOutcome=_kept_columns.text_of(default_outcome),
                minOutcomes=min_outcomes,
                durable=durable,
            )
            status = self._change_retraining(name, changes)
        else:
            request = json_body({"commandId": new_id(), "accept": accept})
            status = self._transport.send("POST", api("models", name, "retraining", "runs"), request)

        if not follow or not status.get("run"):
            return Retraining(status)
        self._wait_for_cycle(status["flow"], status["run"])
        return Retraining(self.get_retraining(name).raw | {"run": status["run"]})

    def get_retraining(self, model: Model) -> Retraining:
        """Returns what a model's continuous training did last, and what it waits for."""
        return Retraining(self._transport.get(api("models", _name_of(model), "retraining")))

    def get_retraining_report(
        self, model: Model, since: str | date | None = None, until: str | date | None = None
    ) -> RetrainingReport:
        """Returns what a model was worth in a period, as `oml model retrain --report` does.

        Rows belong to the period of their prediction, and `until` is excluded. A time without a zone is in UTC. By
        default, all predictions so far count.
        """
        times = given(since=since, until=until)
        period = {key: value if isinstance(value, str) else plain_time(value) for key, value in times.items()}
        return RetrainingReport(self._transport.get(api("models", _name_of(model), "retraining", "report"), **period))

    def stop_retraining(self, model: Model) -> Retraining:
        """Turns continuous training off. Its rows, versions and settings stay."""
        return Retraining(self._transport.send("DELETE", api("models", _name_of(model), "retraining")))

    def _change_retraining(self, name: str, changes: Json) -> Json:
        # Unlike the status, the serving policy also has the settings of a training that was stopped.
        current = self._transport.get(api("models", name, "serving"))["policy"].get("retraining") or {}
        policy = {field: value for field, value in (current | changes).items() if value != ""}
        status: Json = self._transport.send("PUT", api("models", name, "retraining"), json_body(policy))
        return status

    def _wait_for_cycle(self, flow: str, run: str) -> None:
        # A run that waits for an earlier one has no task yet.
        while (self._transport.get(api("flows", flow)).get("pending") or {}).get("job") == run:
            time.sleep(_POLL_SECONDS)
        self.get_task(run).wait()


def _name_of(model: Model) -> str:
    return _references.split(model_id(model))[0]


def seconds_of(span: object, key: str) -> int:
    if isinstance(span, str) and (match := re.fullmatch(r"(\d+(?:\.\d+)?)([smhd])", span)):
        return math.ceil(float(match[1]) * _UNIT_SECONDS[match[2]])
    if isinstance(span, timedelta):
        return math.ceil(span.total_seconds())
    if isinstance(span, Real) and not isinstance(span, bool) and math.isfinite(span):
        return math.ceil(float(span))
    raise InvalidInputError(f"{key}: expected a duration such as '90s', '12h' or '30d', or seconds, got {span!r}.")
