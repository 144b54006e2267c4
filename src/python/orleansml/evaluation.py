"""The handle of an evaluation or promotion."""

import re

import pandas as pd

from ._transport import Json
from ._warnings import warn, warn_of_effects
from .errors import DataWarning, DeploymentWarning
from .task import Task

_ABBREVIATIONS = {"meanAbsoluteError": "mae", "rootMeanSquareError": "rmse"}


class Evaluation(Task, kinds=("evaluate",)):
    """A version's scores on labeled rows, compared with a baseline and with another version."""

    @property
    def metrics(self) -> pd.DataFrame:
        """A row per metric on all rows. The columns are the version, the version it is compared with, and baseline.

        `brier` is summed over classes (0 to 2), so for two classes it is twice a model report's. `calibration_error`
        uses the predicted class's probability; for two classes, a report's `ece` uses the positive class's.
        """
        slices = [score for score in self._comparison.get("slices", []) if score["slice"] == "all"]
        names = {"metrics": self._comparison.get("model"), "against": self._comparison.get("against")}

        columns: dict[str, dict[str, float]] = {}
        for score in slices:
            prefix = f"{score['output']}." if len(slices) > 1 else ""
            for key in ("metrics", "against", "baseline"):
                for metric, value in (score.get(key) or {}).items():
                    columns.setdefault(names.get(key) or key, {})[prefix + _metric_name(metric)] = value
        return pd.DataFrame(columns, dtype=float)

    @property
    def slices(self) -> pd.DataFrame:
        """A row per slice, with the version's metrics and its loss reduction over the other version."""
        rows = [_slice_row(score) for score in self._comparison.get("slices", [])]
        return pd.DataFrame(rows).dropna(axis="columns", how="all")

    @property
    def _comparison(self) -> Json:
        return self.result or {}

    def _issue_warnings(self) -> None:
        for text in self._data_warnings():
            warn(text, DataWarning)

    def _data_warnings(self) -> list[str]:
        comparison = self._comparison
        texts = [
            f"{imputed['rows']:,} missing value(s) of {imputed['column']!r} were imputed with {imputed['value']}."
            for imputed in comparison.get("imputed") or []
        ]
        if missing := (comparison.get("features") or {}).get("missingRows"):
            texts.append(f"{missing:,} row(s) have missing features.")
        if comparison.get("unanswered"):
            texts.append(f"{comparison['unanswered']:,} row(s) are excluded: {comparison['model']} cannot score them.")
        # A promotion's own warnings include those of its comparison.
        return [*texts, *((self.result or {}).get("warnings") or comparison.get("warnings") or [])]

    def _title(self) -> str:
        comparison = self._comparison
        if not comparison.get("slices"):
            return super()._title()
        return f"{comparison['model']} on {comparison['slices'][0]['rows']:,} rows of {comparison['dataset']}"

    def _tables(self) -> list[pd.DataFrame]:
        slices = self.slices
        return [self.metrics, slices] if len(slices) > 1 or "verdict" in slices else [self.metrics]

    def _remarks(self) -> list[str]:
        positives = [
            f"Precision, recall, F1 and PR AUC{' of ' + score['output'] if score.get('output') else ''} "
            f"refer to the positive class {score['positiveClass']!r}."
            for score in self._comparison.get("slices", [])
            if score["slice"] == "all" and score.get("positiveClass")
        ]
        rows = [note] if (note := self._comparison.get("rowNote")) else []
        return [*self._failure(), *rows, *positives, *self._data_warnings()]


class Promotion(Evaluation, kinds=("promote",)):
    """The decision whether a version gets an alias."""

    @property
    def promoted(self) -> bool:
        return bool(self.result and self.result["isPromoted"])

    @property
    def reason(self) -> str:
        return str(self.result["reason"]) if self.result else ""

    @property
    def _comparison(self) -> Json:
        return (self.result or {}).get("comparison") or {}

    def _issue_warnings(self) -> None:
        super()._issue_warnings()
        effects = (self.result or {}).get("effects") or []
        # The reason already says what callers will notice.
        warn_of_effects({"effects": [each for each in effects if not each["dependent"].startswith("callers of ")]})
        if not self.promoted:
            warn(self._title(), DeploymentWarning)

    def _title(self) -> str:
        if not self.result:
            return super()._title()
        outcome = "promoted" if self.promoted else "not promoted"
        return f"{self.result['model']} was {outcome} to {self.result['alias']!r}: {self.reason}"


def _slice_row(score: Json) -> Json:
    row = {"output": score.get("output"), "slice": score["slice"], "rows": score["rows"]}
    row["positive_class"] = score.get("positiveClass")
    row |= {_metric_name(metric): value for metric, value in score["metrics"].items()}
    if score.get("noise") is None:
        return row

    verdict = "no significant difference"
    if score["isBetter"] or score["isWorse"]:
        verdict = "better" if score["isBetter"] else "worse"
    return row | {"loss_reduction": score["gain"], "margin": score["noise"], "verdict": verdict}


def _metric_name(metric: str) -> str:
    """Returns the name that training uses: comparisons say rocAuc for its roc_auc."""
    return _ABBREVIATIONS.get(metric) or re.sub("[A-Z]", lambda capital: f"_{capital[0].lower()}", metric)
