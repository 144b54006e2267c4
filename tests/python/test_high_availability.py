"""The steps of "High availability" in docs/operations/deploy.md, with all three silos on loopback."""

import hashlib
import json
import os
import re
import signal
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


@pytest.fixture
def silos(tmp_path, database_port, request):
    command = re.search(r"`oml (up [^`]+)`", SECTION)[1].split()
    started = []
    for name in ("silo-1", "silo-2", "silo-3"):
        machine = tmp_path / name
        machine.mkdir()
        (machine / "silo.json").write_text(documented_configuration(name, database_port))

        ready = json.loads(Silo("http://127.0.0.1:0", KEY).oml(*command, "--json", cwd=machine).stdout)
        started.append(Silo(ready["url"], KEY, machine / "oml-data", ready["processId"]))
        request.addfinalizer(started[-1].stop)
    return started


def test_a_dataset_and_a_key_outlive_the_silo_that_created_them(silos, tmp_path):
    cluster = Silo(",".join(silo.url for silo in silos), KEY)
    assert len(re.findall(r"silo-\d .*\bactive\b", cluster.oml("status").stdout, re.IGNORECASE)) == 3
    assert [silo.http("GET", "/health/ready")[0] for silo in silos] == [200, 200, 200]
    key = json.loads(silos[0].oml("key", "create", "ann", "--role", "trainer", "--json").stdout)["secret"]
    silos[0].oml("dataset", "import", "parcels", ROOT / "examples/parcels.csv")
    silos[0].oml("dataset", "export", "parcels", tmp_path / "before.csv")

    os.kill(silos[0].process_id, signal.SIGKILL)
    cluster.oml("dataset", "export", "parcels", tmp_path / "after.csv", key=key)

    assert (tmp_path / "after.csv").read_text() == (tmp_path / "before.csv").read_text() != ""
