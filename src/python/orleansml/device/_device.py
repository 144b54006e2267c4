"""The device that an app uses."""

import logging
import os
import random
import threading
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

import pandas as pd
from safetensors.numpy import save

from .._bodies import given, json_body
from .._transport import Json
from ..errors import ConflictError, InvalidInputError, NotFoundError, OrleansMlError, UnavailableError
from ._connection import Connection, DeviceTransport
from ._custom_training import FlowerTraining, TorchTraining
from ._examples import Examples, as_examples
from ._files import FileCache
from ._graph_training import ALL_STRATEGIES, GraphTraining
from ._graphs import Graphs
from ._interruption import Declined, Interrupted, Interruption
from ._local_model import LocalModel
from ._measurement import count_columns, score_models
from ._provider import CPU, Provider, ProviderStatus
from ._secure import SecureRound
from ._store import Store
from ._training import Training
from ._update import local_weights, train_update

_log = logging.getLogger("orleansml.device")

_CAPABILITIES = ["graph", "int8", "int4", "top_k", "random_mask", "noise", "secure"]
_TASK_REJECTIONS = {403, 404, 409, 413, 422}
_PAUSE_SECONDS = 30.0
_POLL_SECONDS = 5.0
_LONG_POLL_SECONDS = 15
_CHECKED_EXAMPLES = 16


@dataclass(frozen=True)
class Outcome:
    """The result of one attempt to take part."""

    accepted: bool = False
    round: int | None = None
    reason: str | None = None
    """Why no update was accepted."""
    retry_after: float = 0.0
    """The seconds to wait before the next attempt."""
    ended: bool = False
    """Whether the job has ended. The device then holds its final model."""


class Device:
    """Trains a federated job's model on local examples, and predicts with it.

    `folder` holds the device's secret, its models and an unfinished round. Set `examples` to train with the job's
    graph, or pass `training`: a `TorchTraining`, a `FlowerTraining` or a Flower `NumPyClient`. The device stops as soon
    as `may_train` returns False, and declines jobs that need more than `memory_bytes` or other `operators`.
    `provider` names one of ONNX Runtime's execution providers, which is used while its results agree with the CPU's.
    `transport(method, url, headers, body)` sends the requests in the app's own way, for example to its backend. It
    returns the status, the headers and the body, and raises an `OSError` while the device is offline.
    """

    def __init__(
        self,
        url: str | Sequence[str],
        job: str,
        folder: str | os.PathLike[str],
        *,
        enrolment_token: str | None = None,
        labels: Mapping[str, str] | None = None,
        may_train: Callable[[], bool] | None = None,
        memory_bytes: int | None = None,
        operators: Collection[str] | None = None,
        threads: int | None = None,
        training: object = None,
        provider: str = CPU,
        provider_options: Mapping[str, str] | None = None,
        transport: DeviceTransport | None = None,
    ) -> None:
        urls = url.split(",") if isinstance(url, str) else url
        if not urls or not all(urls) or job in ("", ".", ".."):
            raise InvalidInputError(f"Expected a gateway's address and a job's name, got {url!r} and {job!r}.")
        if not isinstance(provider, str):
            raise InvalidInputError(f"provider: expected a name such as 'CUDAExecutionProvider', got {provider!r}.")
        if provider != CPU and training is not None:
            raise InvalidInputError(
                "provider applies to the job's graph. With training=, your code chooses the hardware."
            )
        if provider == CPU and provider_options:
            raise InvalidInputError("provider_options needs a provider other than the CPU.")

        self.examples: Examples | pd.DataFrame = []
        """A DataFrame, or a sequence of dicts from column name to value. The sequence may load its items lazily."""

        self.held_out_examples: Examples | pd.DataFrame = []
        """The examples for jobs with `evaluation.source: devices`. They must not be among `examples`."""

        self._job = job
        self._may_train = may_train
        self._memory_bytes = memory_bytes
        self._operators = None if operators is None else list(operators)
        self._custom: Training | None = (
            training if isinstance(training, TorchTraining | FlowerTraining | None) else FlowerTraining(training)
        )

        self._store = Store(Path(folder).absolute())
        self._connection = Connection(urls, self._store, enrolment_token, labels or {}, transport)
        self._provider = Provider(provider, provider_options)
        files = FileCache(self._store.folder / "files", self._connection)
        self._model = LocalModel(job, self._store, files, threads, self._provider)
        self._round = self._model.store.child("round")
        self._failures = 0
        self._awaited_round = 0

    @property
    def provider(self) -> ProviderStatus:
        """Where the device trains, and why it does not use the requested provider."""
        return self._provider.status

    def enrol(self) -> int:
        """Registers the device if necessary, and returns its number. The other methods do this too."""
        with self._session(Interruption()):
            return int(self._connection.registration()["device"])

    def take_part(self, cancel: threading.Event | None = None) -> Outcome:
        """Completes an interrupted round, or checks in and trains one round. Being offline is not an error."""
        return self._attempt(Interruption(cancel or threading.Event(), self._may_train), wait_seconds=0)

    def run(
        self, cancel: threading.Event | None = None, on_outcome: Callable[[Outcome], object] | None = None
    ) -> Outcome:
        """Takes part until the job ends or `cancel` is set, and returns the last outcome."""
        interruption = Interruption(cancel or threading.Event(), self._may_train)
        while True:
            outcome = self._attempt(interruption, _LONG_POLL_SECONDS)
            if on_outcome is not None:
                on_outcome(outcome)
            if outcome.ended or not self._wait(outcome.retry_after, interruption):
                return outcome

    def refresh(self) -> None:
        """Downloads the job's current model."""
        with self._session(Interruption()):
            self._download(self._current())

    def predict(self, examples: Examples | pd.DataFrame) -> list[dict[str, Any]]:
        """Returns the outputs of the latest downloaded model. It works offline, and while another thread trains."""
        return self._model.predict(as_examples(examples))

    @contextmanager
    def _session(self, interruption: Interruption) -> Iterator[None]:
        with self._store.locked():
            self._connection.interruption = interruption
            yield

    def _wait(self, seconds: float, interruption: Interruption) -> bool:
        """Wakes early if the job or the device's own round ends. Returns False if the wait is cancelled."""
        interval = _POLL_SECONDS
        while seconds > interval and not interruption.cancel.wait(interval):
            seconds -= interval
            # Only a round's participants poll often, so that a large population stays spread out.
            interval *= 1.1 if self._awaited_round else 2

            # The next attempt reports a failure that persists.
            with suppress(OrleansMlError, Interrupted), self._session(interruption):
                current = self._current()
                if current["ended"] or 0 < self._awaited_round <= current["round"]:
                    self._awaited_round = 0
                    return True
        return not interruption.cancel.wait(seconds)

    def _attempt(self, interruption: Interruption, wait_seconds: int) -> Outcome:
        try:
            with self._session(interruption):
                pending = self._round.read_json("assignment")
                outcome = self._complete(pending) if pending else self._check_in(wait_seconds)
        except Interrupted as interrupted:
            return Outcome(reason=str(interrupted), retry_after=_PAUSE_SECONDS)
        except Declined as declined:
            return self._failed(declined, _PAUSE_SECONDS)
        except OrleansMlError as error:
            if not (isinstance(error, UnavailableError) or error.status == 429 or (error.status or 0) >= 500):
                raise
            # The first retries come soon, because a round may still be waiting for this device.
            self._failures += 1
            return self._failed(error, min(self._failures**2, _PAUSE_SECONDS) * random.uniform(0.5, 1))

        self._failures = 0
        return outcome

    def _check_in(self, wait_seconds: int) -> Outcome:
        """Downloads and loads the model first, so that the device takes no task that it cannot finish."""
        try:
            current = self._current()
        except ConflictError as error:
            # The job ended before it had a model.
            return Outcome(reason=str(error), ended=True)

        if current["ended"]:
            self._download(current)
            return Outcome(reason=f"Job {self._job!r} has ended.", ended=True)

        training, capabilities = self._prepare(current, wait_seconds)
        assignment = self._request_task(capabilities, wait_seconds)
        if assignment.get("task"):
            return self._complete(assignment, partial(self._work, assignment, training))
        if self._current()["ended"]:
            return self._check_in(wait_seconds)
        return Outcome(reason=assignment.get("reason"), retry_after=assignment.get("retryAfterSeconds", _PAUSE_SECONDS))

    def _prepare(self, current: Json, wait_seconds: int) -> tuple[Training | None, list[str]]:
        """Returns the training, if the device can train, and the capabilities that depend on its examples."""
        if current.get("collectsStatistics"):
            if len(as_examples(self.examples)) == 0:
                raise Declined("The device has no examples. The job's statistics need them, also with training=.")
            return None, ["statistics", "measure_only"]

        if not self._has_resources(current["model"].get("graph") or {}):
            # The cluster names what is lacking, and shows it to the operator.
            reason = self._request_task(ALL_STRATEGIES, wait_seconds).get("reason")
            raise Declined(f"The device lacks the memory or the operators that the job needs. {reason or ''}")
        if not self._model.holds(current["model"]):
            self._download(current)

        held_out = as_examples(self.held_out_examples) if current["model"].get("graph") else []
        evaluation = ["evaluation"] if len(held_out) > 0 else []
        if evaluation:
            self._checked_graphs(held_out)

        training = self._custom or self._graph_training()
        if training is None and not evaluation:
            raise Declined("The device has no examples.")
        return training, evaluation + (training.capabilities() if training else ["measure_only"])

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
            if error.status == 400:
                self._round.clear()
            if not isinstance(error, Declined) and error.status not in _TASK_REJECTIONS:
                raise
            self._round.clear()
            return self._failed(error, 1.0 if error.status == 409 else _PAUSE_SECONDS)

        if not assignment["plan"].get("measure"):
            self._model.store.write("state", self._round.read("state"))
        self._round.clear()
        self._awaited_round = assignment["round"]
        return Outcome(accepted=True, round=assignment["round"])

    def _work(self, assignment: Json, training: Training | None) -> None:
        plan, interruption = assignment["plan"], self._connection.interruption
        measure = plan.get("measure") or {}
        if not measure.get("columns"):
            self._model.update(plan["model"], assignment["base"], f"tasks/{assignment['task']}/weights")

        if measure.get("columns"):
            update = count_columns(plan, as_examples(self.examples), interruption)
        elif training is None or measure:
            update = self._evaluate(plan)
        else:
            update, state = train_update(
                assignment, self._model.received(), self._model.state(), training, interruption
            )
            self._round.write("state", save(state))

        self._round.write("update", update)
        # Written last, because it marks the update as complete.
        self._round.write_json("assignment", assignment)

    def _evaluate(self, plan: Json) -> bytes:
        models = [local_weights(self._model.received(), self._model.state(), cluster=0)]
        if compared := plan["measure"]["scoring"].get("compared"):
            models.append(local_weights(self._model.fetch_weights(compared), {}, cluster=0))

        graphs, examples = self._model.graphs("training"), as_examples(self.held_out_examples)
        return score_models(plan, graphs, models, examples, self._connection.interruption)

    def _graph_training(self) -> Training | None:
        examples = as_examples(self.examples)
        if len(examples) == 0:
            return None

        graphs = self._checked_graphs(examples)
        graphs.sessions.inputs_of("training")
        return GraphTraining(graphs, examples)

    def _checked_graphs(self, examples: Examples) -> Graphs:
        graphs = self._model.graphs("training")
        for index in range(min(len(examples), _CHECKED_EXAMPLES)):
            graphs.encoder.encode(examples, index, with_targets=True)
        return graphs

    def _has_resources(self, graph: Json) -> bool:
        has_memory = self._memory_bytes is None or graph.get("memoryBytes", 0) <= self._memory_bytes
        return has_memory and (self._operators is None or set(graph.get("operators", [])) <= set(self._operators))

    def _request_task(self, capabilities: list[str], wait_seconds: int) -> Json:
        request = given(
            protocol=1,
            job=self._job,
            capabilities=_CAPABILITIES + capabilities,
            waitSeconds=wait_seconds,
            memoryBytes=self._memory_bytes,
            operators=self._operators,
        )
        return self._connection.call("POST", "check-in", json_body(request)).json()

    def _current(self) -> Json:
        return self._connection.call("GET", f"{self._model.route}/model").json()

    def _download(self, current: Json) -> None:
        try:
            self._model.update(current["model"], current["weights"])
        except NotFoundError:
            # Later rounds may have replaced the weights during a long download.
            if (latest := self._current())["weights"] == current["weights"]:
                raise UnavailableError(f"The files of job {self._job!r} are not available yet.") from None
            self._download(latest)

    def _failed(self, error: OrleansMlError, pause_seconds: float) -> Outcome:
        _log.warning("Job %r: %s", self._job, error)
        return Outcome(reason=str(error), retry_after=error.retry_after or pause_seconds)
