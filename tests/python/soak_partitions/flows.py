"""Triggers flows by events and by a schedule. Each run reports its trigger in a webhook."""

import itertools
import json
import threading
from collections import defaultdict
from contextlib import ExitStack
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from .cluster import WEBHOOK_PORT
from .history import NOT_SENT, Api, Request, Verdict, clock, now
from .network import CLIENT_ADDRESS

TOPIC = "triggers"
MIN_EVENTS = 3


def check_runs(required: dict[str, str], webhooks: list[tuple[str, str, float]]) -> Verdict:
    """`required` describes each trigger that must have a run. A webhook has a trigger, a run and its arrival time."""
    verdict = Verdict("flow runs")
    runs: dict[str, dict[str, float]] = defaultdict(dict)
    # One run may deliver its webhook twice.
    for trigger, run, time in webhooks:
        runs[trigger].setdefault(run, time)

    for trigger in sorted(required.keys() | runs.keys()):
        if len(found := runs.get(trigger, {})) != 1:
            evidence = (f"{run} reported at {clock(time)}" for run, time in found.items())
            verdict.violate(f"{trigger} has {len(found)} runs", required.get(trigger, "not acknowledged"), *evidence)
    verdict.require(sum(trigger.startswith("event") for trigger in required), MIN_EVENTS, "events")
    verdict.require(sum(trigger.startswith("minute") for trigger in required), 1, "scheduled times")
    return verdict


class Flows:
    def __init__(self, api: Api) -> None:
        self._api = api
        self._numbers = itertools.count()
        self._unconfirmed: str | None = None
        self._required: dict[str, str] = {}
        self._webhooks: list[tuple[str, str, float]] = []
        self._scheduled_since = 0.0

    def create(self, cleanup: ExitStack) -> None:
        webhooks = self._webhooks

        class Receiver(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                # A due time, such as 2027-03-01T12:05:00Z, is identified by its minute.
                trigger = body.get("event") or f"minute {body['due'][:16]}"
                webhooks.append((trigger, body["run"], now()))
                self.send_response(204)
                self.end_headers()

            def log_message(self, *_: object) -> None:
                pass

        server = cleanup.enter_context(ThreadingHTTPServer((CLIENT_ADDRESS, WEBHOOK_PORT), Receiver))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        cleanup.callback(server.shutdown)

        self._api.require("PUT", f"topics/{TOPIC}", {"partitions": 1})
        self._define("by-event", {"triggers": [{"topic": TOPIC}]}, {"event": "${event.id}"})
        self._define("by-minute", {"schedule": {"cron": "* * * * *"}}, {"due": "${due}"})
        self._scheduled_since = now()

    def act(self, silo: str) -> Request:
        """Publishes an event, or repeats the one that got no response."""
        event = self._unconfirmed or f"event-{next(self._numbers)}"
        request = self._api.send(silo, "POST", f"topics/{TOPIC}/events", {"events": [{"id": event, "data": {}}]})
        self._unconfirmed = event if request.is_uncertain or request.status == NOT_SENT else None
        if request.succeeded:
            self._required[event] = str(request)
        return request

    def require_scheduled_runs(self, until: float) -> None:
        for minute in range(int(self._scheduled_since // 60) + 1, int(until // 60) + 1):
            due = datetime.fromtimestamp(minute * 60, UTC)
            self._required[f"minute {due:%Y-%m-%dT%H:%M}"] = f"due at {clock(minute * 60)}"

    def has_caught_up(self) -> bool:
        return self._required.keys() <= {trigger for trigger, _, _ in list(self._webhooks)}

    def check(self) -> Verdict:
        return check_runs(self._required, list(self._webhooks))

    def _define(self, name: str, trigger: dict[str, object], report: dict[str, str]) -> None:
        webhook = {"url": f"http://{CLIENT_ADDRESS}:{WEBHOOK_PORT}/", "body": {"run": "${run}"} | report}
        flow = trigger | {"steps": {"report": {"do": "notify", "with": webhook}}}
        self._api.require("PUT", f"flows/{name}", json.dumps(flow).encode(), content_type="application/yaml")
