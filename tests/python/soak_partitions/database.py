"""A PostgreSQL primary and its synchronous replica, both on one host."""

import os
import shutil
import subprocess
import tempfile
import threading
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from .history import SetupError, wait_until
from .network import LOOPBACK, find_installed, free_port, run

REPLICATION_SECONDS = 60
CANCEL_PERIOD_SECONDS = 1
# PostgreSQL does not run as root.
AS_SERVER = ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"] if os.geteuid() == 0 else []


def find_programs() -> Path:
    return Path(os.environ.get("PG_BIN") or find_installed("postgresql", "/usr/lib/postgresql", "*/bin"))


def create_home() -> Path:
    """Returns a folder for servers, whose user may have no access to the checkout."""
    home = Path(tempfile.mkdtemp(prefix="oml-soak-"))
    if AS_SERVER:
        shutil.chown(home, "postgres")
    return home


def connection_string(host: str, ports: Iterable[int]) -> str:
    hosts = ",".join(f"{host}:{port}" for port in ports)
    return f"Host={hosts};Target Session Attributes=primary;Database=oml;Username=oml"


class Database:
    def __init__(self, folder: Path, host: str, ports: tuple[int, int], launcher: list[str]) -> None:
        self.connection = connection_string(host, ports)
        self._folder = folder
        self._host = host
        self._launcher = launcher
        self._programs = find_programs()
        self._primary, self._replica = ports
        self._running: set[int] = set()

    @classmethod
    def on_loopback(cls, folder: Path) -> "Database":
        return cls(folder, LOOPBACK, (free_port(), free_port()), [])

    def open(self, cleanup: ExitStack) -> None:
        self._home = create_home()
        cleanup.callback(self._close)
        self._initialize()
        self._start(self._primary)
        self.sql("CREATE DATABASE oml", database="postgres")

    def sql(self, *statements: str, database: str = "oml", port: int | None = None) -> str:
        return run(*self._psql(port, database), *(text for statement in statements for text in ("-c", statement)))

    @contextmanager
    def membership_locked(self) -> Iterator[None]:
        """Blocks every access to the membership table."""
        with subprocess.Popen(self._psql(), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as psql:
            assert psql.stdin and psql.stdout
            psql.stdin.write("SET lock_timeout = '20s'; BEGIN; LOCK TABLE OrleansMembershipTable; SELECT 'locked';\n")
            psql.stdin.flush()
            if psql.stdout.readline().strip() != "locked":
                raise SetupError("Could not lock the membership table.")
            yield

    def add_replica(self) -> None:
        shutil.rmtree(self._home / str(self._replica), ignore_errors=True)
        self._run("pg_basebackup", *self._login(), "-D", self._replica, "--write-recovery-conf", "-c", "fast", "-N")
        self._start(self._replica)
        self._set(self._primary, "synchronous_standby_names", "*")
        self._await_replication("sync")

    def make_asynchronous(self) -> None:
        self._set(self._primary, "synchronous_standby_names", "")
        self._await_replication("async")

    def cut_replica(self) -> None:
        self._set(self._replica, "primary_conninfo", "")
        self._await_replication("")

    def reconnect_replica(self) -> None:
        self._set(self._replica, "primary_conninfo", f"host={self._host} port={self._primary} user=oml")
        self._await_replication("sync")

    def detach_replica(self) -> None:
        """Makes the replica asynchronous, and lets it fall behind from now on."""
        self.make_asynchronous()
        self.cut_replica()

    @contextmanager
    def canceling_waits(self) -> Iterator[None]:
        """Cancels the commits that wait for the replica, as the driver's timeout does after 30 s."""
        stopping = threading.Event()

        def cancel() -> None:
            while not stopping.wait(CANCEL_PERIOD_SECONDS):
                # A failover may overlap.
                with suppress(SetupError):
                    self.sql(
                        "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
                        f" AND now() - query_start > interval '{CANCEL_PERIOD_SECONDS} s'"
                    )

        thread = threading.Thread(target=cancel, daemon=True)
        thread.start()
        try:
            yield
        finally:
            stopping.set()
            thread.join()

    def switch_over(self) -> None:
        self._stop(self._primary, "fast")
        self.promote()

    def restart_as_standby(self) -> None:
        """Begins a new timeline without a replica, as Patroni does when it starts."""
        self._set(self._primary, "primary_conninfo", "")
        self._stop(self._primary, "fast")
        (self._home / f"{self._primary}/standby.signal").touch()
        self._start(self._primary)
        self._run("pg_ctl", "-D", self._primary, "promote")

    def upgrade(self) -> None:
        """Moves the data to a new server with pg_upgrade, which resets the timeline."""
        self._stop(self._primary, "fast")
        (self._home / str(self._primary)).rename(self._home / "old")
        self._initialize()
        self._run("pg_upgrade", "-b", self._programs, "-d", "old", "-D", self._primary, "-U", "oml", "--link")
        self._start(self._primary)

    def crash(self) -> None:
        self._stop(self._primary)

    def promote(self) -> None:
        self._set(self._replica, "synchronous_standby_names", "")
        self._run("pg_ctl", "-D", self._replica, "promote")
        self._primary, self._replica = self._replica, self._primary

    def back_up(self) -> None:
        self._run("pg_dump", *self._login(), "-Fc", "-f", "dump", "oml")
        self.sql("CREATE DATABASE restored")
        self._run("pg_restore", *self._login(), "-d", "restored", "dump")

    def restore(self) -> None:
        """Replaces the database with the backup, under the running silos."""
        self.sql("DROP DATABASE oml WITH (FORCE)", "ALTER DATABASE restored RENAME TO oml", database="postgres")

    def _initialize(self) -> None:
        self._run("initdb", "-D", self._primary, "-U", "oml", "-E", "UTF8", "--no-sync")
        rules = "local all oml trust\nhost all oml samenet trust\nhost replication oml samenet trust\n"
        (self._home / f"{self._primary}/pg_hba.conf").write_text(rules)

    def _await_replication(self, state: str) -> None:
        query = "SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming'"
        if not wait_until(lambda: self.sql(query) == state, REPLICATION_SECONDS):
            raise SetupError(f"The replication's state is '{self.sql(query)}' instead of '{state}'.")

    def _set(self, port: int, name: str, value: str) -> None:
        self.sql(f"ALTER SYSTEM SET {name} = '{value}'", "SELECT pg_reload_conf()", port=port)

    def _start(self, port: int) -> None:
        options = f"-h {self._host} -p {port} -k '' -c max_connections=300 -c fsync=off"
        self._run("pg_ctl", "-D", port, "-l", f"{port}.log", "-o", options, "start")
        self._running.add(port)

    def _stop(self, port: int, mode: str = "immediate") -> None:
        self._running.remove(port)
        self._run("pg_ctl", "-D", port, "-m", mode, "stop")

    def _close(self) -> None:
        for port in list(self._running):
            self._stop(port)
        for log in self._home.glob("*.log"):
            shutil.copy(log, self._folder / f"database-{log.name}")
        shutil.rmtree(self._home)

    def _login(self, port: int | None = None) -> list[str]:
        return ["-h", self._host, "-p", str(port or self._primary), "-U", "oml"]

    def _psql(self, port: int | None = None, database: str = "oml") -> list[str]:
        return [str(self._programs / "psql"), *self._login(port), "-qtAX", "-v", "ON_ERROR_STOP=1", "-d", database]

    def _run(self, program: str, *arguments: object) -> None:
        run(*self._launcher, *AS_SERVER, self._programs / program, *arguments, cwd=self._home)
