"""Silo processes with API keys: one on SQLite, or several on PostgreSQL."""

import hashlib
import os
import secrets
import shutil
import signal
import socket
import subprocess
import tempfile
from contextlib import ExitStack
from pathlib import Path

from .api import OPENER, TIMEOUT_SECONDS, require, wait_for

SETTINGS = {
    # The online run holds one slot.
    "Silo:Slots": "cpu:0,cpu:1",
    "OrleansMl:Reports:Automatic": "false",
    # Weeks last seconds here, and events expire only after a checkpoint.
    "OrleansMl:Events:CheckpointPeriod": "00:00:05",
    "Membership:ProbeTimeoutSeconds": "4",
}


def find_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


class Cluster:
    def __init__(
        self, checkout: Path, logs: Path, silos: int, cleanup: ExitStack, settings: dict[str, str] = SETTINGS
    ) -> None:
        self.key = secrets.token_hex(16)
        self.urls = [f"http://127.0.0.1:{find_port()}" for _ in range(silos)]
        self._checkout = checkout
        self._logs = logs
        self._processes: dict[int, subprocess.Popen[bytes]] = {}
        self._settings = settings | {"Security:ApiKeys": f"root:{hashlib.sha256(self.key.encode()).hexdigest()}"}
        self._data = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="oml-lifecycle-")))
        self._backup = self._data / "backup"
        self._database_port = find_port()
        self._database = self._create_database(cleanup) if self._needs_database() else None
        cleanup.callback(self._stop_all, signal.SIGKILL)
        self.start_missing()

    @property
    def process_ids(self) -> list[int]:
        return [process.pid for process in self._processes.values()]

    @property
    def database_process_id(self) -> int | None:
        """PostgreSQL's main process, whose children do its work."""
        return int(self._find_database_lock().read_text().split()[0]) if self._database else None

    def folder_of(self, silo: int) -> Path:
        return self._data / f"silo-{silo}"

    def query(self, statement: str) -> str:
        """Runs SQL on PostgreSQL, and returns a line per row."""
        return self._run("with-database", self._database, "psql", "-At", "-c", statement)

    def restart(self, silo: int, stop: signal.Signals) -> None:
        self.stop(silo, stop)
        self.start_missing()

    def back_up(self) -> None:
        self._backup.unlink(missing_ok=True)
        if self._database:
            self._run("with-database", self._database, "pg_dump", "-Fc", "-f", self._backup)
        else:
            self._run("backup", self._data / "silo-0", "--to", self._backup)

    def restore(self) -> None:
        self._stop_all(signal.SIGKILL)
        for folder in list(self._data.glob("silo-*")):
            shutil.rmtree(folder, ignore_errors=True)

        if self._database:
            name = f"restored_{secrets.token_hex(4)}"
            self._run("with-database", self._database, "createdb", name)
            self._run("with-database", self._database, "pg_restore", "--exit-on-error", "-d", name, self._backup)
            others = [part for part in self._database.split(";") if not part.startswith("Database=")]
            self._database = ";".join([*others, f"Database={name}"])
        else:
            self._run("restore", self._backup, "--to", self._data / "silo-0")
        self.start_missing()

    def _needs_database(self) -> bool:
        return len(self.urls) > 1

    def _create_database(self, cleanup: ExitStack) -> str:
        # PostgreSQL may run as another user.
        self._data.chmod(0o755)
        cleanup.callback(self._run, "postgres", "stop", self._data / "postgres")
        defaults = {
            "Silo:ClusterId": "lifecycle",
            "Silo:AdvertisedAddress": "127.0.0.1",
            "Silo:SiloPort": "0",
            "Storage:Database:Provider": "PostgreSql",
            "Storage:Artifacts:Kind": "PostgreSql",
        }
        self._settings = defaults | self._settings
        return self.start_database()

    def start_database(self) -> str:
        return self._run("postgres", "start", self._data / "postgres", str(self._database_port))

    def crash_database(self) -> None:
        """Ends PostgreSQL without a checkpoint, so that its next start recovers from the log."""
        lock = self._find_database_lock()
        os.kill(int(lock.read_text().split()[0]), signal.SIGQUIT)
        wait_for("PostgreSQL to exit", lambda: not lock.exists())

    def _find_database_lock(self) -> Path:
        (lock,) = (self._data / "postgres").rglob("postmaster.pid")
        return lock

    def start_missing(self) -> None:
        missing = [silo for silo in range(len(self.urls)) if silo not in self._processes]
        for silo in missing:
            self._launch(silo)
        if missing:
            wait_for("the silos to be ready", lambda: all(map(self._is_ready, self._processes)))

    def _launch(self, silo: int) -> None:
        name = f"silo-{silo}"
        settings = self._settings | {"name": name, "data": str(self._data / name), "url": self.urls[silo]}
        if self._database:
            settings["Storage:Database:ConnectionString"] = self._database

        command = ["dotnet", str(self._checkout / "src/OrleansMl.Silo/bin/Release/net11.0/OrleansMl.Silo.dll")]
        command += [text for key, value in settings.items() for text in (f"--{key}", value)]
        with (self._logs / f"{name}.log").open("a") as log:
            self._processes[silo] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def _is_ready(self, silo: int) -> bool:
        code = self._processes[silo].poll()
        require(code is None, f"silo-{silo} exited with {code}")
        try:
            with OPENER.open(f"{self.urls[silo]}/health/ready", timeout=TIMEOUT_SECONDS):
                return True
        except OSError:
            return False

    def stop(self, silo: int, stop: signal.Signals) -> None:
        self._processes[silo].send_signal(stop)
        wait_for(f"silo-{silo} to exit", lambda: self._processes[silo].poll() is not None)
        del self._processes[silo]

    def _stop_all(self, stop: signal.Signals) -> None:
        for silo in list(self._processes):
            self.stop(silo, stop)

    def _run(self, script: str, *arguments: str | Path) -> str:
        command = [self._checkout / "scripts" / script, *arguments]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        require(done.returncode == 0, f"scripts/{script} exited with {done.returncode}: {done.stderr}")
        return done.stdout.strip()
