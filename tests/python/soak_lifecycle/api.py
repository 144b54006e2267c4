"""Calls the silos in turn, as a load balancer would, and keeps a journal."""

import http.client
import itertools
import json
import time
import urllib.error
import urllib.request
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

from .verdict import find_warnings
from .world import Row

T = TypeVar("T")

# Only ends a wait for something that will never happen.
TIMEOUT_SECONDS = 240
TASK_TIMEOUT_SECONDS = 900
MAX_POLL_SECONDS = 0.5
MAX_JOURNAL_CHARACTERS = 4000
MAX_EVENTS_PER_REQUEST = 1_000
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class StepError(Exception):
    """A step could not be completed, so its subject cannot continue."""


def require(condition: object, message: str) -> None:
    if not condition:
        raise StepError(message)


def wait_for(what: str, attempt: Callable[[], T | None], seconds: int = TIMEOUT_SECONDS) -> T:
    deadline = time.monotonic() + seconds
    delay = 0.03
    while not (result := attempt()):
        require(time.monotonic() < deadline, f"waited {seconds} s for {what}")
        time.sleep(delay)
        delay = min(1.5 * delay, MAX_POLL_SECONDS)
    return result


def new_id() -> str:
    return uuid.uuid4().hex


class Api:
    def __init__(self, urls: list[str], key: str, journal: Path, warnings: list[str]) -> None:
        self.urls = urls
        self.key = key
        self.last_url = urls[0]
        self._turns = itertools.cycle(urls)
        self._journal = journal
        self._warnings = warnings

    def log(self, text: str) -> None:
        with self._journal.open("a") as journal:
            print(time.strftime("%T"), text[:MAX_JOURNAL_CHARACTERS], file=journal)

    def record(self, request: str, response: Any) -> None:
        warnings = list(dict.fromkeys(find_warnings(response)))
        self._warnings += warnings
        self.log(f"{request} {json.dumps(response)}")
        for warning in warnings:
            self.log(f"warning: {warning}")

    def get(self, path: str) -> Any:
        return self.send("GET", path)

    def put(self, path: str, body: Any) -> Any:
        return self.send("PUT", path, json.dumps(body))

    def post(self, path: str, body: Any = None) -> Any:
        return self.send("POST", path, None if body is None else json.dumps(body))

    def send(self, method: str, path: str, body: str | None = None, content_type: str = "application/json") -> Any:
        """Retries while the cluster is unavailable, as the product's clients do."""
        headers = {"Authorization": f"Bearer {self.key}", "Content-Type": content_type}
        content = None if body is None else body.encode()

        def attempt() -> bytes | None:
            self.last_url = next(self._turns)
            request = urllib.request.Request(f"{self.last_url}/api/v1/{path}", content, headers, method=method)
            try:
                with OPENER.open(request, timeout=TIMEOUT_SECONDS) as response:
                    return response.read() or b"null"
            except urllib.error.HTTPError as error:
                message = f"{method} {path}: {error.code} {error.read().decode()}"
                require(error.code == http.HTTPStatus.SERVICE_UNAVAILABLE, message)
                self.log(message)
            except (OSError, http.client.HTTPException) as error:
                self.log(f"{method} {path}: {error!r}")
            return None

        response = json.loads(wait_for(f"a response to {method} {path}", attempt))
        self.record(f"{method} {path}", response)
        return response

    def upload(self, dataset: str, rows: list[Row], **options: Any) -> int:
        table = "".join(",".join(map(str, line)) + "\n" for line in [rows[0], *(row.values() for row in rows)])
        parts = {
            'name="options"': json.dumps({"commandId": new_id(), **options}),
            f'name="file"; filename="{dataset}.csv"': table,
        }
        form = "".join(f"--b\r\nContent-Disposition: form-data; {key}\r\n\r\n{text}\r\n" for key, text in parts.items())
        manifest = self.send(
            "POST", f"datasets/{dataset}/import", f"{form}--b--\r\n", "multipart/form-data; boundary=b"
        )
        return int(manifest["id"].split("@")[1])

    def publish(self, topic: str, rows: list[Row]) -> None:
        events = [{"id": new_id(), "data": row} for row in rows]
        for start in range(0, len(events), MAX_EVENTS_PER_REQUEST):
            self.post(f"topics/{topic}/events", {"events": events[start : start + MAX_EVENTS_PER_REQUEST]})

    def finish(self, path: str) -> Any:
        """Waits until a run or a task has succeeded."""
        ended = wait_for(
            f"the end of {path}",
            lambda: task if (task := self.get(path)).get("endedAt") else None,
            TASK_TIMEOUT_SECONDS,
        )
        require(ended["phase"] == "succeeded", f"{path} ended as {ended['phase']}: {ended.get('error')}")
        return ended

    def expire_events(self, topic: str) -> None:
        path = f"topics/{topic}"
        settings = self.get(path)["spec"]
        self.put(path, settings | {"retentionHours": 0.001})
        wait_for("an empty topic", lambda: all(each["first"] == each["next"] for each in self.get(path)["partitions"]))
        self.put(path, settings)
