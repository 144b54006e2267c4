"""Draws the faults of a run from its seed."""

import random
from dataclasses import dataclass

from .network import DATABASE, SILOS, Link, between

KINDS = [
    *("database", "peers", "island", "one-way", "all-database", "flapping", "staggered", "pause", "kill"),
    *("failover", "store", "flip"),
]
REPLICA_SECONDS = (10, 20)
# Only a failover reveals a commit that was acknowledged without the replica.
REPLICA_ENDINGS = ["failover", "failover", "failover", "reconnection"]


@dataclass(frozen=True)
class Fault:
    """Times are in seconds from the start of the schedule."""

    kind: str
    silos: tuple[str, ...]
    start: float
    end: float
    links: frozenset[Link] = frozenset()
    skew_seconds: int = 0
    # How long a failover has no primary.
    gap_seconds: float = 0
    # The store's error, the copy that gets a flipped bit, or how the replica's cut ends.
    variant: str = ""

    def __str__(self) -> str:
        if self.kind == "skew":
            return f"skew of {self.silos[0]} by {self.skew_seconds:+} s"
        if self.kind == "failover":
            return f"failover after {self.gap_seconds:.1f} s"
        if self.kind == "replica":
            return f"cut of the replica until a {self.variant}"
        if self.variant:
            return f"{self.kind}: {self.variant}"
        cuts = [
            f"{sender}{'<>' if (receiver, sender) in self.links else '>'}{receiver}"
            for sender, receiver in sorted(self.links)
            if sender < receiver or (receiver, sender) not in self.links
        ]
        return f"{self.kind} {' '.join(cuts or self.silos)}"


@dataclass(frozen=True)
class Rollback:
    kind: str
    lost_seconds: float
    # Begins just before the rollback.
    fault: Fault | None


def plan(seed: int, seconds: float) -> list[Fault]:
    """Returns episodes of one or two faults. Clock skew and a cut of the replica come on top."""
    generator = random.Random(seed)
    faults: list[Fault] = []
    kinds: list[str] = []
    start, episode, double = 0.0, 0, generator.randrange(2)
    while seconds - start >= 10:
        end = min(start + generator.uniform(12, 28), seconds)
        for begin in [start, generator.uniform(start, (start + end) / 2)][: 2 if episode % 2 == double else 1]:
            kinds = kinds or generator.sample(KINDS, len(KINDS))
            faults += _expand(kinds.pop(), begin, end, generator)
        start, episode = end + generator.uniform(6, 16), episode + 1

    silo = generator.choice(SILOS)
    for half in (0, seconds / 2):
        begin = half + generator.uniform(0, seconds / 6)
        offset = generator.choice([-1, 1]) * generator.randint(3, 40)
        faults.append(Fault("skew", (silo,), begin, begin + seconds / 4, skew_seconds=offset))

    begin = generator.uniform(0, seconds - REPLICA_SECONDS[1])
    end = begin + generator.uniform(*REPLICA_SECONDS)
    faults.append(Fault("replica", tuple(SILOS), begin, end, variant=generator.choice(REPLICA_ENDINGS)))
    return sorted(faults, key=lambda fault: fault.start)


def plan_rollback(seed: int) -> Rollback:
    generator = random.Random(f"{seed}/rollback")
    kind = generator.choice([None, "pause", "database", "peers"])
    faults = _expand(kind, 0, generator.uniform(3, 15), generator) if kind else []
    return Rollback(generator.choice(["promotion", "restore"]), generator.uniform(3, 10), next(iter(faults), None))


def _expand(kind: str, start: float, end: float, generator: random.Random) -> list[Fault]:
    silo, peer, _ = order = generator.sample(SILOS, len(SILOS))
    database, peers = between(silo, [DATABASE]), between(silo, SILOS)
    match kind:
        case "one-way":
            return [Fault(kind, (silo, peer), start, end, frozenset({(peer, silo)}))]
        case "all-database":
            return [Fault(kind, tuple(SILOS), start, end, between(DATABASE, SILOS))]
        case "staggered":
            # All silos lose the database, and get it back one after the other.
            ends = [end - (end - start) * fraction for fraction in (0, 0.25, 0.5)]
            return [Fault(kind, (s,), start, e, between(s, [DATABASE])) for s, e in zip(order, ends, strict=True)]
        case "flapping":
            choices = [((silo,), database), ((silo,), peers), ((silo, peer), between(silo, [peer]))]
            (silos, links), flaps = generator.choice(choices), []
            while start < end:
                healed = min(start + generator.uniform(1, 5), end)
                flaps.append(Fault(kind, silos, start, healed, links))
                start = healed + generator.uniform(1, 3)
            return flaps
        case "kill":
            return [Fault(kind, (silo,), start, start)]
        case "failover":
            return [Fault(kind, tuple(SILOS), start, start, gap_seconds=generator.uniform(1, 8))]
        case "store":
            return [Fault(kind, (), start, end, variant=generator.choice(["disk_full", "io_error"]))]
        case "flip":
            return [Fault(kind, (silo,), start, start, variant=copy) for copy in ("cache", "store")]
        case _:
            links = {"database": database, "peers": peers, "island": database | peers, "pause": frozenset()}[kind]
            return [Fault(kind, (silo,), start, end, links)]
