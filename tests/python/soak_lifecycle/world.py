"""The truth, and the reference models. Nothing here knows the product."""

import math
import random
from collections.abc import Iterable, Sequence
from statistics import fmean
from typing import Any

Row = dict[str, Any]

CUSTOMERS = [f"customer-{number:03}" for number in range(12)]
SENTINEL = -9999
WEEKLY_DRIFT = 0.015


class World:
    """Prices of parcels. The weights of distance and mass lie on a circle, so drift never changes their spread."""

    def __init__(self, generator: random.Random) -> None:
        self.random = generator
        self.angle = generator.uniform(0, math.tau)
        self.offsets = dict.fromkeys(CUSTOMERS, 0.0)

    def drift(self) -> None:
        self.angle += WEEKLY_DRIFT

    def shift(self) -> None:
        """Changes the prices so much that every earlier model is clearly wrong."""
        self.angle += self.random.uniform(1.2, 1.6)

    def truth(self, row: Row) -> float:
        trend = math.cos(self.angle) * (row["Km"] - 10) + math.sin(self.angle) * (row["Kg"] - 10)
        return 50 + trend + 0.1 * row["Volume"] + self.offsets[row["Customer"]]

    def draw(self, count: int, customers: Sequence[str] = ()) -> list[Row]:
        customers = customers or list(self.offsets)
        rows = []
        for number in range(count):
            row: Row = {name: round(self.random.uniform(0, 20), 3) for name in ("Km", "Kg", "Floor", "Volume")}
            row["Distance"] = row["Km"]
            row["Customer"] = customers[number % len(customers)]
            row["Price"] = round(self.truth(row) + self.random.gauss(0, 1.5), 3)
            rows.append(row)
        return rows


class LeastSquares:
    def __init__(self, rows: Sequence[Row], inputs: Sequence[str], label: str = "Price") -> None:
        self.inputs = inputs
        table = [[1, *(row[name] for name in inputs), row[label]] for row in rows]
        size = len(inputs) + 1
        system = [[sum(line[i] * line[j] for line in table) for j in range(size + 1)] for i in range(size)]

        # The normal equations are positive definite, so Gauss-Jordan elimination needs no pivoting.
        for i in range(size):
            pivot = [value / system[i][i] for value in system[i]]
            system = [[value - line[i] * other for value, other in zip(line, pivot)] for line in system]
            system[i] = pivot
        self.weights = [line[-1] for line in system]

    def predict(self, row: Row) -> float:
        return self.weights[0] + sum(weight * row[name] for weight, name in zip(self.weights[1:], self.inputs))


def rmse(predicted: Iterable[float], actual: Iterable[float]) -> float:
    return math.sqrt(fmean((first - second) ** 2 for first, second in zip(predicted, actual, strict=True)))


def discordance(scores: Iterable[float], actual: Iterable[float]) -> float:
    """Returns the fraction of pairs in the wrong order. A tie counts half."""
    ordered = [score for _, score in sorted(zip(actual, scores, strict=True))]
    return fmean((low > high) + (low == high) / 2 for i, low in enumerate(ordered) for high in ordered[i + 1 :])


def select(rows: Iterable[Row], columns: Sequence[str]) -> list[Row]:
    return [{name: row[name] for name in columns} for row in rows]
