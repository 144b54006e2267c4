"""Passes a trained task to the features that consume models. Each must agree with the predictions for JSON rows.

It is the counterpart of CombinationTests for outputs that are not one label per row.
"""

import json

import numpy as np
import pandas as pd
import pytest
from script_tasks import until
from task_parity import TOLERANCE


def metrics_of(version, split):
    return next(each for each in version.raw["evaluations"] if each["split"] == split)["metrics"]


def assert_same(actual, expected):
    """Compares predictions, in which a list or a span's score may be written as JSON."""

    def leaves(value):
        if isinstance(value, str) and value.startswith(("[", "{")):
            return leaves(json.loads(value))
        if isinstance(value, dict):
            return leaves(list(value.values()))
        if isinstance(value, list | np.ndarray | pd.Series):
            return [leaf for item in value for leaf in leaves(item)]
        return [value]

    assert leaves(actual) == pytest.approx(leaves(expected), rel=TOLERANCE, abs=1e-4)


def check(silo, client, task, folder):
    name = f"{task.start}-consumed"

    def oml(*arguments):
        return json.loads(silo.oml(*arguments, "--json").stdout)

    def document(**keys):
        (folder / "document.yaml").write_text(json.dumps(keys))
        return folder / "document.yaml"

    client.import_dataset(name, task.rows, validation=0.2, test=0.3)
    keys = {"model": name, "dataset": name, "start_from": task.start, "output_features": [task.output]}
    run = client.train(input_features="all", trainer={"epochs": 2}, progress=False, **keys)
    version = client.get_model(f"{name}@1")
    output = version.raw["signature"]["outputs"][0]["name"]
    rows = task.rows[task.served or task.inputs]
    expected = version.predict(rows).to_numpy()

    (folder / "policy.json").write_text('{"watch": {}}')
    oml("model", "serving", name, folder / "policy.json")
    rows.to_parquet(folder / "rows.parquet")
    oml("predict", name, "--file", folder / "rows.parquet", "--output", folder / "predicted.csv")
    assert_same(pd.read_csv(folder / "predicted.csv").filter(like="predicted_").to_numpy(), expected)

    # Predictions are not compared with their targets, which would always look like drift.
    watched = until(lambda: oml("model", "monitoring", name)["versions"], "monitored rows")
    assert "true values" not in json.dumps(watched)

    oml("job", "create", document(model=f"{name}@1", dataset=task.dataset, output=f"{name}-scored"), "--follow")
    oml("dataset", "export", f"{name}-scored", folder / "scored.parquet")
    assert_same(pd.read_parquet(folder / "scored.parquet")[output], expected)

    oml("model", "export", f"{name}@1", folder / "model.omlbundle")
    oml("model", "import", f"{name}-bundled", folder / "model.omlbundle")
    assert_same(client.get_model(f"{name}-bundled@1").predict(rows).to_numpy(), expected)

    compared = oml("model", "compare", f"{name}-bundled@1", "--dataset", name, "--split", "test")
    assert compared["slices"][0]["metrics"] == pytest.approx(metrics_of(version, "test"), rel=TOLERANCE)
    assert "predicts no single label per row" in silo.oml("model", "report", f"{name}@1").stdout

    oml("flow", "from-run", name, run.id)
    oml("flow", "run", name)
    assert metrics_of(client.get_model(f"{name}@2"), "test") == pytest.approx(metrics_of(version, "test"), rel=TOLERANCE)
    oml("flow", "delete", name, "--force")
