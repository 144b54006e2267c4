"""Measures updates of a large generated table without drift: their cost, and the model after many of them."""

import numpy as np
import pandas as pd
from silos import Silo

import orleansml

from .replay import Subject, worker_seconds
from .tables import POSITION, TARGET, Table

NUMBERS = 16
LEVELS = (4, 12, 30, 60)
MAX_COST = 0.1
MAX_LOSS = 1.05
MAX_SIZE = 2.5


def draw(count: int, seed: int) -> pd.DataFrame:
    random = np.random.default_rng(seed)
    x = random.normal(size=(NUMBERS, count)).round(3)
    codes = [random.integers(levels, size=count) for levels in LEVELS]
    score = x[0] * x[1] + np.sin(2 * x[2]) + np.abs(x[3]) - 1 + (x[4] > 0.5) * x[5] + 0.3 * x[6:10].sum(axis=0)
    score += sum(0.5 * np.sin(code) for code in codes) + 0.4 * (codes[0] - 1.5) * x[10]
    columns = {f"x{i}": values for i, values in enumerate(x)} | {
        f"c{i}": np.char.add("v", code.astype(str)) for i, code in enumerate(codes)
    }
    return pd.DataFrame(
        columns | {POSITION: 0, TARGET: np.where(score + random.logistic(size=count) > 0, "up", "down")}
    )


def measure(silo: Silo, client: orleansml.Client, kind: str, rows: int, updates: int) -> tuple[dict, bool]:
    fresh = draw(50_000, seed=10**6)
    subject = Subject(client, Table("large", fresh), kind)

    def timed(train):
        before = worker_seconds(silo.process_id)
        version = train()
        return version, worker_seconds(silo.process_id) - before

    def loss(version):
        return subject.table.loss_on(fresh, subject.predict(version, fresh))

    def size(version):
        return len(silo.http("GET", f"/api/v1/models/{version.name}/versions/{version.version}/onnx")[1])

    def engine(version):
        statistics = silo.http("GET", f"/v2/models/{version.name}/versions/{version.version}/stats")[1]
        return statistics["model_stats"][0]["engines"][0]["name"]

    client.import_dataset(subject.dataset, draw(rows, seed=0))
    first, training_seconds = timed(subject.train)
    first_size, latest, seconds = size(first), first, []
    for update in range(1, updates + 1):
        client.append_dataset(subject.dataset, draw(rows // 100, update))
        latest, taken = timed(lambda start=latest: subject.update(start))
        seconds.append(taken)

    retrained = subject.train(model=f"{subject.dataset}-retrained")
    result = {
        "training seconds": training_seconds,
        "first update seconds": seconds[0],
        "median update seconds": float(np.median(seconds)),
        "cost": float(np.median(seconds)) / training_seconds,
        "loss": loss(latest) / loss(retrained),
        "size": size(latest) / first_size,
        "engine": engine(latest),
    }
    is_bounded = result["cost"] <= MAX_COST and result["size"] <= MAX_SIZE
    return result, is_bounded and result["loss"] <= MAX_LOSS and result["engine"] == "vectorized"
