"""The Python client's calls share connections, and never get another call's response."""

import json
import os
import socket
import threading
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from orleansml import _sockets
from orleansml._bodies import Body
from orleansml._transport import Transport


@pytest.fixture
def gateway(monkeypatch):
    """Responds with a request's path and the port that it came from."""
    monkeypatch.setattr(_sockets, "_IDLE_SECONDS", 3600)
    monkeypatch.setattr(_sockets, "_idle", [])
    accepted = []

    class Gateway(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def do_GET(self):
            accepted.append(self.connection)
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            body = json.dumps({"path": self.path, "port": self.client_address[1]}).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def do_POST(self):
            self.do_GET()

        def log_message(self, *_):
            pass

    server = ThreadingHTTPServer(("127.0.0.1", 0), Gateway)
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    transport = Transport(f"http://127.0.0.1:{server.server_port}", "", timeout=60, retries=0)
    transport.accepted = accepted
    yield transport
    for connection in _sockets._idle:
        connection.close()
    server.shutdown()
    server.server_close()


def test_successive_calls_share_a_connection_until_it_has_been_idle_for_long(gateway, monkeypatch):
    ports = [gateway.get("/a")["port"], gateway.send("POST", "/b", Body("text/plain", [b"x"]))["port"]]
    monkeypatch.setattr(_sockets, "_IDLE_SECONDS", -1)

    assert ports[0] == ports[1] != gateway.get("/c")["port"]


def test_a_connection_that_the_gateway_has_closed_costs_no_retry(gateway):
    first = gateway.get("/a")["port"]
    gateway.accepted[0].shutdown(socket.SHUT_RDWR)

    assert gateway.get("/b")["port"] != first


def test_the_unread_rest_of_a_response_reaches_no_other_call(gateway):
    gateway.call("GET", "/a", lambda response: response.read(3))

    assert gateway.get("/b")["path"] == "/b"


def test_a_large_upload_gets_a_new_connection(gateway):
    first = gateway.get("/a")["port"]

    assert gateway.send("POST", "/b", Body("text/plain", [b"x" * 100_000]))["port"] != first


def test_threads_get_their_own_responses(gateway):
    paths = [f"/{number}" for number in range(300)]
    with ThreadPoolExecutor(8) as threads:
        responses = list(threads.map(gateway.get, paths))

    assert [response["path"] for response in responses] == paths
    assert len({response["port"] for response in responses}) < len(paths) / 2


@pytest.mark.filterwarnings("ignore:.*fork.*:DeprecationWarning")
def test_a_forked_process_does_not_use_its_parents_connection(gateway):
    own = gateway.get("/a")["port"]
    if (child := os.fork()) == 0:
        try:
            os._exit(int(gateway.get("/b")["port"] == own))
        finally:
            os._exit(2)

    assert os.waitpid(child, 0)[1] == 0
    assert gateway.get("/c")["port"] == own
