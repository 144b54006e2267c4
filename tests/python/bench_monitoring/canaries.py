"""Runs canaries of a copy of the champion on single rows in time order."""

import http.client
import itertools
import json
import urllib.parse
from collections.abc import Iterator

import numpy as np
from silos import Silo

from .replay import Subject
from .tables import TARGET

ALLOWED_DROP = 0.02
POLICY = {
    "version": "2",
    "steps": [0.1, 0.5, 1],
    "holdSeconds": 0,
    "minRequests": 100,
    "maxLatencyRatio": None,
    "maxQualityDrop": ALLOWED_DROP,
    "qualityMetric": "accuracy",
}
ROWS_PER_REPORT = 50
CONCURRENT = 50


class Connection:
    """Keeps its socket open, because the canaries take a million requests."""

    def __init__(self, silo: Silo):
        self.socket = http.client.HTTPConnection(urllib.parse.urlsplit(silo.url).netloc)
        self.headers = {"Authorization": f"Bearer {silo.key}", "Content-Type": "application/json"}

    def send(self, method: str, path: str, body=None):
        self.socket.request(method, f"/api/v1/models/{path}", json.dumps(body).encode() if body else None, self.headers)
        response = self.socket.getresponse()
        content = json.loads(response.read())
        assert response.status == 200, content
        return content, response.getheader("X-Prediction-Id")


def measure(silo: Silo, subject: Subject, count: int, drop: float) -> list[dict]:
    """Returns how each canary ended. For a drop, the new version's right answers get wrong labels at that rate."""
    table = subject.table
    rows = table.rows[len(table.history) :]
    predicted = subject.version.predict(rows[table.inputs]).prediction.astype(str).to_numpy()
    truth = rows[TARGET].to_numpy()
    flipped = np.where(truth == table.classes[0], table.classes[1], table.classes[0])
    instances = json.loads(rows[table.inputs].to_json(orient="records"))
    rate = drop / np.mean(predicted == truth)
    connection = Connection(silo)
    random = np.random.default_rng(0)
    remaining = iter(range(count))
    ends = []

    def canaries() -> Iterator[bool]:
        name = subject.copy(versions=2)
        for _ in remaining:
            connection.send("PUT", f"{name}/serving", {"policy": {}})
            subject.client.set_alias(f"{name}@1")
            # An experiment ends when its traffic is next read.
            silo.http("GET", f"/api/v1/models/{name}/traffic")
            connection.send("PUT", f"{name}/serving", {"policy": {"traffic": {"canary": POLICY}}})
            start = int(random.integers(len(rows)))
            for sent in itertools.count(0, ROWS_PER_REPORT):
                canary = connection.send("GET", f"{name}/traffic")[0]["canary"]
                if canary["phase"] in ("promoted", "rolledBack"):
                    ends.append({"phase": canary["phase"], "requests": sent})
                    break
                outcomes = []
                for row in (start + sent + np.arange(ROWS_PER_REPORT)) % len(rows):
                    _, prediction = connection.send("POST", f"{name}/predict", {"instances": [instances[row]]})
                    is_spoiled = prediction.startswith("2-") and predicted[row] == truth[row] and random.random() < rate
                    outcomes.append({"prediction": prediction, "label": (flipped if is_spoiled else truth)[row]})
                connection.send("POST", f"{name}/feedback", {"outcomes": outcomes})
                yield True

    running = [canaries() for _ in range(min(count, CONCURRENT))]
    while running:
        running = [each for each in running if next(each, False)]
    return ends
