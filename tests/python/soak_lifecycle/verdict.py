"""The rule that every subject is held to."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

MAX_RATIO = 1.25


@dataclass(frozen=True)
class Score:
    """The errors against the truth. `margin` allows for the reference knowing the truth's form."""

    what: str
    served: float
    reference: float
    margin: float

    @property
    def bound(self) -> float:
        return MAX_RATIO * self.reference + self.margin


@dataclass
class Verdict:
    subject: str
    step: str = "start"
    warnings: list[str] = field(default_factory=list)
    failures: list[str] = field(default_factory=list)
    checks: int = 0
    excused: int = 0
    closest: float = 0

    def begin(self, step: str) -> None:
        self.step = step
        self.warnings.clear()

    def fail(self, message: str) -> None:
        self.failures.append(f"{self.step}: {message}")
        print(f"FAILED {self.subject}, {self.failures[-1]}")

    def check(self, scores: list[Score], cause: str | None = None) -> None:
        """An error above its bound is a failure, unless a warning of this step matches the pattern `cause`."""
        self.checks += 1
        exceeded = [score for score in scores if not score.served <= score.bound]
        if not exceeded:
            self.closest = max(self.closest, *(score.served / score.bound for score in scores))
        elif cause and any(re.search(cause, warning) for warning in self.warnings):
            self.excused += 1
        else:
            worst = max(exceeded, key=lambda score: score.served / score.bound)
            self.fail(
                f"the error for {worst.what} is {worst.served:.3g}, but the reference has {worst.reference:.3g} and "
                f"the bound is {worst.bound:.3g}. Warnings: {sorted(set(self.warnings))}"
            )

    def require_silence(self) -> None:
        if self.warnings:
            self.fail(f"warnings without a disturbance: {sorted(set(self.warnings))}")

    def __str__(self) -> str:
        return (
            f"{self.subject}: {len(self.failures)} failures in {self.checks} checks, {self.excused} errors excused by "
            f"a warning; the other errors reached {self.closest:.0%} of their bounds"
        )


def find_warnings(response: Any) -> Iterator[str]:
    if isinstance(response, list):
        for item in response:
            yield from find_warnings(item)
    if not isinstance(response, dict):
        return

    for name, value in response.items():
        if not value:
            continue
        if name in ("note", "warning", "pausedReason"):
            yield value
        elif name == "warnings":
            yield from (item if isinstance(item, str) else item["message"] for item in value)
        elif name == "effects":
            yield from (effect["message"] for effect in value if effect["outcome"] != "follows")
        elif name == "anomalies":
            yield from (anomaly["text"] for anomaly in value)
        else:
            yield from find_warnings(value)
