"""Takes three silos under load through Patroni's switchovers and failovers, which no client may notice."""

import itertools
import threading
import time
from collections import Counter, defaultdict
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from .files import Version, check_predictions, import_version, predict
from .history import NO_RESPONSE, NOT_SENT, Api, Request, SetupError, Verdict, clock, now
from .network import SILOS
from .patroni import Patroni
from .registry import scaling_model
from .silos import Silos

SWITCHOVERS = 5
CRASHES = 2
CALM_SECONDS = 8
# As in the Python client.
CLIENT_TIMEOUT_SECONDS = 100
RETRY_SECONDS = 75
RETRIED = (NOT_SENT, NO_RESPONSE, 429, 503)
MIN_WRITES = 20


class Switchovers:
    def __init__(self, checkout: Path, folder: Path, silo_arguments: list[str]) -> None:
        self._patroni = Patroni(folder)
        self._silos = Silos(checkout, folder, silo_arguments, self._patroni.connection)
        self.api = Api({silo: self._silos.address_of(silo) for silo in SILOS}, self._silos.key)
        self._stopping = threading.Event()
        self._predictions: list[Request] = []
        self._acknowledged: dict[str, list[str]] = defaultdict(list)
        self._write_seconds: list[float] = []
        self._writes = Verdict("writes")

    def run(self) -> list[Verdict]:
        with ExitStack() as cleanup:
            self._patroni.open(cleanup)
            self._silos.start(SILOS, self.api, cleanup)
            self.api.require("PUT", "topics/events", {"partitions": 2})
            key = self.api.require("POST", "keys", {"name": "load", "roles": ["predictor"]})["secret"]
            if not (served := import_version(self.api, SILOS[0], "served", 3)):
                raise SetupError(str(self.api.requests[-1]))
            # A model cannot be loaded without the database.
            for silo in SILOS:
                predict(self.api, silo, served)

            loads = [(0.1, partial(self._predict, key)), (0.1, self._publish), (2, self._import), (5, self._add_key)]
            with ThreadPoolExecutor(len(SILOS) * len(loads)) as pool, ExitStack() as stop:
                stop.callback(self._stopping.set)
                clients = [pool.submit(self._repeat, silo, *load) for silo in SILOS for load in loads]
                self._disturb()
            for client in clients:
                client.result()

            return [self._check_silos(), self._check_predictions(served), self._check_writes()]

    def _disturb(self) -> None:
        switchovers = [("switchover", self._patroni.switch_over)] * SWITCHOVERS
        crashes = [("crash", self._patroni.crash)] * CRASHES
        for name, step in [
            *switchovers,
            *crashes,
            ("asynchronous mode", self._patroni.make_asynchronous),
            *switchovers,
        ]:
            time.sleep(CALM_SECONDS)
            print(f"{clock(now())} {name}")
            step()
        time.sleep(CALM_SECONDS)

    def _repeat(self, silo: str, seconds: float, action: Callable[[str, str], None]) -> None:
        numbers = itertools.count()
        while not self._stopping.wait(seconds):
            action(silo, f"{silo}-{next(numbers)}")

    def _predict(self, key: str, silo: str, name: str) -> None:
        body = {"id": name, "inputs": [{"name": "x", "datatype": "FP32", "shape": [1], "data": [1]}]}
        self._predictions.append(self.api.send(silo, "POST", "/v2/models/served/infer", body, key=key))

    def _publish(self, silo: str, name: str) -> None:
        body = {"events": [{"id": name, "key": name, "data": {}}]}
        self._write(silo, "events", name, "topics/events/events", body)

    def _import(self, silo: str, name: str) -> None:
        body = scaling_model(len(self._write_seconds))
        self._write(silo, "models", name, f"models/{name}/import?commandId={name}", body, "application/octet-stream")

    def _add_key(self, silo: str, name: str) -> None:
        self._write(silo, "keys", name, "keys", {"name": name, "roles": ["reader"], "commandId": name})

    def _write(self, silo: str, kind: str, name: str, path: str, body: object, media: str = "application/json") -> None:
        """Sends a write, and repeats it on the next silo as a client does."""
        began = now()
        for target in itertools.islice(itertools.cycle(SILOS), SILOS.index(silo), None):
            request = self.api.send(target, "POST", path, body, content_type=media, timeout=CLIENT_TIMEOUT_SECONDS)
            if request.status not in RETRIED or now() - began > RETRY_SECONDS:
                break
            time.sleep(int(request.retry_after or 1))

        if request.succeeded:
            self._acknowledged[kind].append(name)
        else:
            self._writes.violate("a write failed", request)
        self._write_seconds.append(now() - began)

    def _check_silos(self) -> Verdict:
        verdict = Verdict("silos", f"{len(self._silos.exits)} exits")
        if self._silos.exits:
            verdict.violate("silos exited", *self._silos.exits)
        if rollback := self.api.require("GET", "status").get("rollback"):
            verdict.violate("a rollback was reported", rollback)
        return verdict

    def _check_predictions(self, served: Version) -> Verdict:
        verdict = Verdict("predictions", f"at most {max(each.end - each.start for each in self._predictions):.1f} s")
        check_predictions(verdict, [(served, each) for each in self._predictions])
        for request in self._predictions:
            if not request.succeeded:
                verdict.violate("a prediction failed", request)
        return verdict

    def _check_writes(self) -> Verdict:
        stored = {
            "events": Counter(list_event_keys(self.api)),
            "models": Counter({name: self._count_versions(name) for name in self._acknowledged["models"]}),
            "keys": Counter(key["name"] for key in self.api.require("GET", "keys")),
        }
        self._writes.summary = f"at most {max(self._write_seconds):.0f} s"
        for kind, counts in stored.items():
            self._writes.require(len(self._acknowledged[kind]), MIN_WRITES, kind)
            for name in self._acknowledged[kind]:
                if counts[name] != 1:
                    self._writes.violate(f"{kind}: {name} was acknowledged, but is stored {counts[name]} times")
        return self._writes

    def _count_versions(self, model: str) -> int:
        found = self.api.send(SILOS[0], "GET", f"models/{model}")
        return int(found.body["latestVersion"]) if found.succeeded else 0


def list_event_keys(api: Api) -> list[str]:
    keys: list[str] = []
    cursor = "earliest"
    while (page := api.require("GET", f"topics/events/events?from={cursor}&limit=500"))["events"]:
        keys += [event["key"] for event in page["events"]]
        cursor = page["next"]
    return keys
