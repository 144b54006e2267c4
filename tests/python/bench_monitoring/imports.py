"""Replays the same windows to a model with its training rows, to its bundle, and to its ONNX file."""

import tempfile
from dataclasses import dataclass
from pathlib import Path

from silos import Silo

from . import replay
from .faults import Fault, faults_of
from .replay import FAULTY_WINDOWS, HARMFUL, WINDOW_SECONDS, Lane, Subject, seconds
from .tables import WINDOWS

KINDS = ["trained", "bundle", "onnx"]
# The first fault meets a history of three windows. The others follow its repair.
STARTS = [3, 9, 15, 21]


@dataclass
class UnlabeledLane(Lane):
    kind: str = "trained"

    def start(self, silo: Silo) -> None:
        watch: dict[str, object] = {"windowSeconds": WINDOW_SECONDS}
        if self.kind == "onnx":
            self.name = next(replay.NAMES)
            with tempfile.TemporaryDirectory() as folder:
                file = Path(folder) / "model.onnx"
                file.write_bytes(silo.http("GET", f"/api/v1/models/{self.subject.table.name}/versions/1/onnx")[1])
                self.subject.client.import_model(self.name, file)
        else:
            self.name = self.subject.copy()
        if self.kind == "trained":
            watch["reference"] = self.subject.dataset.id
        status, body = silo.http("PUT", f"/api/v1/models/{self.name}/serving", {"policy": {"watch": watch}})
        assert status == 200, body

    def predict(self, clients, rows):
        return super().predict(clients, rows)[:0]


def choose_faults(subject: Subject, lanes: int) -> list[list[Fault]]:
    """Returns, for each lane, one harmful fault per start, spread over the table's inputs."""
    faults = list(faults_of(subject.table))
    chosen = []
    for position, start in enumerate(STARTS):
        rows = subject.table.window(start)
        candidates = faults[position :: len(STARTS)]
        harmful = [each for each in candidates if subject.loss(each.apply(rows)) >= HARMFUL * subject.losses[start]]
        chosen.append(harmful[:: max(1, len(harmful) // lanes)][:lanes])
    return [list(lane) for lane in zip(*chosen, strict=False)]


def measure(silo: Silo, subjects: list[Subject], options) -> list[dict]:
    lanes = []
    for subject in subjects:
        for faults in [[], *(choose_faults(subject, options.lanes) if options.lanes else [])]:
            windows = [subject.table.window(number) for number in range(WINDOWS)]
            for fault, start in zip(faults, STARTS, strict=False):
                windows[start : start + FAULTY_WINDOWS] = map(fault.apply, windows[start : start + FAULTY_WINDOWS])
            lanes += [(faults, UnlabeledLane(subject, windows, kind=kind)) for kind in KINDS]
    replay.run([silo], [lane for _, lane in lanes])

    rows = []
    for faults, lane in lanes:
        # A plain ONNX file imputes nothing, so it rightly reports rejected rows.
        lane.alerts = [alert for alert in lane.alerts if alert.get("kind") != "rejections"]
        row = {"table": f"{lane.subject.table.name} {lane.kind}"}
        if not faults:
            alerted = sum(bool(lane.alerts_of(window)) for window in range(WINDOWS))
            counts = {"untouched": WINDOWS, "alerted": alerted, "raised": len(lane.alerts)}
            rows.append(row | counts | {"alerts": lane.alerts})
        for fault, start in zip(faults, STARTS, strict=False):
            found = [
                alert
                for alert in lane.alerts
                if alert.get("cause")
                and lane.starts[start - 1] <= seconds(alert["since"]) <= lane.starts[start + FAULTY_WINDOWS - 1]
                and set(alert.get("inputs") or []) & set(fault.inputs)
            ]
            name = f"{fault.name} {fault.inputs}"
            rows.append(
                row | {"fault": name, "window": start, "injected": 1, "diagnosed": bool(found), "alerts": found}
            )
    return rows
