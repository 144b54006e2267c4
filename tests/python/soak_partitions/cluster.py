"""PostgreSQL and silos, each with a network namespace and a clock of its own."""

from contextlib import ExitStack
from pathlib import Path

from . import network
from .database import Database
from .network import ADDRESSES, ALL_SILOS, CLIENT_ADDRESS, DATABASE, find_installed, inside
from .silos import Silos

WEBHOOK_PORT = 8000
HTTP_PORT = 8080
SILO_PORT = 11111
DATABASE_PORTS = (5432, 5433)


class Cluster(Silos):
    def __init__(self, checkout: Path, folder: Path, silo_arguments: list[str], skewed: set[str]) -> None:
        self.database = Database(folder, ADDRESSES[DATABASE], DATABASE_PORTS, inside(DATABASE))
        super().__init__(checkout, folder, silo_arguments, self.database.connection)
        self._skewed = skewed
        self._faketime = find_installed("libfaketime", "/usr/lib", "*/faketime/libfaketimeMT.so.1")

    def open(self, cleanup: ExitStack) -> None:
        network.create(cleanup)
        self.database.open(cleanup)
        for silo in ALL_SILOS:
            self.set_clock(silo, 0)

    def address_of(self, silo: str) -> str:
        return f"{ADDRESSES[silo]}:{HTTP_PORT}"

    def set_clock(self, silo: str, offset_seconds: int) -> None:
        # The silo must never read a half-written file.
        draft = self._folder / f"{silo}.clock.new"
        draft.write_text(f"{offset_seconds:+}\n")
        draft.replace(self._folder / f"{silo}.clock")

    def _network_settings(self, silo: str) -> dict[str, object]:
        return {
            "Silo:AdvertisedAddress": ADDRESSES[silo],
            "Silo:SiloPort": SILO_PORT,
            "Silo:TrustedNetwork": "true",
            "OrleansMl:Flows:NotifyUrls:0": f"http://{CLIENT_ADDRESS}:{WEBHOOK_PORT}/",
        }

    def _launcher(self, silo: str) -> list[str]:
        skew = [
            f"LD_PRELOAD={self._faketime}",
            f"FAKETIME_TIMESTAMP_FILE={self._folder / silo}.clock",
            "FAKETIME_CACHE_DURATION=1",
            # Only the wall clock is wrong: timers, timed waits and file times stay as they are.
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "FAKETIME_FORCE_MONOTONIC_FIX=0",
            "NO_FAKE_STAT=1",
        ]
        return [*inside(silo), "env", *(skew if silo in self._skewed else [])]
