"""Prices per customer. The reference is a regression on each customer's own events, whatever version is served."""

from .api import new_id, require, wait_for
from .subject import NAMES_SENTINEL
from .table import TRAINING_ROWS, WEEKLY_ROWS, TableSubject
from .verdict import Score
from .world import CUSTOMERS, SENTINEL, LeastSquares, Row, World, rmse, select

LEARNER = "topics/learner/learners/prices"
DEFINITION = {"model": "learner", "online": {"per_key": "Customer"}}
# These send no events after the start, so nothing can teach their keys again.
DORMANT = CUSTOMERS[1::2]
FIRST_EVENTS = 30
PROBES_PER_KEY = 12
WARNING_EVENTS = 500
BUSY_EVENTS_PER_KEY = 100
MARGIN = 2.0


class Learner(TableSubject):
    name = "learner"
    sentinel_column = "Kg"

    def start(self) -> None:
        super().start()
        self.events: list[Row] = []
        self.forgotten: set[str] = set()
        self.level = 3
        self.api.put("topics/learner", {"partitions": 2})
        self.api.put(LEARNER, DEFINITION)
        self.teach(self.draw(FIRST_EVENTS * len(CUSTOMERS)))

    def create_world(self) -> World:
        world = super().create_world()
        world.offsets = {name: (-1) ** (i // 2) * self.random.uniform(4, 8) for i, name in enumerate(CUSTOMERS)}
        return world

    def configure(self) -> Row:
        return {
            "input_features": [{"name": name, "type": "number"} for name in self.inputs],
            "output_features": [{"name": "Price", "type": "number"}],
        }

    def draw_changed(self) -> list[Row]:
        """The customers' own prices stay, but the versions differ in their level, which a key must not add twice."""
        self.level = -self.level
        return [row | {"Price": round(row["Price"] + self.level, 3)} for row in self.draw(TRAINING_ROWS)]

    def list_active(self) -> list[str]:
        return [name for name in self.world.offsets if name not in DORMANT]

    def list_events(self, customer: str) -> list[Row]:
        return [event for event in self.events if event["Customer"] == customer]

    def publish(self, events: list[Row]) -> None:
        self.api.publish(self.name, self.project(events))
        wait_for("the learner to catch up", lambda: self.api.get(LEARNER)["lag"] == 0)

    def teach(self, events: list[Row]) -> None:
        self.events += events
        self.publish(events)

    def predict(self, customer: str, rows: list[Row]) -> list[Row]:
        request = {"key": customer, "instances": select(rows, self.inputs)}
        return self.api.post(f"{LEARNER}/predict", request)["predictions"]

    def reset(self, customer: str) -> None:
        self.api.post(f"{LEARNER}/reset", {"key": customer, "id": new_id()})

    def outlast_limited_events(self) -> None:
        """The status warns of an implausible event until its partition has had 500 more, more than a week has here."""
        for _ in range(WARNING_EVENTS // BUSY_EVENTS_PER_KEY):
            if self.api.get(LEARNER)["warnings"]:
                self.teach(self.world.draw(BUSY_EVENTS_PER_KEY * len(self.list_active()), self.list_active()))

    def find_served(self) -> int:
        status = self.api.get(LEARNER)
        return status.get("version", 0) if status["lag"] == 0 else 0

    def measure(self) -> list[Score]:
        for customer in sorted(self.forgotten):
            [prediction] = self.predict(customer, self.rows[:1])
            is_shared = not prediction["events"] and prediction["value"] == prediction["shared"]
            require(is_shared, f"{customer} was reset or erased, but gets {prediction}")
        return [self.score(customer) for customer in self.world.offsets if customer not in self.forgotten]

    def score(self, customer: str) -> Score:
        rows = self.world.draw(PROBES_PER_KEY, [customer])
        truth = [self.world.truth(row) for row in rows]
        reference = LeastSquares(self.list_events(customer), self.inputs)
        served = rmse([each["value"] for each in self.predict(customer, rows)], truth)
        return Score(customer, served, rmse(map(reference.predict, rows), truth), MARGIN)

    def send_traffic(self) -> None:
        for _ in range(10):
            rows = self.traffic.sample(self.rows, 20)
            response = self.api.post(f"{self.path}/predict", {"instances": select(rows, self.inputs)})
            self.report(response, [row["Price"] for row in rows])

    def pass_week(self) -> None:
        super().pass_week()
        self.teach(self.world.draw(WEEKLY_ROWS, self.list_active()))

    def forget(self, customer: str) -> None:
        super().forget(customer)
        self.forgotten.add(customer)

    def on_late(self) -> None:
        self.teach([event for event in self.draw_late() if event["Customer"] not in DORMANT])

    def on_correct(self) -> None:
        """A customer's prices arrive doubled, so the team resets the key and sends its history again."""
        customer = self.random.choice(self.list_active())
        self.publish([row | {"Price": 2 * row["Price"]} for row in self.world.draw(FIRST_EVENTS, [customer])])
        self.reset(customer)
        self.publish(self.list_events(customer))

        # This reset must hold for the rest of the year.
        self.reset(DORMANT[-1])
        self.forgotten.add(DORMANT[-1])
        self.check()
        self.outlast_limited_events()

    def on_sentinel(self) -> None:
        first, second = self.world.draw(2, self.random.sample(self.list_active(), 2))
        self.publish([first | {"Price": SENTINEL}, second | {"Kg": SENTINEL}])
        self.check(NAMES_SENTINEL)
        self.outlast_limited_events()

    def on_change_class(self) -> None:
        """A version needs an input that the events and the callers lack, until it is rolled back."""
        champion = self.find_champion()
        inputs = self.inputs
        self.inputs = (*inputs, "Floor")
        self.move_champion(self.train_on(self.rows))
        self.inputs = inputs

        wait_for("a status that names 'Floor'", lambda: "Floor" in str(self.api.get(LEARNER)["warnings"]))
        self.teach(self.world.draw(WEEKLY_ROWS, self.list_active()))
        self.verdict.check(self.measure())
        self.move_champion(champion)
        self.upload(self.rows)
        wait_for("that warning to end", lambda: "Floor" not in str(self.api.get(LEARNER)["warnings"]))

    def on_reconfigure(self) -> None:
        """The team pauses the learner, and later mistypes its target."""
        self.api.post("topics/learner/groups/prices/pause", {})
        self.check()
        self.api.post("topics/learner/groups/prices/resume", {})
        self.api.put(LEARNER, DEFINITION | {"target": "Prize"})
        self.wait_until_routed()
        self.api.put(LEARNER, DEFINITION)

    def on_expire(self) -> None:
        super().on_expire()
        self.api.expire_events(self.name)
