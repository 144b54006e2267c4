"""Predicts and learns events with one linear model per key, in memory: EVENTS.csv, with the columns key, y, inputs…"""

import collections
import csv
import json
import sys
import time

import river
from river import linear_model, optim, utils


class Descent(optim.SGD):
    def _step_with_vector(self, w, g):
        w -= g * self.learning_rate
        return w


class Regression(linear_model.LinearRegression):
    """conda-forge's build of River 0.13 cannot multiply a number by a vector, so both classes swap the operands."""

    def __init__(self):
        super().__init__(Descent())

    def _eval_gradient_one(self, x, y, w):
        gradient = w * self.loss.gradient(y, self._raw_dot_one(x))
        return utils.VectorDict(x) * gradient, gradient


def encode(row: dict[str, str]) -> dict[str, float]:
    """One-hot encodes categories and omits missing values. This is not timed, which favors River."""
    cells = ((name, cell) for name, cell in row.items() if cell)
    return dict((f"{name}={cell}", 1.0) if cell[0].isalpha() else (name, float(cell)) for name, cell in cells)


def main() -> None:
    with open(sys.argv[1], newline="") as file:
        rows = [(row.pop("key"), float(row.pop("y")), encode(row)) for row in csv.DictReader(file)]

    models = collections.defaultdict(Regression if river.__version__ == "0.13.0" else linear_model.LinearRegression)
    started = time.process_time()
    for key, y, x in rows:
        model = models[key]
        model.predict_one(x)
        model.learn_one(x, y)

    print(json.dumps({"seconds": time.process_time() - started, "version": river.__version__}))


main()
