"""Three silos on loopback, started as "High availability" in docs/operations/deploy.md says."""

import hashlib
import json
import os
import re
import socket
import subprocess
import tempfile

import pytest
from silos import ROOT, Silo

KEY = "the-first-administrators-key"
SECTION = (ROOT / "docs/operations/deploy.md").read_text().split("## High availability")[1].split("\n## ")[0]


@pytest.fixture
def database_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]

    # PostgreSQL may run as another user, who cannot enter pytest's folders.
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        subprocess.run([ROOT / "scripts/postgres", "start", f"{folder}/data", str(port)], check=True)
        yield port
        subprocess.run([ROOT / "scripts/postgres", "stop", f"{folder}/data"], check=True)


def documented_configuration(name, database_port):
    text = SECTION.split("```json")[1].split("```")[0]
    text = re.sub(r"Host=[^;]+", f"Host=127.0.0.1;Port={database_port}", text)
    configuration = json.loads(text.replace("SHA256_OF_THE_KEY", hashlib.sha256(KEY.encode()).hexdigest()))
    configuration["Silo"].update(Name=name, Url="http://127.0.0.1:0", AdvertisedAddress="127.0.0.1", SiloPort=0)
    return json.dumps(configuration)


def start_machine(machine, settings=()):
    """Starts the silo that is configured in a folder, or starts it again."""
    command = re.search(r"`oml (up [^`]+)`", SECTION)[1].split()
    ready = json.loads(Silo("http://127.0.0.1:0", KEY).oml(*command, "--json", "--", *settings, cwd=machine).stdout)
    return Silo(ready["url"], KEY, machine / "oml-data", ready["processId"])


@pytest.fixture
def three_silos(tmp_path, database_port, request):
    """An indirect parameter gives further settings."""
    settings = [text for name, value in getattr(request, "param", {}).items() for text in (f"--{name}", value)]
    started = []
    for name in ("silo-1", "silo-2", "silo-3"):
        machine = tmp_path / name
        machine.mkdir()
        (machine / "silo.json").write_text(documented_configuration(name, database_port))

        started.append(start_machine(machine, settings))
        request.addfinalizer(started[-1].stop)
    return started
