"""Both clients download from a Hub on loopback that fails as the real one can."""

import hashlib
import json
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from types import SimpleNamespace

import pytest
from tiny_encoders import color_classifier

import orleansml

FILES = {"model.onnx": color_classifier()}
LISTING = {
    "sha": "c0ffee",
    "siblings": [
        {"rfilename": name, "size": len(data), "lfs": {"sha256": hashlib.sha256(data).hexdigest()}}
        for name, data in FILES.items()
    ],
}


@pytest.fixture
def hub(tmp_path, monkeypatch):
    """`failures` holds statuses for the next requests, and `limit` cuts each file's response after that many bytes."""
    hub = SimpleNamespace(failures=[], limit=None, has_ranges=True, tokens={None}, offsets=[], requests=0)

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            hub.requests += 1
            if self.headers["Authorization"] not in hub.tokens:
                return self.respond(401)
            if hub.failures:
                return self.respond(hub.failures.pop(0), headers={"RateLimit": '"api";r=0;t=1'})
            if self.path.startswith("/api/models/acme/colors/"):
                return self.respond(200, json.dumps(LISTING).encode())
            if "/resolve/" in self.path:
                return self.respond(302, headers={"Location": "/files/" + self.path.rpartition("/")[2]})

            data = FILES[self.path.rpartition("/")[2]]
            start = int((self.headers["Range"] or "bytes=0-")[len("bytes=") : -1])
            hub.offsets.append(start)
            if start and not hub.has_ranges:
                return self.respond(200, data)
            part = {"Content-Range": f"bytes {start}-{len(data) - 1}/{len(data)}"} if start else {}
            return self.respond(206 if start else 200, data[start:], part, hub.limit)

        def respond(self, status, content=b"", headers=None, limit=None):
            self.send_response(status)
            for name, value in {"Content-Length": len(content), **(headers or {})}.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(content[:limit])

    for variable in ("HF_TOKEN", "HUGGING_FACE_HUB_TOKEN", "HF_TOKEN_PATH", "HF_HUB_DISABLE_IMPLICIT_TOKEN"):
        monkeypatch.delenv(variable, raising=False)
    monkeypatch.setenv("HF_HOME", str(tmp_path))
    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        monkeypatch.setenv("HF_ENDPOINT", f"http://127.0.0.1:{server.server_port}")
        yield hub
        server.shutdown()


@pytest.fixture(params=["oml", "python"])
def download(request, silo):
    """Imports the model, and returns the error's message or None."""

    def run(source="hf://acme/colors"):
        arguments = (f"hub-{request.param}", source)
        if request.param == "oml":
            done = silo.oml("model", "import", *arguments, check=False)
            return done.stderr if done.returncode else None
        try:
            orleansml.Client(silo.url, silo.key).import_model(*arguments)
        except orleansml.OrleansMlError as error:
            return str(error)
        return None

    return run


def test_a_download_is_retried_and_resumed_for_as_long_as_it_progresses(hub, download):
    hub.failures, hub.limit = [503, 429], 40

    assert download() is None
    assert hub.offsets == list(range(0, len(FILES["model.onnx"]), 40))
    assert len(hub.offsets) > 7


def test_an_address_may_name_the_type_of_its_repository(hub, download):
    assert download("hf://models/acme/colors@main") is None


def test_a_mirror_without_ranges_sends_the_file_again(hub, download):
    hub.limit, hub.has_ranges = 40, False

    assert download() is None
    assert hub.offsets == [0, 40]


@pytest.mark.parametrize(("status", "is_retried"), [(500, True), (400, False), (404, False)])
def test_only_transient_failures_are_retried_and_not_forever(hub, download, status, is_retried):
    hub.failures = [status] * 100

    assert str(status) in download()
    assert (hub.requests > 1) == is_retried


def test_the_token_of_hf_auth_login_is_used_unless_another_is_set(hub, download, tmp_path, monkeypatch):
    (tmp_path / "token").write_text("saved\n")
    (tmp_path / "other").write_text("other")

    # An expired token does not block a public model.
    assert download() is None
    for variable, value, token in [
        ("HF_HOME", tmp_path, "saved"),
        ("HF_TOKEN_PATH", tmp_path / "other", "other"),
        ("HUGGING_FACE_HUB_TOKEN", "older", "older"),
        ("HF_TOKEN", "given", "given"),
    ]:
        monkeypatch.setenv(variable, str(value))
        hub.tokens = {f"Bearer {token}"}
        assert download() is None

    monkeypatch.delenv("HF_TOKEN")
    monkeypatch.delenv("HUGGING_FACE_HUB_TOKEN")
    monkeypatch.setenv("HF_HUB_DISABLE_IMPLICIT_TOKEN", "1")
    hub.tokens = {"Bearer other"}
    assert "hf auth login" in download()
