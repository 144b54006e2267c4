"""Requests as the clients saw them, and the result of checking them."""

import http.client
import json
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from email.utils import parsedate_to_datetime
from typing import Any

NOT_SENT = -1
NO_RESPONSE = 0
TIMEOUT_SECONDS = 20
_EPOCH = time.time() - time.monotonic()


class SetupError(Exception):
    """The test could not be carried out."""


def now() -> float:
    """Returns a monotonic time that can be compared with the timestamps in the silos' logs."""
    return _EPOCH + time.monotonic()


def clock(timestamp: float) -> str:
    return time.strftime("%T", time.gmtime(timestamp)) + f".{int(timestamp % 1 * 1000):03}"


def wait_until(condition: Callable[[], object], seconds: float) -> bool:
    deadline = now() + seconds
    while not condition():
        if now() > deadline:
            return False
        time.sleep(0.5)
    return True


@dataclass
class Request:
    silo: str
    method: str
    path: str
    start: float
    end: float = 0
    status: int = NOT_SENT
    body: Any = None
    retry_after: str | None = None
    # How far the response's Date header was ahead of the clients' clock.
    skew_seconds: float = 0

    @property
    def succeeded(self) -> bool:
        return 200 <= self.status < 300

    @property
    def is_uncertain(self) -> bool:
        """Whether the request may have taken effect, or may still do so."""
        return self.status == NO_RESPONSE or self.status >= 500

    @property
    def error(self) -> str:
        return "" if self.succeeded else str(self.body)

    def __str__(self) -> str:
        outcome = {NOT_SENT: "not sent", NO_RESPONSE: "no response"}.get(self.status, self.status)
        times = f"{clock(self.start)} to {clock(self.end)}"
        return f"{times} {self.silo} {self.method} {self.path[:70]}: {outcome} {self.error[:400]}".rstrip()


@dataclass
class Verdict:
    """The outcome of one check. Each violation holds the operations that prove it."""

    name: str
    summary: str = ""
    violations: list[str] = field(default_factory=list)
    inconclusive: list[str] = field(default_factory=list)

    @property
    def passed(self) -> bool:
        return not self.violations and not self.inconclusive

    def violate(self, claim: str, *evidence: object) -> None:
        self.violations.append("\n    ".join([claim, *map(str, evidence)]))

    def require(self, count: int, minimum: int, what: str) -> None:
        self.summary += f"{', ' if self.summary else ''}{count} {what}"
        if count < minimum:
            self.inconclusive.append(f"expected at least {minimum} {what}, got {count}")


class Api:
    """Sends requests to the silos, and records them."""

    def __init__(self, addresses: dict[str, str], key: str) -> None:
        self.silos = list(addresses)
        self.requests: list[Request] = []
        self._addresses, self._key = addresses, key

    def send(
        self,
        silo: str,
        method: str,
        path: str,
        body: Any = None,
        *,
        key: str | None = None,
        content_type: str = "application/json",
        timeout: float = TIMEOUT_SECONDS,
        before_body: Callable[[], object] | None = None,
    ) -> Request:
        """Sends one request. A relative path is below /api/v1, and `before_body` runs once the headers are sent."""
        request = Request(silo, method, path, now())
        content = b"" if body is None else body if isinstance(body, bytes) else json.dumps(body).encode()
        connection = http.client.HTTPConnection(self._addresses[silo], timeout=timeout)
        try:
            connection.connect()
            request.status = NO_RESPONSE
            connection.putrequest(method, path if path.startswith("/") else f"/api/v1/{path}")
            connection.putheader("Authorization", f"Bearer {key or self._key}")
            connection.putheader("Content-Type", content_type)
            connection.putheader("Content-Length", str(len(content)))
            connection.endheaders()
            if before_body:
                before_body()
            connection.send(content)

            response = connection.getresponse()
            data = response.read()
            request.body = json.loads(data) if data and "json" in response.getheader("Content-Type", "") else data
            request.status, request.retry_after = response.status, response.getheader("Retry-After")
            if date := response.getheader("Date"):
                request.skew_seconds = parsedate_to_datetime(date).timestamp() - now()
        except (OSError, http.client.HTTPException) as error:
            request.body = type(error).__name__
        finally:
            connection.close()

        request.end = now()
        if not path.startswith("/health"):
            self.requests.append(request)
        return request

    def require(self, method: str, path: str, body: Any = None, silos: list[str] | None = None, **options: Any) -> Any:
        """Repeats an idempotent request on the silos in turn, and returns the body of the successful response."""
        silos, deadline, attempt = silos or self.silos, now() + 90, 0
        while not (request := self.send(silos[attempt % len(silos)], method, path, body, **options)).succeeded:
            if 400 <= request.status < 500 or now() > deadline:
                raise SetupError(str(request))
            attempt += 1
            time.sleep(0.5)
        return request.body

    def import_dataset(self, name: str, rows: str) -> None:
        parts = {'name="options"': json.dumps({"commandId": name}), 'name="file"; filename="rows.csv"': rows}
        form = "".join(
            f"--b\r\nContent-Disposition: form-data; {head}\r\n\r\n{text}\r\n" for head, text in parts.items()
        )
        body = f"{form}--b--\r\n".encode()
        self.require("POST", f"datasets/{name}/import", body, content_type="multipart/form-data; boundary=b")

    def is_ready(self, silo: str) -> bool:
        return self.send(silo, "GET", "/health/ready", timeout=5).succeeded
