"""Takes the database back in time under running silos.

A rollback loses acknowledged changes, so it follows the checks of the history, and has checks of its own.
"""

import itertools
import random
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial
from typing import Any

from . import schedule
from .cluster import Cluster
from .faults import Faults
from .files import MIN_PREDICTIONS, Version, check_predictions, import_version, predict
from .history import Api, Request, SetupError, Verdict, clock, now, wait_until

MODEL = "reissued"
RECOVERY_SECONDS = 150
# A silo that reaches the database sees the rollback at its next probe. The rest allows for a busy machine.
DETECTION_SECONDS = 5


class Rollback:
    def __init__(self, plan: schedule.Rollback, cluster: Cluster, faults: Faults, api: Api) -> None:
        self._plan, self._cluster, self._faults, self._api = plan, cluster, faults, api
        self._stopping = threading.Event()
        self._predictions: list[Request] = []

    def run(self, act: Callable[[str, random.Random], object]) -> Verdict:
        """`act` sends one request of the background load."""
        verdict, database = Verdict(f"rollback by {self._plan.kind}"), self._cluster.database
        if self._api.require("GET", "status").get("rollback"):
            verdict.violate("a rollback was reported before there was one", self._api.requests[-1])
        key = self._create_key("revoked-later")
        self._import(1)

        (database.back_up if self._plan.kind == "restore" else database.detach_replica)()
        lost, lost_key = self._import(100), self._create_key("lost")
        if not wait_until(lambda: all(predict(self._api, silo, lost).succeeded for silo in self._api.silos), 30):
            raise SetupError(str(self._api.requests[-1]))

        with ThreadPoolExecutor() as pool, ExitStack() as stop:
            stop.callback(self._stopping.set)
            clients = [pool.submit(self._load, silo, lost, act) for silo in self._api.silos]
            time.sleep(self._plan.lost_seconds)
            self._roll_back()
            detected = now() + DETECTION_SECONDS
            time.sleep(DETECTION_SECONDS)

            reissued = self._import(200)
            self._api.require("DELETE", f"keys/{key['key']['id']}")
            for silo in self._api.silos:
                if not wait_until(partial(self._has_recovered, silo, reissued), detected + RECOVERY_SECONDS - now()):
                    verdict.violate(f"{silo} does not serve, or does not report the rollback", self._api.requests[-1])
            verdict.summary = f"served after {now() - detected + DETECTION_SECONDS:.0f} s"
        for client in clients:
            client.result()

        if reissued.number != lost.number:
            verdict.inconclusive.append(f"version {lost.number} was not lost")
        for silo in itertools.islice(itertools.cycle(self._api.silos), MIN_PREDICTIONS):
            self._predictions.append(predict(self._api, silo, reissued))
        check_predictions(verdict, [(reissued, each) for each in self._predictions if each.start > detected])
        for silo, rejected in itertools.product(self._api.silos, (key, lost_key)):
            if (use := self._api.send(silo, "GET", "/v2", key=rejected["secret"])).succeeded:
                verdict.violate(f"{silo} accepts the key {rejected['key']['name']}", use)
        return verdict

    def _roll_back(self) -> None:
        database, fault = self._cluster.database, self._plan.fault
        if fault:
            self._faults.begin(fault)

        print(f"{clock(now())} rollback by {self._plan.kind}")
        if self._plan.kind == "restore":
            database.restore()
        else:
            database.crash()
            database.promote()

        if fault:
            time.sleep(fault.end)
            self._faults.end(fault)

    def _load(self, silo: str, version: Version, act: Callable[[str, random.Random], object]) -> None:
        generator = random.Random(f"{self._plan}/{silo}")
        while not self._stopping.wait(0.3):
            self._predictions.append(predict(self._api, silo, version))
            act(silo, generator)

    def _has_recovered(self, silo: str, version: Version) -> bool:
        if not self._api.is_ready(silo) or not predict(self._api, silo, version).succeeded:
            return False
        status = self._api.send(silo, "GET", "status")
        return status.succeeded and bool(status.body.get("rollback"))

    def _import(self, factor: int) -> Version:
        deadline = now() + RECOVERY_SECONDS
        for silo in itertools.cycle(self._api.silos):
            if version := import_version(self._api, silo, MODEL, factor):
                return version
            if now() > deadline:
                break
            time.sleep(0.5)
        raise SetupError(f"No silo imported a version in {RECOVERY_SECONDS} s: {self._api.requests[-1]}")

    def _create_key(self, name: str) -> Any:
        return self._api.require("POST", "keys", {"name": name, "roles": ["reader"], "commandId": name})
