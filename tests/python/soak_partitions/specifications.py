"""The sequential behavior of aliases, approvals, keys and quotas, and the check of their recorded histories.

Every change carries a unique tag that the object stores, so each state that is read names the change that wrote it.
"""

import math
from collections.abc import Callable, Hashable
from dataclasses import dataclass
from typing import Any, NamedTuple

from .history import NOT_SENT, Request, Verdict, clock
from .linearizability import Operation, SearchTooLargeError, Violation, find_violation

MIN_CHANGES = 10
MIN_CURRENT_READS = 10


class Alias(NamedTuple):
    version: int
    tag: str


class Proposal(NamedTuple):
    status: str
    tag: str


class Key(NamedTuple):
    limit: int
    is_revoked: bool


# A change returns the next state, or None if the cluster must reject it.
Change = Callable[[Any], Hashable | None]


def move_alias(version: int, expected: int | None, tag: str) -> Change:
    def apply(alias: Alias) -> Alias | None:
        if expected not in (None, alias.version):
            return None
        return alias if alias.version == version else Alias(version, tag)

    return apply


def propose(tag: str) -> Change:
    return lambda proposal: Proposal("proposed", tag) if proposal.status in ("none", "declined") else proposal


def decide(status: str, tag: str) -> Change:
    return lambda proposal: {"proposed": Proposal(status, tag), status: proposal}.get(proposal.status)


def limit_key(limit: int) -> Change:
    return lambda key: key._replace(limit=limit)


def revoke_key() -> Change:
    return lambda key: key._replace(is_revoked=True)


def set_quota(value: int) -> Change:
    return lambda _: value


@dataclass
class Entry:
    """A request's part in the history of one object. A read has no `change`."""

    request: Request
    text: str = "read"
    change: Change | None = None
    # The state in a successful response.
    seen: Hashable | None = None
    is_rejected: bool = False
    # A repeated proposal or decision succeeds without storing anything, so it is only a read.
    stored_nothing: bool = False
    # The silo is known to be a member that cannot reach an earlier activation.
    is_current: bool = False


# Returns the earliest time whose state a read may return.
StaleSince = Callable[[Request], float]


def to_operation(entry: Entry, stale_since: StaleSince) -> Operation | None:
    request, change, seen = entry.request, entry.change, entry.seen
    text = f"{entry.text}{'' if seen is None else f' returned {seen}'}; {request}"
    if change and request.succeeded and not entry.stored_nothing:
        return Operation(text, request.start, request.end, lambda state: seen if change(state) == seen else None)

    if request.succeeded or entry.is_rejected:

        def step(state: Hashable) -> Hashable | None:
            matches = change(state) is None if change and entry.is_rejected else state == seen
            return state if matches else None

        start = request.start if entry.is_current else stale_since(request)
        note = f" (may be as old as {clock(start)})" if start < request.start else ""
        return Operation(text + note, start, request.end, step, is_read=True)

    if change and request.status != NOT_SENT:
        return Operation(text, request.start, math.inf, change)
    return None


def check_objects(kind: str, histories: dict[str, tuple[Hashable, list[Entry]]], stale_since: StaleSince) -> Verdict:
    """Checks each object's entries, given by name together with its initial state."""
    verdict, changes, uncertain, current_reads = Verdict(kind), 0, 0, 0
    for name, (initial, entries) in histories.items():
        pairs = [(entry, operation) for entry in entries if (operation := to_operation(entry, stale_since))]
        operations = [operation for _, operation in pairs]
        changes += sum(not each.is_read and not each.is_uncertain for each in operations)
        uncertain += sum(each.is_uncertain for each in operations)
        current_reads += sum(each.is_read and each.start == entry.request.start for entry, each in pairs)
        try:
            if violation := find_violation(initial, operations):
                verdict.violate(f"{name} is not linearizable", *_explain(violation, operations))
        except SearchTooLargeError:
            verdict.inconclusive.append(f"{name} has too many concurrent operations to be checked")

    verdict.require(changes, MIN_CHANGES, "acknowledged changes")
    verdict.require(uncertain, 0, "of unknown outcome")
    verdict.require(current_reads, MIN_CURRENT_READS, "current reads")
    return verdict


def _explain(violation: Violation, operations: list[Operation]) -> list[str]:
    failed = violation.operation
    earlier = sorted((each for each in operations if each.start <= failed.end), key=lambda each: each.start)
    earlier.remove(failed)
    shown = [each for each in earlier if not each.is_read and not each.is_uncertain][-3:]
    shown += [each for each in earlier if each.is_read and each.end < failed.end][-1:]
    shown += [each for each in earlier if each.is_uncertain][-3:]
    return [
        *(each.text for each in earlier if each in shown),
        f"IMPOSSIBLE: {failed.text}",
        f"the state was {' or '.join(sorted(map(str, violation.states)))}",
    ]
