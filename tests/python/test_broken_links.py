"""One of two real silos loses the database. `scripts/soak partitions` covers the faults that need network namespaces."""

import socket
import threading
from contextlib import suppress
from pathlib import Path

from clusters import KEY
from script_tasks import until
from silos import ROOT
from test_private_datasets import sign_in


class Link:
    """Forwards connections to a local port. While it is cut, it holds their data back, as a network that drops packets does."""

    def __init__(self, target):
        self.is_up = threading.Event()
        self.is_up.set()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self._accept, args=(target,), daemon=True).start()

    def _accept(self, target):
        with suppress(OSError):
            while True:
                near, far = self.listener.accept()[0], socket.create_connection(("127.0.0.1", target))
                for ends in ((near, far), (far, near)):
                    threading.Thread(target=self._forward, args=ends, daemon=True).start()

    def _forward(self, source, sink):
        with suppress(OSError), source:
            while data := source.recv(65536):
                self.is_up.wait()
                sink.sendall(data)
            self.is_up.wait()
            sink.shutdown(socket.SHUT_RDWR)


def has_exited(process_id):
    with suppress(OSError):
        return Path(f"/proc/{process_id}/stat").read_text().rpartition(")")[2].split()[0] == "Z"
    return True


def test_a_silo_without_the_database_is_evicted_and_rejoins(database_port, start_silo, request):
    def start(name, port, **options):
        settings = {
            "Silo:Name": name,
            "Silo:SiloPort": "0",
            "Storage:Database:Provider": "PostgreSql",
            "Storage:Database:ConnectionString": f"Host=127.0.0.1;Port={port};Database=oml;Username=oml",
            "Storage:Artifacts:Kind": "PostgreSql",
            "Telemetry:Prometheus": "true",
            # Orleans must not evict a silo that is merely slow on a busy machine.
            "Membership:ProbeTimeoutSeconds": "10",
        }
        return start_silo(settings, key=KEY, **options)

    link = Link(database_port)
    request.addfinalizer(link.listener.close)
    request.addfinalizer(link.is_up.set)
    # The victim starts alone, so it holds the grains of the keys and the dataset.
    victim = start("victim", link.port)
    victim.oml("dataset", "import", "parcels", ROOT / "examples/parcels.csv")
    _, key = victim.http("POST", "/api/v1/keys", {"name": "app", "roles": ["reader"]})
    survivor = start("survivor", database_port)
    revocation = ("DELETE", f"/api/v1/keys/{key['key']['id']}")

    link.is_up.clear()

    status, error = victim.http(*revocation)
    assert (status, "Silo victim" in error["error"]) == (503, True)
    until(lambda: victim.http("GET", "/health/ready")[0] == 503, "the victim to become unready")
    reason = "Silo victim was removed from the cluster because it could not reach the database."
    until(lambda: reason in survivor.oml("status").stdout, "the eviction")
    assert reason in sign_in(survivor, KEY)("/console")
    metrics = survivor.http("GET", "/metrics")[1].decode().splitlines()
    assert any(line.startswith("oml_link_broken") and 'silo="victim"} 1' in line for line in metrics)

    survivor.oml("dataset", "append", "parcels", ROOT / "examples/parcels.csv")
    assert survivor.http(*revocation)[0] == 200

    link.is_up.set()

    until(lambda: has_exited(victim.process_id), "the victim to exit")
    rejoined = start("victim", link.port, data=victim.data)
    assert rejoined.http("GET", "/api/v1/datasets/parcels")[1]["latestVersion"] == 2
    assert rejoined.http("GET", "/api/v1/status", key=key["secret"])[0] == 401
    until(lambda: not survivor.http("GET", "/api/v1/status")[1]["brokenLinks"], "the link to be forgotten")
