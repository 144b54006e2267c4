"""An update's open rows are part of its lineage, and never judge it."""

import numpy as np
import pandas as pd
import pytest

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")


def rows(count, first, shift=0):
    random = np.random.default_rng(first)
    a = random.normal(size=count)
    buyers = [f"open-buyer-{first + row}" for row in range(count)]
    return pd.DataFrame({"open_buyer": buyers, "a": a, "y": 2 * a + shift + random.normal(size=count)})


def test_open_rows_are_learned_kept_and_erased_and_never_judge(silo):
    client = orleansml.Client(silo.url, silo.key)
    client.import_dataset("late", rows(1000, 0))
    client.import_dataset("late-young", rows(600, 1000, shift=1.5))
    client.import_dataset("late-narrow", rows(50, 5000).drop(columns="a"))
    config = {
        "model": "late",
        "dataset": "late",
        "input_features": [{"name": "a", "type": "number"}],
        "output_features": [{"name": "y", "type": "number"}],
    }
    client.train(config | {"model_type": "trees", "refit": True}, progress=False)
    update = config | {"start_from": "late@1", "rows": "new"}
    with pytest.raises(orleansml.OrleansMlError, match="expected the column 'a' in late-narrow@1"):
        client.train(update | {"open_rows": "late-narrow@1"}, progress=False)
    with pytest.raises(orleansml.OrleansMlError, match="late-young@2 was not found"):
        client.train(update | {"open_rows": "late-young@2"}, progress=False)

    version = client.get_model(client.train(update | {"open_rows": "late-young@1"}, progress=False).model)

    assert version.raw["lineage"]["openRows"] == "late-young@1"
    assert 0.7 < version.predict(pd.DataFrame({"a": np.linspace(-1, 1, 50)})).prediction.mean() < 1.8
    assert silo.http("DELETE", "/api/v1/datasets/late-young")[0] == 409
    promotion = {"model": "late@2", "against": "late@1", "if": "no_regression"}
    assert client.submit("promote", promotion).wait().result["isPromoted"]

    client.append_dataset("late", rows(600, 1000, shift=1.5))
    scored = client.submit("evaluate", {"model": "late@2", "dataset": "late@2", "split": "new"}).wait().result
    assert 80 < scored["slices"][0]["rows"] < 160

    client.import_dataset("late-young", rows(600, 2000, shift=1.5))
    client.train(update | {"open_rows": "late-young@2"}, progress=False)
    receipt = client.erase("open_buyer", "open-buyer-2007")
    assert [(model["version"], model["reason"]) for model in receipt.raw["models"]] == [
        ("late@3", "was trained on data/late-young@2")
    ]
