"""A token service on loopback that stands in for Microsoft Entra ID, and Azurite with its OAuth checks."""

import base64
import contextlib
import json
import os
import re
import ssl
import subprocess
import threading
import time
import urllib.parse
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from buckets import azurite
from silos import ROOT

TENANT = "11111111-1111-1111-1111-111111111111"
STORAGE = "https://storage.azure.com"


def storage_token():
    claims = {
        "aud": STORAGE,
        "iss": f"https://sts.windows.net/{TENANT}/",
        "iat": 0,
        "nbf": 0,
        "exp": time.time() + 3600,
    }
    parts = [
        base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=") for part in ({"alg": "none"}, claims)
    ]
    return ".".join([*parts, ""])


class _TokenService(BaseHTTPRequestHandler):
    """The client credentials grant of RFC 6749, section 4.4. As a proxy, it records and rejects requests for any other host."""

    def do_POST(self):
        entra = self.server.entra
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        client, scope = form["client_id"], form["scope"]
        entra.requests.append((client, scope))

        if entra.secrets.get(client) != form.get("client_secret", form.get("client_assertion")):
            self._reply(401, {"error": "invalid_client", "error_description": "The secret is wrong."})
        elif scope.startswith(STORAGE):
            self._reply(200, {"token_type": "Bearer", "access_token": storage_token(), "expires_in": 3600})
        else:
            # Too short to be cached, so that the test need not wait for its end.
            with entra.issuing:
                self._reply(200, {"token_type": "Bearer", "access_token": entra.database_token, "expires_in": 30})

    def do_GET(self):
        self.server.entra.strays.append(self.path)
        self._reply(403, {})

    do_CONNECT = do_GET

    def _reply(self, status, body):
        content = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, *_):
        pass


class Entra:
    """`secrets` has each client's secret or federated token, and `requests` each request's client and scope."""

    def __init__(self, authority_file):
        self.secrets, self.requests, self.strays = {}, [], []
        self.database_token = self.authority = self.account = ""
        self.issuing = threading.Lock()
        self._tls = ssl.create_default_context(cafile=authority_file)

    def identity(self, credential, client):
        return {"Credential": credential, "TenantId": TENANT, "ClientId": client, "AuthorityHost": self.authority}

    def storage(self, method, path, content=None):
        headers = {
            "Authorization": f"Bearer {storage_token()}",
            "x-ms-version": "2025-11-05",
            "x-ms-blob-type": "BlockBlob",
        }
        request = urllib.request.Request(
            f"{self.account}/{path}", content, headers | {"Content-Type": "text/plain"}, method=method
        )
        with urllib.request.urlopen(request, context=self._tls, timeout=300) as response:
            return response.read()

    def blob_sizes(self, container):
        listing = self.storage("GET", f"{container}?restype=container&comp=list").decode()
        return [int(size) for size in re.findall(r"<Content-Length>(\d+)<", listing)]


@contextlib.contextmanager
def _serve(entra, tls=None):
    with ThreadingHTTPServer(("127.0.0.1", 0), _TokenService) as server:
        server.entra = entra
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


@pytest.fixture
def entra(tmp_path, monkeypatch):
    """Silos that start afterwards trust both servers. The test fails if one asks for another host."""
    for arguments in (["ca", tmp_path], ["server", tmp_path, "azure", "IP:127.0.0.1"]):
        subprocess.run([ROOT / "scripts/certs", *arguments], check=True, capture_output=True)
    certificate, key = tmp_path / "azure.crt", tmp_path / "azure.key"
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    state = Entra(tmp_path / "ca.crt")

    with (
        azurite(tmp_path, "--oauth", "basic", "--cert", certificate, "--key", key) as state.account,
        _serve(state, tls) as state.authority,
        _serve(state) as proxy,
    ):
        # A region in these variables would make Azure's library query the metadata service.
        for name in [name for name in os.environ if name.startswith(("AZURE_", "MSAL_"))]:
            monkeypatch.delenv(name)
        for name, value in {"http_proxy": proxy, "https_proxy": proxy, "no_proxy": "127.0.0.1"}.items():
            monkeypatch.setenv(name, value)
        monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "ca.crt"))
        yield state

    # urlopen keeps the proxies that it found on its first call.
    urllib.request.install_opener(None)
    assert state.strays == []
