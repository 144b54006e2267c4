"""Real PostgreSQL, MariaDB and MySQL servers, and a silo with connections to them.

Each server's connection has its name, belongs to the default project and allows writes. Add others with `connections`.
"""

import contextlib
import json
import os
import shutil
import socket
import socketserver
import struct
import subprocess
import tempfile
import threading
from dataclasses import dataclass

import pytest
from silos import ROOT, Silo

PASSWORD = "s3cret;pass=word"
PRELOGIN, RESPONSE = 0x12, 0x04


@dataclass(frozen=True)
class Database:
    name: str
    port: int

    @property
    def client(self):
        """The command that runs SQL from its standard input, as the superuser."""
        if self.name == "postgres":
            return f"psql -h 127.0.0.1 -p {self.port} -U oml -XqAt -v ON_ERROR_STOP=1 -F \t".split(" ")
        program = "mariadb" if self.name == "mariadb" else ROOT / "artifacts/tools/mysql/bin/mysql"
        options = "--default-character-set=utf8mb4 -NBn oml"
        return [program, *f"--no-defaults -h 127.0.0.1 -P {self.port} -u root {options}".split()]

    def run(self, sql):
        """Returns the rows as lists of strings."""
        done = subprocess.run(self.client, input=sql, capture_output=True, text=True, timeout=300, check=False)
        assert done.returncode == 0, done.stderr
        return [line.split("\t") for line in done.stdout.splitlines()]

    @contextlib.contextmanager
    def transaction(self, sql):
        """Runs statements in a session of their own, which commits and ends after the block."""
        with subprocess.Popen(self.client, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as session:
            print(f"BEGIN; {sql}; SELECT 'begun';", file=session.stdin, flush=True)
            assert "begun\n" in iter(session.stdout.readline, "")
            yield
            session.communicate("COMMIT;")

    def series(self, first, last):
        """A table with the column `seq`."""
        return f"generate_series({first}, {last}) seq" if self.name == "postgres" else f"seq_{first}_to_{last}"


class Connections:
    """The file that silos read their connections from at each use."""

    def __init__(self, folder):
        self.file = folder / "connections.json"
        self.secret = folder / "password"
        self.secret.write_text(PASSWORD + "\n")
        self.settings = {"OrleansMl:Sources:File": str(self.file)}
        self._content = {"Connections": {}, "Projects": {}}

    def add(self, name, database=None, **options):
        if database:
            options = {
                "Type": "PostgreSql" if database.name == "postgres" else "MySql",
                "ConnectionString": f"Host=127.0.0.1;Port={database.port};Database=oml;Username=app",
                "Secret": f"file:{self.secret}",
            } | options

        project, _, name = name.rpartition(".")
        section = self._content["Projects"].setdefault(project, {"Connections": {}}) if project else self._content
        section["Connections"][name] = options
        self.file.write_text(json.dumps(self._content))


@contextlib.contextmanager
def _serve(name):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]

    # PostgreSQL may run as another user, who cannot enter pytest's folders.
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        subprocess.run([ROOT / "scripts" / name, "start", f"{folder}/data", str(port)], check=True)
        try:
            yield Database(name, port)
        finally:
            subprocess.run([ROOT / "scripts" / name, "stop", f"{folder}/data"], check=True)


@pytest.fixture(scope="session")
def connections(tmp_path_factory):
    return Connections(tmp_path_factory.mktemp("connections"))


# The user may do anything and the time zone is not UTC, so that neither can hide a fault.
@pytest.fixture(scope="session")
def postgres(connections):
    with _serve("postgres") as server:
        server.run(f"CREATE USER app SUPERUSER PASSWORD '{PASSWORD}'; ALTER USER app SET timezone = 'Asia/Kolkata'")
        connections.add("postgres", server, AllowWrites=True)
        yield server


@pytest.fixture(scope="session")
def mariadb(connections):
    if not shutil.which("mariadb-install-db"):
        pytest.skip("MariaDB is not installed")

    with _serve("mariadb") as server:
        server.run(f"GRANT ALL ON *.* TO app@'127.0.0.1' IDENTIFIED BY '{PASSWORD}'; SET GLOBAL time_zone = '+05:30'")
        connections.add("mariadb", server, AllowWrites=True)
        yield server


@pytest.fixture(scope="session")
def mysql(connections):
    if not any(map(shutil.which, ["micromamba", "mamba", "conda"])):
        pytest.skip("micromamba, mamba or conda is required to install MySQL")

    # Managed services require primary keys.
    with _serve("mysql") as server:
        server.run(f"""CREATE USER app IDENTIFIED BY '{PASSWORD}'; GRANT ALL ON oml.* TO app;
            SET GLOBAL time_zone = '+05:30', GLOBAL sql_require_primary_key = ON""")
        connections.add("mysql", server, AllowWrites=True)
        yield server


class RejectingSqlServer(socketserver.StreamRequestHandler):
    """Answers every login with the server's `error_number`, following [MS-TDS] 2.2.6.5, 2.2.7.6 and 2.2.7.10."""

    def handle(self):
        while header := self.rfile.read(8):
            kind, _, length = struct.unpack(">BBH", header[:4])
            self.server.login = self.rfile.read(length - 8)
            body = self.without_encryption() if kind == PRELOGIN else self.reject()
            self.wfile.write(struct.pack(">BBHHBB", RESPONSE, 1, 8 + len(body), 0, 1, 0) + body)

    def without_encryption(self):
        return struct.pack(">BHHBHHB", 0, 11, 6, 1, 17, 1, 0xFF) + bytes([16, 0, 0, 0, 0, 0, 2])

    def reject(self):
        self.server.logins += 1
        error = struct.pack("<IBBH", self.server.error_number, 1, 17, 2) + "no".encode("utf-16-le") + bytes(6)
        return struct.pack("<BH", 0xAA, len(error)) + error + struct.pack("<BHHQ", 0xFD, 2, 0, 0)


@pytest.fixture
def sql_server(monkeypatch):
    """`login` is the last packet. Silos that start afterwards have the culture data that the driver needs."""
    monkeypatch.setenv("DOTNET_SYSTEM_GLOBALIZATION_INVARIANT", "false")
    monkeypatch.setenv("LC_ALL", "C.UTF-8")
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), RejectingSqlServer) as server:
        server.daemon_threads, server.error_number, server.logins = True, 18456, 0
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture(params=["postgres", "mariadb"])
def database(request):
    """Each server in turn. Its `name` is that of its connection."""
    return request.getfixturevalue(request.param)


@pytest.fixture(scope="session")
def source_silo(connections, tmp_path_factory):
    started = Silo.start(tmp_path_factory.mktemp("source-silo") / "data", connections.settings)
    yield started
    started.stop()
