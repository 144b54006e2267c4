"""A served model, its world and its reference. A method `on_STEP` is what its team does in that step."""

import copy
import json
import random
from abc import ABC, abstractmethod
from collections.abc import Callable
from typing import Any

from .api import Api, new_id, require, wait_for
from .application import Application
from .verdict import Score, Verdict
from .world import Row

NAMES_SENTINEL = r"-9,?999\b"
KEPT_VERSIONS = 3


class Subject(ABC):
    name: str
    # In the task's main metric.
    max_quality_drop: float

    def __init__(self, api: Api, verdict: Verdict, seed: int, launch: Callable[[str], Application]) -> None:
        self.api = api
        self.verdict = verdict
        self.launch = launch
        self.random = random.Random(f"{self.name} {seed}")
        # The number of requests in a canary depends on the clock, so they must not use up the world's random numbers.
        self.traffic = random.Random(seed)
        self.path = f"models/{self.name}"

    @abstractmethod
    def start(self) -> None:
        """Trains and serves the first version."""

    @abstractmethod
    def pass_week(self) -> None:
        """Lets the truth drift, and delivers a week's data."""

    @abstractmethod
    def measure(self) -> list[Score]:
        """Scores the served predictions and the reference's against the truth."""

    @abstractmethod
    def find_served(self) -> int:
        """Returns the version that makes a prediction now."""

    @abstractmethod
    def send_traffic(self) -> None:
        """Requests predictions, and reports their ground truth."""

    @abstractmethod
    def forget(self, customer: str) -> None:
        """Removes an erased customer from the world and from the team's own records."""

    def check(self, cause: str | None = None) -> None:
        self.wait_until_routed()
        scores = self.measure()
        self.api.log("scores: " + ", ".join(f"{each.served:.3g} of {each.bound:.3g}" for each in scores))
        self.verdict.check(scores, cause)

    def conclude(self) -> None:
        """Checks the state that a step has left."""
        self.check()

    def wait_until_routed(self) -> None:
        """Each silo caches its routes for a second. A wrong version is left for the scores to find."""

        def is_routed() -> bool:
            champion = self.find_champion()
            return all(self.find_served() == champion for _ in self.api.urls)

        wait_for("every silo to serve the champion", is_routed)

    def find_champion(self) -> int:
        model = self.api.get(self.path)
        return model["aliases"].get("champion", model["latestVersion"])

    def has_version(self, version: int) -> bool:
        return version not in (self.api.get(self.path).get("deletedVersions") or [])

    def train(self, configuration: Row) -> int:
        document = {"model": self.name, "dataset": self.name, **configuration}
        run = self.api.post("runs", {"config": json.dumps(document), "runId": new_id()})
        return int(self.api.finish(f"runs/{run['id']}")["version"].split("@")[1])

    def move_champion(self, version: int) -> None:
        self.api.put(f"{self.path}/aliases/champion", {"version": version, "resume": True})

    def promote_if_better(self, version: int, **options: str) -> None:
        task = self.api.post(f"work/promote?workId={new_id()}", {"model": f"{self.name}@{version}", **options})
        self.api.finish(f"work/{task['id']}")

    def run_canary(self, version: int, expected: str) -> None:
        canary = {
            "version": str(version),
            "steps": [0.5],
            "holdSeconds": 1,
            "minRequests": 10,
            "minFeedback": 40,
            "maxQualityDrop": self.max_quality_drop,
            # The machine's load must not decide.
            "maxLatencyRatio": None,
        }
        policy = self.api.get(f"{self.path}/serving")["policy"]
        self.api.put(f"{self.path}/serving", {"policy": policy | {"traffic": {"canary": canary}}})

        def find_decision() -> Row | None:
            self.send_traffic()
            status = self.api.get(f"{self.path}/traffic").get("canary") or {}
            return status if status.get("phase") in ("promoted", "rolledBack") else None

        decision = wait_for("the canary's decision", find_decision)
        require(decision["phase"] == expected, f"expected the canary to end as {expected}, got {decision}")
        self.api.put(f"{self.path}/serving", {"policy": policy})

    def report(self, response: Row, actual: list[float]) -> None:
        # A silo that has not seen the traffic policy yet issues no ID.
        if prediction := response.get("predictionId"):
            outcomes = [{"prediction": prediction, "row": row, "actual": value} for row, value in enumerate(actual)]
            self.api.post(f"{self.path}/feedback", {"outcomes": outcomes})

    def on_expire(self) -> None:
        policies = [f"retention/{kind}/{self.name}" for kind in ("model", "dataset")]
        for policy in policies:
            self.api.put(policy, {"keepLast": KEPT_VERSIONS, "purge": True})
        self.api.post("retention/apply")

        # The periodic sweep would make a seed's year depend on the clock.
        for policy in policies:
            self.api.send("DELETE", policy)

    def copy(self) -> Any:
        """Returns the world and the reference as they are now, with the same connections."""
        shared = [value for value in vars(self).values() if isinstance(value, Api | Verdict | Application)]
        return copy.deepcopy(self, {id(value): value for value in [*shared, self.launch]})
