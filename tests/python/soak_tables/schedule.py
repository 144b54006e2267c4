"""Chooses each table's shape, task, model and change from only the seed and the table's number."""

from dataclasses import dataclass

import numpy as np

from . import shapes

TASKS = ["binary", "multiclass", "regression"]
MODELS = {"default": 0.3, "linear": 0.2, "trees": 0.37, "auto": 0.1, "search": 0.03}
CHANGES = ["more_rows", "unused_column", "row_order"]

# Every run begins with the shapes at which a size limit or the split can ruin a model.
OPENING = [
    ("repeated", "binary", "trees", "row_order"),
    ("partly_repeated", "binary", "trees", "unused_column"),
    ("text_ids", "binary", "default", "more_rows"),
    ("padded_text", "binary", "default", "unused_column"),
    ("integer_ids", "regression", "trees", "more_rows"),
    ("much_text", "binary", "default", "more_rows"),
    ("most_ids", "binary", "linear", "more_rows"),
]
LARGE_PERIOD = 25


@dataclass(frozen=True)
class Case:
    seed: int
    number: int
    shape: str
    task: str
    model: str
    change: str


def plan(seed: int, number: int) -> Case:
    if number <= len(OPENING):
        return Case(seed, number, *OPENING[number - 1])

    rng = np.random.default_rng([seed, number])
    choices = shapes.SMALL if number % LARGE_PERIOD else [shapes.text_ids, shapes.integer_ids]
    shape = choices[number % len(choices)]
    task = rng.choice(["binary", "multiclass"] if shape is shapes.rare_class else TASKS)
    model = rng.choice(list(MODELS), p=list(MODELS.values()))
    # Trees read only a few hash buckets of a text, so `auto` has to prefer a linear model.
    if shape is shapes.text and model == "trees":
        model = "auto"
    return Case(seed, number, shape.__name__, str(task), str(model), str(rng.choice(CHANGES)))
