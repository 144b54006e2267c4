"""The loopback network between the SDK and a gateway, on which scenarios inject faults."""

import http.client
import json
import threading
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import NamedTuple
from urllib.parse import unquote, urlsplit

CONNECTION_HEADERS = {"host", "connection", "content-length", "transfer-encoding", "expect", "accept-encoding"}


class Request(NamedTuple):
    method: str
    path: str
    headers: dict
    body: bytes

    @property
    def route(self):
        return unquote(urlsplit(self.path).path).removeprefix("/fl/v1/")

    @property
    def is_upload(self):
        return self.method == "PUT" and "/update?" in self.path


class Response(NamedTuple):
    status: int
    headers: dict
    body: bytes = b""


def json_response(value, status=200, headers=None):
    return Response(status, {"content-type": "application/json"} | (headers or {}), json.dumps(value).encode())


def error_response(status, code, reason=None, headers=None):
    return json_response(
        {"error": f"The scenario responds with {code}.", "code": code, "reason": reason}, status, headers
    )


def offline(request):
    """Closes the connection without a response."""
    raise ConnectionError(request.route)


def forward(url, request):
    with closing(http.client.HTTPConnection(urlsplit(url).netloc, timeout=120)) as connection:
        connection.request(request.method, request.path, request.body or None, request.headers)
        response = connection.getresponse()
        return Response(response.status, end_to_end(response.headers), response.read())


def end_to_end(headers):
    return {name.lower(): value for name, value in headers.items() if name.lower() not in CONNECTION_HEADERS}


class Network(ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.links = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def connect(self, respond):
        """Returns an address whose requests go to a function."""
        self.links.append(respond)
        return f"http://127.0.0.1:{self.server_port}/{len(self.links) - 1}"


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        with suppress(ConnectionError):
            super().handle()

    def respond(self):
        _, link, path = self.path.split("/", 2)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        response = self.server.links[int(link)](Request(self.command, f"/{path}", end_to_end(self.headers), body))

        self.send_response_only(response.status)
        headers = {"content-length": len(response.body)} | response.headers
        self.close_connection |= headers["content-length"] > len(response.body)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(response.body)

    do_GET = do_HEAD = do_POST = do_PUT = respond
