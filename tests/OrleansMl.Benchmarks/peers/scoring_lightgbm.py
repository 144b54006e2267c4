"""The peer of the scoring benchmark. Usage: FOLDER prepare ROWS..., or FOLDER score FILE."""

import json
import resource
import sys
import time
from pathlib import Path

import lightgbm
import pandas as pd


def with_categories(frame: pd.DataFrame) -> pd.DataFrame:
    return frame.astype(dict.fromkeys(frame.select_dtypes(exclude="number").columns, "category"))


def prepare(folder: Path, sizes: list[int]) -> None:
    """Trains the default trees, and writes a file for each size. Their IDs differ, so that no result can be reused."""
    train = pd.read_csv(folder / "train.csv")
    labels = train.pop("label")
    model = lightgbm.train({"objective": "binary", "verbosity": -1}, lightgbm.Dataset(with_categories(train), labels))
    model.save_model(folder / "model.txt")

    rows = pd.read_csv(folder / "rows.csv").drop(columns="label")
    for index, size in enumerate(sizes):
        rows.head(size).assign(id=range(index, index + size)).to_parquet(folder / f"{index}.parquet")


def score(folder: Path, file: str) -> None:
    model = lightgbm.Booster(model_file=folder / "model.txt")
    rows = pd.read_parquet(file)
    scores = rows.pop("id").to_frame()
    scores["probability"] = model.predict(with_categories(rows))
    scores["label"] = scores["probability"] > 0.5
    scores.to_parquet(folder / "peer-scores.parquet")


if sys.argv[2] == "prepare":
    prepare(Path(sys.argv[1]), [int(size) for size in sys.argv[3:]])
else:
    score(Path(sys.argv[1]), sys.argv[3])

mebibytes = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
print(json.dumps({"seconds": time.process_time(), "mebibytes": mebibytes}))
