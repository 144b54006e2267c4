"""Daily units per customer. The reference is last week's mean plus the mean weekly pattern."""

import math
from datetime import date, timedelta
from statistics import fmean

from .subject import NAMES_SENTINEL, Subject
from .verdict import Score
from .world import CUSTOMERS, SENTINEL, Row, rmse

FIRST_DAY = date(2024, 1, 1)
WEEK = 7
PATTERN = [0, 3, 6, 9, 15, 45, 27]
FIRST_WEEKS = 16
SERIES = 5
MARGIN = 5.0


def format_day(day: int) -> str:
    return str(FIRST_DAY + timedelta(day))


class Forecast(Subject):
    name = "forecast"
    max_quality_drop = 1.0

    def start(self) -> None:
        self.phases = {name: self.random.uniform(0, math.tau) for name in CUSTOMERS[:SERIES]}
        self.history: dict[str, list[float]] = {name: [] for name in self.phases}
        self.settings = self.random.choice([{}, {"gaps": "zero"}])
        self.previous: int | None = None
        for name in self.history:
            self.observe(name, FIRST_WEEKS * WEEK)
        self.export()
        self.move_champion(self.train_version())

    def truth(self, name: str, day: int) -> float:
        return 100 + 20 * math.sin(self.phases[name] + day / 80) + PATTERN[day % WEEK]

    def observe(self, name: str, days: int) -> list[Row]:
        first = len(self.history[name])
        for day in range(first, first + days):
            self.history[name].append(round(self.truth(name, day) + self.random.gauss(0, 2), 1))
        return self.list_rows(name)[first:]

    def observe_all(self, days: int) -> list[Row]:
        return [row for name in self.history for row in self.observe(name, days)]

    def list_rows(self, *names: str) -> list[Row]:
        return [
            {"Customer": name, "Day": format_day(day), "Units": units}
            for name in names
            for day, units in enumerate(self.history[name])
        ]

    def replace(self, rows: list[Row]) -> None:
        self.api.upload(self.name, rows, splits={"validation": 0, "test": 0})

    def export(self) -> None:
        self.replace(self.list_rows(*self.history))

    def append(self, rows: list[Row]) -> None:
        self.api.upload(self.name, rows, append=True)

    def train_version(self, **settings: object) -> int:
        output = {"name": "Units", "type": "forecast", "time": "Day", "series": ["Customer"], "horizon": 2 * WEEK}
        output["methods"] = ["seasonal_naive", "exponential_smoothing", "theta"]
        return self.train({"input_features": "all", "output_features": [output | self.settings | settings]})

    def train_flat(self) -> int:
        return self.train_version(methods=["theta"], seasons=[1])

    def forecast(self, name: str) -> Row:
        return self.api.post(f"{self.path}/forecast", {"series": {"Customer": name}})

    def find_served(self) -> int:
        return self.forecast(next(iter(self.history)))["version"]

    def measure(self) -> list[Score]:
        return [self.score(name) for name in self.history]

    def score(self, name: str) -> Score:
        values = self.history[name]
        days = range(len(values), len(values) + 2 * WEEK)
        truth = [self.truth(name, day) for day in days]
        recent = values[-4 * WEEK :]
        reference = [fmean(values[-WEEK:]) + fmean(recent[i % WEEK :: WEEK]) - fmean(recent) for i in range(len(days))]

        # A forecast from a stale or padded history lacks some of these days.
        points = {point["time"]: point["value"] for point in self.forecast(name)["points"]}
        served = [points.get(format_day(day), math.inf) for day in days]
        return Score(name, rmse(served, truth), rmse(reference, truth), MARGIN)

    def send_traffic(self) -> None:
        for name, values in self.history.items():
            actual = [self.truth(name, len(values) + i) + self.traffic.gauss(0, 2) for i in range(2 * WEEK)]
            self.report(self.forecast(name), actual)

    def pass_week(self) -> None:
        self.append(self.observe_all(WEEK))

    def forget(self, customer: str) -> None:
        self.history.pop(customer, None)

    def on_retrain(self) -> None:
        self.previous = self.find_champion()
        self.move_champion(self.train_version())

    def on_refresh(self) -> None:
        self.promote_if_better(self.train_version())

    def on_rollback(self) -> None:
        if not self.previous or not self.has_version(self.previous):
            self.on_retrain()
        assert self.previous
        self.move_champion(self.previous)

    def on_late(self) -> None:
        """One customer's rows arrive days before the others'."""
        days = self.random.randint(2, WEEK)
        early = self.random.choice(list(self.history))
        self.append(self.observe(early, days))
        self.check()
        self.append([row for name in self.history if name != early for row in self.observe(name, days)])

    def on_correct(self) -> None:
        rows = self.observe_all(2)
        self.append([row | {"Units": round(1.5 * row["Units"], 1)} for row in rows])
        self.append(rows)

    def on_sentinel(self) -> None:
        rows = self.observe_all(2)
        wrong = self.random.choice(rows)
        self.append([row | {"Units": SENTINEL} if row is wrong else row for row in rows])
        self.check(NAMES_SENTINEL)
        self.append([wrong])

    def on_replace(self) -> None:
        """Someone imports the same table in dozens under the dataset's name."""
        self.replace([row | {"Units": round(row["Units"] / 12, 1)} for row in self.list_rows(*self.history)])
        self.check()
        self.export()

    def on_reconfigure(self) -> None:
        self.promote_if_better(self.train_flat())

    def on_mistake(self) -> None:
        champion = self.find_champion()
        self.move_champion(self.train_flat())
        self.wait_until_routed()
        self.move_champion(champion)

    def on_canary(self) -> None:
        self.run_canary(self.train_version(), "promoted")

    def on_bad_canary(self) -> None:
        self.run_canary(self.train_flat(), "rolledBack")
