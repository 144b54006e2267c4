"""One run: sets up the cluster, applies the faults under load, waits for recovery and checks the history."""

import itertools
import random
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from . import schedule
from .budgets import Budgets
from .cluster import Cluster
from .faults import MEMBERSHIP_SECONDS, Faults, stale_since
from .federated import DEVICES, Federation
from .files import Files
from .flows import Flows
from .history import Api, SetupError, Verdict, now, wait_until
from .network import SILOS
from .registry import VERSIONS, Registry
from .responses import check_responses
from .rollback import Rollback
from .silos import START_SECONDS
from .zombie import Zombie

MODELS = [f"model-{index}" for index in range(4)]
KEYS = [f"key-{index}" for index in range(4)]
PROJECTS = ["project-0", "project-1"]
ROWS = "x,y\n" + "".join(f"{index / 250},{index % 3 == 0}\n" for index in range(250))
RECOVERY_SECONDS = 150
# The parts of the run's duration that have no scheduled faults: the zombie phase, and calm periods after it and at the end.
ZOMBIE_SECONDS = 15
CALM_SECONDS = 15


class Soak:
    def __init__(self, seed: int, minutes: int, checkout: Path, folder: Path, silo_arguments: list[str]) -> None:
        self._seed, self._seconds = seed, minutes * 60
        self._schedule = schedule.plan(seed, self._seconds - ZOMBIE_SECONDS - 2 * CALM_SECONDS)
        skewed = {fault.silos[0] for fault in self._schedule if fault.kind == "skew"}
        self._cluster = Cluster(checkout, folder, silo_arguments, skewed)
        self.api = api = Api({silo: self._cluster.address_of(silo) for silo in SILOS}, self._cluster.key)
        self._files = Files(api, self._cluster)
        self._faults = Faults(self._cluster, self._files)
        self._registry, self._budgets, self._flows = Registry(api), Budgets(api), Flows(api)
        self._federation = Federation(api)
        self._zombie = Zombie(SILOS[seed % len(SILOS)], self._cluster, self._faults, self._registry)
        self._stopping = threading.Event()

    def run(self) -> list[Verdict]:
        with ExitStack() as cleanup:
            self._set_up(cleanup)
            began = now()
            verdicts = [self._apply_faults()]
            self._flows.require_scheduled_runs(until=now() - CALM_SECONDS)
            verdicts.append(self._recover())

            disturbances = self._faults.with_evictions()
            verdicts += self._registry.check(partial(stale_since, disturbances=disturbances))
            verdicts.append(check_responses([each for each in self.api.requests if each.start > began], disturbances))
            verdicts.append(self._flows.check())
            rollback = Rollback(schedule.plan_rollback(self._seed), self._cluster, self._faults, self.api)
            for name, check in (
                ("federated updates", self._federation.check),
                ("privacy budgets", self._budgets.check),
                ("model files", self._files.check),
                ("rollback", partial(rollback.run, self._use_registry)),
            ):
                try:
                    verdicts.append(check())
                except SetupError as error:
                    verdicts.append(Verdict(name, inconclusive=[f"a request that the check needs failed: {error}"]))
            return verdicts

    def _set_up(self, cleanup: ExitStack) -> None:
        victim = self._zombie.victim
        self._cluster.open(cleanup)
        self._cluster.database.add_replica()
        self._cluster.start([victim], self.api, cleanup)
        self._zombie.create()
        self._cluster.start([silo for silo in SILOS if silo != victim], self.api, cleanup)

        with ThreadPoolExecutor(1) as pool:
            federation = pool.submit(self._federation.create, ROWS)
            for model, silo in zip(MODELS, itertools.cycle(SILOS)):
                self._registry.create_model(model, VERSIONS, [silo])
            for key in KEYS:
                self._registry.create_key(key, SILOS)
            for project in PROJECTS:
                self._registry.create_project(project, SILOS)
            self._budgets.create(ROWS)
            self._flows.create(cleanup)
            federation.result()
        self._files.create(self._schedule)
        if not self._federation.finishes_a_round(START_SECONDS):
            raise SetupError(f"The federated job did not finish a round. The last request: {self.api.requests[-1]}")

    def _apply_faults(self) -> Verdict:
        began, clients, numbers = now(), list[Future[None]](), itertools.count()
        with ThreadPoolExecutor(32) as pool, ExitStack() as stop:
            stop.callback(self._stopping.set)

            def repeat(seconds: float, silos: list[str], action: Callable[[str, random.Random], object]) -> None:
                generator = random.Random(f"{self._seed}/{next(numbers)}")
                clients.append(pool.submit(self._repeat, seconds, silos, action, generator))

            for device in range(DEVICES):
                repeat(2, SILOS, lambda silo, _, device=device: self._federation.act(silo, device))
            repeat(6, SILOS, lambda silo, _: self._flows.act(silo))
            for silo in SILOS:
                repeat(12, [silo], lambda silo, _: self._budgets.act(silo, (now() - began) / self._seconds))
            verdict = self._zombie.run()

            # Keys and quotas share one grain, and a write to it through a successor would have fenced the zombie.
            for silo in SILOS * 2:
                repeat(0.8, [silo], self._use_registry)
            for silo in SILOS:
                repeat(2, [silo], self._files.act)
            time.sleep(CALM_SECONDS)
            self._faults.follow(self._schedule)
            time.sleep(MEMBERSHIP_SECONDS)

        for client in clients:
            client.result()
        return verdict

    def _use_registry(self, silo: str, generator: random.Random) -> None:
        self._registry.act(silo, generator, MODELS, KEYS, PROJECTS)

    def _repeat(
        self, seconds: float, silos: list[str], action: Callable[[str, random.Random], object], generator: random.Random
    ) -> None:
        while not self._stopping.wait(generator.uniform(0, 2 * seconds)):
            action(generator.choice(silos), generator)

    def _recover(self) -> Verdict:
        """Waits until every silo serves every kind of request. The final reads are part of the history."""
        verdict, registry, began = Verdict("recovery"), self._registry, now()

        def serves(silo: str) -> bool:
            return (
                self.api.is_ready(silo)
                and registry.read_all(silo)
                and registry.move_alias(silo, MODELS[0], 1, force=False).succeeded
                and registry.review(silo, MODELS[0], 1, "propose").succeeded
                and registry.change_key(silo, KEYS[0], revoke=True).succeeded
                and registry.set_quota(silo, PROJECTS[0]).succeeded
                and self._flows.act(silo).succeeded
            )

        for silo in SILOS:
            if not wait_until(partial(serves, silo), began + RECOVERY_SECONDS - now()):
                last = next(request for request in reversed(self.api.requests) if request.silo == silo)
                readiness = self.api.send(silo, "GET", "/health/ready")
                verdict.violate(f"{silo} does not serve {RECOVERY_SECONDS} s after the last fault", last, readiness)
        verdict.summary = f"served {now() - began:.0f} s after the load, {len(self._cluster.exits)} exits"
        if verdict.violations:
            return verdict

        for silo in SILOS:
            if not wait_until(partial(registry.read_all, silo), RECOVERY_SECONDS):
                verdict.violate(f"{silo} stopped serving again", self.api.requests[-1])
            registry.use_keys(silo)
        self._budgets.exhaust()
        if not self._federation.finishes_a_round(RECOVERY_SECONDS):
            verdict.violate("the federated job finishes no round", *self.api.requests[-DEVICES:])
        wait_until(self._flows.has_caught_up, RECOVERY_SECONDS)
        return verdict
