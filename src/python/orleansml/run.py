"""The handle of a training run."""

import os
from pathlib import Path

import pandas as pd

from . import _metrics
from ._transport import api
from ._warnings import warn
from .errors import TrainingWarning
from .task import Task


class Run(Task):
    """A training run on the cluster."""

    _route = "runs"

    @property
    def kind(self) -> str:
        return "run"

    @property
    def model(self) -> str | None:
        """The version that the run registered, such as `churn@3`; None until it succeeds."""
        return self.raw.get("version")

    @property
    def metrics(self) -> pd.DataFrame:
        """A row per metric and a column per split. `ci_low`, `ci_high` (95%) and `baseline` are of the last split."""
        return _metrics.metrics_table(self.raw.get("evaluations", []))

    @property
    def notes(self) -> list[str]:
        return list(self.raw.get("notes") or [])

    @property
    def warnings(self) -> list[str]:
        return _metrics.warning_texts(self.raw)

    @property
    def findings(self) -> pd.DataFrame:
        """The faults that the diagnostics found, such as dead units: a row each, with the measurement and the advice."""
        findings = (self.raw.get("diagnostics") or {}).get("findings", [])
        return pd.DataFrame(findings, columns=["code", "message", "figure", "advice"])

    def export_tensorboard(self, directory: str | os.PathLike[str]) -> Path:
        """Writes the run's curves, histograms and graph to a subdirectory with its ID, and returns that subdirectory."""
        folder = Path(directory) / self.id
        folder.mkdir(parents=True, exist_ok=True)
        self._save(api("runs", self.id, "tensorboard"), folder / "events.out.tfevents.0.orleansml")
        return folder

    def history(self) -> pd.DataFrame:
        """Returns the learning curves: a row per series and step, evenly downsampled if the run is long."""
        points = self._transport.get(api("runs", self.id, "metrics"))
        return pd.DataFrame([{key: p[key] for key in ("series", "step", "epoch")} | p["values"] for p in points])

    def _progress(self) -> tuple[str, float | None]:
        progress = self.raw.get("progress")
        if not progress or not progress["totalSteps"]:
            return "", None
        return f"(step {progress['step']:,} of {progress['totalSteps']:,})", progress["step"] / progress["totalSteps"]

    def _issue_warnings(self) -> None:
        _metrics.issue_warnings(self.raw)
        for text in self._finding_texts():
            warn(text, TrainingWarning)

    def _finding_texts(self) -> list[str]:
        warned = {warning["code"] for warning in self.raw.get("warnings") or []}
        findings = (self.raw.get("diagnostics") or {}).get("findings", [])
        return [
            f"{finding['message'].rstrip('.')} ({finding['figure']}). {finding['advice']} [{finding['code']}]"
            for finding in findings
            if finding["code"] not in warned
        ]

    def _title(self) -> str:
        return super()._title() + (f", model {self.model}" if self.model else "")

    def _tables(self) -> list[pd.DataFrame]:
        return [self.metrics]

    def _remarks(self) -> list[str]:
        sanity = (self.raw.get("diagnostics") or {}).get("sanity")
        findings = [f"finding: {text}" for text in self._finding_texts()]
        return [*self._failure(), *_metrics.remarks(self.raw), *([sanity] if sanity else []), *findings]
