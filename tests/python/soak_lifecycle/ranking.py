"""Ranks parcels by their price. The reference is a regression on the grades."""

from typing import Any

from .table import PROBE_ROWS, TableSubject
from .verdict import Score
from .world import Row, discordance, select

CANDIDATES = 10
MAX_GRADE = 6
MARGIN = 0.17


class Ranking(TableSubject):
    name = "ranking"
    label = "Grade"
    sentinel_column = "Kg"
    max_quality_drop = 0.1
    few_rows = 10 * CANDIDATES
    searches = 0

    def configure(self) -> Row:
        return {
            "input_features": [{"name": name, "type": "number"} for name in self.inputs],
            "output_features": [{"name": self.label, "type": "ranking", "query": "Search"}],
        }

    def draw(self, count: int) -> list[Row]:
        rows = super().draw(count)
        for number, row in enumerate(rows):
            self.searches += number % CANDIDATES == 0
            row["Search"] = self.searches
            row[self.label] = min(max(round((row["Price"] - 39) / 4), 0), MAX_GRADE)
        return rows

    def project(self, rows: list[Row]) -> list[Row]:
        return select(rows, ["Search", "Customer", *self.inputs, self.label])

    def upload(self, rows: list[Row], **options: Any) -> int:
        return super().upload(rows, **(options or {"splits": {"group": "Search"}}))

    def rank(self, rows: list[Row]) -> Row:
        return self.api.post(f"{self.path}/rank", {"candidates": select(rows, self.inputs)})

    def find_served(self) -> int:
        return self.rank(self.rows[:1])["version"]

    def measure(self) -> list[Score]:
        rows = self.world.draw(2 * PROBE_ROWS)
        truth = [self.world.truth(row) for row in rows]
        order = [each["index"] for each in self.rank(rows)["ranking"]]
        served = discordance([-order.index(index) for index in range(len(rows))], truth)
        return [Score("the order", served, discordance(map(self.reference.predict, rows), truth), MARGIN)]

    def send_traffic(self) -> None:
        for _ in range(10):
            rows = self.traffic.sample(self.rows, CANDIDATES)
            self.report(self.rank(rows), [row[self.label] for row in rows])
