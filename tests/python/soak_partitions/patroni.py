"""Three PostgreSQL servers that Patroni manages, with etcd, all on loopback."""

import json
import os
import shutil
import signal
import subprocess
import urllib.request
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

from .database import AS_SERVER, connection_string, create_home, find_programs
from .history import SetupError, wait_until
from .network import LOOPBACK, find_installed, free_port, run

NODES = ["node-1", "node-2", "node-3"]
SETTLE_SECONDS = 180
# The manual gives these settings.
SETTINGS = {
    "ttl": 20,
    "loop_wait": 2,
    "retry_timeout": 8,
    "synchronous_mode": True,
    "synchronous_mode_strict": True,
    "postgresql": {"use_pg_rewind": True},
}


class Patroni:
    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._programs = find_programs()
        self._patroni = find_installed("patroni", "/usr/bin", "patroni")
        self._etcd = find_installed("etcd-server", "/usr/bin", "etcd")
        self._etcd_address = f"{LOOPBACK}:{free_port()}"
        self._ports = {node: free_port() for node in NODES}
        self._apis = {node: f"{LOOPBACK}:{free_port()}" for node in NODES}
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        self._is_synchronous = True
        self.connection = connection_string(LOOPBACK, self._ports.values())

    def open(self, cleanup: ExitStack) -> None:
        self._home = create_home()
        cleanup.callback(self._close)

        clients = f"http://{self._etcd_address}"
        peers = f"http://{LOOPBACK}:{free_port()}"
        options = [f"--listen-client-urls={clients}", f"--advertise-client-urls={clients}"]
        options += [f"--listen-peer-urls={peers}", f"--initial-advertise-peer-urls={peers}"]
        self._launch("etcd", self._etcd, *options, f"--initial-cluster=default={peers}")
        for node in NODES:
            (self._home / f"{node}.yaml").write_text(json.dumps(self._configure(node)))
            self._launch(node, self._patroni, f"{node}.yaml")
        self._settle()

        # The silos' role owns its database, and has no other privilege.
        self._sql("CREATE ROLE oml LOGIN")
        self._sql("CREATE DATABASE oml OWNER oml")

    def switch_over(self) -> None:
        leader = self._find("leader")
        candidate = self._find("sync_standby" if self._is_synchronous else "replica")
        self._call(leader, "POST", "switchover", {"leader": leader, "candidate": candidate})
        self._await_successor(leader)
        self._settle()

    def crash(self) -> None:
        """Kills the primary together with its Patroni, and starts it again once a replica has taken over."""
        leader = self._find("leader")
        self._kill(leader)
        self._await_successor(leader)
        self._launch(leader, self._patroni, f"{leader}.yaml")
        self._settle()

    def make_asynchronous(self) -> None:
        settings = {"synchronous_mode": False, "synchronous_mode_strict": False}
        self._call(self._find("leader"), "PATCH", "config", settings)
        self._is_synchronous = False
        self._settle()

    def _configure(self, node: str) -> dict[str, Any]:
        address = f"{LOOPBACK}:{self._ports[node]}"
        return {
            "scope": "soak",
            "name": node,
            "restapi": {"listen": self._apis[node], "connect_address": self._apis[node]},
            "etcd3": {"host": self._etcd_address},
            "watchdog": {"mode": "off"},
            "bootstrap": {"dcs": SETTINGS, "initdb": [{"encoding": "UTF8"}, {"auth": "trust"}]},
            "postgresql": {
                "listen": address,
                "connect_address": address,
                "data_dir": str(self._home / node),
                "bin_dir": str(self._programs),
                "pgpass": str(self._home / f"{node}.pgpass"),
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}},
                "parameters": {"unix_socket_directories": str(self._home)},
                "basebackup": {"checkpoint": "fast"},
            },
        }

    def _await_successor(self, former: str) -> None:
        if not wait_until(lambda: self._find("leader") not in ("", former), SETTLE_SECONDS):
            raise SetupError(f"No server took over from {former}: {self._members()}")

    def _settle(self) -> None:
        expected = ["async", "sync" if self._is_synchronous else "async"]

        def has_settled() -> bool:
            members = self._members()
            if len({each.get("timeline") for each in members}) != 1 or not self._find("leader"):
                return False
            with suppress(SetupError):
                states = self._sql("SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming' ORDER BY 1")
                return states.split() == expected and bool(self._find("sync_standby")) == self._is_synchronous
            return False

        if not wait_until(has_settled, SETTLE_SECONDS):
            raise SetupError(f"The replicas do not follow the primary: {self._members()}")

    def _find(self, role: str) -> str:
        return next((each["name"] for each in self._members() if each["role"] == role), "")

    def _members(self) -> Any:
        for node in NODES:
            with suppress(SetupError):
                return json.loads(self._call(node, "GET", "cluster"))["members"]
        return []

    def _call(self, node: str, method: str, path: str, body: object = None) -> bytes:
        content = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"http://{self._apis[node]}/{path}", content, method=method)
        try:
            with urllib.request.urlopen(request, timeout=SETTLE_SECONDS) as response:
                return bytes(response.read())
        except OSError as error:
            raise SetupError(f"{method} /{path} on {node}: {error}") from error

    def _sql(self, statement: str) -> str:
        port = self._ports[self._find("leader")]
        return run(self._programs / "psql", "-h", LOOPBACK, "-p", port, "-U", "postgres", "-qtAXc", statement)

    def _launch(self, name: str, program: Path, *arguments: str) -> None:
        environment = {"PATH": os.defpath, "HOME": str(self._home), "LANG": "C.UTF-8"}
        with open(self._folder / f"{name}.log", "a") as log:
            self._processes[name] = subprocess.Popen(
                [*AS_SERVER, program, *arguments],
                cwd=self._home,
                env=environment,
                stdout=log,
                stderr=log,
                process_group=0,
            )

    def _kill(self, name: str) -> None:
        process = self._processes.pop(name)
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()

        # PostgreSQL has a process group of its own. An immediate stop sends nothing more to the replicas.
        if (self._home / name / "postmaster.pid").exists():
            run(*AS_SERVER, self._programs / "pg_ctl", "-D", name, "-m", "immediate", "stop", cwd=self._home)

    def _close(self) -> None:
        for name in list(self._processes):
            with suppress(SetupError):
                self._kill(name)
        shutil.rmtree(self._home)
