"""Sends a table's windows to monitored copies of its model, one in each monitoring window, and reads their alerts."""

import itertools
import time
from collections.abc import Iterator
from dataclasses import dataclass, field

import numpy as np
import pandas as pd
from silos import Silo

import orleansml

from .faults import Fault, faults_of
from .tables import TARGET, TIME, WINDOWS, Table

WINDOW_SECONDS = 10
# No request starts in a window's last seconds, so that its rows are counted together.
MARGIN_SECONDS = 2
# The default waits are longer than these windows.
SETTINGS = {
    "OrleansMl:Watch:ReportPeriod": "00:00:01",
    "OrleansMl:Watch:ClosingGrace": "00:00:03",
    "OrleansMl:Watch:ClearedAlerts": "2000",
}
HARMFUL = 1.05
SOUND_WINDOWS = 3
FAULTY_WINDOWS = 2
NAMES = (f"lane{number}" for number in itertools.count())


def connect(silo: Silo) -> orleansml.Client:
    return orleansml.Client(silo.url, silo.key)


def seconds(text: str | None) -> float:
    return pd.Timestamp(text).timestamp() if text else np.inf


class Subject:
    """A table's history as a dataset, and default trees that were trained on it."""

    def __init__(self, silo: Silo, table: Table):
        self.table = table
        self.client = connect(silo)
        self.dataset = self.client.import_dataset(table.name, table.history, time=TIME)
        config = {
            "model": table.name,
            "dataset": table.name,
            "model_type": "trees",
            "input_features": {"except": [TIME]},
            "output_features": [{"name": TARGET, "type": "category" if table.classes else "number"}],
        }
        self.version = self.client.get_model(self.client.train(config, progress=False).model)
        self.test_loss = self.version.metrics.at["log_loss" if table.classes else "rmse", "test"]
        self.losses = [self.loss(table.window(number)) for number in range(WINDOWS)]

    def loss(self, rows: pd.DataFrame) -> float:
        """Returns infinity if the model rejects many of the rows."""
        try:
            predicted = self.version.predict(rows[self.table.inputs], errors="coerce").dropna()
        except orleansml.InvalidInputError:
            return np.inf
        if len(predicted) < len(rows) / 2:
            return np.inf
        truth = rows[TARGET][predicted.index]
        if self.table.classes is None:
            return float(np.sqrt(np.square(predicted.prediction - truth).mean()))
        first, second = (predicted[f"probability_{label}"] for label in self.table.classes)
        return float(-np.log(first.where(truth == self.table.classes[0], second).clip(1e-15)).mean())

    def harmful_faults(self) -> Iterator[tuple[Fault, int, float]]:
        """Yields each fault that raises the loss, with its first window and the factor."""
        starts = itertools.cycle(range(SOUND_WINDOWS, WINDOWS - FAULTY_WINDOWS + 1))
        for fault, start in zip(faults_of(self.table), starts, strict=False):
            factor = self.loss(fault.apply(self.table.window(start))) / self.losses[start]
            if factor >= HARMFUL:
                yield fault, start, factor

    def copy(self, versions: int = 1) -> str:
        name = next(NAMES)
        for _ in range(versions):
            self.client.copy_model(self.version, name)
        self.client.set_alias(f"{name}@1")
        return name


@dataclass
class Lane:
    """A monitored model and its windows of rows. Their labels follow `delay` windows later."""

    subject: Subject
    windows: list[pd.DataFrame]
    delay: int = 0
    is_legacy: bool = False
    name: str = ""
    starts: list[float] = field(default_factory=list)
    alerts: list[dict] = field(default_factory=list)

    def start(self, silo: Silo) -> None:
        self.name = self.subject.copy()
        watch = {
            "windowSeconds": WINDOW_SECONDS,
            "reference": self.subject.dataset.id,
            "legacyAlerts": self.is_legacy,
            "quality": {"windowSeconds": WINDOW_SECONDS},
        }
        status, body = silo.http("PUT", f"/api/v1/models/{self.name}/serving", {"policy": {"watch": watch}})
        assert status == 200, body

    def steps(self, clients: list[orleansml.Client]) -> Iterator[bool]:
        scored = []
        for step in range(len(self.windows) + self.delay):
            if step < len(self.windows):
                self.starts.append(time.time() // WINDOW_SECONDS * WINDOW_SECONDS)
                scored.append(self.predict(clients, self.windows[step]))
            if step >= self.delay and len(frame := scored[step - self.delay]):
                kind = "label" if self.subject.table.classes else "actual"
                truth = {kind: self.windows[step - self.delay][TARGET]}
                clients[step % len(clients)].report_outcomes(self.name, frame, **truth)
            yield True

    def predict(self, clients: list[orleansml.Client], rows: pd.DataFrame) -> pd.DataFrame:
        parts = []
        for position, client in enumerate(clients):
            inputs = rows[self.subject.table.inputs][position :: len(clients)]
            try:
                parts.append(client.predict(self.name, inputs, errors="coerce", ids=True))
            except orleansml.InvalidInputError:
                continue
        return pd.concat(parts) if parts else pd.DataFrame()

    def alerts_of(self, window: int) -> list[dict]:
        """Returns the alerts that cover a window. A rule's alert does if it is active when the window has closed."""
        start = self.starts[window]
        closed = start + 2 * WINDOW_SECONDS
        return [
            alert
            for alert in self.alerts
            if (
                seconds(alert["since"]) <= start < seconds(alert.get("until"))
                if alert.get("kind")
                else seconds(alert["raisedAt"]) <= closed < seconds(alert.get("clearedAt"))
            )
        ]

    def new_alerts(self, window: int) -> list[dict]:
        """Returns the alerts that began with a window or later."""
        start = self.starts[window]
        return [
            alert
            for alert in self.alerts
            if (
                seconds(alert["since"]) >= start
                if alert.get("kind")
                else seconds(alert["raisedAt"]) > max(start, self.starts[window - 1] + 2 * WINDOW_SECONDS)
            )
        ]


def run(silos: list[Silo], lanes: list[Lane]) -> None:
    """In each window, as many lanes take a step as time allows, the first lanes first."""
    for lane in lanes:
        lane.start(silos[0])
    clients = [connect(silo) for silo in silos]
    pending = [lane.steps(clients) for lane in lanes]
    while pending:
        time.sleep(WINDOW_SECONDS - time.time() % WINDOW_SECONDS + 0.1)
        end = (time.time() // WINDOW_SECONDS + 1) * WINDOW_SECONDS - MARGIN_SECONDS
        pending = [steps for steps in pending if time.time() > end or next(steps, False)]

    time.sleep(3 * WINDOW_SECONDS)
    for lane in lanes:
        lane.alerts = silos[0].http("GET", f"/api/v1/models/{lane.name}/alerts")[1]
