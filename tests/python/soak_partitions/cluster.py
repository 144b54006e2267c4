"""PostgreSQL and supervised silos."""

import hashlib
import os
import secrets
import shutil
import signal
import subprocess
import threading
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import NamedTuple

from . import network
from .database import CONNECTION, Database
from .history import Api, SetupError, clock, now, wait_until
from .network import ADDRESSES, CLIENT_ADDRESS, find_installed, inside

WEBHOOK_PORT = 8000
SILO_PORT = 11111
START_SECONDS = 300
# As in build/packaging/orleansml.service.
RESTART_SECONDS = 2
FINAL_EXIT_CODES = (0, 2)


class Exit(NamedTuple):
    silo: str
    time: float
    code: int


class Cluster:
    def __init__(self, checkout: Path, folder: Path, silo_arguments: list[str], skewed: set[str]) -> None:
        self.key = secrets.token_hex(16)
        self.exits: list[Exit] = []
        self.database = Database(folder)
        self._program = checkout / "src/OrleansMl.Silo/bin/Release/net10.0/OrleansMl.Silo.dll"
        if not self._program.exists():
            raise SetupError(f"{self._program} does not exist. Build the silo and the worker.")

        self._folder, self._silo_arguments, self._skewed = folder, silo_arguments, skewed
        self._faketime = find_installed("libfaketime", "/usr/lib", "*/faketime/libfaketimeMT.so.1")
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        self._stopping = threading.Event()

    def open(self, cleanup: ExitStack) -> None:
        network.create(cleanup)
        self.database.open(cleanup)

    def start(self, silos: list[str], api: Api, cleanup: ExitStack) -> None:
        for silo in silos:
            self.set_clock(silo, 0)
            cleanup.callback(shutil.rmtree, self.data_of(silo), ignore_errors=True)
            self._launch(silo)
            supervisor = threading.Thread(target=self._supervise, args=(silo,))
            supervisor.start()
            cleanup.callback(self._stop, supervisor)

        if not wait_until(lambda: all(map(api.is_ready, silos)), START_SECONDS):
            raise SetupError(f"{' and '.join(silos)} did not start in {START_SECONDS} s.")
        print(f"{clock(now())} ready: {' '.join(silos)}")

    def data_of(self, silo: str) -> Path:
        return self._folder / silo

    def signal(self, silo: str, number: int) -> None:
        self._processes[silo].send_signal(number)

    def set_clock(self, silo: str, offset_seconds: int) -> None:
        # The silo must never read a half-written file.
        draft = self._folder / f"{silo}.clock.new"
        draft.write_text(f"{offset_seconds:+}\n")
        draft.replace(self._folder / f"{silo}.clock")

    def _launch(self, silo: str) -> None:
        settings = {
            "Silo:ClusterId": "soak",
            "Silo:AdvertisedAddress": ADDRESSES[silo],
            "Silo:SiloPort": SILO_PORT,
            "Silo:TrustedNetwork": "true",
            "Security:ApiKeys": f"root:{hashlib.sha256(self.key.encode()).hexdigest()}",
            "Storage:Database:Provider": "PostgreSql",
            "Storage:Database:ConnectionString": CONNECTION,
            "Storage:Artifacts:Kind": "PostgreSql",
            "OrleansMl:Reports:Automatic": "false",
            "OrleansMl:Flows:NotifyUrls:0": f"http://{CLIENT_ADDRESS}:{WEBHOOK_PORT}/",
        }
        command = [*inside(silo), "dotnet", str(self._program), "--name", silo, "--data", str(self.data_of(silo))]
        command += ["--url", f"http://{ADDRESSES[silo]}:8080"]
        command += [text for name, value in settings.items() for text in (f"--{name}", str(value))]

        environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        if silo in self._skewed:
            environment |= {
                "LD_PRELOAD": str(self._faketime),
                "FAKETIME_TIMESTAMP_FILE": str(self._folder / f"{silo}.clock"),
                "FAKETIME_CACHE_DURATION": "1",
                # Only the wall clock is wrong: timers, timed waits and file times stay as they are.
                "FAKETIME_DONT_FAKE_MONOTONIC": "1",
                "FAKETIME_FORCE_MONOTONIC_FIX": "0",
                "NO_FAKE_STAT": "1",
            }
        with open(self._folder / f"{silo}.log", "a") as log:
            self._processes[silo] = subprocess.Popen(
                command + self._silo_arguments, stdout=log, stderr=log, env=environment, process_group=0
            )

    def _supervise(self, silo: str) -> None:
        while True:
            process = self._processes[silo]
            while (code := process.poll()) is None and not self._stopping.wait(0.2):
                pass
            # The silo's workers end with it.
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            if code is None:
                process.wait()
                return

            self.exits.append(Exit(silo, now(), code))
            print(f"{clock(now())} {silo} exited with {code}")
            if code in FINAL_EXIT_CODES or self._stopping.wait(RESTART_SECONDS):
                return
            self._launch(silo)

    def _stop(self, supervisor: threading.Thread) -> None:
        self._stopping.set()
        supervisor.join()
