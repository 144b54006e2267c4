"""Measures the traffic of idle clusters of four and eight silos, and then breaks links in the larger one.

Silos probe all of their peers in every round only up to four silos, so the other phases do not cover this.
"""

import socket
import struct
import time
from collections import Counter
from contextlib import ExitStack
from pathlib import Path

from .cluster import DATABASE_PORTS, SILO_PORT, Cluster
from .faults import MEMBERSHIP_SECONDS, Faults
from .files import Files
from .history import Api, Verdict, now, wait_until
from .network import ADDRESSES, ALL_SILOS, DATABASE, between
from .schedule import Fault

OURS, ORLEANS, STATEMENTS = "our calls", "Orleans' calls", "database"
MAX_GROWTH = 1.3
# Calls check for duplicate activations for 30 s after a membership change.
SETTLING_SECONDS = 35
# A multiple of the periodic tasks' periods.
WINDOW_SECONDS = 30
# The link's turn to be probed, Membership:LinkTimeoutSeconds and TableRefreshSeconds, the shutdown, and some slack.
EXIT_SECONDS = 60
_ALL_PROTOCOLS = 0x0003


def split_messages(payload: bytes) -> Counter[str]:
    """Attributes the bytes of Orleans messages. Each has two lengths, a header that names both ends, and a body."""
    sizes = Counter[str]()
    while len(payload) >= 8:
        header, body = struct.unpack_from("<II", payload)
        ends, size = payload[8 : 8 + header], min(8 + header + body, len(payload))
        # Orleans' own components are system targets. So are our grain services, which it calls sys.svc.user.
        sizes[ORLEANS if b"sys.svc." in ends and b"sys.svc.user." not in ends else OURS] += size
        payload = payload[size:]
    return sizes


def measure(silos: int) -> Counter[str]:
    """Returns the TCP payload per silo and second: what silos send to each other, and exchange with the database."""
    sizes = Counter[str]()
    # This thread is in the clients' namespace, which has only the test's bridge and its ports.
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(_ALL_PROTOCOLS)) as capture:
        capture.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 24)
        capture.settimeout(WINDOW_SECONDS)
        end = now() + WINDOW_SECONDS
        while now() < end:
            packet, (_, protocol, direction, _, _) = capture.recvfrom(1 << 17)
            # The bridge shows each packet twice: on arrival, and when it leaves for its receiver.
            if protocol != 0x0800 or direction != socket.PACKET_OUTGOING or packet[9] != socket.IPPROTO_TCP:
                continue

            segment = packet[(packet[0] & 15) * 4 : struct.unpack_from(">H", packet, 2)[0]]
            ports, payload = struct.unpack_from(">HH", segment), segment[(segment[12] >> 4) * 4 :]
            if SILO_PORT in ports:
                sizes += split_messages(payload)
            elif DATABASE_PORTS[0] in ports and socket.inet_aton(ADDRESSES[DATABASE]) in (packet[12:16], packet[16:20]):
                sizes[STATEMENTS] += len(payload)
    return Counter({kind: round(size / silos / WINDOW_SECONDS) for kind, size in sizes.items()})


class Links:
    def __init__(self, checkout: Path, folder: Path, silo_arguments: list[str]) -> None:
        self._cluster = Cluster(checkout, folder, silo_arguments, skewed=set())
        self.api = Api({silo: self._cluster.address_of(silo) for silo in ALL_SILOS}, self._cluster.key)
        self._faults = Faults(self._cluster, Files(self.api, self._cluster))

    def run(self) -> list[Verdict]:
        with ExitStack() as cleanup:
            self._cluster.open(cleanup)
            return [self._compare_traffic(cleanup), self._cut_database(), self._cut_link()]

    def _compare_traffic(self, cleanup: ExitStack) -> Verdict:
        verdict, ours = Verdict("idle traffic"), []
        for count in (4, 8):
            # Silos that start together on a small machine miss each other's probes.
            for silo in ALL_SILOS[count - 4 : count]:
                self._cluster.start([silo], self.api, cleanup)
            time.sleep(SETTLING_SECONDS)

            sizes = measure(count)
            query = "SELECT count(*) FROM pg_stat_activity WHERE datname = 'oml' AND pid <> pg_backend_pid()"
            print(
                f"{count} silos, bytes per silo and second: {dict(sizes)}; {self._cluster.database.sql(query)} connections"
            )
            ours.append(sizes[OURS])

        verdict.summary = f"our calls take {ours[1] / ours[0]:.2f} times as much per silo at eight silos as at four"
        if ours[1] > MAX_GROWTH * ours[0]:
            verdict.violate(f"expected at most {MAX_GROWTH} times")
        return verdict

    def _cut_database(self) -> Verdict:
        verdict = Verdict("shared database outage", "20 s")
        self._faults.follow([Fault("all-database", tuple(ALL_SILOS), 0, 20, between(DATABASE, ALL_SILOS))])
        # A removed silo is not ready, even before it exits.
        time.sleep(MEMBERSHIP_SECONDS)
        if self._cluster.exits or not all(map(self.api.is_ready, ALL_SILOS)):
            verdict.violate("a silo was removed", *self._cluster.exits)
        return verdict

    def _cut_link(self) -> Verdict:
        verdict, (older, newer) = Verdict("broken link"), (ALL_SILOS[1], ALL_SILOS[5])
        cut, began = Fault("pair", (older, newer), 0, 0, between(older, [newer])), now()
        self._faults.begin(cut)
        wait_until(lambda: self._cluster.exits, EXIT_SECONDS)
        verdict.summary = f"an exit after {now() - began:.0f} s"
        self._faults.end(cut)

        has_recovered = wait_until(lambda: all(map(self.api.is_ready, ALL_SILOS)), 2 * EXIT_SECONDS)
        if not has_recovered or [each.silo for each in self._cluster.exits] != [newer]:
            verdict.violate(f"expected only {newer} to exit, and to rejoin", *self._cluster.exits)
        return verdict
