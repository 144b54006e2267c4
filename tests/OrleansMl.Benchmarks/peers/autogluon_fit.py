"""The peer of `scripts/bench auto`: AutoGluon's default preset on one table.

    autogluon_fit.py TABLE TARGET KIND BUDGET

TABLE is the path before `.train.csv` and `.test.csv`, and KIND is `number` for regression. Prints a line of JSON with the test score,
the seconds of `fit`, and the median seconds that one row takes with the models held in memory.
"""

import json
import statistics
import sys
import tempfile
import time

import pandas as pd
from autogluon.tabular import TabularPredictor

LATENCY_CALLS = 15


def main(table, target, kind, budget):
    train, test = (pd.read_csv(f"{table}.{part}.csv") for part in ("train", "test"))
    inputs = test.drop(columns=target)
    is_regression = kind == "number"

    with tempfile.TemporaryDirectory() as folder:
        problem = "regression" if is_regression else None
        predictor = TabularPredictor(target, problem_type=problem, path=f"{folder}/models", verbosity=0)
        started = time.perf_counter()
        predictor.fit(train, time_limit=float(budget), num_gpus=0)
        seconds = time.perf_counter() - started

        predictor.persist()
        predictions = predictor.predict(inputs)
        latencies = []
        for row in range(LATENCY_CALLS):
            started = time.perf_counter()
            predictor.predict(inputs.iloc[[row % len(inputs)]])
            latencies.append(time.perf_counter() - started)

    truth = test[target]
    if is_regression:
        score = 1 - ((predictions - truth) ** 2).sum() / ((truth - truth.mean()) ** 2).sum()
    else:
        score = (predictions == truth).mean()
    print(json.dumps({"score": score, "seconds": seconds, "latency": statistics.median(latencies)}))


if __name__ == "__main__":
    main(*sys.argv[1:])
