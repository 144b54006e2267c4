"""Connections that notice a gateway whose packets are dropped, however long the call may wait for its response."""

import http.client
import socket
import urllib.request
from typing import Any

CONNECT_SECONDS = 10.0

# A connection is given up after 15 s of silence and three unanswered probes. Not every platform has these options.
_KEEPALIVE = {"TCP_KEEPIDLE": 15, "TCP_KEEPINTVL": 5, "TCP_KEEPCNT": 3}


class _Connection(http.client.HTTPConnection):
    def connect(self) -> None:
        timeout = self.timeout
        self.timeout = min(timeout or CONNECT_SECONDS, CONNECT_SECONDS)
        try:
            super().connect()
        finally:
            self.timeout = timeout

        self.sock.settimeout(timeout)
        self.sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for name, value in _KEEPALIVE.items():
            if hasattr(socket, name):
                self.sock.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), value)


class _SecureConnection(_Connection, http.client.HTTPSConnection):
    pass


class _Handler(urllib.request.HTTPHandler):
    def do_open(self, http_class: Any, req: urllib.request.Request, **options: Any) -> http.client.HTTPResponse:
        return super().do_open(_Connection, req, **options)


class _SecureHandler(urllib.request.HTTPSHandler):
    def __init__(self) -> None:
        # Without a context, each connection creates its own. The base class would read the trusted certificates
        # for every call, which takes longer than a request over plain HTTP.
        urllib.request.AbstractHTTPHandler.__init__(self)
        self._context = None

    def do_open(self, http_class: Any, req: urllib.request.Request, **options: Any) -> http.client.HTTPResponse:
        return super().do_open(_SecureConnection, req, **options)


HANDLERS = (_Handler, _SecureHandler)
