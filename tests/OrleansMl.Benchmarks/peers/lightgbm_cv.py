"""Times lightgbm.cv on a table in memory. Arguments: the CSV file, the parameters as JSON, the number of runs."""

import json
import sys
import time
from typing import Any

import lightgbm
import numpy as np

FOLDS = 5


def main() -> None:
    path, parameters, runs = sys.argv[1], json.loads(sys.argv[2]), int(sys.argv[3])
    with open(path, encoding="utf-8") as file:
        columns = file.readline().strip().split(",")
    # The last two columns are the target and the split.
    table = np.loadtxt(path, delimiter=",", skiprows=1, usecols=range(len(columns) - 1))
    features, target = table[:, :-1].astype(np.float32), table[:, -1]

    def measure() -> float:
        settings: dict[str, Any] = {
            **parameters,
            "num_threads": 1,
            "deterministic": True,
            "force_col_wise": True,
            "verbosity": -1,
        }
        rounds = settings.pop("num_iterations")
        began = time.perf_counter()
        lightgbm.cv(
            settings,
            lightgbm.Dataset(features, target),
            num_boost_round=rounds,
            nfold=FOLDS,
            stratified=settings["objective"] != "regression",
        )
        return 1000 * (time.perf_counter() - began)

    measure()
    print(json.dumps({"milliseconds": [measure() for _ in range(runs)]}))


if __name__ == "__main__":
    main()
