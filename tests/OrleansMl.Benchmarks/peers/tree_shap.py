"""Both sides of `scripts/bench reports --only shap`: a silo's SHAP route, and shap.TreeExplainer on the same trees.

    tree_shap.py URL ROWS ROUNDS

Prints a line of JSON with, for each model, the largest difference and both sides' seconds per round.
Our time is that of the Python client's call, so it includes JSON, HTTP and reading the model file.
"""

import json
import sys
import time
import urllib.request
from functools import partial

import lightgbm
import numpy as np
import pandas as pd
import shap
import xgboost
from sklearn.ensemble import RandomForestRegressor

import orleansml

TRAINING_ROWS = 5_000
COLUMNS = 20
BACKGROUND = 100


def make_rows(count):
    random = np.random.default_rng(1)
    # Multiples of 1/64 are the same in 32 and 64 bits, which the libraries mix differently.
    values = (random.normal(size=(count, COLUMNS)) * 64).round() / 64
    score = values[:, 0] + values[:, 1] * values[:, 2] + np.sin(2 * values[:, 3:8]).sum(1) + random.normal(size=count)
    values[:, :4][random.random((count, 4)) < 0.1] = np.nan
    return pd.DataFrame(values, columns=[f"f{i}" for i in range(COLUMNS)]), score


def train_in_cluster(client, url, rows, labels):
    """Returns a version trained by the silo, and its trees as a LightGBM model."""
    client.import_dataset("rows", rows.assign(label=labels))
    outputs = [{"name": "label", "type": "binary"}]
    client.train(model="own", dataset="rows", input_features="all", output_features=outputs, model_type="trees")

    with urllib.request.urlopen(f"{url}/api/v1/models/own/versions/1/weights") as response:
        header = json.loads(response.read(int.from_bytes(response.read(8), "little")))
        text = response.read()[slice(*header["heads.label.trees"]["data_offsets"])].decode()
    return client.get_model("own@1"), lightgbm.Booster(model_str=text)


def timed(compute):
    started = time.perf_counter()
    return np.asarray(compute()), time.perf_counter() - started


def compare(version, model, rows, background, rounds):
    explainer = shap.TreeExplainer(model, background, feature_perturbation="interventional")
    ours = partial(version.shap_values, rows, background)
    peer = partial(explainer.shap_values, rows, check_additivity=False)

    difference = np.abs(np.asarray(ours()) - peer()).max()
    seconds = [(timed(ours)[1], timed(peer)[1]) for _ in range(rounds)]
    return {"difference": float(difference), "ours": [s[0] for s in seconds], "peer": [s[1] for s in seconds]}


def main(url, explained, rounds):
    url = url.rstrip("/")
    client = orleansml.Client(url)
    rows, score = make_rows(TRAINING_ROWS + int(explained))
    train, score, rows = rows[:TRAINING_ROWS], score[:TRAINING_ROWS], rows[TRAINING_ROWS:]

    boosted = xgboost.XGBClassifier(n_estimators=100, n_jobs=1).fit(train, score > 0)
    forest = RandomForestRegressor(30, max_depth=10, random_state=1).fit(train, score)
    models = {
        "boosted trees trained here": train_in_cluster(client, url, train, score > 0),
        "imported XGBoost": (client.deploy(boosted, "boosted", train[:200]), boosted),
        "imported random forest": (client.deploy(forest, "forest", train[:200]), forest),
    }
    print(json.dumps({name: compare(*pair, rows, train[:BACKGROUND], int(rounds)) for name, pair in models.items()}))


if __name__ == "__main__":
    main(*sys.argv[1:])
