"""A PostgreSQL primary and its synchronous replica, both on the database's host."""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from .history import SetupError, wait_until
from .network import ADDRESSES, DATABASE, find_installed, inside, run

HOST = ADDRESSES[DATABASE]
PORTS = (5432, 5433)
CONNECTION = f"Host={HOST}:{PORTS[0]},{HOST}:{PORTS[1]};Target Session Attributes=primary;Database=oml;Username=oml"
REPLICATION_SECONDS = 60


class Database:
    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._programs = Path(os.environ.get("PG_BIN") or find_installed("postgresql", "/usr/lib/postgresql", "*/bin"))
        self._primary, self._replica = PORTS
        self._running: set[int] = set()

    def open(self, cleanup: ExitStack) -> None:
        # PostgreSQL does not run as root, and its user may have no access to the checkout.
        self._home = Path(tempfile.mkdtemp(prefix="oml-soak-"))
        cleanup.callback(self._close)
        shutil.chown(self._home, "postgres")

        self._run("initdb", "-D", self._primary, "-U", "oml", "-E", "UTF8", "--no-sync")
        rules = "host all oml samenet trust\nhost replication oml samenet trust\n"
        (self._home / f"{self._primary}/pg_hba.conf").write_text(rules)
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

    def detach_replica(self) -> None:
        """Makes the replica asynchronous, and lets it fall behind from now on."""
        self._set(self._primary, "synchronous_standby_names", "")
        self._await_replication("async")
        self._set(self._replica, "primary_conninfo", "")
        self._await_replication("")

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

    def _await_replication(self, state: str) -> None:
        query = "SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming'"
        if not wait_until(lambda: self.sql(query) == state, REPLICATION_SECONDS):
            raise SetupError(f"The replication's state is '{self.sql(query)}' instead of '{state}'.")

    def _set(self, port: int, name: str, value: str) -> None:
        self.sql(f"ALTER SYSTEM SET {name} = '{value}'", "SELECT pg_reload_conf()", port=port)

    def _start(self, port: int) -> None:
        options = f"-h {HOST} -p {port} -k '' -c max_connections=300 -c fsync=off"
        self._run("pg_ctl", "-D", port, "-l", f"{port}.log", "-o", options, "start")
        self._running.add(port)

    def _stop(self, port: int) -> None:
        self._running.remove(port)
        self._run("pg_ctl", "-D", port, "-m", "immediate", "stop")

    def _close(self) -> None:
        for port in list(self._running):
            self._stop(port)
        for log in self._home.glob("*.log"):
            shutil.copy(log, self._folder / f"database-{log.name}")
        shutil.rmtree(self._home)

    def _login(self, port: int | None = None) -> list[str]:
        return ["-h", HOST, "-p", str(port or self._primary), "-U", "oml"]

    def _psql(self, port: int | None = None, database: str = "oml") -> list[str]:
        return [str(self._programs / "psql"), *self._login(port), "-qtAX", "-v", "ON_ERROR_STOP=1", "-d", database]

    def _run(self, program: str, *arguments: object) -> None:
        user = [*inside(DATABASE), "setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"]
        run(*user, self._programs / program, *arguments, cwd=self._home)
