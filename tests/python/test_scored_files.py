"""What a scored file and SHAP values say does not depend on how a target is declared or where its inputs come from."""

import numpy as np
import pandas as pd
import pytest

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")


def test_a_binary_and_a_categorical_target_both_have_a_column_per_class(silo, tmp_path):
    client = orleansml.Client(silo.url, silo.key)
    km = np.random.default_rng(0).uniform(0, 100, 400).round(1)
    pd.DataFrame({"km": km, "late": np.where(km > 50, "yes", "no")}).to_csv(tmp_path / "parcels.csv", index=False)
    (tmp_path / "new.csv").write_text("km\n5\n95\n")
    silo.oml("dataset", "import", "declared", tmp_path / "parcels.csv")

    for kind, no, yes in [("binary", "false", "true"), ("category", "no", "yes")]:
        outputs = [{"name": "late", "type": kind}]
        config = {"model": f"as-{kind}", "dataset": "declared", "input_features": "all", "output_features": outputs}
        client.train(config, progress=False)
        silo.oml("predict", f"as-{kind}", "--file", tmp_path / "new.csv", "--output", tmp_path / f"{kind}.csv")
        scored = pd.read_csv(tmp_path / f"{kind}.csv")

        assert list(scored[f"predicted_late_probability_{yes}"]) == pytest.approx([0, 1], abs=0.2)
        assert list(scored[f"predicted_late_probability_{no}"]) == pytest.approx([1, 0], abs=0.2)


def test_shap_values_look_up_features_by_their_keys(silo, tmp_path):
    client = orleansml.Client(silo.url, silo.key)
    random = np.random.default_rng(0)
    shops = pd.DataFrame({"shop": [f"s{i}" for i in range(40)], "size": np.arange(40) + 0.5})
    sales = shops.sample(400, replace=True, random_state=0).assign(rain=random.normal(size=400))
    client.import_dataset("explained-shops", shops)
    client.import_dataset("explained-sales", sales.assign(units=2 * sales["size"]).drop(columns="size"))
    (tmp_path / "view.yaml").write_text("dataset: explained-shops\nkeys: [shop]\nfeatures: [size]\n")
    silo.oml("feature-view", "create", "explained-shop", tmp_path / "view.yaml")
    silo.oml("feature-view", "publish", "explained-shop")
    config = {
        "model": "explained",
        "dataset": "explained-sales",
        "features": ["explained-shop"],
        "input_features": [{"name": "size", "type": "number"}, {"name": "rain", "type": "number"}],
        "output_features": [{"name": "units", "type": "number"}],
    }
    client.train(config, progress=False)

    body = {"instances": [{"shop": "s30", "rain": 0}], "background": [{"shop": "s10", "rain": 0}]}
    status, response = silo.http("POST", "/api/v1/models/explained/shap", body)

    assert status == 200, response
    assert dict(zip(response["features"], response["rows"][0]["values"], strict=True))["size"] == pytest.approx(
        40, abs=4
    )
