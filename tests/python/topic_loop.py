"""A small recommender that continuous training updates from its topic."""

import time

import numpy as np
import pandas as pd

import orleansml

GROUPS = "abcdef"
ITEMS = 30
HISTORY_SECONDS = 100 * 86_400


class TopicLoop:
    """Six groups of users, each with its own 30 items. Cycles start only on request, unless the flow gets a schedule."""

    def __init__(self, silo, name, users=600, has_integer_ids=False):
        self.silo = silo
        self.name = name
        self.flow = f"{name}-retraining"
        self.client = orleansml.Client(silo.url, silo.key)
        self._random = np.random.default_rng(0)
        self._has_integer_ids = has_integer_ids
        self._visitors = 0

        now = int(time.time())
        self.first = pd.DataFrame(self.draw(users, 8))
        self.first["time"] = now - self._random.integers(1, HISTORY_SECONDS, len(self.first))
        self.client.import_dataset(name, self.first)
        output = {"name": "item", "type": "recommendation", "user": "user", "topic": name}
        self.config = {"model": name, "dataset": name, "time": "time", "output_features": [output]}
        self.client.train(self.config, progress=False)

    def start(self, cron="0 0 29 2 *", keep=10):
        status = self.client.retrain(self.name, continuous=True)
        self.written = self.silo.oml("flow", "print", self.flow).stdout
        self.edit(cron, keep)
        return status

    def edit(self, cron, keep=10):
        path = self.silo.data.parent / f"{self.flow}.yaml"
        path.write_text(self.written.replace("*/2 * * * *", cron).replace("keep: 10", f"keep: {keep}"))
        self.silo.oml("flow", "create", self.flow, path)

    def draw(self, users, each):
        """Returns the events of new users, who take items of their group."""
        numbers = range(self._visitors, self._visitors + users)
        self._visitors += users
        return [
            {"user": user, "item": user % len(GROUPS) * ITEMS + int(item)}
            if self._has_integer_ids
            else {"user": f"u{user}", "item": f"{GROUPS[user % len(GROUPS)]}{item}"}
            for user in numbers
            for item in self._random.choice(ITEMS, each, replace=False)
        ]

    def publish(self, events):
        body = {"events": [{"data": each} for each in events]}
        status, response = self.silo.http("POST", f"/api/v1/topics/{self.name}/events", body)
        assert status < 300, response

    def cycle(self, events=(), **options):
        if events:
            self.publish(events)
        return self.client.retrain(self.name, **options)

    def get(self, path):
        status, response = self.silo.http("GET", f"/api/v1/{path}")
        assert status == 200, response
        return response
