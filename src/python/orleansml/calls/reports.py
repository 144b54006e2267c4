from collections.abc import Sequence
from typing import Any

import pandas as pd

from .. import _references
from .._bodies import given, listed
from ..dataset import Dataset
from ..errors import ConflictError
from ..report import Report, read_report
from .datasets import DatasetCalls, dataset_id
from .models import Model, model_id


class ReportCalls(DatasetCalls):
    def model_report(
        self,
        model: Model,
        data: pd.DataFrame | Dataset | str | None = None,
        *,
        full: bool = False,
        label: str | None = None,
        split: str | None = None,
        groups: str | Sequence[str] | None = None,
        again: bool = False,
        progress: bool | None = None,
        **keys: Any,
    ) -> Report:
        """Reports on a version's performance, training, interpretability, robustness and privacy.

        A name without a version means the latest version. Without options, a stored report is returned.
        `data` holds labeled rows, by default the held-out rows of the training dataset; `label` names their ground
        truth. A DataFrame is first imported as the dataset `MODEL-evaluation`. `groups` names columns whose values
        each get their own metrics. Other keys of a report task, such as `seed`, can be passed as keyword arguments.
        """
        name, reference = _references.split(model_id(model))
        version = _references.find_version(self._transport, name, reference or "latest")["id"]
        if isinstance(data, pd.DataFrame):
            data = self.import_dataset(f"{name}-evaluation", data, validation=0, test=0)
            split = split or "all"

        dataset = None if data is None else dataset_id(data)
        options = given(dataset=dataset, label=label, split=split, groups=listed(groups)) | keys
        if not (options or again) and (stored := read_report(self._transport, version, full=full or None)):
            return stored

        task = self.submit("report", {"model": version, "full": full} | options, again=again).wait(progress=progress)
        report = read_report(self._transport, version, full=full)
        if report is None or report.raw["createdAt"] != task.result["createdAt"]:
            raise ConflictError(
                f"The report on {version} was replaced by a newer one before it could be downloaded. Repeat the call."
            )
        return report
