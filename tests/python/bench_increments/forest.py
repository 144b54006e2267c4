"""River's adaptive random forest on one table. It runs alone, because River's builds need an older Python than the tests.

Arguments: a CSV file with the target in `y`, and the first row of each period. Prints the predictions as JSON.
"""

import csv
import itertools
import json
import sys

from river import ensemble


def parse(text):
    try:
        return float(text)
    except ValueError:
        return text


def main():
    with open(sys.argv[1], newline="") as file:
        rows = [{column: parse(text) for column, text in row.items()} for row in csv.DictReader(file)]
    targets = [row.pop("y") for row in rows]
    classes = sorted(set(targets)) if isinstance(targets[0], str) else None
    kind = ensemble.AdaptiveRandomForestClassifier if classes else ensemble.AdaptiveRandomForestRegressor
    if not classes:
        # The regressor has linear models in its leaves, which need numbers.
        rows = [
            dict((f"{key}={value}", 1) if isinstance(value, str) else (key, value) for key, value in row.items())
            for row in rows
        ]
    forest = kind(seed=0, nominal_attributes=[column for column, value in rows[0].items() if isinstance(value, str)])

    def predict(row):
        if not classes:
            return forest.predict_one(row)
        probabilities = forest.predict_proba_one(row)
        return [probabilities.get(label, 0) for label in classes]

    periods = [range(*ends) for ends in itertools.pairwise([*map(int, sys.argv[2:]), len(rows)])]
    predictions = []
    for learned, following in itertools.pairwise(periods):
        for index in learned:
            forest.learn_one(rows[index], targets[index])
        predictions.append([predict(rows[index]) for index in following])
    print(json.dumps(predictions[1:]))


if __name__ == "__main__":
    main()
