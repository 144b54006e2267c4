"""Submits and follows script tasks over HTTP, which costs less than starting oml."""

import secrets
import select
import socket
import textwrap
import time
import urllib.parse
from pathlib import Path

PRELUDE = "import json, os, subprocess, sys, time\nfrom pathlib import Path\n"


def until(find, what):
    deadline = time.monotonic() + 300
    while not (found := find()):
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.1)
    return found


def document(source, **keys):
    return {"entry": "main.py", "source": PRELUDE + textwrap.dedent(source), **keys}


def processes_with(marker):
    """Lists the living processes whose command line contains a test's random marker."""
    found = []
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        try:
            if marker.encode() in path.read_bytes():
                found.append(path.parent.name)
        except OSError:
            continue
    return found


def check_restricted_network(silo, environment, open_environment=None):
    """Runs two ranks that call the gateway, each other, and this test's own TCP, UDP and abstract Unix sockets."""
    source = """
        import socket, urllib.request
        tcp, udp, unix = int(sys.argv[1]), int(sys.argv[2]), "\\0" + sys.argv[3]
        socket.socket(type=socket.SOCK_DGRAM).sendto(b"!", ("127.0.0.1", udp))
        reached = [socket.socket().connect_ex(("127.0.0.1", tcp)) == 0, socket.socket(socket.AF_UNIX).connect_ex(unix) == 0]

        url = os.environ["OML_URL"] + "/api/v1/models"
        headers = {"Authorization": "Bearer " + os.environ["OML_API_KEY"]} if sys.argv[4] else {}
        status = urllib.request.urlopen(urllib.request.Request(url, headers=headers)).status

        # Rank 1 exits as soon as the kernel has taken its data.
        master = os.environ["MASTER_ADDR"], int(os.environ["MASTER_PORT"])
        if os.environ["RANK"] == "0":
            print("received", len(socket.create_server(master).accept()[0].makefile("rb").read()))
        else:
            while (peer := socket.socket()).connect_ex(master):
                time.sleep(0.05)
            peer.sendall(bytes(30_000_000))
        print("gateway", status, "others", *reached)
        """
    name = secrets.token_hex(8)
    with (
        socket.create_server(("127.0.0.1", 0)) as tcp,
        socket.socket(type=socket.SOCK_DGRAM) as udp,
        socket.create_server(f"\0{name}", family=socket.AF_UNIX),
    ):
        udp.bind(("127.0.0.1", 0))
        arguments = [str(tcp.getsockname()[1]), str(udp.getsockname()[1]), name, "key" if silo.key else ""]
        for chosen, is_open in [(environment, False), (open_environment, True)][: 2 if open_environment else 1]:
            task = Task.submit(silo, source, args=arguments, environment=chosen, workers=2)

            task.result()
            expected = {f"[rank {rank}] gateway 200 others {is_open} {is_open}" for rank in (0, 1)}
            assert set(task.log().splitlines()) == {"[rank 0] received 30000000", *expected}
            assert bool(select.select([udp], [], [], 0)[0]) == is_open


class Task:
    def __init__(self, silo, task_id):
        self.silo, self.id = silo, task_id

    @classmethod
    def submit(cls, silo, source, key=None, **keys):
        status, task = silo.http(
            "POST", f"/api/v1/work/script?workId=s{secrets.token_hex(4)}", document(source, **keys), key
        )
        assert status == 202, task
        return cls(silo, task["id"])

    def get(self):
        """Returns the task, or an empty dictionary while its grain is unavailable."""
        status, task = self.silo.http("GET", f"/api/v1/work/{self.id}")
        return task if status == 200 else {}

    def post(self, action, key=None):
        return self.silo.http("POST", f"/api/v1/work/{self.id}/{action}", key=key)[0]

    def wait(self):
        return until(lambda: (task := self.get()).get("endedAt") and task, f"the end of {self.id}")

    def result(self):
        task = self.wait()
        assert task["phase"] == "succeeded", f"{task.get('error')}\n{self.log()}"
        return task["result"]

    def log(self):
        text, page = "", {"attempt": 1, "offset": 0}
        while True:
            _, page = self.silo.http(
                "GET", f"/api/v1/work/{self.id}/logs?attempt={page['attempt']}&offset={page['offset']}"
            )
            if not page.get("text"):
                return text
            text += page["text"]

    def wait_for_output(self, text):
        return until(lambda: text in (log := self.log()) and log, f"the output {text!r}")

    def files(self):
        return [file["name"] for file in self.get().get("files", [])]

    def read(self, name):
        return self.silo.http("GET", f"/api/v1/work/{self.id}/files/{urllib.parse.quote(name, safe='')}")[1]
