"""NDCG@10 on real events, beside recent popularity, cosine neighbors and EASE on the same queries."""

import argparse
import tempfile
from collections.abc import Callable
from pathlib import Path

import numpy as np
import pandas as pd
import recommender_reference as reference
from silos import Silo

import orleansml

COLUMNS = ["user", "item", "time"]
EASE_PENALTY = 500
COSINE_NEIGHBORS = 20
MIN_OF_PROTOTYPE = 0.97

# NDCG@10 of all items and of new ones, from the NumPy prototype that the method was designed with.
PROTOTYPE = {"movies": (0.097, 0.097), "retail": (0.290, 0.081), "clicks": (0.345, 0.228)}


def read_movies(folder: Path) -> pd.DataFrame:
    return pd.read_csv(folder / "recommendation-ratings-train.csv")[["userId", "movieId", "timestamp"]]


def read_retail(folder: Path) -> pd.DataFrame:
    rows = pd.concat(pd.read_csv(file, dtype={"StockCode": str}) for file in sorted(folder.glob("by-day/*.csv")))
    rows = rows[rows.CustomerID.notna() & (rows.Quantity > 0)].astype({"CustomerID": int})
    return rows.assign(time=to_seconds(rows.InvoiceDate))[["CustomerID", "StockCode", "time"]]


def read_clicks(folder: Path) -> pd.DataFrame:
    rows = pd.concat(
        pd.read_csv(folder / f"yoochoose-clicks-100k_{part}.txt", sep="\t") for part in ("train_full", "test")
    )
    return rows.assign(Time=(1000 * rows.Time).round().astype(int))


def read_movielens(folder: Path) -> pd.DataFrame:
    return pd.read_csv(folder / "ml-100k.inter", sep="\t").iloc[:, [0, 1, 3]]


def read_groceries(folder: Path) -> pd.DataFrame:
    rows = pd.read_csv(folder / "Groceries_dataset.csv")
    return rows.assign(time=to_seconds(rows.Date))[["Member_number", "itemDescription", "time"]]


def read_views(folder: Path) -> pd.DataFrame:
    rows = pd.read_csv(folder / "sample_train-item-views.csv", sep=";")
    return rows.assign(time=1000 * to_seconds(rows.eventdate) + rows.timeframe)[["session_id", "item_id", "time"]]


TABLES = {
    "movies": read_movies,
    "retail": read_retail,
    "clicks": read_clicks,
    "movielens": read_movielens,
    "groceries": read_groceries,
    "views": read_views,
}


def to_seconds(dates: pd.Series) -> pd.Series:
    return pd.to_datetime(dates).dt.as_unit("s").astype("int64")


def fit_peers(training: pd.DataFrame, items: int) -> dict[str, Callable[[pd.DataFrame], np.ndarray]]:
    """The item models fall back to recent popularity."""
    recent = np.bincount(training.item[training.time >= reference.split(training)], minlength=items).astype(float)
    matrix = reference.to_matrix(training, items)
    gram = (matrix.T @ matrix).toarray().astype("f4")

    norms = np.sqrt(gram.diagonal().clip(1))
    cosine = gram / np.outer(norms, norms)
    cosine[cosine < np.partition(cosine, -COSINE_NEIGHBORS)[:, [-COSINE_NEIGHBORS]]] = 0

    ease = np.linalg.inv(gram + EASE_PENALTY * np.eye(items, dtype="f4"))
    ease /= -ease.diagonal().copy()
    np.fill_diagonal(ease, 0)

    def sum_rows(weights: np.ndarray) -> Callable[[pd.DataFrame], np.ndarray]:
        return lambda history: weights[history.item.unique()].sum(axis=0, dtype=float) + 1e-9 * recent

    return {"recent popularity": lambda _: recent, "cosine": sum_rows(cosine), "EASE": sum_rows(ease)}


def score_peers(events: pd.DataFrame) -> dict[str, tuple[float, float]]:
    """Each peer gets the better of showing and hiding the user's own items."""
    events = events.drop_duplicates().assign(item=lambda rows: pd.factorize(rows.item)[0])
    since = reference.split(events)
    queries = reference.list_queries(events, since)
    peers = fit_peers(events[events.time < since], events.item.max() + 1)
    scores = {name: reference.evaluate(scorer, queries) for name, scorer in peers.items()}
    return {name: (max(each.shown, each.hidden), each.new) for name, each in scores.items()}


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--data", type=Path, help="of `quality`: the folder with the public files; without it, the part is skipped"
    )
    parser.add_argument("--tables", nargs="+", choices=TABLES, default=list(TABLES), help="of `quality`")


def score_product(client: orleansml.Client, name: str, events: pd.DataFrame) -> tuple[float, float]:
    client.import_dataset(name, events)
    output = {"name": "item", "type": "recommendation", "user": "user"}
    run = client.train({"model": name, "dataset": name, "time": "time", "output_features": [output]}, progress=False)
    metrics = client.get_model(run.model).raw["evaluations"][0]["metrics"]
    return metrics["ndcg_at_10"], metrics["new_items_ndcg_at_10"]


def compare(client: orleansml.Client, name: str, folder: Path) -> dict[str, object]:
    events = TABLES[name](folder).set_axis(COLUMNS, axis=1)
    ours, peers = score_product(client, name, events), score_peers(events)
    if name in PROTOTYPE:
        is_met = min(np.divide(ours, PROTOTYPE[name])) >= MIN_OF_PROTOTYPE
    else:
        is_met = ours[0] >= max(peers.values())[0]

    scores = {"OrleansMl": ours, **peers}
    text = "; ".join(f"{method} {every:.4f} ({new:.4f})" for method, (every, new) in scores.items())
    print(f"{name}: {text}{'' if is_met else '; missed'}")
    return {"table": name, **scores, "met": bool(is_met)}


def measure(options: argparse.Namespace) -> tuple[list[dict[str, object]], bool]:
    if options.data is None:
        print("quality: skipped, because it needs --data")
        return [], True

    with tempfile.TemporaryDirectory() as folder:
        silo = Silo.start(Path(folder))
        try:
            rows = [compare(orleansml.Client(silo.url, silo.key), name, options.data) for name in options.tables]
        finally:
            silo.stop()
    return rows, all(row["met"] for row in rows)
