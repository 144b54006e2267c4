"""Sends requests to the Hugging Face Hub or a mirror, retries them, and resumes downloads."""

import http.client
import json
import os
import random
import re
import ssl
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any, BinaryIO, TypeVar
from urllib.parse import urlsplit

from .errors import InvalidInputError

T = TypeVar("T")

_TIMEOUT = 60
_CHUNK_BYTES = 1 << 16
_LONGEST_BACKOFF = 5
# The Hub counts requests in windows of five minutes.
_LONGEST_REQUESTED_DELAY = 300


class Hub(urllib.request.BaseHandler):
    """Authorizes requests to the Hub, also after a redirect, but not those to its CDN."""

    def __init__(self, retries: int) -> None:
        self._endpoint = (os.environ.get("HF_ENDPOINT") or "https://huggingface.co").rstrip("/")
        if urlsplit(self._endpoint).scheme not in ("http", "https"):
            raise InvalidInputError(f"HF_ENDPOINT: expected an http or https address, got '{self._endpoint}'.")

        self._retries = retries
        self._given_token = (os.environ.get("HF_TOKEN") or os.environ.get("HUGGING_FACE_HUB_TOKEN", "")).strip()
        self._saved_token = "" if self._given_token else _read_saved_token()
        self._opener = urllib.request.build_opener(self)

    def http_request(self, request: urllib.request.Request) -> urllib.request.Request:
        token = self._given_token or self._saved_token
        if token and urlsplit(request.full_url)[:2] == urlsplit(self._endpoint)[:2]:
            request.add_unredirected_header("Authorization", f"Bearer {token}")
        return request

    https_request = http_request

    def read_json(self, path: str) -> Any:
        def read() -> Any:
            with self._open(path, offset=0) as response:
                return json.load(response)

        return self._retry(read, progress=lambda: 0)

    def download(self, path: str, size: int | None, target: Path) -> None:
        """`path` must name a commit, so that the content cannot change between two attempts."""
        with target.open("wb") as file:
            self._retry(lambda: self._resume(path, size, file), progress=file.tell)

    def _resume(self, path: str, size: int | None, file: BinaryIO) -> None:
        if file.tell() == size:
            return

        with self._open(path, file.tell()) as response:
            # A mirror may ignore the range and send the whole file.
            part = re.match(r"bytes (\d+)-", response.headers.get("Content-Range", ""))
            file.seek(min(int(part[1]), file.tell()) if part else 0)
            file.truncate()
            while chunk := response.read1(_CHUNK_BYTES):
                file.write(chunk)

            # http.client reports a connection that closed early only through the remaining length.
            if response.length or file.tell() < (size or 0):
                raise ConnectionError(f"{path} ended after {file.tell():,} bytes")

    def _open(self, path: str, offset: int) -> http.client.HTTPResponse:
        headers = {"Range": f"bytes={offset}-"} if offset else {}
        request = urllib.request.Request(f"{self._endpoint}/{path}", headers=headers)
        try:
            response: http.client.HTTPResponse = self._opener.open(request, timeout=_TIMEOUT)
        except urllib.error.HTTPError as error:
            error.close()
            if error.code != 401 or not self._saved_token:
                raise
            # A saved token that has expired must not keep the user from public models.
            self._saved_token = ""
            return self._open(path, offset)
        return response

    def _retry(self, attempt: Callable[[], T], progress: Callable[[], int]) -> T:
        """The count of retries restarts whenever the progress reaches a new maximum."""
        retries, reached = 0, 0
        while True:
            try:
                return attempt()
            except (OSError, http.client.HTTPException) as error:
                if progress() > reached:
                    retries, reached = 0, progress()
                delay = _requested_delay(error) or min(0.25 * 2**retries, _LONGEST_BACKOFF) * random.uniform(0.5, 1.5)
                if not _is_transient(error) or retries >= self._retries or delay > _LONGEST_REQUESTED_DELAY:
                    raise
            time.sleep(delay)
            retries += 1


def _is_transient(error: Exception) -> bool:
    """Errors of the connection are retried, but not those of the disk."""
    if isinstance(error, urllib.error.HTTPError):
        return error.code in (408, 429) or error.code >= 500
    if isinstance(error, urllib.error.URLError):
        return not isinstance(error.reason, ssl.SSLCertVerificationError)
    return isinstance(error, ConnectionError | TimeoutError | ssl.SSLError | http.client.HTTPException)


def _requested_delay(error: Exception) -> int:
    if not isinstance(error, urllib.error.HTTPError):
        return 0
    if (after := error.headers.get("Retry-After", "")).isdecimal():
        return int(after)
    reset = re.search(r";\s*t=(\d+)", error.headers.get("RateLimit", ""))
    return int(reset[1]) if reset and error.code == 429 else 0


def _read_saved_token() -> str:
    """Reads the token of `hf auth login` from where huggingface_hub keeps it."""
    if os.environ.get("HF_HUB_DISABLE_IMPLICIT_TOKEN", "").upper() in ("1", "ON", "YES", "TRUE"):
        return ""

    home = os.environ.get("HF_HOME") or f"{os.environ.get('XDG_CACHE_HOME') or '~/.cache'}/huggingface"
    path = os.path.expandvars(os.path.expanduser(os.environ.get("HF_TOKEN_PATH") or f"{home}/token"))
    try:
        return "".join(Path(path).read_text(encoding="utf-8-sig", errors="replace").split())
    except OSError:
        # Public models need no token, and the error for the others says how to provide one.
        return ""
