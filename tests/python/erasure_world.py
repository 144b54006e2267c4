"""Sends a marked person, among others, through a seeded combination of the capabilities that store rows."""

import json
import random

import onnx
import pandas as pd
from erasure_planting import call
from waiting import eventually

import orleansml

# The model `shift` adds this to x, so that its predictions are marks too.
SHIFT = 2_000_000
PEOPLE = 12
NEVER = 100_000
FEATURES = {"input_features": [{"name": "x", "type": "number"}], "output_features": [{"name": "y", "type": "number"}]}


class World:
    """A shop in its own project. Each case has a unique x, which marks its rows wherever the identifier is lost.

    `doubtful` names the resources that no erasure can decide. A receipt may list those, and no others.
    """

    def __init__(self, silo, seed, folder):
        self.silo = silo
        self.folder = folder
        self.client = orleansml.Client(silo.url, silo.key)
        self.rng = random.Random(seed)
        self.project = f"shop{seed}"
        self.column, spelling = [("customer_id", "C-{}"), ("email", "user{}@example.com")][seed % 2]
        self.people = [spelling.format(number) for number in self.rng.sample(range(10**5, 10**6), PEOPLE)]
        self.person = self.people[0]
        self.cases = []
        self.doubtful = set()
        self.steps = []
        self._unused = self.rng.sample(range(1_100_000, 1_900_000), 1_000)

        call(silo, "POST", "projects", {"name": self.project})
        self.client.import_dataset(self.name("orders"), self.draw(60))
        graph = f"g (float[N, 1] x) => (float[N, 1] shifted) <float by = {{{SHIFT}}}> {{ shifted = Add(x, by) }}"
        onnx.save(onnx.parser.parse_model(f'<ir_version: 8, opset_import: ["": 17]> {graph}'), folder / "shift.onnx")
        self.client.set_alias(self.client.import_model(self.name("shift"), folder / "shift.onnx"))

        steps = [self.append, self.sell_products, self.score, self.join, self.stream, self.learn_from_outcomes]
        for step in self.rng.sample(steps, self.rng.randint(4, len(steps))):
            self.steps.append(step.__name__)
            step()

    def name(self, resource):
        return f"{self.project}.{resource}"

    def maybe(self, variant):
        if chosen := self.rng.random() < 0.5:
            self.steps.append(variant)
        return chosen

    def marks(self, *, own):
        """The numbers that stand for the person's cases, or for everyone else's."""
        inputs = [case["x"] for case in self.cases if (case[self.column] == self.person) == own]
        return inputs + [x + SHIFT for x in inputs]

    def draw(self, count):
        """Returns new cases, of which every twelfth is the person's."""
        for order in range(len(self.cases), len(self.cases) + count):
            x = self._unused.pop() + 0.5
            owner = {self.column: self.people[order % PEOPLE], "member": f"m{order % PEOPLE}"}
            y = round(x / 1e5 + self.rng.gauss(0, 1), 2)
            self.cases.append({"order": order, **owner, "shop": "ab"[order % 2], "x": x, "y": y})
        return pd.DataFrame(self.cases[-count:])

    def publish(self, topic, rows):
        events = [{"id": f"e{index}", "data": row} for index, row in enumerate(rows.to_dict("records"))]
        call(self.silo, "POST", f"topics/{self.name(topic)}/events", {"events": events})

    def subscribe(self, topic, name):
        """Scores a topic's events into the topic `scores`, and waits for them."""
        call(self.silo, "PUT", f"topics/{self.name('scores')}", {"partitions": 1})
        subscription = {"model": self.name("shift"), "output": self.name("scores"), "input": {"fields": {"x": "x"}}}
        call(self.silo, "PUT", f"topics/{self.name(topic)}/subscriptions/{name}", subscription)
        eventually(lambda: call(self.silo, "GET", f"topics/{self.name(topic)}/groups/{name}")["lag"] == 0)

    def append(self):
        self.client.append_dataset(self.name("orders"), self.draw(15))

    def sell_products(self):
        """Unrelated rows that have the person's order numbers and event IDs, and their ID unless it is an address."""
        sku = self.person if self.column == "customer_id" else "C-1"
        products = pd.DataFrame({"order": range(120), "sku": [sku, *(f"sku-{i}" for i in range(119))], "x": 7.0})
        self.client.import_dataset(self.name("products"), products)
        call(self.silo, "PUT", f"topics/{self.name('stock')}", {"partitions": 1})
        self.publish("stock", products.head(30))
        self.subscribe("stock", "restock")
        if sku == self.person:
            self.doubtful |= {"products", "stock"}

    def score(self):
        keep = self.rng.choice([[], ["order"], ["shop"], [self.column]])
        self.steps.append(f"keep {keep}")
        source = "orders"
        if self.maybe("a rejected row"):
            source = "leads"
            rows = self.draw(24)
            self.client.import_dataset(self.name(source), rows.assign(x=rows.x.mask(rows.index == 5)))
            if keep in ([], ["shop"]):
                self.doubtful |= {"scored", "rescored"}

        self.run_job(source, "scored", keep=[*keep, "x"] if (again := self.maybe("scored twice")) else keep)
        if again:
            self.run_job("scored", "rescored", keep=[])

    def run_job(self, source, output, keep):
        job = {"model": self.name("shift"), "dataset": self.name(source), "keep": keep, "output": self.name(output)}
        (self.folder / "job.json").write_text(json.dumps(job))
        self.silo.oml("job", "create", self.folder / "job.json", "--follow")

    def join(self):
        orders = self.name("orders")
        self.client.save_feature_view(self.name("baskets"), {"dataset": orders, "keys": ["order"], "features": ["x"]})
        left = self.client.export_dataset(orders)[["order", self.column]].head(30).assign(returned=False)
        if self.maybe("joined without the identifier"):
            left = left.drop(columns=self.column)
            self.doubtful.add("joined")
        self.client.import_dataset(self.name("returns"), left)
        join = {"dataset": self.name("returns"), "features": [self.name("baskets")], "output": self.name("joined")}
        self.client.submit("training-set", join).wait()

    def stream(self):
        topic, rows = self.name("visits"), self.draw(26)
        call(self.silo, "PUT", f"topics/{topic}", {"partitions": 2})
        per_key = self.rng.choice(["member", "shop", self.column])
        self.steps.append(f"per {per_key}")
        definition = {"model": self.name("shift"), "target": "y", "online": {"per_key": per_key}}
        detector = {"online": {"per_key": per_key}, "anomalies": {"value": "x"}}
        learners = [self.client.save_learner(topic, *each) for each in [("own", definition), ("odd", detector)]]
        self.publish("visits", rows.assign(y=rows.x + SHIFT))
        for learner in learners:
            learner.wait()
        self.subscribe("visits", "score")
        if self.rng.random() < 0.25:
            self.steps.append("the subscription is deleted")
            call(self.silo, "DELETE", f"topics/{topic}/groups/score")
            self.doubtful.add("scores")

        view = {"topic": topic, "keys": ["member"], "features": ["x"]}
        if self.maybe("saved without the identifier"):
            first = pd.DataFrame({"member": ["m99"], "x": 7.5, "published_at": pd.Timestamp("2020-01-01")})
            self.client.import_dataset(self.name("history"), first)
            view["dataset"] = self.name("history")
            self.doubtful.add("history")
        self.client.save_feature_view(self.name("recent"), view)

    def learn_from_outcomes(self):
        model, orders = self.name("loop"), self.name("orders")
        config = {"model": model, "dataset": orders, "model_type": "trees", "trees": {"num_iterations": 5}}
        self.client.train(config | FEATURES, progress=False)
        keeps = self.rng.random() < 0.25
        self.client.retrain(model, continuous=True, key="order", keep=[self.column] * keeps, min_outcomes=NEVER)

        rows = self.draw(36)
        known = rows
        if self.maybe("cases that only requests had"):
            known = rows.head(20)
        if self.maybe("an order of two people"):
            known = pd.concat([known, self.draw(PEOPLE).assign(order=rows.order.head(PEOPLE).to_numpy()[::-1])])
        if known is not rows and not keeps:
            self.doubtful |= {"loop", "loop-outcomes"}
        self.client.append_dataset(orders, known)

        self.steps += ["the identifier is kept"] * keeps
        if logs := self.maybe("a request log"):
            policy = call(self.silo, "GET", f"models/{model}/serving")["policy"]
            policy["watch"]["payloads"] = {"sample": 1, "flushRows": 1}
            call(self.silo, "PUT", f"models/{model}/serving", {"policy": policy})
            self.doubtful.add("loop-payloads")
        self.client.predict(model, rows[["order", self.column, "x"]], ids=True)
        eventually(lambda: not logs or self.silo.http("GET", f"/api/v1/datasets/{model}-payloads")[0] == 200)
        self.client.report_outcomes(model, rows.head(24), key="order", actual="y")
        self.client.retrain(model)
