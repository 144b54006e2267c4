"""The client and the device during an outage, on a clock that only their own waits move."""

import json
import socket
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

import orleansml
from orleansml._transport import Transport


class Outage:
    """Two gateways that fail in one way until the clock reaches `until`."""

    def __init__(self):
        self.now, self.until, self.fault, self.attempts, self.urls = 0.0, 0.0, "", [], []

    def fail(self, fault, seconds):
        self.fault, self.until, self.attempts = fault, self.now + seconds, []

    def has(self, *faults):
        return self.now < self.until and self.fault in faults

    def sleep(self, seconds):
        self.now += seconds


@pytest.fixture
def outage(monkeypatch):
    outage, connect = Outage(), socket.create_connection

    class Gateway(BaseHTTPRequestHandler):
        def do_GET(self):
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if outage.has("reset"):
                return
            self.send_response(int(outage.fault) if outage.has("503", "429") else 409 if "model" in self.path else 200)
            self.send_header("Retry-After", "7")
            self.end_headers()
            code = "unavailable" if outage.has("503", "429") else "conflict"
            self.wfile.write(json.dumps({"error": "the gateway's message", "code": code, "token": "t"}).encode())

        do_POST = do_GET

        def log_message(self, *_):
            pass

    def create_connection(address, timeout, *rest):
        outage.attempts.append((address[1], outage.now))
        if outage.has("refused"):
            raise ConnectionRefusedError
        if outage.has("black hole"):
            outage.sleep(timeout)
            raise TimeoutError
        return connect(address, timeout, *rest)

    servers = [HTTPServer(("127.0.0.1", 0), Gateway) for _ in range(2)]
    for server in servers:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        outage.urls.append(f"http://127.0.0.1:{server.server_port}")
    monkeypatch.setattr(socket, "create_connection", create_connection)
    monkeypatch.setattr(time, "sleep", outage.sleep)
    monkeypatch.setattr(time, "monotonic", lambda: outage.now)
    yield outage
    for server in servers:
        server.shutdown()
        server.server_close()


def transport(outage, **options) -> Transport:
    return orleansml.Client(",".join(outage.urls), "", **options)._transport


@pytest.mark.parametrize("fault", ["503", "refused", "reset", "black hole"])
def test_a_command_outlasts_an_outage_of_a_minute(outage, fault):
    client = transport(outage)
    client.get("/")
    outage.fail(fault, 60)

    assert client.send("POST", "/")
    assert len({port for port, _ in outage.attempts}) == 2
    assert outage.now < 80


def test_a_lasting_503_is_retried_as_requested_and_reported_meanwhile(outage, caplog):
    outage.fail("503", 3600)

    with pytest.raises(orleansml.UnavailableError, match="the gateway's message"):
        transport(outage).get("/")

    assert [at for _, at in outage.attempts] == list(range(0, 75, 7))
    assert "Waiting for the cluster: the gateway's message" in caplog.text


@pytest.mark.parametrize(("fault", "retries", "attempts"), [("refused", None, 6), ("429", None, 6), ("503", 2, 3)])
def test_other_failures_and_explicit_limits_keep_their_number_of_attempts(outage, fault, retries, attempts):
    outage.fail(fault, 3600)

    with pytest.raises(orleansml.OrleansMlError):
        transport(outage, retries=retries).get("/")

    assert len(outage.attempts) == attempts


def test_later_calls_start_at_the_gateway_that_responded(outage):
    client = transport(outage)
    outage.fail("black hole", 1)

    client.get("/")
    client.get("/")

    first, second, third = (port for port, _ in outage.attempts)
    assert first != second == third


@pytest.mark.parametrize("fault", ["503", "refused", "reset", "black hole"])
def test_a_running_device_outlasts_an_outage_of_a_minute(outage, fault, tmp_path):
    from orleansml.device import Device

    class Cancellation(threading.Event):
        def wait(self, timeout=None):
            outage.sleep(timeout)
            return False

    outage.fail(fault, 60)

    # The gateway's 409 means that the job has ended.
    assert Device(outage.urls, "job", tmp_path).run(Cancellation()).ended
    assert 60 <= outage.now < 110
