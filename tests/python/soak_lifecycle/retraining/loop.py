"""Watches a model's continuous training as its operator would."""

import json
import re
import time
from collections import Counter
from typing import Any

from ..api import TASK_TIMEOUT_SECONDS, Api, new_id, require, wait_for

POLL_SECONDS = 0.1
# A cycle that is due starts after about a second.
START_SECONDS = 20
NEEDED = re.compile(r"Waiting for outcomes[^:]*: [\d,]+ of ([\d,]*\d)")


def is_due(status: Any) -> bool:
    needed = NEEDED.search(status["summary"])
    return needed is not None and status["pendingOutcomes"] >= int(needed[1].replace(",", ""))


class Loop:
    def __init__(self, api: Api, model: str, policy: dict[str, Any]) -> None:
        self.counts = Counter(dict.fromkeys(["cycles", "promotions", "rejections", "rollbacks"], 0))
        self.errors: list[str] = []
        self.missed_starts = 0
        self._api = api
        self._path = f"models/{model}/retraining"
        self._counted: set[str] = set()
        self._flow = api.put(self._path, policy)["flow"]
        self.settle()

    def status(self) -> Any:
        return self._api.get(self._path)

    def wait_for_start(self) -> bool:
        """Returns whether a cycle is running, after waiting for one that is due."""
        start = time.monotonic()
        while not (status := self.status())["isRunning"]:
            waited = time.monotonic() - start
            if is_due(status) and waited > START_SECONDS:
                self.missed_starts += 1
                return False
            if not is_due(status) and waited > POLL_SECONDS / 2:
                return False
            time.sleep(POLL_SECONDS)
        return True

    def settle(self) -> None:
        """Waits until no cycle is running or due."""
        deadline = time.monotonic() + TASK_TIMEOUT_SECONDS
        while self.wait_for_start():
            require(time.monotonic() < deadline, f"cycles of {self._flow} have run for {TASK_TIMEOUT_SECONDS} s")
            time.sleep(POLL_SECONDS)
        self.count_cycles()

    def run_now(self) -> None:
        run = self._api.post(f"{self._path}/runs", {"commandId": new_id()})["run"]
        wait_for("the last cycle", lambda: self.count_cycles() or run in self._counted, TASK_TIMEOUT_SECONDS)
        self.settle()

    def count_cycles(self) -> None:
        for firing in self._api.get(f"flows/{self._flow}")["firings"]:
            if firing.get("succeeded") is None or firing["job"] in self._counted:
                continue
            self._counted.add(firing["job"])
            self.counts["cycles"] += 1
            if firing["succeeded"]:
                self._count_steps(self._api.get(f"work/{firing['job']}")["result"])
            else:
                self.errors.append(f"cycle {firing['job']} failed: {firing.get('error')}")

    def _count_steps(self, run: Any) -> None:
        for step in (json.loads(run) if isinstance(run, str) else run)["steps"]:
            result = step.get("result") or {}
            self.counts["rollbacks"] += bool(result.get("rolledBack"))
            if "isPromoted" in result:
                self.counts["promotions" if result["isPromoted"] else "rejections"] += 1
