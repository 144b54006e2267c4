"""Compares the default linear and tree models with their peers on real tables."""

from pathlib import Path

import numpy as np
import pandas as pd
from silos import Silo

import orleansml

from . import peers
from .product import Product
from .schema import Schema
from .tolerances import MARGIN

MODELS = {"linear": "default", "trees": "trees"}
FRESH_FRACTION = 0.2
# A table is split repeatedly, until about this many rows have been scored.
SCORED_ROWS = 15_000
MAX_SPLITS = 5


def list_tables(folder: Path) -> dict[str, dict[str, str]]:
    return pd.read_csv(folder / "tables.tsv", sep="\t", dtype=str, na_filter=False).set_index("name").to_dict("index")


def read(folder: Path, name: str) -> tuple[Schema, pd.DataFrame]:
    entry = list_tables(folder)[name]
    parquet = folder / f"{name}.parquet"
    rows = pd.read_parquet(parquet) if parquet.exists() else pd.read_csv(folder / f"{name}.csv")
    target = entry["target"]
    rows = rows.dropna(subset=target).reset_index(drop=True)
    if entry["kind"] == "number":
        # The template would take a few distinct integers for classes.
        rows[target] = rows[target].astype(float)
        classes = []
    else:
        classes = sorted(rows[target].astype(str).unique())
    return Schema(target, classes, entry.get("categories", "").split(","), entry.get("text", "").split(",")), rows


def measure(silo: Silo, schema: Schema, rows: pd.DataFrame, split: int) -> dict[tuple[str, str], float]:
    """Returns the losses by side and kind of model, on rows that are held out before the import."""
    fresh = rows.sample(frac=FRESH_FRACTION, random_state=split)
    known = rows.drop(fresh.index)
    product = Product(silo, schema, known)
    ours = {("ours", kind): product.serve(model, fresh).predictions for kind, model in MODELS.items()}
    theirs = {("peer", kind): peers.predict(kind, schema, known, fresh, split) for kind in [*MODELS, "stopped_trees"]}
    return {key: schema.loss(predictions, schema.targets(fresh)) for key, predictions in (ours | theirs).items()}


def compare(silo: Silo, folder: Path, name: str, seed: int) -> bool:
    schema, rows = read(folder, name)
    splits = min(MAX_SPLITS, int(np.ceil(SCORED_ROWS / FRESH_FRACTION / len(rows))))
    try:
        losses = pd.DataFrame(measure(silo, schema, rows, seed + split) for split in range(splits)).mean(skipna=False)
    except (orleansml.OrleansMlError, TimeoutError) as error:
        print(f"FAILED {name}: {error}")
        return False

    excesses = {kind: losses["ours", kind] / losses["peer", kind] - 1 for kind in MODELS}
    print(f"{name}: {len(rows):,} rows, {'log loss' if schema.classes else 'MSE'} over {splits} split(s)")
    for kind, excess in excesses.items():
        verdict = "ok" if excess <= MARGIN else "FAILED"
        print(f"{verdict:6} {kind}: {losses['ours', kind]:.5g}, peer {losses['peer', kind]:.5g} ({excess:+.1%})")
    stopped = losses["peer", "stopped_trees"]
    print(f"       the peer's trees with early stopping: {stopped:.5g} ({losses['ours', 'trees'] / stopped - 1:+.1%})")
    return all(excess <= MARGIN for excess in excesses.values())
