"""The same jobs in DuckDB and LightGBM, each on one thread in a process of its own."""

import json
import subprocess
import sys
import time
from pathlib import Path

from .meter import read_number
from .table import AMOUNT, KEY, TARGET, TIME, WINDOW_DAYS

TREES = 100
LEAVES = 31
TRAINING_FRACTION = 0.8
TEST_FRACTION = 0.1
COPY = "SELECT * FROM events"
JOIN = f"""
    SELECT *, count(*) OVER earlier AS events, avg({AMOUNT}) OVER earlier AS mean, max({AMOUNT}) OVER earlier AS largest
    FROM events
    WINDOW earlier AS (
        PARTITION BY {KEY} ORDER BY "{TIME}"
        RANGE BETWEEN INTERVAL {WINDOW_DAYS} DAYS PRECEDING AND INTERVAL 1 MICROSECOND PRECEDING)
"""


def measure(job: str, file: Path, scratch: Path) -> dict[str, float]:
    """Returns a job's `cpu` and `mib`. `evaluation` and `scoring` need the model that `trees` leaves in `scratch`."""
    done = subprocess.run([sys.executable, "-m", __name__, job, file, scratch], stdout=subprocess.PIPE, check=True)
    return json.loads(done.stdout)


def prepare_query(job: str, file: str, scratch: Path):
    import duckdb

    def run() -> dict[str, float]:
        database = duckdb.connect(config={"threads": 1, "temp_directory": str(scratch)})
        database.execute("SET enable_progress_bar = false")
        database.read_parquet(file).create_view("events")
        database.sql(COPY if job == "copy" else JOIN).write_parquet(str(scratch / "result.parquet"))
        return {}

    return run


def prepare_trees(job: str, file: str, scratch: Path):
    import lightgbm
    import pandas as pd
    import pyarrow as pa
    import pyarrow.parquet as pq
    from sklearn.metrics import roc_auc_score

    pa.set_cpu_count(1)
    model = scratch / "trees.txt"

    def read():
        schema = pq.read_schema(file)
        texts = [field.name for field in schema if field.type == pa.string()]
        columns = [name for name in schema.names if name != TIME]
        rows = pq.read_table(file, columns=columns, read_dictionary=texts, use_threads=False).to_pandas()
        return rows, rows.pop(TARGET)

    def train() -> dict[str, float]:
        rows, labels = read()
        count, tested = int(TRAINING_FRACTION * len(rows)), int(TEST_FRACTION * len(rows))
        settings = {"objective": "binary", "num_leaves": LEAVES, "num_threads": 1, "verbosity": -1}
        booster = lightgbm.train(settings, lightgbm.Dataset(rows[:count], labels[:count]), TREES)
        predicted = booster.predict(rows[count:], num_threads=1)
        booster.save_model(model)
        return {"auc": roc_auc_score(labels[-tested:], predicted[-tested:])}

    def evaluate() -> dict[str, float]:
        rows, labels = read()
        tested = int(TEST_FRACTION * len(rows))
        predicted = lightgbm.Booster(model_file=model).predict(rows[-tested:], num_threads=1)
        return {"auc": roc_auc_score(labels[-tested:], predicted)}

    def score() -> dict[str, float]:
        rows, _ = read()
        predicted = lightgbm.Booster(model_file=model).predict(rows, num_threads=1)
        pd.DataFrame({KEY: rows[KEY], "probability": predicted}).to_parquet(scratch / "result.parquet")
        return {}

    return {"trees": train, "evaluation": evaluate, "scoring": score}[job]


def main(job: str, file: str, scratch: str) -> None:
    """Loading the libraries is not counted."""
    run = (prepare_query if job in ("copy", "join") else prepare_trees)(job, file, Path(scratch))
    began = time.process_time()
    result = run()
    cpu = time.process_time() - began
    print(json.dumps(result | {"cpu": cpu, "mib": read_number(Path("/proc/self/status"), "VmHWM") / 1024}))


if __name__ == "__main__":
    main(*sys.argv[1:])
