"""A device's check-ins and rounds in one job."""

import logging
import random
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from safetensors.numpy import load, save

from .._bodies import given, json_body
from .._transport import Json
from ..errors import ConflictError, NotFoundError, OrleansMlError, UnavailableError
from ._checkpoint import Checkpoint
from ._connection import Connection, ends_task, is_forgotten
from ._examples import ExampleError, Examples
from ._graph_training import ALL_STRATEGIES, GraphTraining
from ._interruption import Declined, Interrupted
from ._local_model import LocalModel, Resources
from ._measurement import count_columns, score_models
from ._results import Outcome
from ._screening import UsableExamples, find_decline
from ._secure import SecureRound
from ._training import Training
from ._update import local_weights, train_update

PAUSE_SECONDS = 30.0
SHORT_PAUSE_SECONDS = 1.0
_MAX_JITTER_SECONDS = 10.0

log = logging.getLogger("orleansml.device")

_CAPABILITIES = ["graph", "int8", "int4", "top_k", "random_mask", "noise", "secure"]


@dataclass(frozen=True)
class LocalData:
    """The app's examples and training code, for one attempt."""

    examples: Examples
    held_out: Examples
    custom: Training | None


class Participation:
    def __init__(self, job: str, connection: Connection, resources: Resources, needs_final_model: bool) -> None:
        self.job = job
        self.model = LocalModel(job, resources)
        self.awaited_round = 0
        self._connection = connection
        self._resources = resources
        self._needs_final_model = needs_final_model
        self._round = self.model.store.child("round")

    def resume(self) -> Outcome | None:
        """Sends the stored update, if there is one."""
        pending = self._round.read_json("assignment")
        return self._complete(pending) if pending else None

    def check_in(self, data: LocalData, wait_seconds: int) -> Outcome:
        """Downloads and loads the model first, so that the device takes no task that it cannot finish."""
        if (current := self._progress())["ended"]:
            return self._end(current)

        if not current.get("collectsStatistics") and not self._resources.can_train(current["model"].get("graph") or {}):
            # The cluster names what is lacking, and shows it to the operator.
            reason = self._request_task(ALL_STRATEGIES, 0).get("reason")
            raise Declined(f"The device lacks the memory or the operators that the job needs. {reason or ''}")

        try:
            capabilities, declined = self._prepare(current, data)
        except Declined as unsupported:
            capabilities, declined = [], unsupported

        assignment = self._request_task(capabilities, wait_seconds if capabilities or not declined else 0, declined)
        if assignment.get("task") and (not declined or (capabilities and assignment["plan"].get("measure"))):
            return self._complete(assignment, partial(self._work, assignment, data))
        if (current := self._progress())["ended"]:
            return self._end(current)

        if declined:
            log.warning("%r: %s", self.job, declined)
        pause = assignment.get("retryAfterSeconds", jittered(PAUSE_SECONDS))
        return Outcome(reason=str(declined) if declined else assignment.get("reason"), retry_after=pause)

    def refresh(self) -> None:
        self._download(self._current())

    def has_advanced(self) -> bool:
        """Returns whether the job, or the round that accepted the device's update, has ended."""
        current = self._progress()
        if current["ended"] or 0 < self.awaited_round <= current["round"]:
            self.awaited_round = 0
            return True
        return False

    def _prepare(self, current: Json, data: LocalData) -> tuple[list[str], Declined | None]:
        """Returns the capabilities that depend on the examples, and why the device cannot train."""
        if current.get("collectsStatistics"):
            if len(data.examples) == 0:
                message = "The device has no examples. The job's statistics need them, also with training=."
                return [], Declined(message, "no_examples")
            return ["statistics", "measure_only"], None

        if not self.model.holds(current["model"]):
            self._download(current)

        evaluation = []
        if len(data.held_out) > 0 and current["model"].get("graph"):
            if unusable := self._find_decline(data.held_out):
                log.warning("Job %r, held_out_examples: %s", self.job, unusable)
            else:
                evaluation = ["evaluation"]

        if data.custom:
            return evaluation + data.custom.capabilities(), None
        if declined := self._find_decline(data.examples):
            return evaluation, declined

        self.model.graphs("training").load("training")
        return evaluation + ALL_STRATEGIES, None

    def _find_decline(self, examples: Examples) -> Declined | None:
        return find_decline(self.model.graphs("training").encoder, examples, self._connection.interruption)

    def _complete(self, assignment: Json, work: Callable[[], None] | None = None) -> Outcome:
        """Does the work unless the round is resumed, and sends the update. An interruption leaves it in the store."""
        try:
            if work is not None:
                work()
            if assignment["plan"].get("secure"):
                device = assignment.get("device") or self._connection.registration()["device"]
                SecureRound(assignment, device, self._round).send(self._connection)
            else:
                self._connection.upload(assignment["task"], self._round.read("update"))
        except OrleansMlError as error:
            if is_forgotten(error) or not (isinstance(error, Declined) or ends_task(error)):
                raise
            if error.reason == "checksum":
                return failure(self.job, error, SHORT_PAUSE_SECONDS)

            self._round.clear()
            if error.status == 400:
                raise
            return failure(self.job, error, SHORT_PAUSE_SECONDS if error.status == 409 else PAUSE_SECONDS)

        if not assignment["plan"].get("measure"):
            self.model.keep(load(self._round.read("state")))
        self._round.clear()
        self.awaited_round = assignment["round"]

        warnings = tuple(assignment.get("warnings", ()))
        for warning in warnings:
            log.warning("Job %r: %s", self.job, warning)
        skipped = assignment.get("skipped", 0)
        return Outcome(accepted=True, round=assignment["round"], job=self.job, skipped=skipped, warnings=warnings)

    def _work(self, assignment: Json, data: LocalData) -> None:
        plan = assignment["plan"]
        if (plan.get("measure") or {}).get("columns"):
            update = count_columns(plan, data.examples, self._connection.interruption)
        else:
            self.model.update(plan["model"], assignment["base"], f"tasks/{assignment['task']}/weights")
            update = self._continue(assignment, data)

        self._round.write("update", update)
        # Written last, because it marks the update as complete.
        self._round.write_json("assignment", assignment)

    def _continue(self, assignment: Json, data: LocalData) -> bytes:
        checkpoint = Checkpoint(self._round, f"{assignment['round']}/{assignment['base']['sha256']}")
        try:
            try:
                return self._compute(assignment, data, checkpoint)
            except ExampleError:
                if not checkpoint.is_resumed:
                    raise
                # The app has replaced examples since an earlier wake-up checked them.
                del checkpoint.progress["rows"]
                return self._compute(assignment, data, checkpoint)
        except Interrupted:
            checkpoint.save()
            raise

    def _compute(self, assignment: Json, data: LocalData, checkpoint: Checkpoint) -> bytes:
        plan = assignment["plan"]
        if data.custom and not plan.get("measure"):
            return self._train(assignment, data.custom, checkpoint, {})

        graphs = self.model.graphs("training")
        examples = data.held_out if plan.get("measure") else data.examples
        usable = UsableExamples(graphs.encoder, examples, checkpoint, self._connection.interruption)
        assignment.update(skipped=usable.skipped, warnings=usable.warnings)
        if not plan.get("measure"):
            return self._train(assignment, GraphTraining(graphs, usable, checkpoint), checkpoint, usable.metadata(plan))

        models = [local_weights(self.model.received(), self.model.state(), cluster=0)]
        if compared := plan["measure"]["scoring"].get("compared"):
            models.append(local_weights(self.model.fetch_weights(compared), {}, cluster=0))
        return score_models(plan, graphs, models, usable, self._connection.interruption)

    def _train(self, assignment: Json, training: Training, checkpoint: Checkpoint, metadata: dict[str, str]) -> bytes:
        interruption = self._connection.interruption
        update, state = train_update(
            assignment, self.model.received(), self.model.state(), training, interruption, checkpoint, metadata
        )
        self._round.write("state", save(state))
        return update

    def _request_task(self, capabilities: list[str], wait_seconds: int, declined: Declined | None = None) -> Json:
        request = given(
            protocol=1,
            job=self.job,
            capabilities=_CAPABILITIES + capabilities + (["measure_only"] if declined else []),
            waitSeconds=wait_seconds,
            memoryBytes=self._resources.memory_bytes,
            operators=self._resources.operators,
            declined=declined and given(reason=declined.reason, column=declined.column),
        )
        return self._connection.call("POST", "check-in", json_body(request)).json()

    def _current(self) -> Json:
        return self._connection.call("GET", f"{self.model.route}/model").json()

    def _progress(self) -> Json:
        """Returns the current model, or only `ended` and `reason` if the job ended before it had one."""
        try:
            return self._current()
        except ConflictError as error:
            if error.code != "conflict":
                raise
            return {"ended": True, "reason": str(error)}

    def _end(self, current: Json) -> Outcome:
        self._round.clear()
        reason = current.get("reason") or f"Job {self.job!r} has ended."
        try:
            if self._needs_final_model and current.get("model"):
                self._download(current)
        except Declined as declined:
            reason += f" Its model was not downloaded. {declined}"
        return Outcome(reason=reason, ended=True)

    def _download(self, current: Json) -> None:
        try:
            self.model.update(current["model"], current["weights"])
        except NotFoundError:
            # Later rounds may have replaced the weights during a long download.
            if (latest := self._current())["weights"] == current["weights"]:
                raise UnavailableError(f"The files of job {self.job!r} are not available yet.") from None
            self._download(latest)


def jittered(seconds: float) -> float:
    """Keeps devices that fail together from returning together. A long wait can be the appointment for a round."""
    return seconds + random.uniform(0, min(seconds / 4, _MAX_JITTER_SECONDS))


def failure(name: str, error: OrleansMlError, pause_seconds: float) -> Outcome:
    log.warning("%r: %s", name, error)
    return Outcome(reason=str(error), retry_after=jittered(error.retry_after or pause_seconds))
