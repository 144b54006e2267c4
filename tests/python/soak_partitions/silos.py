"""Supervised silos on one PostgreSQL database. They listen on loopback unless a subclass places them elsewhere."""

import hashlib
import os
import secrets
import shutil
import signal
import subprocess
import threading
from collections import defaultdict
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import NamedTuple

from .history import Api, SetupError, clock, now, wait_until
from .network import LOOPBACK, free_port

START_SECONDS = 300
# As in build/packaging/orleansml.service.
RESTART_SECONDS = 2
FINAL_EXIT_CODES = (0, 2)


class Exit(NamedTuple):
    silo: str
    time: float
    code: int


class Silos:
    def __init__(self, checkout: Path, folder: Path, silo_arguments: list[str], connection: str) -> None:
        self.key = secrets.token_hex(16)
        self.exits: list[Exit] = []
        self._program = checkout / "src/OrleansMl.Silo/bin/Release/net11.0/OrleansMl.Silo.dll"
        if not self._program.exists():
            raise SetupError(f"{self._program} does not exist. Build the silo and the worker.")

        self._folder = folder
        self._silo_arguments = silo_arguments
        self._connection = connection
        self._ports: dict[tuple[str, str], int] = defaultdict(free_port)
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        self._stopping = threading.Event()

    def start(self, silos: list[str], api: Api, cleanup: ExitStack) -> None:
        for silo in silos:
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

    def address_of(self, silo: str) -> str:
        return f"{LOOPBACK}:{self._ports[silo, 'http']}"

    def _network_settings(self, silo: str) -> dict[str, object]:
        return {"Silo:SiloPort": self._ports[silo, "orleans"]}

    def _launcher(self, silo: str) -> list[str]:
        return []

    def _launch(self, silo: str) -> None:
        settings = {
            "Silo:ClusterId": "soak",
            **self._network_settings(silo),
            "Security:ApiKeys": f"root:{hashlib.sha256(self.key.encode()).hexdigest()}",
            "Storage:Database:Provider": "PostgreSql",
            "Storage:Database:ConnectionString": self._connection,
            "Storage:Artifacts:Kind": "PostgreSql",
            "OrleansMl:Reports:Automatic": "false",
        }
        command = [
            *self._launcher(silo),
            "dotnet",
            str(self._program),
            "--name",
            silo,
            "--data",
            str(self.data_of(silo)),
        ]
        command += ["--url", f"http://{self.address_of(silo)}"]
        command += [text for name, value in settings.items() for text in (f"--{name}", str(value))]

        environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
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
