"""A learner on imported versions of a linear model, with events whose truth is known."""

import contextlib
import sqlite3
import uuid

import numpy as np
import onnx
import pandas as pd
from waiting import eventually

import orleansml

SETTINGS = {
    "OrleansMl:Events:CheckpointPeriod": "00:00:00.1",
    "OrleansMl:Events:RenewPeriod": "00:00:00.5",
    "OrleansMl:Reports:Automatic": "false",
}


def events(count=2000, keys=40, seed=0):
    """The last key's true value is 15 + 2x."""
    random = np.random.default_rng(seed)
    k, x = np.arange(count) % keys, random.normal(size=count)
    y = 10 + 2 * x + np.linspace(-5, 5, keys)[k] + random.normal(0, 0.5, count)
    return pd.DataFrame({"k": [f"u{i}" for i in k], "x": x, "y": y})


class Case:
    def __init__(self, silo, folder, partitions=1):
        self.silo = silo
        self.folder = folder
        self.client = orleansml.Client(silo.url, silo.key)
        self.name = f"keys-{uuid.uuid4().hex[:8]}"
        self.group = f"/api/v1/topics/{self.name}/groups/own"
        self.path = f"/api/v1/topics/{self.name}/learners/own"
        self.learner = self.client.get_learner(self.name, "own")
        assert silo.http("PUT", f"/api/v1/topics/{self.name}", {"partitions": partitions})[0] < 300

    def start(self, rows, **online):
        self.client.set_alias(self.register(10, x=2))
        self.save(online={"per_key": "k", **online})
        self.learn(rows)
        return self

    def register(self, offset, ripple=0, **slopes):
        """Registers y = offset + slopes·inputs, plus a fast sine wave that no correction can follow."""
        steps = [f"sum0 = Constant<value_float = {offset:f}>()"]
        for i, (name, slope) in enumerate(slopes.items()):
            steps.append(f"w{i} = Constant<value_float = {slope:f}>() p{i} = Mul({name}, w{i})")
            steps.append(f"sum{i + 1} = Add(sum{i}, p{i})")
        steps.append(f"r = Constant<value_float = {ripple:f}>() fast = Mul(p0, r) wave = Sin(fast) add = Mul(wave, r)")
        inputs = ", ".join(f"float[N, 1] {name}" for name in slopes)
        graph = f"g ({inputs}) => (float[N, 1] y) {{ {' '.join(steps)} y = Add(sum{len(slopes)}, add) }}"
        return self._import(graph)

    def register_classifier(self, **slopes):
        """Registers a softmax with a slope for each class."""
        weights = f"<float[{len(slopes)}] w = {{{', '.join(map(str, slopes.values()))}}}>"
        graph = f"g (float[N, 1] x) => (float[N, {len(slopes)}] y) {weights} {{ s = Mul(x, w) y = Softmax(s) }}"
        return self._import(graph, classes=list(slopes), target="y")

    def _import(self, graph, **options):
        path = self.folder / "model.onnx"
        onnx.save(onnx.parser.parse_model(f'<ir_version: 8, opset_import: ["": 17]> {graph}'), path)
        return self.client.import_model(self.name, path, **options)

    def train(self, rows, loss=None, **inputs):
        self.client.import_dataset(self.name, rows[[*inputs, "y"]])
        config = {"model": self.name, "dataset": self.name, "model_type": "trees", "trees": {"num_iterations": 80}}
        config["input_features"] = [{"name": name, "type": kind} for name, kind in inputs.items()]
        config["output_features"] = [{"name": "y", "type": "number"} | ({"loss": {"type": loss}} if loss else {})]
        return self.client.get_model(self.client.train(config, progress=False).model)

    def promote(self, version):
        """Returns the status once the learner has followed or declined."""
        number = getattr(version, "version", version)
        self.client.set_alias(f"{self.name}@{number}")
        eventually(lambda: (now := self.status())["version"] == number or f"n {number}." in now.get("heldBack", ""))
        return self.status()

    def definition(self, **changes):
        return {"model": self.name, "online": {"per_key": "k"}} | changes

    def save(self, **changes):
        code, saved = self.silo.http("PUT", self.path, self.definition(**changes))
        assert code == 200, saved
        self.learner.wait()
        return saved.get("effects")

    def status(self):
        return self.learner.status(top=0)

    def learn(self, rows):
        self.learner.publish(pd.DataFrame(rows))
        return self.learner.wait()

    def predict(self, key="u39", **row):
        return self.learner.predict(key, pd.DataFrame([row or {"x": 0}])).iloc[0]

    def error(self, rows):
        """The RMSE of the keys' predictions."""
        errors = pd.concat(self.learner.predict(key, own).value - own.y for key, own in rows.groupby("k"))
        return np.sqrt(np.mean(errors**2))

    def sql(self, statement):
        return self.execute(f"{statement} WHERE topic = ?", self.name)

    def execute(self, statement, *parameters):
        with contextlib.closing(sqlite3.connect(self.silo.data / "oml.db", timeout=30)) as database, database:
            return database.execute(statement, parameters).fetchall()

    def expire(self):
        """Does what retention does once a minute."""
        eventually(lambda: self.silo.http("GET", self.group)[1]["lag"] == 0)
        self.sql("UPDATE oml_event_partition SET first_position = next_position, bytes = 0")
        self.execute("DELETE FROM oml_block WHERE stream = ?", f"topic/{self.name}")
        return self
