"""Applies faults to the cluster, and remembers when each silo was disturbed."""

import math
import signal
import time
from contextlib import ExitStack
from dataclasses import dataclass

from . import network
from .cluster import Cluster
from .files import Files
from .history import Request, clock, now
from .schedule import Fault

# A silo learns within Membership:TableRefreshSeconds (10) that it, or another silo, was declared dead.
MEMBERSHIP_SECONDS = 15
# A silo trusts the confirmation of its membership for this long.
CONFIRMATION_SECONDS = 3


@dataclass
class Disturbance:
    kind: str
    silos: tuple[str, ...]
    start: float
    end: float = math.inf


def stale_since(request: Request, disturbances: list[Disturbance]) -> float:
    """Returns the earliest time whose state a read may return."""
    if any(each.start <= request.end and request.start <= each.end + MEMBERSHIP_SECONDS for each in disturbances):
        return request.start - CONFIRMATION_SECONDS
    return request.start


class Faults:
    def __init__(self, cluster: Cluster, files: Files) -> None:
        self.disturbances: list[Disturbance] = []
        self._cluster, self._files = cluster, files
        self._active: dict[Fault, Disturbance] = {}
        self._replica_cut = ExitStack()

    def follow(self, schedule: list[Fault]) -> None:
        origin = now()
        events = [(offset, ends, fault) for fault in schedule for ends, offset in enumerate((fault.start, fault.end))]
        for offset, ends, fault in sorted(events, key=lambda event: event[:2]):
            time.sleep(max(0, origin + offset - now()))
            (self.end if ends else self.begin)(fault)

    def begin(self, fault: Fault) -> None:
        print(f"{clock(now())} {fault}")
        self._active[fault] = disturbance = Disturbance(fault.kind, fault.silos, now())
        # These faults leave no second activation behind.
        if fault.kind not in ("skew", "kill", "store", "flip"):
            self.disturbances.append(disturbance)

        self._update_links(fault)
        if fault.kind == "skew":
            self._cluster.set_clock(fault.silos[0], fault.skew_seconds)
        elif fault.kind in ("pause", "kill"):
            self._cluster.signal(fault.silos[0], signal.SIGSTOP if fault.kind == "pause" else signal.SIGKILL)
        elif fault.kind == "failover":
            self._fail_over(fault.gap_seconds)
        elif fault.kind == "store":
            self._files.fail_store(fault.variant)
        elif fault.kind == "flip":
            self._files.flip(fault)
        elif fault.kind == "replica":
            self._cluster.database.cut_replica()
            self._replica_cut.enter_context(self._cluster.database.canceling_waits())

    def end(self, fault: Fault) -> None:
        disturbance = self._active.pop(fault)
        self._update_links(fault)
        if fault.kind == "skew":
            self._cluster.set_clock(fault.silos[0], 0)
        elif fault.kind == "pause":
            self._cluster.signal(fault.silos[0], signal.SIGCONT)
        elif fault.kind == "store":
            self._files.fail_store(None)
        elif fault.kind == "replica":
            self._end_replica_cut(fault)

        disturbance.end = now()
        if fault.kind not in ("kill", "flip"):
            print(f"{clock(now())} end of {fault}")

    def with_evictions(self) -> list[Disturbance]:
        """Adds the silos that exited by themselves: an overloaded machine gets them declared dead without any fault."""
        return self.disturbances + [
            Disturbance("eviction", (silo,), exited - 2 * MEMBERSHIP_SECONDS, exited - MEMBERSHIP_SECONDS)
            for silo, exited, code in self._cluster.exits
            if code != -signal.SIGKILL
        ]

    def _end_replica_cut(self, fault: Fault) -> None:
        self._replica_cut.close()
        if fault.variant == "failover":
            self._fail_over(fault.gap_seconds)
        else:
            self._cluster.database.reconnect_replica()

    def _fail_over(self, gap_seconds: float) -> None:
        database = self._cluster.database
        database.crash()
        time.sleep(gap_seconds)
        database.promote()
        database.add_replica()
        # The end of a store fault is lost if the replica was cut off at the time.
        self._files.fail_store(next((fault.variant for fault in self._active if fault.kind == "store"), None))

    def _update_links(self, changed: Fault) -> None:
        links = {link for fault in self._active for link in fault.links}
        for receiver in {receiver for _, receiver in changed.links}:
            network.drop_packets(receiver, [sender for sender, other in links if other == receiver])
