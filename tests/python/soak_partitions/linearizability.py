"""Decides whether the history of one object is linearizable.

The search goes through the invocations and responses in time order, and keeps every configuration that explains the
history so far. It places a change only when a response forces it to, and a read as soon as the state matches.
"""

import math
from collections import defaultdict, deque
from collections.abc import Callable, Hashable, Iterable
from dataclasses import dataclass
from typing import Any, NamedTuple

MAX_CONFIGURATIONS = 100_000


class SearchTooLargeError(Exception):
    pass


@dataclass(eq=False)
class Operation:
    """`step` returns the state after the operation, or None if its response is impossible in the given state.

    An operation with an unknown outcome has no `end`: it takes effect at any time after its start, or never.
    """

    text: str
    start: float
    end: float
    step: Callable[[Any], Hashable | None]
    is_read: bool = False

    @property
    def is_uncertain(self) -> bool:
        return self.end == math.inf


class Violation(NamedTuple):
    """The first response that no order explains, and the states that the object could have had just before it."""

    operation: Operation
    states: set[Hashable]


class _Configuration(NamedTuple):
    state: Hashable
    # The operations that have taken effect: those whose response is still to come, and those that have none.
    placed: frozenset[Operation]
    used: frozenset[Operation]


class _Frontier:
    """A set of configurations. One that differs from another only by having used more uncertain changes adds nothing."""

    def __init__(self) -> None:
        self._used: dict[tuple[Hashable, frozenset[Operation]], list[frozenset[Operation]]] = defaultdict(list)

    def add(self, configuration: _Configuration) -> bool:
        known = self._used[configuration.state, configuration.placed]
        if any(used <= configuration.used for used in known):
            return False
        known[:] = [*(used for used in known if not configuration.used < used), configuration.used]
        return True

    def configurations(self) -> list[_Configuration]:
        return [_Configuration(*key, used) for key, known in self._used.items() for used in known]


def find_violation(initial: Hashable, operations: Iterable[Operation]) -> Violation | None:
    events = [(time, ends, each) for each in operations for ends, time in enumerate((each.start, each.end))]
    configurations = [_Configuration(initial, frozenset(), frozenset())]
    pending: list[Operation] = []
    for time, ends, operation in sorted(events, key=lambda event: event[:2]):
        if not ends:
            pending.append(operation)
        elif time != math.inf:
            if not (following := _complete(operation, configurations, pending)):
                return Violation(operation, {configuration.state for configuration in configurations})
            configurations = following
            pending.remove(operation)
    return None


def _complete(operation: Operation, starts: list[_Configuration], pending: list[Operation]) -> list[_Configuration]:
    """Returns the configurations in which the operation has taken effect, after any other pending ones."""
    reads = [each for each in pending if each.is_read]
    changes = [each for each in pending if not each.is_read]
    seen, results, queue, visited = _Frontier(), _Frontier(), deque(starts), 0
    while queue:
        state, placed, used = queue.popleft()
        placed |= {read for read in reads if read not in placed and read.step(state) is not None}
        if not seen.add(_Configuration(state, placed, used)):
            continue
        if (visited := visited + 1) > MAX_CONFIGURATIONS:
            raise SearchTooLargeError
        if operation in placed:
            results.add(_Configuration(state, placed - {operation}, used))
            continue

        for change in changes:
            if change in placed or change in used or (after := change.step(state)) is None:
                continue
            if change.is_uncertain:
                queue.append(_Configuration(after, placed, used | {change}))
            else:
                queue.append(_Configuration(after, placed | {change}, used))
    return results.configurations()
