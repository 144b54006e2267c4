"""PostgreSQL and three supervised silos."""

import hashlib
import os
import secrets
import shutil
import signal
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

from . import network
from .history import SetupError, clock, now
from .network import ADDRESSES, CLIENT_ADDRESS, DATABASE, SILOS, inside, run

WEBHOOK_PORT = 8000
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
        self._program = checkout / "src/OrleansMl.Silo/bin/Release/net10.0/OrleansMl.Silo.dll"
        if not self._program.exists():
            raise SetupError(f"{self._program} does not exist. Build the silo and the worker.")

        self._folder, self._silo_arguments, self._skewed = folder, silo_arguments, skewed
        self._faketime = _find("libfaketime", "/usr/lib", "*/faketime/libfaketimeMT.so.1")
        self._postgres = Path(os.environ.get("PG_BIN") or _find("postgresql", "/usr/lib/postgresql", "*/bin"))
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        self._stopping = threading.Event()

    def open(self, cleanup: ExitStack) -> None:
        network.create(cleanup)
        self._start_database(cleanup)
        for silo in SILOS:
            self.set_clock(silo, 0)
            cleanup.callback(shutil.rmtree, self._folder / silo, ignore_errors=True)

    def start(self, silo: str, cleanup: ExitStack) -> None:
        self._launch(silo)
        supervisor = threading.Thread(target=self._supervise, args=(silo,))
        supervisor.start()
        cleanup.callback(self._stop, supervisor)

    def signal(self, silo: str, number: int) -> None:
        self._processes[silo].send_signal(number)

    def set_clock(self, silo: str, offset_seconds: int) -> None:
        # The silo must never read a half-written file.
        draft = self._folder / f"{silo}.clock.new"
        draft.write_text(f"{offset_seconds:+}\n")
        draft.replace(self._folder / f"{silo}.clock")

    @contextmanager
    def membership_locked(self) -> Iterator[None]:
        """Blocks every access to the membership table."""
        command = [self._postgres / "psql", "-h", ADDRESSES[DATABASE], "-U", "oml", "-qtAX", "-v", "ON_ERROR_STOP=1"]
        with subprocess.Popen([*command, "postgres"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as psql:
            assert psql.stdin and psql.stdout
            psql.stdin.write("SET lock_timeout = '20s'; BEGIN; LOCK TABLE OrleansMembershipTable; SELECT 'locked';\n")
            psql.stdin.flush()
            if psql.stdout.readline().strip() != "locked":
                raise SetupError("Could not lock the membership table.")
            yield

    def _launch(self, silo: str) -> None:
        settings = {
            "Silo:ClusterId": "soak",
            "Silo:AdvertisedAddress": ADDRESSES[silo],
            "Silo:SiloPort": 11111,
            "Silo:TrustedNetwork": "true",
            "Security:ApiKeys": f"root:{hashlib.sha256(self.key.encode()).hexdigest()}",
            "Storage:Database:Provider": "PostgreSql",
            "Storage:Database:ConnectionString": f"Host={ADDRESSES[DATABASE]};Database=postgres;Username=oml",
            "Storage:Artifacts:Kind": "PostgreSql",
            "OrleansMl:Reports:Automatic": "false",
            "OrleansMl:Flows:NotifyUrls:0": f"http://{CLIENT_ADDRESS}:{WEBHOOK_PORT}/",
        }
        command = [*inside(silo), "dotnet", str(self._program), "--name", silo, "--data", str(self._folder / silo)]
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

    def _start_database(self, cleanup: ExitStack) -> None:
        # PostgreSQL does not run as root, and its user may have no access to the checkout.
        data = Path(tempfile.mkdtemp(prefix="oml-soak-"))
        cleanup.callback(shutil.rmtree, data)
        shutil.chown(data, "postgres")
        user = [*inside(DATABASE), "setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"]
        run(*user, self._postgres / "initdb", "-D", data, "-U", "oml", "-E", "UTF8", "--no-sync", cwd=data)
        (data / "pg_hba.conf").write_text("host all oml samenet trust\n")

        control = [*user, self._postgres / "pg_ctl", "-D", data]
        options = f"-h {ADDRESSES[DATABASE]} -k '' -c max_connections=300 -c fsync=off"
        run(*control, "-l", data / "server.log", "-o", options, "start", cwd=data)
        cleanup.callback(shutil.copy, data / "server.log", self._folder / "database.log")
        cleanup.callback(run, *control, "-m", "immediate", "stop", cwd=data)


def _find(package: str, folder: str, pattern: str) -> Path:
    if not (found := sorted(Path(folder).glob(pattern))):
        raise SetupError(f"{folder}/{pattern} does not exist. Install the package {package}.")
    return found[-1]
