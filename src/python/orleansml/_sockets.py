"""Connections that successive calls share, and that notice a gateway whose packets are dropped."""

import atexit
import functools
import http.client
import os
import selectors
import socket
import time
import urllib.error
import urllib.request
from typing import Any, cast

CONNECT_SECONDS = 10.0

# A connection is given up after 15 s of silence and three unanswered probes. Not every platform has these options.
_KEEPALIVE = {"TCP_KEEPIDLE": 15, "TCP_KEEPINTVL": 5, "TCP_KEEPCNT": 3}
_UNACKNOWLEDGED_MILLISECONDS = 30_000

# Shorter than servers and proxies keep an idle connection, so that none closes it while a request is under way.
_IDLE_SECONDS = 2.0
# A larger upload may have to wait for the gateway for longer than its packets may stay unacknowledged.
_MAX_REUSE_BYTES = 64 << 10

_idle: list["_Connection"] = []


class _Connection(http.client.HTTPConnection):
    route: object = None
    """The process and the address. A forked process must not read the responses to its parent's requests."""
    idle_since = 0.0

    def resume(self) -> bool:
        """Prepares for another request, unless the gateway has closed the connection."""
        with selectors.DefaultSelector() as selector:
            selector.register(self.sock, selectors.EVENT_READ)
            if selector.select(0):
                return False

        # No probes are sent while a request is unacknowledged, and there is no handshake that would time out.
        if hasattr(socket, "TCP_USER_TIMEOUT"):
            self.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, _UNACKNOWLEDGED_MILLISECONDS)
        return True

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


class _Response(http.client.HTTPResponse):
    connection: _Connection | None = None

    def close(self) -> None:
        super().close()
        if self.connection is not None:
            self.connection.close()


class _Handler(urllib.request.HTTPHandler):
    def do_open(self, http_class: Any, req: urllib.request.Request, **options: Any) -> http.client.HTTPResponse:
        return _send(_Connection, req)


class _SecureHandler(urllib.request.HTTPSHandler):
    def __init__(self) -> None:
        # Each connection creates its own context. The base class would read the trusted certificates even for plain HTTP.
        urllib.request.AbstractHTTPHandler.__init__(self)
        self._context = None

    def do_open(self, http_class: Any, req: urllib.request.Request, **options: Any) -> http.client.HTTPResponse:
        return _send(_SecureConnection, req)


class _NoRedirects(urllib.request.HTTPRedirectHandler):
    """A redirect would send the API key to another address, and turn a POST into a GET."""

    def redirect_request(self, *_: Any) -> None:
        return None


def open_url(request: urllib.request.Request, timeout: float) -> http.client.HTTPResponse:
    """Sends a request, through the environment's proxy if it has one."""
    response: http.client.HTTPResponse = _opener(*urllib.request.getproxies().items()).open(request, timeout=timeout)
    return response


def keep_connection(response: http.client.HTTPResponse) -> None:
    """Leaves the connection to the next request, if the response was read to its end."""
    if isinstance(response, _Response) and response.connection and response.isclosed() and not response.will_close:
        connection, response.connection = response.connection, None
        connection.idle_since = time.monotonic()
        _idle.append(connection)


@atexit.register
def _close_idle() -> None:
    for connection in _idle:
        connection.close()


@functools.lru_cache(maxsize=1)
def _opener(*proxies: tuple[str, str]) -> urllib.request.OpenerDirector:
    return urllib.request.build_opener(
        urllib.request.ProxyHandler(dict(proxies)), _NoRedirects, _Handler, _SecureHandler
    )


def _send(kind: type[_Connection], request: urllib.request.Request) -> http.client.HTTPResponse:
    """Takes the place of urllib's own function, which closes every connection."""
    headers = {name.title(): value for name, value in request.header_items()}
    tunnel: str | None = getattr(request, "_tunnel_host", None)
    # Only the proxy may see its credentials.
    credentials = headers.pop("Proxy-Authorization", None) if tunnel else None
    route = (os.getpid(), kind, request.host, tunnel)

    connection = _take_idle(route) if int(headers.get("Content-Length", 0)) <= _MAX_REUSE_BYTES else None
    if connection is None:
        connection = kind(request.host, timeout=request.timeout)
        connection.route, connection.response_class = route, _Response
        if tunnel:
            connection.set_tunnel(tunnel, headers={"Proxy-Authorization": credentials} if credentials else None)
    else:
        connection.sock.settimeout(request.timeout)

    try:
        try:
            connection.request(request.get_method(), request.selector, request.data, headers)
        except OSError as error:
            raise urllib.error.URLError(error) from error
        response = cast(_Response, connection.getresponse())
    except BaseException:
        connection.close()
        raise

    response.connection, response.url = connection, request.full_url
    # urllib reports this as the reason of an HTTPError.
    response.msg = cast(Any, response.reason)
    return response


def _take_idle(route: object) -> _Connection | None:
    """Returns an idle connection to an address, and closes those that have expired."""
    for connection in list(_idle):
        has_expired = time.monotonic() - connection.idle_since > _IDLE_SECONDS
        if connection.route != route and not has_expired:
            continue
        try:
            _idle.remove(connection)
        except ValueError:
            # Another thread has taken it.
            continue

        if has_expired or not connection.resume():
            connection.close()
        else:
            return connection
    return None
