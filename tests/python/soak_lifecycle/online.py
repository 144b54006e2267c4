"""The same application with LearnOnlineAsync. The reference is a regression on the most recent rows and events."""

from .api import require, wait_for
from .subject import NAMES_SENTINEL
from .table import TRAINING_ROWS, WEEKLY_ROWS
from .typed import Typed
from .world import SENTINEL, Row


class Online(Typed):
    name = "online"
    kind = "Linear"
    margin = 1.2
    runs = 0

    def start(self) -> None:
        super().start()
        self.start_run()

    def configure(self) -> Row:
        return {key: value for key, value in super().configure().items() if key != "model_type"}

    def start_run(self) -> None:
        self.runs += 1
        self.topic = f"online-{self.runs}"
        self.learn_online()

    def learn_online(self) -> None:
        self.call("learn", [], topic=self.topic, online={"runId": self.topic, "versionEvery": WEEKLY_ROWS})

    def feed(self, events: list[Row]) -> None:
        """Publishes the events for exactly one version, and waits until that is the champion."""
        latest = self.api.get(self.path)["latestVersion"]
        self.api.publish(self.topic, self.project(events))

        def is_learned() -> bool:
            run = self.api.get(f"runs/{self.topic}")
            require(not run.get("endedAt"), f"the online run ended as {run['phase']}: {run.get('error')}")
            return self.find_champion() > latest

        wait_for("the online run's next version to be served", is_learned)

    def append(self, rows: list[Row]) -> None:
        self.feed(rows)
        self.rows = (self.rows + rows)[-TRAINING_ROWS:]
        self.fit_reference()

    def conclude(self) -> None:
        """Whatever a step did to the run shows only in its next version."""
        self.check()
        self.append(self.draw(WEEKLY_ROWS))
        self.check()

    def on_sentinel(self) -> None:
        events = self.draw(WEEKLY_ROWS)
        for column in ("Price", "Kg"):
            self.random.choice(events)[column] = SENTINEL
        self.feed(events)
        self.check(NAMES_SENTINEL)
        super().on_sentinel()

    def on_change_class(self) -> None:
        super().on_change_class()
        self.check()
        self.replace_run()

    def replace_run(self) -> None:
        self.api.post(f"runs/{self.topic}/cancel")
        wait_for("the online run to end", lambda: self.api.get(f"runs/{self.topic}").get("endedAt"))
        self.start_run()

    def on_erase(self) -> None:
        """An erasure leaves it to the team to replace an online model."""
        self.train_at_start()

    def on_expire(self) -> None:
        super().on_expire()
        self.api.expire_events(self.topic)

    def on_restart(self) -> None:
        super().on_restart()
        self.learn_online()
