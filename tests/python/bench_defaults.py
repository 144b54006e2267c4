"""`scripts/bench defaults`: the loss and CPU time of default trees, beside CatBoost's defaults and a constant. Needs Linux."""

import argparse
import hashlib
import json
import os
import sys
import tempfile
import time
import warnings
from dataclasses import dataclass
from pathlib import Path

import catboost
import numpy as np
import pandas as pd
import silos
from bench_increments.replay import worker_seconds

import orleansml

TARGET = "y"
SCORED_FRACTION = 1 / 3
MAX_SCORED_ROWS = 50_000
MIN_PROBABILITY = 1e-15


@dataclass
class Table:
    """Shuffled rows. `classes` is None if the target is a number."""

    name: str
    digest: str
    learned: pd.DataFrame
    scored: pd.DataFrame
    classes: list[str] | None

    @classmethod
    def read(cls, path: Path, seed: int) -> "Table":
        rows = pd.read_csv(path).dropna(subset=TARGET).sample(frac=1, random_state=seed)
        has_classes = not pd.api.types.is_numeric_dtype(rows[TARGET]) or rows[TARGET].nunique() == 2
        if has_classes:
            rows[TARGET] = "class " + rows[TARGET].astype(str)
        cut = min(int(SCORED_FRACTION * len(rows)), MAX_SCORED_ROWS)
        learned, scored = rows[cut:], rows[:cut]
        classes = sorted(learned[TARGET].unique()) if has_classes else None
        digest = f"{hashlib.sha256(path.read_bytes()).hexdigest()} {seed}"
        return cls(path.stem, digest, learned, scored[scored[TARGET].isin(classes)] if classes else scored, classes)

    def loss(self, predicted: np.ndarray) -> float:
        """The log loss of probabilities in the order of `classes`, or the mean squared error."""
        if self.classes is None:
            return float(np.mean((predicted - self.scored[TARGET].to_numpy()) ** 2))
        chosen = predicted[np.arange(len(predicted)), np.searchsorted(self.classes, self.scored[TARGET])]
        return float(-np.mean(np.log(np.maximum(chosen, MIN_PROBABILITY))))


def constant(table: Table) -> float:
    labels = table.learned[TARGET]
    if table.classes is None:
        return table.loss(np.full(len(table.scored), labels.mean()))
    return table.loss(np.tile(labels.value_counts(normalize=True)[table.classes], (len(table.scored), 1)))


def peer(table: Table) -> list[float]:
    inputs = table.learned.columns.drop(TARGET)
    texts = [name for name in inputs if not pd.api.types.is_numeric_dtype(table.learned[name])]
    learned, scored = (
        rows[inputs].assign(**{name: rows[name].fillna("").astype(str) for name in texts})
        for rows in (table.learned, table.scored)
    )
    kind = catboost.CatBoostClassifier if table.classes else catboost.CatBoostRegressor
    began = time.process_time()
    model = kind(verbose=0, thread_count=1, allow_writing_files=False)
    model.fit(learned, table.learned[TARGET], cat_features=texts)
    seconds = time.process_time() - began
    return [table.loss(model.predict_proba(scored) if table.classes else model.predict(scored)), seconds]


def cached_peer(table: Table, cache: Path | None) -> list[float]:
    known = json.loads(cache.read_text()) if cache and cache.exists() else {}
    if table.digest not in known:
        known[table.digest] = peer(table)
        if cache:
            cache.write_text(json.dumps(known, indent=1))
    return known[table.digest]


def cluster_seconds(silo: silos.Silo) -> float:
    assert silo.process_id is not None
    own = Path(f"/proc/{silo.process_id}/stat").read_text().rpartition(")")[2].split()[11:13]
    return worker_seconds(silo.process_id) + sum(map(int, own)) / os.sysconf("SC_CLK_TCK")


def ours(silo: silos.Silo, table: Table, name: str) -> list[float]:
    """Imports all learned rows with the default split. The time is that of the silo and its workers during the training."""
    client = orleansml.Client(silo.url, silo.key)
    client.import_dataset(name, table.learned)
    output = {"name": TARGET, "type": "category" if table.classes else "number"}
    config = {"model": name, "dataset": name, "model_type": "trees", "output_features": [output]}
    began = cluster_seconds(silo)
    run = client.train(config | {"input_features": "all"}, progress=False)
    seconds = cluster_seconds(silo) - began

    predicted = client.get_model(run.model).predict(table.scored.drop(columns=TARGET))
    columns = [f"probability_{label}" for label in table.classes] if table.classes else None
    values = predicted.reindex(columns=columns, fill_value=0) if columns else predicted.prediction
    return [table.loss(values.to_numpy(float)), seconds]


def compare(silo: silos.Silo, tables: list[Table], cache: Path | None) -> pd.DataFrame:
    # The first training of a silo also compiles its code.
    ours(silo, min(tables, key=lambda table: table.learned.size), "warm-up")
    rows = {}
    for number, table in enumerate(tables):
        values = [len(table.learned), *ours(silo, table, f"table{number}"), *cached_peer(table, cache), constant(table)]
        rows[table.name] = dict(
            zip(["rows", "loss", "cpu", "catboost", "catboost_cpu", "constant"], values, strict=True)
        )
        print(table.name, *(f"{key}={value:.4g}" for key, value in rows[table.name].items()), flush=True)
    return pd.DataFrame(rows).T.eval("ratio = loss / catboost").eval("cpu_ratio = cpu / catboost_cpu")


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/bench defaults", description=__doc__)
    parser.add_argument("files", nargs="+", type=Path, help="CSV files; `y` is a class if it is text or has two values")
    parser.add_argument("--cache", type=Path, help="a JSON file that keeps CatBoost's results")
    parser.add_argument("--peer-only", action="store_true", help="only fill the cache")
    parser.add_argument("--checkout", type=Path, help="another built checkout, whose silo is measured instead")
    parser.add_argument("--seed", type=int, default=1, help="chooses the scored third of the rows")
    options = parser.parse_args()
    warnings.simplefilter("ignore")

    tables = [Table.read(path, options.seed) for path in options.files]
    if options.peer_only:
        for table in tables:
            print(table.name, *cached_peer(table, options.cache), flush=True)
        return 0

    if options.checkout:
        silos.OML = options.checkout.resolve() / silos.OML.relative_to(silos.ROOT)
    with tempfile.TemporaryDirectory() as data:
        silo = silos.Silo.start(data, {"Code:Enabled": "false", "Silo:Slots": "cpu:0"})
        try:
            results = compare(silo, tables, options.cache)
        finally:
            silo.stop()

    means = np.exp(np.log(results[["ratio", "cpu_ratio"]]).mean())
    worse = results.index[results.loss > results.constant].tolist()
    print(results.to_string(float_format="{:.4g}".format))
    print(f"Over CatBoost, as geometric means: loss {means.ratio:.3f}, CPU time {means.cpu_ratio:.2f}")
    print(f"Worse than a constant: {', '.join(worse) or 'none'}")
    return 0 if means.max() <= 1 and not worse else 1


if __name__ == "__main__":
    sys.exit(main())
