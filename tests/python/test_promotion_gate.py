"""A worse version does not take over by itself, and nothing does after a person's rollback."""

import numpy as np
import pandas as pd
import pytest

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")

RULE = {"when": ["roc_auc >= 0.6"]}


def table(shuffled=None):
    random = np.random.default_rng(0)
    rows = pd.DataFrame({"a": random.normal(size=2000), "b": random.normal(size=2000)})
    rows["y"] = rows.a + rows.b + random.normal(scale=0.5, size=2000) > 0
    return rows.assign(**{shuffled: random.permutation(rows[shuffled])}) if shuffled else rows


def test_a_worse_version_does_not_take_over_and_a_rollback_stops_a_flow(silo):
    client, name = orleansml.Client(silo.url, silo.key), "gated"
    config = {"model": name, "dataset": name, "input_features": "all"}
    config["output_features"] = [{"name": "y", "type": "binary"}]

    def served_after(rows, **keys):
        client.import_dataset(name, rows)
        client.train(config | keys, progress=False)
        return client.get_model(name).version

    assert served_after(table()) == 1
    assert served_after(table("y")) == 1
    assert client.get_model(f"{name}@latest").version == 2
    assert served_after(table()) == 3
    assert served_after(table("b"), promotion=RULE) == 3
    assert served_after(table("b"), promotion=RULE | {"if": "any"}) == 5

    with pytest.raises(orleansml.ConflictError):
        client.set_alias(f"{name}@3", expected=4)
    client.set_alias(f"{name}@3", expected=5)
    flow = {"steps": {"promote": {"do": "promote", "with": {"model": f"{name}@5", "if": "any"}}}}
    assert silo.http("PUT", f"/api/v1/flows/{name}", flow)[0] < 300
    assert "suspended" in silo.oml("flow", "run", name, check=False).stdout
    assert "--resume" in silo.oml("model", "show", name).stdout

    silo.oml("model", "alias", name, "champion", 3, "--resume")
    silo.oml("flow", "run", name)
    assert client.get_aliases(name) == {"champion": 5}
