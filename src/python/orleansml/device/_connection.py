"""The requests of docs/reference/device-protocol.md."""

import hashlib
import io
import json
import secrets
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from http import HTTPStatus
from http.client import HTTPMessage, HTTPResponse
from typing import NamedTuple
from urllib.error import HTTPError

from .._bodies import Body, given, json_body
from .._transport import DEVICE_ROUTES, Json, Transport, error_of
from ..errors import AuthenticationError, OrleansMlError, UnavailableError
from ._interruption import Interruption
from ._store import Store

PART_BYTES = 1 << 20
FORGOTTEN = "forgotten"

_TASK_REJECTIONS = {
    "invalid_request",
    "invalid_input",
    "not_selected",
    "not_found",
    "conflict",
    "round_closed",
    "plan_outdated",
    "body_too_large",
    "update_rejected",
}
"""The codes that end a task. An app's backend or a proxy may respond with the same statuses, but knows no task."""

_TIMEOUT_SECONDS = 120.0
_MAX_UPLOAD_RESTARTS = 5

DeviceTransport = Callable[[str, str, dict[str, str], bytes], tuple[int, Mapping[str, str], bytes]]
"""Takes a method, an address, headers and a body. Returns the status, headers and body, or raises OSError if offline."""


class Response(NamedTuple):
    status: int
    headers: HTTPMessage
    content: bytes

    @classmethod
    def read(cls, response: HTTPResponse) -> "Response":
        return cls(response.status, response.headers, response.read())

    def json(self) -> Json:
        try:
            return dict(json.loads(self.content))
        except ValueError:
            # A captive portal answers every request with its own page.
            raise UnavailableError("The response is not JSON. Is the address that of an OrleansMl gateway?") from None


def binary_body(content: bytes) -> Body:
    return Body("application/octet-stream", [content])


def is_forgotten(error: OrleansMlError) -> bool:
    return error.reason == FORGOTTEN


def is_temporary(error: OrleansMlError) -> bool:
    """Returns whether the cluster was busy or not reached, so that the same request may succeed later."""
    if error.status is None:
        return isinstance(error, UnavailableError)
    is_busy = error.status in (HTTPStatus.REQUEST_TIMEOUT, HTTPStatus.TOO_MANY_REQUESTS)
    is_down = error.status >= HTTPStatus.INTERNAL_SERVER_ERROR
    return is_busy or is_down or error.code not in {*_TASK_REJECTIONS, "unauthorized"}


def ends_task(error: OrleansMlError) -> bool:
    return error.code in _TASK_REJECTIONS and not is_temporary(error)


class Connection:
    def __init__(
        self,
        urls: Sequence[str],
        store: Store,
        token: str | None,
        labels: Mapping[str, str],
        transport: DeviceTransport | None = None,
    ) -> None:
        self.interruption = Interruption()
        self._transport = transport
        self._urls = list(urls)
        self._store = store
        self._enrolment_token = token or ""
        self._labels = dict(labels)

    def registration(self) -> Json:
        stored: Json | None = self._store.read_json("registration")
        return stored if stored and stored["labels"] == self._labels else self.register()

    def call(
        self, method: str, path: str, body: Body | None = None, headers: Mapping[str, str] | None = None
    ) -> Response:
        token = self.registration()["token"]
        try:
            return self._send(token, method, path, body, headers)
        except AuthenticationError:
            return self._send(self.register()["token"], method, path, body, headers)

    def await_step(self, task: str, step: str) -> bytes:
        while True:
            response = self.call("GET", f"tasks/{task}/steps/{step}")
            if response.status != HTTPStatus.ACCEPTED:
                return response.content

    def upload(self, task: str, update: bytes) -> None:
        path = f"tasks/{task}/update?sha256={hashlib.sha256(update).hexdigest()}"
        if len(update) <= PART_BYTES:
            self.call("PUT", path, binary_body(update)).json()
            return

        for _ in range(_MAX_UPLOAD_RESTARTS):
            try:
                self._upload_parts(path, update)
                return
            except OrleansMlError as error:
                if error.status != HTTPStatus.REQUESTED_RANGE_NOT_SATISFIABLE:
                    raise

        # A load balancer is spreading the parts over several silos.
        self.call("PUT", path, binary_body(update)).json()

    def _upload_parts(self, path: str, update: bytes) -> None:
        start = self._received(path)
        while True:
            part = update[start : start + PART_BYTES]
            span = f"{start}-{start + len(part) - 1}" if part else "*"
            response = self.call("PUT", path, binary_body(part), {"Content-Range": f"bytes {span}/{len(update)}"})
            if response.json().get("accepted"):
                return
            start = int(response.json()["received"])

    def _received(self, path: str) -> int:
        try:
            return int(self.call("HEAD", path).headers.get("OML-Received", 0))
        except UnavailableError:
            raise
        except OrleansMlError:
            # This response has no body, so only the first part's can say whether the task has ended.
            return 0

    def register(self, rejoin: bool = False) -> Json:
        if not self._store.has("secret"):
            self._store.write("secret", secrets.token_urlsafe(32).encode())
        secret = self._store.read("secret").decode()
        body = json_body(given(secret=secret, labels=self._labels, rejoin=rejoin or None))

        try:
            response = self._send(self._enrolment_token, "POST", "devices", body, None)
        except AuthenticationError:
            if not self._store.has("registration"):
                raise
            # A known device outlives its enrolment token.
            response = self._send("", "POST", "devices", body, None)

        registration = response.json() | {"labels": self._labels}
        self._store.write_json("registration", registration)
        return registration

    def _send(
        self, token: str, method: str, path: str, body: Body | None, headers: Mapping[str, str] | None
    ) -> Response:
        """Stays with one gateway until it fails, because the parts of an upload must reach the same silo."""
        untried = len(self._urls)
        while True:
            url = self._urls[0]
            try:
                response = self.interruption.run(partial(self._request, url, token, method, path, body, headers))
                if response.headers.get_content_type() == "text/html":
                    raise UnavailableError(f"{url} responded with a web page, not as an OrleansMl gateway.")
                return response
            except (UnavailableError, OSError) as error:
                self._urls.append(self._urls.pop(0))
                untried -= 1
                if untried:
                    continue
                if isinstance(error, OSError):
                    raise UnavailableError(f"The connection to {url} broke: {error}.") from error
                raise

    def _request(
        self, url: str, token: str, method: str, path: str, body: Body | None, headers: Mapping[str, str] | None
    ) -> Response:
        if self._transport is None:
            gateway = Transport(url, token, _TIMEOUT_SECONDS, retries=0)
            return gateway.call(method, DEVICE_ROUTES + path, Response.read, body=body, headers=headers)

        sent = dict(headers or {}) | ({"Authorization": f"Bearer {token}"} if token else {})
        if body is not None:
            sent |= {"Content-Type": body.content_type, "Content-Length": str(body.length)}
        address = url.strip().rstrip("/") + DEVICE_ROUTES + path
        status, received, content = self._transport(method, address, sent, b"".join(body.chunks() if body else []))

        message = HTTPMessage()
        for name, value in received.items():
            message[name] = value
        if status >= HTTPStatus.MULTIPLE_CHOICES:
            raise error_of(HTTPError(address, status, "through the transport", message, io.BytesIO(content)), url)
        return Response(status, message, content)
