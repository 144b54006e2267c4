"""The calendar: monthly jobs, a killed silo and a rollback. Nothing reacts to a job's messages."""

import signal
import time
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import datetime
from typing import Any

import numpy as np
from bench_federated.jobs import declare
from bench_federated.tables import Table
from soak_lifecycle.api import Api, require
from soak_lifecycle.cluster import Cluster

from orleansml.device import Device

from .clock import Clock
from .phones import DAYS, MODEL, RELEASE_DAY, Phone

DAY_SECONDS = 86_400
JOB_DAYS = (0, 35, 75)
KILL_JOB, KILL_ROUND = "month-2", 4
ROLLBACK_DAY = 45
ONLINE = 0.7
"""The probability that a phone is charging and online in a night."""

SKIP_SECONDS = 30
STALLED_SECONDS = 1_500
LATE_SECONDS, STRAGGLER_SECONDS = 230, 20
POLL_SECONDS = 0.5


class Months:
    def __init__(
        self, cluster: Cluster, api: Api, clock: Clock, table: Table, phones: list[Phone], new_column: str, cohort: int
    ) -> None:
        self._cluster = cluster
        self._api = api
        self._clock = clock
        self._table = table
        self._phones = phones
        self._new_column = new_column
        self._cohort = cohort
        self._token = api.post("federated/enrolments", {"expiresInSeconds": 365 * DAY_SECONDS})["token"]
        self._job: str | None = None
        self._latest = 0
        self._was_killed = False
        self._late_since: dict[tuple[str | None, int], float] = {}
        self.champions: list[int] = []

    def run(self, rng: np.random.Generator) -> None:
        start = self._clock.now()
        for day in range(DAYS):
            self._clock.skip_to(start + day * DAY_SECONDS)
            if day in JOB_DAYS:
                self._submit(day)
            if day == ROLLBACK_DAY:
                self._roll_back()

            online = [phone for phone in self._phones if phone.is_installed(day) and rng.random() < ONLINE]
            apps = [(phone, phone.open(self._cluster.urls[0], self._token, day, self._new_column)) for phone in online]
            if self._job:
                self._train(apps, day)
            else:
                self._idle(apps, day)

        require(self._job is None, f"{self._job} has not ended")
        require(self._was_killed, "the silo was never killed")

    def _submit(self, day: int) -> None:
        require(self._job is None, f"{self._job} has not ended after a month")
        self._job = f"month-{JOB_DAYS.index(day) + 1}"
        loss = "log_loss" if self._table.classes else "rmse"
        job: dict[str, Any] = {
            "name": self._job,
            "model": declare(self._table) | {"register_as": MODEL},
            "cohort": {"size": self._cohort},
            "evaluation": {"source": "devices", "every": 10},
            "stop": {"rounds": 10},
            "promotion": {"when": [f"{loss} < champion.{loss}"]},
        }
        if day < RELEASE_DAY:
            inputs = job["model"]["input_features"]
            job["model"]["input_features"] = [each for each in inputs if each["name"] != self._new_column]
        else:
            job["model"]["start"] = f"{MODEL}@champion"
        self._api.post("federated/jobs", job)

    def _roll_back(self) -> None:
        """If the second job was not promoted, an operator has just tried its version, and now undoes that."""
        alias = f"models/{MODEL}/aliases/champion"
        if len(self.champions) == 1:
            self._api.put(alias, {"version": self._latest})
        self._api.put(alias, {"version": self.champions[0], "resume": True})
        self.champions.append(self.champions[0])
        print(f"day {ROLLBACK_DAY}: rolled back from version {self._latest} to {self.champions[0]}")

    def _idle(self, apps: list[tuple[Phone, Device]], day: int) -> None:
        """Without a job, a phone wakes once a night. It must then have the champion, and predict with its own columns."""
        for phone, device in apps:
            if phone.due > self._clock.now():
                continue

            phone.wake(device, self._clock)
            status = device.status()
            require(status.version == self.champions[-1], f"day {day}: a phone lacks the champion: {status}")
            if day in (ROLLBACK_DAY - 1, ROLLBACK_DAY, DAYS - 1):
                device.predict(device.examples)

    def _train(self, apps: list[tuple[Phone, Device]], day: int) -> None:
        """Wakes each phone when it is due. The night ends with the job, or when the job makes no progress."""
        working: dict[int, Future[None]] = {}
        progress, progressed_at = None, self._clock.now()
        with ThreadPoolExecutor(len(apps)) as threads:
            while not (job := self._api.get(f"federated/jobs/{self._job}")).get("endedAt"):
                if (rounds := (job["succeededRounds"], job.get("measuredRounds"))) != progress:
                    progress, progressed_at = rounds, self._clock.now()
                for index in [index for index, work in working.items() if work.done()]:
                    working.pop(index).result()
                if not working and self._clock.now() > progressed_at + STALLED_SECONDS:
                    print(f"day {day}: {self._job} waits in round {job['round']}: {job.get('error')}")
                    return

                self._kill_once(job)
                for index, (phone, device) in enumerate(apps):
                    if index not in working and phone.due <= self._clock.now():
                        working[index] = threads.submit(phone.wake, device, self._clock)
                self._pass_time(job, len(working))

        for work in working.values():
            work.result()
        self._report(job, day)

    def _pass_time(self, job: dict[str, Any], working: int) -> None:
        """Skips only while the silo and all phones that are awake wait for further phones."""
        steps = job.get("steps") or {}
        is_gathering = not steps.get("shares") and working <= steps.get("keys", 0) < self._cohort
        if job.get("roundPhase") == "open" and is_gathering and not (working and self._awaits_stragglers(job)):
            self._clock.skip_to(self._clock.now() + SKIP_SECONDS)
        else:
            time.sleep(POLL_SECONDS)

    def _awaits_stragglers(self, job: dict[str, Any]) -> bool:
        """Late in a round, the silo continues with a quorum after a timeout in real time, which must not be skipped."""
        if datetime.fromisoformat(job["roundDeadline"]).timestamp() - self._clock.now() > LATE_SECONDS:
            return False
        since = self._late_since.setdefault((self._job, job["round"]), time.monotonic())
        return time.monotonic() - since < STRAGGLER_SECONDS

    def _kill_once(self, job: dict[str, Any]) -> None:
        is_masking = job.get("roundPhase") == "open" and (job.get("steps") or {}).get("keys")
        if self._job == KILL_JOB and job["round"] >= KILL_ROUND and is_masking and not self._was_killed:
            print(f"killing the silo in round {job['round']} of {self._job}")
            self._cluster.restart(0, signal.SIGKILL)
            self._was_killed = True

    def _report(self, job: dict[str, Any], day: int) -> None:
        require(job["phase"] == "succeeded", f"{self._job} ended as {job['phase']}: {job.get('error')}")
        require(job["spec"].get("secure"), f"{self._job} did not mask its updates")
        promotion = job["promotion"]
        self._latest = int(job["version"].split("@")[1])
        if promotion["promoted"]:
            self.champions.append(self._latest)
        require(self.champions, f"the first job was not promoted: {promotion.get('reason')}")

        failed = job["round"] - job["succeededRounds"] - job["measuredRounds"]
        verdict = "promoted" if promotion["promoted"] else f"not promoted: {promotion.get('reason')}"
        print(f"day {day}: {self._job} made {job['version']} in {job['round']} rounds ({failed} failed), {verdict}")
        self._job = None
