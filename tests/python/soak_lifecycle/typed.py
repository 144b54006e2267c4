"""An application that calls TrainAsync at every start. The reference is a regression on the last good rows."""

from typing import Any

from .api import require
from .table import PROBE_ROWS, TableSubject
from .verdict import Score
from .world import LeastSquares, Row, rmse

# The numeric properties of each release's class.
RELEASES = [
    ("Km", "Kg", "Floor"),
    ("Distance", "Kg", "Floor"),
    ("Distance", "Kg", "Floor", "Volume"),
    ("Distance", "Kg", "Volume"),
]


class Typed(TableSubject):
    name = "typed"
    kind = "Trees"
    margin = 1.7

    def start(self) -> None:
        self.application = self.launch(self.kind)
        self.release = 0
        self.inputs = RELEASES[0]
        # The previous release keeps running, with the reference for the last version of its class.
        self.old: tuple[int, LeastSquares] | None = None
        super().start()

    def configure(self) -> Row:
        return {
            "model_type": "trees",
            "input_features": "all",
            "output_features": [{"name": "Price", "type": "number"}],
            # Otherwise, a champion that TrainAsync has set follows each compatible version.
            "promotion": {"alias": "candidate", "when": ["rmse >= 0"]},
        }

    def call(self, action: str, rows: list[Row], **more: Any) -> Any:
        return self.application.call(action, **{"release": self.release, "rows": rows, **more})

    def append(self, rows: list[Row]) -> None:
        self.rows = self.rows + rows

    def train_on(self, rows: list[Row]) -> int:
        # Without a champion, a version that an operator trains would serve at once.
        self.move_champion(self.find_champion())
        return super().train_on(rows)

    def attempt(self, rows: list[Row]) -> None:
        self.call("train", rows)

    def deploy(self) -> None:
        result = self.train_at_start()
        if result["served"] != result["version"]:
            self.verdict.fail(f"TrainAsync returned, but its better version is not served: {result}")

    def train_at_start(self) -> Row:
        self.trained_rows: list[Row] | None = self.rows
        self.fit_reference()
        return self.call("train", self.rows)

    def find_served(self) -> int:
        return self.call("predict", self.rows[:1])[0]["version"]

    def measure(self) -> list[Score]:
        scores = [self.score("the current class", self.release, self.reference)]
        if self.old:
            scores.append(self.score("the previous class", *self.old))
        return scores

    def score(self, what: str, release: int, reference: LeastSquares) -> Score:
        rows = self.draw(PROBE_ROWS)
        truth = [self.world.truth(row) for row in rows]
        predictions = self.call("predict", [row | {"Price": 0} for row in rows], release=release)
        self.verdict.warnings += [note for each in predictions for note in each.get("notes", [])]
        served = rmse([each["value"] for each in predictions], truth)
        return Score(what, served, rmse(map(reference.predict, rows), truth), self.margin)

    def send_traffic(self) -> None:
        self.call("report", self.traffic.sample(self.rows, 20))

    def forget(self, customer: str) -> None:
        super().forget(customer)
        self.trained_rows = None
        # The erasure purges the versions of the previous class, as it was asked to.
        self.old = None

    def on_refresh(self) -> None:
        self.train_at_start()

    def on_few_rows(self) -> None:
        super().on_few_rows()
        self.check()
        # With repeated customers, the new version has the same inputs as the served one.
        self.attempt(self.world.draw(self.few_rows, list(self.world.offsets)[:3]))

    def on_correct(self) -> None:
        """The corrected table differs only in its labels, and must not count as unchanged."""
        self.rows = self.draw(len(self.rows))
        self.attempt(self.invert(self.rows))
        self.train_at_start()

    def on_rollback(self) -> None:
        super().on_rollback()
        # The application's next start must not undo the rollback.
        self.on_restart()

    def on_change_class(self) -> None:
        self.old = (self.release, self.reference)
        self.release = (self.release + 1) % len(RELEASES)
        self.inputs = RELEASES[self.release]
        self.on_retrain()
        self.previous = None

    def on_restart(self) -> None:
        if self.trained_rows is None:
            self.train_at_start()
        assert self.trained_rows

        latest = self.api.get(self.path)["latestVersion"]
        result = self.call("train", self.trained_rows)
        require(result["version"] <= latest, f"TrainAsync created a version for unchanged rows: {result}")

    def on_kill(self) -> None:
        self.on_restart()
