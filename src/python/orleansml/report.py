"""A model report."""

import os
from pathlib import Path

import pandas as pd

from ._display import Displayed
from ._transport import Json, Transport, api
from .errors import NotFoundError


class Report(Displayed):
    """The findings, metrics and tables of a model version."""

    def __init__(self, transport: Transport, raw: Json) -> None:
        self._transport = transport
        self.raw = raw
        """The report as the HTTP API returned it, with its charts and images."""

    @property
    def model(self) -> str:
        """The version, such as `churn@3`."""
        return str(self.raw["model"])

    @property
    def full(self) -> bool:
        return bool(self.raw["isFull"])

    @property
    def findings(self) -> pd.DataFrame:
        """A row per finding, the most severe first."""
        columns = ["severity", "section", "code", "message", "figure", "advice"]
        return pd.DataFrame(self.raw["findings"], columns=columns)

    @property
    def metrics(self) -> pd.DataFrame:
        """A row per metric, by the name that promotion rules use, with its 95% confidence interval."""
        rows = {
            f"{section['name']}.{metric['name']}": {
                "value": metric["value"],
                **metric.get("interval", {}),
                "description": metric["title"],
            }
            for section in self.raw["sections"]
            for metric in section["metrics"]
        }
        return pd.DataFrame(list(rows.values()), index=list(rows), columns=["value", "low", "high", "description"])

    @property
    def notes(self) -> list[str]:
        """Notes on the methods, and on what was skipped and why."""
        of_sections = [f"{each['name']}: {note}" for each in self.raw["sections"] for note in each["notes"]]
        return [*self.raw["notes"], *of_sections]

    @property
    def tables(self) -> dict[str, pd.DataFrame]:
        """The tables, by `section.name`."""
        return {
            f"{section['name']}.{table['name']}": pd.DataFrame(table["rows"], columns=table["columns"])
            for section in self.raw["sections"]
            for table in section["tables"]
        }

    @property
    def data(self) -> dict[str, pd.DataFrame]:
        """The per-row values behind the results, such as `interpretability.shap_values`, by `section.name`."""
        return {
            f"{section['name']}.{table['name']}": pd.DataFrame(table["rows"], columns=table["columns"])
            for section in self.raw["sections"]
            for table in section["data"]
        }

    def compare(self, against: int | str) -> pd.DataFrame:
        """Returns a row per metric, compared with the stored report of another version or alias of the model.

        The verdict is "better" or "worse" only if the two confidence intervals do not overlap.
        The reasons why the reports may not be comparable are in `attrs["notes"]`.
        """
        name, _, version = self.model.rpartition("@")
        raw = self._transport.get(api("models", name, "versions", version, "report", "comparison", str(against)))
        rows = {
            change["name"]: (
                change.get("model", {}).get("value"),
                change.get("against", {}).get("value"),
                change.get("difference"),
                change.get("verdict"),
            )
            for change in raw["metrics"]
        }
        columns = [raw["model"], raw["against"], "difference", "verdict"]
        table = pd.DataFrame(list(rows.values()), index=list(rows), columns=columns)
        table.attrs["notes"] = raw["notes"]
        return table

    def save_html(self, path: str | os.PathLike[str]) -> Path:
        """Saves the version's stored report of this length as one self-contained HTML file with plots."""
        name, _, version = self.model.rpartition("@")
        route = api("models", name, "versions", version, "report.html")
        page = self._transport.call("GET", route, lambda response: response.read(), query={"full": self.full})
        Path(path).write_bytes(page)
        return Path(path)

    def _title(self) -> str:
        return f"{'Full' if self.full else 'Short'} report on {self.model}. {self.raw['basis']}"

    def _tables(self) -> list[pd.DataFrame]:
        return [self.metrics]

    def _remarks(self) -> list[str]:
        return [
            f"{each['severity']}: {each['message']} ({each['figure']}) {each['advice']}"
            for each in self.raw["findings"]
        ]


def read_report(transport: Transport, version: str, *, full: bool | None) -> Report | None:
    """Returns a stored report: the full one, the short one, or with None the newer of them."""
    name, _, number = version.rpartition("@")
    try:
        return Report(transport, transport.get(api("models", name, "versions", number, "report"), full=full))
    except NotFoundError:
        return None
