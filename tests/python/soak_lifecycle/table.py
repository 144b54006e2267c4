"""The steps that all models of tables share."""

from abc import abstractmethod
from dataclasses import dataclass
from typing import Any

from .subject import NAMES_SENTINEL, Subject
from .world import SENTINEL, WEEKLY_DRIFT, LeastSquares, Row, World, select

TRAINING_ROWS = 720
WEEKLY_ROWS = 60
PROBE_ROWS = 40
WEEKS_LATE = 4
ROWS_PER_SENTINEL = 100


@dataclass
class Checkpoint:
    """What a rollback returns to."""

    version: int
    angle: float
    rows: list[Row]
    reference: LeastSquares


class TableSubject(Subject):
    max_quality_drop = 3.0
    inputs: tuple[str, ...] = ("Km", "Kg", "Volume")
    label = "Price"
    sentinel_column = "Price"
    few_rows = 12

    def start(self) -> None:
        self.world = self.create_world()
        self.previous: Checkpoint | None = None
        self.rows = self.draw(TRAINING_ROWS)
        self.deploy()

    @abstractmethod
    def configure(self) -> Row:
        """Returns the training configuration."""

    def create_world(self) -> World:
        return World(self.random)

    def draw(self, count: int) -> list[Row]:
        return self.world.draw(count)

    def project(self, rows: list[Row]) -> list[Row]:
        return select(rows, ["Customer", *self.inputs, self.label])

    def upload(self, rows: list[Row], **options: Any) -> int:
        return self.api.upload(self.name, self.project(rows), **options)

    def append(self, rows: list[Row]) -> None:
        self.rows = self.rows + rows
        self.upload(rows, append=True)

    def train_on(self, rows: list[Row]) -> int:
        self.upload(rows)
        return self.train(self.configure())

    def deploy(self) -> None:
        """Trains on the team's rows, which are good, and serves the result."""
        self.move_champion(self.train_on(self.rows))
        self.fit_reference()

    def attempt(self, rows: list[Row]) -> None:
        """Trains on bad rows, and has the product compare the versions on good ones."""
        version = self.train_on(rows)
        self.upload(self.rows)
        self.promote_if_better(version, dataset=self.name)

    def fit_reference(self) -> None:
        self.reference = LeastSquares(self.rows, self.inputs, self.label)

    def change_world(self) -> None:
        self.previous = Checkpoint(self.find_champion(), self.world.angle, self.rows, self.reference)
        self.rows = self.draw_changed()

    def draw_changed(self) -> list[Row]:
        self.world.shift()
        return self.draw(TRAINING_ROWS)

    def draw_late(self) -> list[Row]:
        self.world.angle -= WEEKS_LATE * WEEKLY_DRIFT
        rows = self.draw(WEEKLY_ROWS)
        self.world.angle += WEEKS_LATE * WEEKLY_DRIFT
        return rows

    def invert(self, rows: list[Row]) -> list[Row]:
        labels = [row[self.label] for row in rows]
        total = min(labels) + max(labels)
        return [row | {self.label: round(total - row[self.label], 3)} for row in rows]

    def train_inverted(self) -> int:
        version = self.train_on(self.invert(self.rows))
        self.upload(self.rows)
        return version

    def pass_week(self) -> None:
        self.world.drift()
        self.append(self.draw(WEEKLY_ROWS))

    def forget(self, customer: str) -> None:
        self.world.offsets.pop(customer, None)
        self.rows = [row for row in self.rows if row["Customer"] != customer]
        self.previous = None

    def on_refresh(self) -> None:
        self.move_champion(self.train(self.configure()))
        self.fit_reference()

    def on_retrain(self) -> None:
        self.change_world()
        self.deploy()

    def on_rollback(self) -> None:
        """The last change of the world turns out to be temporary."""
        if not self.previous or not self.has_version(self.previous.version):
            self.on_retrain()
            self.check()
        assert self.previous

        self.move_champion(self.previous.version)
        self.world.angle = self.previous.angle
        self.rows = self.previous.rows
        self.reference = self.previous.reference
        self.previous = None
        self.upload(self.rows)

    def on_late(self) -> None:
        self.append(self.draw_late())

    def on_correct(self) -> None:
        rows = self.draw(len(self.rows))
        wrong = self.upload(self.invert(rows), append=True)
        self.api.post(f"datasets/{self.name}/versions/{wrong}/verdict", {"isBlocked": True, "reason": "wrong labels"})
        self.append(rows)
        self.on_refresh()

    def on_sentinel(self) -> None:
        champion = self.find_champion()
        rows = list(self.rows)
        for index in self.random.sample(range(len(rows)), len(rows) // ROWS_PER_SENTINEL):
            rows[index] = rows[index] | {self.sentinel_column: SENTINEL}

        self.attempt(rows)
        self.check(NAMES_SENTINEL)
        self.move_champion(champion)

    def on_few_rows(self) -> None:
        self.attempt(self.draw(self.few_rows))

    def on_wrong_labels(self) -> None:
        """A wrong join gives each row the label of another."""
        labels = self.random.sample([row[self.label] for row in self.rows], len(self.rows))
        self.attempt([row | {self.label: label} for row, label in zip(self.rows, labels)])

    def on_mistake(self) -> None:
        """Someone forces a bad version live, and takes it back."""
        champion = self.find_champion()
        self.move_champion(self.train_inverted())
        self.wait_until_routed()
        self.move_champion(champion)

    def on_replace(self) -> None:
        """Someone imports an unrelated file under the dataset's name."""
        self.api.upload(self.name, [{"Trial": number, "Score": self.random.random()} for number in range(50)])
        self.check()
        self.upload(self.rows)

    def on_canary(self) -> None:
        self.change_world()
        self.run_canary(self.train_on(self.rows), "promoted")
        self.fit_reference()

    def on_bad_canary(self) -> None:
        self.run_canary(self.train_inverted(), "rolledBack")
