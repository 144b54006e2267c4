"""The handle of a hyperparameter search."""

import pandas as pd

from . import _metrics
from ._transport import Json
from .task import Task


class Search(Task, kinds=("search",)):
    """An AutoML or hyperparameter search."""

    @property
    def model(self) -> str | None:
        """The version that the search registered, such as `churn@3`; None until it succeeds."""
        return self._state.get("version")

    @property
    def config(self) -> str:
        """The chosen training configuration as YAML, which `train` accepts."""
        return str(self._state.get("configuration", ""))

    @property
    def metrics(self) -> pd.DataFrame:
        """The chosen model's scores in validation and, if the dataset has test rows, on those."""
        state = self._state
        if not state.get("scores"):
            return pd.DataFrame()

        validation = {
            "split": "validation",
            "examples": None,
            "metrics": state["scores"],
            "confidenceIntervals": state.get("confidenceIntervals"),
            "baseline": state.get("baseline"),
        }
        return _metrics.metrics_table([validation, state["test"]] if state.get("test") else [validation])

    @property
    def trials(self) -> pd.DataFrame:
        """A row per trial, in the order of sampling, with its status, metrics and hyperparameters."""
        trials = self._state.get("trials", [])
        rows = [
            {"model": t["space"], "status": _status(t), "seconds": t["seconds"], **t["metrics"], **t["values"]}
            for t in trials
        ]
        return pd.DataFrame(rows, index=pd.Index([trial["number"] for trial in trials], name="trial"))

    @property
    def notes(self) -> list[str]:
        return list(self._state.get("notes") or [])

    @property
    def warnings(self) -> list[str]:
        return _metrics.warning_texts(self._state)

    @property
    def _state(self) -> Json:
        return self.result or self.raw.get("reached") or {}

    def _issue_warnings(self) -> None:
        _metrics.issue_warnings(self._state)

    def _title(self) -> str:
        return super()._title() + (f", model {self.model}" if self.model else "")

    def _tables(self) -> list[pd.DataFrame]:
        return [self.metrics]

    def _remarks(self) -> list[str]:
        return [*self._failure(), *_metrics.remarks(self._state)]


def _status(trial: Json) -> str:
    if trial.get("error"):
        return f"failed: {trial['error']}"
    if trial["isDone"]:
        return "completed"
    return "pruned" if trial["isLeft"] else "unfinished"
