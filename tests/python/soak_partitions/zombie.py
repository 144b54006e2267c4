"""Sends writes to a silo that was declared dead while it was paused, after its successors have only read the objects.

Without fencing, the old activations still hold valid ETags, so they acknowledge writes that the cluster never sees.
"""

import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait
from functools import partial

from .cluster import Cluster
from .faults import Faults
from .history import Request, SetupError, Verdict, clock, now, wait_until
from .network import SILOS, between
from .registry import Registry
from .schedule import Fault

MODELS = [f"zombie-{index}" for index in range(8)]
KEYS = ["zombie-key-0", "zombie-key-1"]
PROJECT = "zombie-project"
TAKEOVER_SECONDS = 90
# A write is acknowledged only after its notifications to the other silos have timed out.
RACE_SECONDS = 8


class Zombie:
    def __init__(self, victim: str, cluster: Cluster, faults: Faults, registry: Registry) -> None:
        self.victim, self._others = victim, [silo for silo in SILOS if silo != victim]
        self._cluster, self._faults, self._registry = cluster, faults, registry

    def create(self) -> None:
        """Creates the objects. Call this while the victim is the only silo, so that their grains are activated there."""
        with ThreadPoolExecutor(2) as pool:
            list(pool.map(lambda model: self._registry.create_model(model, 2, [self.victim]), MODELS))
        for key in KEYS:
            self._registry.create_key(key, [self.victim])
        self._registry.create_project(PROJECT, [self.victim])

    def run(self) -> Verdict:
        verdict, writes = Verdict("zombie phase"), self._writes()
        if any(each.silo == self.victim for each in self._cluster.exits):
            verdict.inconclusive.append(f"{self.victim} had exited before, so its grains had moved")
        # The victim must know where its grains are, because it will not reach the other silos' part of the directory.
        self._read(self.victim, is_current=False)

        pause = Fault("pause", (self.victim,), 0, 0)
        cut = Fault("peers", (self.victim,), 0, 0, between(self.victim, SILOS))
        taken_over = threading.Event()
        with ThreadPoolExecutor(len(writes)) as pool:
            # Half of the requests pass authentication before the pause, and then wait for their bodies.
            hold = partial(taken_over.wait, TAKEOVER_SECONDS)
            futures = [pool.submit(write, before_body=hold) for write in writes[::2]]
            time.sleep(1)
            self._faults.begin(pause)
            self._faults.begin(cut)
            try:
                if not wait_until(lambda: all(map(self._read, self._others)), TAKEOVER_SECONDS):
                    raise SetupError(f"The other silos did not take over from {self.victim} in {TAKEOVER_SECONDS} s.")
            finally:
                taken_over.set()
            futures += [pool.submit(write) for write in writes[1::2]]

            # The victim would learn of its death from its peers or from the table. Delaying both widens the race.
            with self._cluster.database.membership_locked():
                time.sleep(0.3)
                self._faults.end(pause)
                wait(futures, RACE_SECONDS)

        # Read before the link is healed, while nothing can reach the old activations.
        results = [future.result() for future in futures]
        observed = wait_until(lambda: all(map(self._read, self._others)), TAKEOVER_SECONDS)
        self._faults.end(cut)

        outcomes = sorted(request.status for request in results)
        print(f"{clock(now())} the zombie's responses: {' '.join(map(str, outcomes))}")
        verdict.require(len(results), 0, "writes")
        verdict.require(sum(request.succeeded for request in results), 0, "acknowledged")
        verdict.require(sum(request.status > 0 for request in results), 0, "with a response")
        if not observed:
            verdict.inconclusive.append("the objects could not be read afterwards")
        return verdict

    def _writes(self) -> list[Callable[..., Request]]:
        registry, half = self._registry, len(MODELS) // 2
        return [
            *(partial(registry.move_alias, self.victim, model, 2) for model in MODELS[:half]),
            *(partial(registry.review, self.victim, model, 2, "propose") for model in MODELS[half:]),
            partial(registry.set_quota, self.victim, PROJECT),
            partial(registry.change_key, self.victim, KEYS[0], True),
            partial(registry.change_key, self.victim, KEYS[1], False),
        ]

    def _read(self, silo: str, is_current: bool = True) -> bool:
        registry = self._registry
        models = all(registry.read_model(silo, model, is_current) for model in MODELS)
        return models and registry.read_keys(silo, is_current) and registry.read_quotas(silo, is_current)
