"""Default models on either side of the sizes at which a dataset's statistics or its dense rows run out."""

import json
import re

import numpy as np
import pandas as pd

import orleansml


def shop(rows, products, seed):
    effects = np.random.default_rng(0).normal(0, 2, 50_000)
    random = np.random.default_rng(seed)
    keys = random.integers(0, products, rows)
    x = random.normal(size=rows)
    bought = random.random(rows) < 1 / (1 + np.exp(-effects[keys] - x / 2))
    return pd.DataFrame({"product": [f"P{key:06}" for key in keys], "x": x, "y": bought})


def texts(rows):
    random = np.random.default_rng(0)
    words = np.array(["".join(random.choice(list("abcdefghijklmnopqrstuvwxyz"), 5)) for _ in range(3000)])
    effects = random.normal(0, 1.5, 3000)
    random = np.random.default_rng(4)
    keys = random.integers(0, 3000, (rows, 6))
    labels = random.random(rows) < 1 / (1 + np.exp(-effects[keys].sum(1)))
    return pd.DataFrame({"body": [*map(" ".join, words[keys])], "y": labels})


def train(client, dataset, **keys):
    outputs = [{"name": "y", "type": "binary"}]
    config = {"model": dataset, "dataset": dataset, "input_features": "all", "output_features": outputs}
    return client.train(config | keys)


def test_an_append_beyond_10000_categories_keeps_the_input(silo):
    client = orleansml.Client(silo.url, silo.key)
    client.import_dataset("many-products", shop(100_000, 9_900, 3))
    client.append_dataset("many-products", shop(5_000, 10_500, 8))

    for model_type in ("network", "trees"):
        assert train(client, "many-products", model_type=model_type).metrics["test"]["roc_auc"] > 0.82


def test_much_text_beside_an_unused_vector_gives_a_better_model_than_little_text(silo):
    client = orleansml.Client(silo.url, silo.key)
    unused = np.random.default_rng(1).random((270_000, 64), dtype=np.float32)
    client.import_dataset("much-text", texts(270_000).assign(unused=list(unused)))

    run = train(client, "much-text", input_features=[{"name": "body", "type": "text"}])

    # The first 12,000 texts give 0.874.
    assert run.metrics["test"]["roc_auc"] > 0.92


def test_an_integer_id_is_a_category_unless_callers_already_send_it_as_a_number(silo):
    client = orleansml.Client(silo.url, silo.key)
    rows = shop(2_000, 20, 1)
    client.import_dataset("numeric-ids", rows.assign(product=rows["product"].str[1:].astype(int)))
    train(client, "numeric-ids", input_features=[{"name": name, "type": "number"} for name in ("product", "x")])

    retrained = train(client, "numeric-ids")
    new = train(client, "numeric-ids", model="categorical-ids")

    assert any("'product' looks like an ID" in note for note in retrained.notes)
    assert new.metrics["test"]["roc_auc"] > retrained.metrics["test"]["roc_auc"] + 0.05


def test_a_missing_id_and_the_baseline_of_explanations_are_an_unknown_id(silo, oml, tmp_path):
    rows = shop(2_000, 800, 1)
    rows["product"] = rows["product"].str[1:].astype(int)
    rows.to_csv(tmp_path / "rows.csv", index_label="id")
    oml("dataset", "import", "unknown-ids", tmp_path / "rows.csv", "--split-key", "id")
    train(orleansml.Client(silo.url, silo.key), "unknown-ids")
    (tmp_path / "new.csv").write_text("product,x\n,1\n")

    scored = oml("predict", "unknown-ids", "--file", tmp_path / "new.csv")
    explained = oml("predict", "unknown-ids", "--row", "product=5000", "x=1", "--explain", "occlusion")

    assert "imputed '-1'" in scored.stdout + scored.stderr
    assert float(re.search(r"^product +(\S+)", explained.stdout, re.MULTILINE)[1]) == 0


def test_devices_train_a_linear_model_with_many_ids_and_missing_numbers(silo, oml, tmp_path):
    client = orleansml.Client(silo.url, silo.key)
    rows = shop(40_000, 30_000, 1)
    client.import_dataset("device-ids", rows.assign(x=rows.x.mask(rows.x > 1)))
    start = train(client, "device-ids").metrics["test"]["roc_auc"]
    job = {
        "name": "device-ids",
        "model": {"start": "device-ids@1", "register_as": "federated-ids"},
        "cohort": {"size": 2, "quorum": 2, "overprovision": 1},
        "work": {"learning_rate": 0.01},
        "evaluation": {"dataset": "device-ids", "split": "test"},
        "stop": {"rounds": 1},
    }
    data = {"type": "dataset", "name": "device-ids", "split": "validation", "inputs": ["product", "x"], "target": "y"}
    (tmp_path / "job.yaml").write_text(json.dumps(job))
    (tmp_path / "fleet.yaml").write_text(json.dumps({"job": "job.yaml", "data": data, "devices": 2, "pacing": "skip"}))

    output = oml("federated-job", "simulate", "fleet.yaml", cwd=tmp_path).stdout

    assert float(re.search(r"roc_auc ([\d.]+)", output)[1]) > start - 0.01
