"""Passes a trained task to the features that consume models. Each must agree with the predictions for JSON rows.

It is the counterpart of CombinationTests for outputs that are not one label per row.
"""

import base64
import io
import json

import numpy as np
import pandas as pd
import pytest
from PIL import Image
from script_tasks import until

TOLERANCE = 1e-3


def metrics_of(version, split):
    return next(each for each in version.raw["evaluations"] if each["split"] == split)["metrics"]


def assert_same(actual, expected):
    """Compares predictions, whose lists and spans may be written as JSON, and whose masks as PNG files."""

    def leaves(value):
        if isinstance(value, str) and value.startswith(("[", "{")):
            return leaves(json.loads(value))
        if isinstance(value, str) and value.startswith("data:image/png"):
            return leaves(np.asarray(Image.open(io.BytesIO(base64.b64decode(value.partition(",")[2])))))
        if isinstance(value, dict):
            return leaves(list(value.values()))
        if isinstance(value, list | np.ndarray | pd.Series):
            return [leaf for item in value for leaf in leaves(item)]
        return [value]

    actual, expected = leaves(actual), leaves(expected)
    assert actual == expected or actual == pytest.approx(expected, rel=TOLERANCE, abs=1e-4)


def check(silo, client, task, folder, kinds=None):
    """`kinds` names the columns whose values are paths of image files."""
    name = f"{task.name}-consumed"

    def oml(*arguments):
        return json.loads(silo.oml(*arguments, "--json").stdout)

    def document(**keys):
        (folder / "document.yaml").write_text(json.dumps(keys))
        return folder / "document.yaml"

    client.import_dataset(name, task.rows, kinds=kinds, validation=0.2, test=0.3)
    keys = {"model": name, "dataset": name, "start_from": task.start, "output_features": [task.output]}
    inputs = task.job_keys.get("input_features", "all")
    run = client.train(input_features=inputs, trainer={"epochs": 2}, progress=False, **keys)
    version = client.get_model(f"{name}@1")
    output = version.raw["signature"]["outputs"][0]["name"]
    rows = task.rows[task.inputs]
    expected = version.predict(rows).to_numpy()

    if not kinds:
        rows.to_parquet(folder / "rows.parquet")
        oml("predict", name, "--file", folder / "rows.parquet", "--output", folder / "predicted.csv")
        assert_same(pd.read_csv(folder / "predicted.csv")[f"predicted_{output}"], expected)

    def monitor():
        version.predict(rows)
        return oml("model", "monitoring", name)["versions"]

    # Predictions are not compared with their targets, which would always look like drift.
    (folder / "policy.json").write_text('{"watch": {}}')
    oml("model", "serving", name, folder / "policy.json")
    assert "true values" not in json.dumps(until(monitor, "monitored rows"))

    oml("job", "create", document(model=f"{name}@1", dataset=task.dataset, output=f"{name}-scored"), "--follow")
    oml("dataset", "export", f"{name}-scored", folder / "scored.parquet")
    assert_same(pd.read_parquet(folder / "scored.parquet")[output], expected)

    oml("model", "export", f"{name}@1", folder / "model.omlbundle")
    oml("model", "import", f"{name}-bundled", folder / "model.omlbundle")
    assert_same(client.get_model(f"{name}-bundled@1").predict(rows).to_numpy(), expected)

    compared = oml("model", "compare", f"{name}-bundled@1", "--dataset", name, "--split", "test")
    assert compared["slices"][0]["metrics"] == pytest.approx(metrics_of(version, "test"), rel=TOLERANCE)
    reported = client.model_report(f"{name}@1").metrics.value["performance.loss"]
    assert reported == pytest.approx(metrics_of(version, "test")["loss"], rel=TOLERANCE)

    oml("flow", "from-run", name, run.id)
    oml("flow", "run", name)
    assert metrics_of(client.get_model(f"{name}@2"), "test") == pytest.approx(
        metrics_of(version, "test"), rel=TOLERANCE
    )
    oml("flow", "delete", name, "--force")
