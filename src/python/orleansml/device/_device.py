"""The device that an app uses."""

import math
import os
import threading
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path
from typing import Any

import pandas as pd

from .._bodies import json_body
from ..errors import InvalidInputError, NotFoundError, OrleansMlError, PermissionDeniedError
from ._aliased_model import AliasedModel
from ._connection import FORGOTTEN, Connection, DeviceTransport, is_forgotten, is_temporary
from ._custom_training import FlowerTraining, TorchTraining
from ._examples import Examples, as_examples
from ._files import FileCache
from ._interruption import Declined, Interrupted, Interruption
from ._local_model import LocalModel, Resources
from ._participation import PAUSE_SECONDS, SHORT_PAUSE_SECONDS, LocalData, Participation, failure, jittered
from ._provider import CPU, Provider, ProviderStatus
from ._results import DeviceStatus, Outcome, Personalization
from ._store import Store
from ._training import Training

_POLL_SECONDS = 5.0
_LONG_POLL_SECONDS = 15


class Device:
    """Trains a federated model on local examples, and predicts with it.

    `job` is a model and alias, such as `push@champion`, or a job's name. With an alias, the device predicts with its
    version and finds the model's current job. Until its first download, it uses the file `bundled_model`. It keeps its
    version if a new one needs more than the app's `columns`, by default those of its examples and current version.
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
        bundled_model: str | os.PathLike[str] | None = None,
        columns: Collection[str] | None = None,
    ) -> None:
        urls = url.split(",") if isinstance(url, str) else url
        if not urls or not all(urls) or job in ("", ".", ".."):
            raise InvalidInputError(f"Expected a gateway's address and a name, got {url!r} and {job!r}.")
        if not isinstance(provider, str):
            raise InvalidInputError(f"provider: expected a name such as 'CUDAExecutionProvider', got {provider!r}.")
        if provider != CPU and training is not None:
            raise InvalidInputError(
                "provider applies to the job's graph. With training=, your code chooses the hardware."
            )
        if provider == CPU and provider_options:
            raise InvalidInputError("provider_options needs a provider other than the CPU.")
        if "@" not in job and (bundled_model is not None or columns is not None):
            raise InvalidInputError(f"bundled_model and columns need a name such as 'push@champion', got {job!r}.")
        if isinstance(columns, str):
            raise InvalidInputError(f"columns: expected a list of names, got {columns!r}.")

        self.examples: Examples | pd.DataFrame = []
        """A DataFrame, or a sequence of dicts from column name to value. The sequence may load its items lazily."""

        self.held_out_examples: Examples | pd.DataFrame = []
        """The examples for jobs with `evaluation.source: devices`. They must not be among `examples`."""

        self._name = job
        self._may_train = may_train
        self._columns = columns
        self._custom: Training | None = (
            training if isinstance(training, TorchTraining | FlowerTraining | None) else FlowerTraining(training)
        )

        self._store = Store(Path(folder).absolute())
        self._connection = Connection(urls, self._store, enrolment_token, labels or {}, transport)
        self._provider = Provider(provider, provider_options)
        files = FileCache(self._store.folder / "files", self._connection)
        offered = None if operators is None else list(operators)
        self._resources = Resources(self._store, files, threads, self._provider, memory_bytes, offered)
        self._failures = 0

        self._job: Participation | None = None
        self._model: LocalModel
        if "@" in job:
            self._model = AliasedModel(job, self._resources, Path(bundled_model).absolute() if bundled_model else None)
        else:
            self._model = self._join(job).model

    @property
    def provider(self) -> ProviderStatus:
        """Where the device trains, and why it does not use the requested provider."""
        return self._provider.status

    def enrol(self) -> int:
        """Registers the device if necessary, and returns its number. The other methods do this too."""
        with self._session(Interruption()):
            return int(self._connection.registration()["device"])

    def enrol_again(self) -> int:
        """Enrols a device that was forgotten, and returns its number. Call it only if the user asks for that."""
        with self._store.locked():
            self._connection.interruption = Interruption()
            if self._store.has(FORGOTTEN):
                self._erase()
            number = int(self._connection.register(rejoin=True)["device"])
            self._store.remove(FORGOTTEN)
            return number

    def forget(self) -> str | None:
        """Makes the cluster forget this device, and erases its state. While offline, it fails and erases nothing.

        Returns a warning if a round in progress can no longer leave out the device's update.
        """
        warning: str | None = None
        try:
            with self._session(Interruption()):
                warning = self._connection.call("POST", "forget", json_body({})).json().get("warning")
                self._erase()
        except OrleansMlError as error:
            if not is_forgotten(error):
                raise
        return warning

    def status(self) -> DeviceStatus:
        """Returns the version that predicts, and whether the device was forgotten. It works offline."""
        version = (self._model.stored() or {}).get("version")
        return DeviceStatus(version, self._model.store.read_json("reason"), self._store.has(FORGOTTEN))

    def take_part(self, cancel: threading.Event | None = None) -> Outcome:
        """Completes an interrupted round, or checks in and trains one round. Being offline is not an error."""
        return self._attempt(Interruption(cancel or threading.Event(), self._may_train), wait_seconds=0)

    def run(
        self, cancel: threading.Event | None = None, on_outcome: Callable[[Outcome], object] | None = None
    ) -> Outcome:
        """Takes part until an outcome has `ended` or `cancel` is set, and returns the last outcome."""
        interruption = Interruption(cancel or threading.Event(), self._may_train)
        while True:
            outcome = self._attempt(interruption, _LONG_POLL_SECONDS)
            if on_outcome is not None:
                on_outcome(outcome)
            if outcome.ended or not self._wait(outcome.retry_after, interruption):
                return outcome

    def refresh(self) -> None:
        """Downloads the alias's version, or the job's current model. `status` says why a version was not adopted."""
        with self._session(Interruption()):
            if isinstance(self._model, AliasedModel):
                self._model.refresh(self._connection, self._known_columns(as_examples(self.examples)))
            else:
                self._join(self._name).refresh()

    def predict(self, examples: Examples | pd.DataFrame) -> list[dict[str, Any]]:
        """Returns the outputs of the stored model. It works offline, and while another thread trains."""
        return self._model.predict(as_examples(examples))

    def personalize(self, *, epochs: int = 20, learning_rate: float = 0.1, batch: int = 16) -> Personalization:
        """Fits only the personal weights to `examples`, from their current values. It works offline."""
        if epochs < 1 or batch < 0 or not 0 < learning_rate < math.inf:
            raise InvalidInputError(
                f"Expected epochs > 0, learning_rate > 0 and batch >= 0, got {epochs}, {learning_rate} and {batch}."
            )

        work = {"epochs": epochs, "learningRate": learning_rate, "batch": batch}
        interruption = Interruption()
        with self._session(interruption):
            return self._model.personalize(as_examples(self.examples), work, interruption)

    @contextmanager
    def _session(self, interruption: Interruption) -> Iterator[None]:
        with self._store.locked():
            self._connection.interruption = interruption
            if not self._store.has(FORGOTTEN):
                try:
                    yield
                    return
                except OrleansMlError as error:
                    if not is_forgotten(error):
                        raise

            self._erase()
            message = "This device was forgotten, and has erased its state. enrol_again() lets it take part again."
            forgotten = PermissionDeniedError(message, "not_selected", 403)
            forgotten.reason = FORGOTTEN
            raise forgotten

    def _erase(self) -> None:
        """The marker comes first, so that the next call finishes an interrupted erasure."""
        with self._resources.lock:
            self._store.write(FORGOTTEN, b"")
            # The secret stays, because the cluster ties a block and the privacy limits to it.
            self._store.remove("registration")
            for folder in ("models", "jobs", "personal", "files"):
                self._store.child(folder).clear()

            self._model.unload()
            if self._job:
                self._job.model.unload()

    def _wait(self, seconds: float, interruption: Interruption) -> bool:
        """Wakes early if the job or the device's own round ends. Returns False if the wait is cancelled."""
        interval = _POLL_SECONDS
        while self._job and seconds > interval and not interruption.cancel.wait(interval):
            seconds -= interval
            # Only a round's participants poll often, so that a large population stays spread out.
            interval *= 1.1 if self._job.awaited_round else 2

            # The next attempt reports a failure that persists.
            with suppress(OrleansMlError, Interrupted), self._session(interruption):
                if self._job.has_advanced():
                    return True
            if self._store.has(FORGOTTEN):
                return True
        return not interruption.cancel.wait(seconds)

    def _attempt(self, interruption: Interruption, wait_seconds: int) -> Outcome:
        try:
            with self._session(interruption):
                outcome = self._participate(wait_seconds)
        except Interrupted as interrupted:
            return Outcome(reason=str(interrupted), retry_after=jittered(PAUSE_SECONDS))
        except OrleansMlError as error:
            if is_forgotten(error):
                return Outcome(reason=str(error), ended=True, forgotten=True)
            if isinstance(error, Declined) or error.code == "not_selected":
                return failure(self._name, error, PAUSE_SECONDS)
            if not is_temporary(error):
                raise
            # The first retries come soon, because a round may still be waiting for this device.
            self._failures += 1
            return failure(self._name, error, min(self._failures**2, PAUSE_SECONDS))

        self._failures = 0
        return outcome

    def _participate(self, wait_seconds: int) -> Outcome:
        data = LocalData(as_examples(self.examples), as_examples(self.held_out_examples), self._custom)
        if not isinstance(self._model, AliasedModel):
            job = self._join(self._name)
            return job.resume() or job.check_in(data, wait_seconds)

        try:
            return self._follow(self._model, data, wait_seconds)
        except NotFoundError as error:
            # An app may ship before its model is published.
            return failure(self._name, error, PAUSE_SECONDS)

    def _follow(self, model: AliasedModel, data: LocalData, wait_seconds: int) -> Outcome:
        """Takes part in the model's current job."""
        previous = model.store.read_json("job")
        if previous and (resumed := self._join(previous).resume()):
            return resumed

        current = model.refresh(self._connection, self._known_columns(data.examples))
        if not (job := current.get("job")):
            self._job = None
            reason = f"{self._name!r} has no job for this device now."
            return Outcome(reason=reason, retry_after=current["retryAfterSeconds"])

        if job != previous:
            model.restore_personal(current, previous)
            if previous:
                self._join(previous).model.store.clear()
            model.store.write_json("job", job)

        outcome = self._join(job).check_in(data, wait_seconds)
        # The next attempt gets the job's version if it was promoted, and another job may follow.
        return replace(outcome, ended=False, retry_after=jittered(SHORT_PAUSE_SECONDS)) if outcome.ended else outcome

    def _join(self, job: str) -> Participation:
        if self._job is None or self._job.job != job:
            self._job = Participation(job, self._connection, self._resources, needs_final_model=job == self._name)
        return self._job

    def _known_columns(self, examples: Examples) -> Collection[str]:
        if self._columns is not None or len(examples) == 0:
            return self._columns or ()
        ends = (examples[0], examples[len(examples) - 1])
        return {name for example in ends if isinstance(example, Mapping) for name in example}
