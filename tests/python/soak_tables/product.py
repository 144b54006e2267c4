"""OrleansMl's default path: import, generate the template, train, and predict with the served version."""

import uuid
import warnings
from dataclasses import dataclass
from http import HTTPStatus

import numpy as np
import pandas as pd
import yaml
from silos import Silo

import orleansml

from .schema import Schema

# The one column that is removed from the template's inputs.
PADDING = "padding"
SETTINGS = {
    "default": {},
    "linear": {"combiner": {"hidden": []}},
    "trees": {"model_type": "trees"},
    "auto": {"model_type": "auto"},
}
SEARCH_TRIALS = 6
# Only ends a wait for something that will never happen.
TIMEOUT_SECONDS = 1_800


@dataclass(frozen=True)
class Served:
    predictions: np.ndarray
    test_rows: int
    test_loss: float
    remarks: list[str]


class Product:
    """One dataset on a silo."""

    def __init__(self, silo: Silo, schema: Schema, rows: pd.DataFrame) -> None:
        self._silo = silo
        self._schema = schema
        self._client = orleansml.Client(silo.url, silo.key)
        self._name = f"soak-{uuid.uuid4().hex}"
        with warnings.catch_warnings(action="ignore"):
            self._client.import_dataset(self._name, rows)

    def append(self, rows: pd.DataFrame) -> None:
        with warnings.catch_warnings(action="ignore"):
            self._client.append_dataset(self._name, rows)

    def serve(self, model: str, fresh: pd.DataFrame) -> Served:
        with warnings.catch_warnings(action="ignore"):
            task = self._submit(model).wait(TIMEOUT_SECONDS, progress=False)
            response = self._client.predict(task.model, fresh.drop(columns=self._schema.target))

        test = task.metrics.get("test", {})
        if self._schema.classes:
            # A class without training rows has no column.
            predictions = response.reindex(
                columns=[f"probability_{each}" for each in self._schema.classes], fill_value=0
            )
            test_loss = test.get("log_loss", np.nan)
        else:
            predictions = response["prediction"]
            test_loss = test.get("rmse", np.nan) ** 2
        return Served(predictions.to_numpy(float), int(test.get("rows", 0)), test_loss, task.notes + task.warnings)

    def _submit(self, model: str) -> orleansml.Run | orleansml.Search:
        if model == "search":
            return self._client.auto(self._name, self._schema.target, trials=SEARCH_TRIALS, wait=False)

        request = {"dataset": self._name, "targets": [self._schema.target]}
        status, template = self._silo.http("POST", "/api/v1/runs/template", request)
        if status != HTTPStatus.OK:
            raise orleansml.OrleansMlError(f"expected a template, got {status} {template}")

        config = yaml.safe_load(template)
        config["input_features"] = [each for each in config["input_features"] if each["name"] != PADDING]
        return self._client.train(config | SETTINGS[model], wait=False)
