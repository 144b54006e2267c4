"""HTTP calls with retries. Every command carries an ID, so repeating it has no second effect."""

import http.client
import json
import logging
import os
import random
import shutil
import ssl
import time
import urllib.error
import urllib.request
import uuid
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any, TypeVar
from urllib.parse import quote, urlencode, urlsplit

from . import _sockets, errors
from ._bodies import Body
from ._version import VERSION

T = TypeVar("T")
Json = dict[str, Any]

DEFAULT_URL = "http://127.0.0.1:8080"
DEVICE_ROUTES = "/fl/v1/"
TRANSFER_TIMEOUT = 3600.0

_log = logging.getLogger("orleansml")

_DEFAULT_RETRIES = 5
_OUTAGE_SECONDS = 75.0
_OUTAGE_DELAY = 5.0
_LONGEST_DELAY = 30.0
_NO_SILO_ADVICE = " Start a silo with 'oml up', or set OML_URL to its address."
_PAGE_SIZE = 200
_TRANSIENT = {408, 429, 502, 503, 504}
_ERRORS: dict[int, type[errors.OrleansMlError]] = {
    400: errors.InvalidInputError,
    401: errors.AuthenticationError,
    403: errors.PermissionDeniedError,
    404: errors.NotFoundError,
    409: errors.ConflictError,
    413: errors.InvalidInputError,
    429: errors.RateLimitError,
    **dict.fromkeys([408, 502, 503, 504], errors.UnavailableError),
}


def new_id() -> str:
    return f"{time.strftime('%Y%m%d-%H%M%S', time.gmtime())}-{uuid.uuid4().hex[:10]}"


def api(*segments: object) -> str:
    """Returns a path of the API. No segment can lead to another route."""
    for segment in segments:
        if str(segment) in ("", ".", ".."):
            raise errors.InvalidInputError(f"Expected a name, got {segment!r}.")
    return "/api/v1/" + "/".join(quote(str(segment), safe="") for segment in segments)


def read_json(response: http.client.HTTPResponse) -> Any:
    content = response.read()
    try:
        return json.loads(content) if content else None
    except ValueError:
        raise errors.OrleansMlError(f"{response.url} did not return JSON. Is it an OrleansMl gateway?") from None


class Transport:
    def __init__(self, url: str | None, key: str | None, timeout: float, retries: int | None) -> None:
        self._url = url
        self._key = key
        self._timeout = timeout
        self.retries = _DEFAULT_RETRIES if retries is None else retries
        self._outage_seconds = _OUTAGE_SECONDS if retries is None else 0.0
        self._last_responder: str | None = None

    @property
    def url(self) -> str:
        # Like the command line, OML_URL may list several gateways.
        return self._urls()[0]

    def get(self, path: str, **query: object) -> Any:
        return self.call("GET", path, read_json, query=query)

    def send(self, method: str, path: str, body: Body | None = None, /, **query: object) -> Any:
        return self.call(method, path, read_json, query=query, body=body, timeout=TRANSFER_TIMEOUT)

    def download(self, path: str, target: Path, **query: object) -> Path:
        """Saves a response as a file, which appears only once it is complete."""
        partial = target.with_name(f"{target.name}.{new_id()}.partial")

        def save(response: http.client.HTTPResponse) -> None:
            with partial.open("wb") as output:
                shutil.copyfileobj(response, output)
            if response.length:
                raise http.client.IncompleteRead(b"", response.length)

        try:
            self.call("GET", path, save, query=query, timeout=TRANSFER_TIMEOUT)
            partial.replace(target)
        finally:
            partial.unlink(missing_ok=True)
        return target

    def pages(self, path: str, **query: object) -> Iterator[Json]:
        """Yields the summaries of a paged list."""
        offset = 0
        while offset is not None:
            page = self.get(path, offset=offset, limit=_PAGE_SIZE, **query)
            yield from (item["summary"] for item in page["items"])
            offset = page.get("next")

    def call(
        self,
        method: str,
        path: str,
        read: Callable[[http.client.HTTPResponse], T],
        *,
        query: Mapping[str, object] | None = None,
        body: Body | None = None,
        accept: str = "*/*",
        timeout: float | None = None,
        headers: Mapping[str, str] | None = None,
    ) -> T:
        """Sends a request and reads its response. `read` starts over if the connection breaks."""
        urls = self._urls()
        responder = self._last_responder
        first = urls.index(responder) if responder in urls else 0

        attempt, first_failure = 0, None
        while True:
            url = urls[(first + attempt) % len(urls)]
            longest = _OUTAGE_DELAY if self._outage_seconds else _LONGEST_DELAY
            delay = min(0.25 * 2**attempt, longest) * random.uniform(0.75, 1.25)
            request = self._request(method, url + path + _query_text(query or {}), body, accept)
            request.headers.update(headers or {})
            try:
                with _sockets.open_url(request, timeout or self._timeout) as response:
                    self._last_responder = url
                    result = read(response)
                    _sockets.keep_connection(response)
                    return result
            except urllib.error.HTTPError as rejected:
                self._last_responder = url
                with rejected:
                    error = error_of(rejected, url)
                delay = max(delay, error.retry_after or 0)
                if rejected.code == 503 and delay > 2 * _LONGEST_DELAY and attempt + 1 < len(urls):
                    # A silo's long Retry-After says nothing about the other silos.
                    delay = 0.0
                is_transient = rejected.code in _TRANSIENT and delay <= 2 * _LONGEST_DELAY
                is_outage = rejected.code != 429
            except (urllib.error.URLError, ConnectionError, TimeoutError, http.client.HTTPException) as broken:
                reason = getattr(broken, "reason", broken)
                advice = "" if path.startswith(DEVICE_ROUTES) else _NO_SILO_ADVICE
                error = errors.UnavailableError(f"No response from {url}: {reason}.{advice}")
                is_transient = not isinstance(reason, ssl.SSLCertVerificationError)
                # A connection that fails at once, before any gateway has responded, suggests a wrong address.
                is_outage = self._last_responder in urls or isinstance(reason, TimeoutError | ConnectionResetError)

            if not is_transient:
                raise error
            if first_failure is None:
                first_failure = time.monotonic()
            if attempt >= self.retries:
                if not is_outage or time.monotonic() + delay - first_failure >= self._outage_seconds:
                    raise error
                _log.warning("Waiting for the cluster: %s", error)
            time.sleep(delay)
            attempt += 1

    def _urls(self) -> list[str]:
        given = self._url or os.environ.get("OML_URL") or DEFAULT_URL
        urls = [url.strip().rstrip("/") for url in given.split(",")]
        if any(urlsplit(url).scheme not in ("http", "https") for url in urls):
            raise errors.InvalidInputError(f"Expected an address such as {DEFAULT_URL}, got {given!r}.")
        return urls

    def _request(self, method: str, url: str, body: Body | None, accept: str) -> urllib.request.Request:
        headers = {"Accept": accept, "User-Agent": f"orleansml-python/{VERSION}"}

        key = (os.environ.get("OML_API_KEY", "") if self._key is None else self._key).strip()
        if not (key.isascii() and key.isprintable()):
            raise errors.InvalidInputError("The API key contains a line break or a character that is not ASCII.")
        if key:
            headers["Authorization"] = f"Bearer {key}"

        if body is None:
            return urllib.request.Request(url, headers=headers, method=method)
        headers |= {"Content-Type": body.content_type, "Content-Length": str(body.length)}
        return urllib.request.Request(url, body.chunks(), headers, method=method)


def _query_text(query: Mapping[str, object]) -> str:
    given = {
        name: str(value).lower() if isinstance(value, bool) else value
        for name, value in query.items()
        if value is not None
    }
    return f"?{urlencode(given, doseq=True)}" if given else ""


def error_of(response: urllib.error.HTTPError, url: str) -> errors.OrleansMlError:
    error = _read_error(response, url)
    asked = response.headers.get("Retry-After", "")
    error.retry_after = int(asked) if asked.isdecimal() else None
    return error


def _read_error(response: urllib.error.HTTPError, url: str) -> errors.OrleansMlError:
    kind = _ERRORS.get(response.code, errors.OrleansMlError)
    try:
        body = json.loads(response.read())
        message, code = body["error"], body["code"]
    except (ValueError, KeyError, TypeError, OSError, http.client.HTTPException):
        message = f"{url} returned {response.code} {response.reason}. Is it an OrleansMl gateway?"
        return kind(message, status=response.code)

    details = [detail["message"] for detail in body.get("details") or []]
    lines = [message, *(f"  {detail}" for detail in details if detail not in message)]
    if body.get("traceId"):
        lines.append(f"Trace ID in the silo's log: {body['traceId']}")
    if response.code == 401 and DEVICE_ROUTES not in response.url:
        lines.append("Set OML_API_KEY, or pass the key to orleansml.Client(url, key).")
    if body.get("reason") == "invalid_encoding":
        lines.append("In Python, pass `encoding=` to import_dataset, append_dataset, sync_dataset or import_labels.")
    error = kind("\n".join(lines), code, response.code)
    error.reason = body.get("reason")
    return error
