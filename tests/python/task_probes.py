"""One method for each capability of task_matrix.py. It checks the result, or raises the product's rejection."""

import json
import secrets
from functools import cached_property

import numpy as np
import pandas as pd
import pytest
from script_tasks import until
from task_consumers import assert_same
from task_matrix import KINDS
from task_versions import RECIPES, federated_job, import_rows, publish

TOLERANCE = 1e-3
ERRORS = ("mae", "mase", "loss", "perplexity")


class Rejected(Exception):
    """A 4xx response, or the same from the command line or from .NET."""


def unique(name):
    return f"{name}-{secrets.token_hex(3)}"


class ModelProbes:
    def __init__(self, silo, versions, folder, call_dotnet):
        self.silo = silo
        self.versions = versions
        self.folder = folder
        self.call_dotnet = call_dotnet
        self.client = versions.client
        self.task = versions.task
        self.name = self.dataset = versions.name
        self.metric = versions.metric
        self.instance = versions.instances[0]

    def send(self, method, path, body=None):
        status, response = self.silo.http(method, f"/api/v1/{path}", body)
        if 400 <= status < 500:
            raise Rejected(response["error"])
        assert status < 300, response
        return response

    def oml(self, *arguments):
        done = self.silo.oml(*arguments, check=False, cwd=self.folder)
        if done.returncode != 0:
            raise Rejected(done.stdout + done.stderr)
        return done.stdout

    def predict(self, model, instance=None):
        response = self.send("POST", f"models/{model}/predict", {"instances": [instance or self.instance]})
        return response["predictions"][0]["outputs"][self.output]

    def is_better(self, score, other):
        return score < other if self.metric in ERRORS else score > other

    @cached_property
    def version(self):
        return self.client.get_model(f"{self.versions.name}@1")

    @property
    def output(self):
        return self.version.raw["signature"]["outputs"][0]["name"]

    @cached_property
    def expected(self):
        """The good version's first output for the first test row."""
        return self.predict(f"{self.name}/versions/1")

    @cached_property
    def score(self):
        """The good version's test score, as its run reported it."""
        if self.task in ("imported", "online", "federated"):
            rows = self.versions.rows
            return np.abs(np.hstack(self.version.predict(rows[["x", "z"]]).iloc[:, 0]) - rows.y).mean()
        return next(each for each in self.version.raw["evaluations"] if each["split"] == "test")["metrics"][self.metric]

    @cached_property
    def comparison(self):
        slices = {region: f"region = '{region}'" for region in ("north", "south")}
        return self.client.evaluate(f"{self.name}@1", self.dataset, against=f"{self.name}@2", slices=slices)

    @cached_property
    def searched(self):
        training = self.brief_config() | {"cross_validation": 2}
        if self.task == "anomaly" or not KINDS[self.task].search_metric:
            del training["cross_validation"]
        return self.client.submit("search", {"training": training, "trials": 1}).wait().result

    def brief_config(self):
        config = self.versions.config | {"model": unique(self.name)}
        return config | ({"trainer": {"max_steps": 2}} if "start_from" in config else {})

    def evaluate(self):
        result = json.loads(self.oml("model", "evaluate", f"{self.name}@1", "--dataset", self.dataset, "--json"))
        assert result["metrics"][self.metric] == pytest.approx(self.score, rel=TOLERANCE)

    def compare(self):
        good, bad = self.comparison.metrics.loc[self.metric].iloc[:2]
        assert good == pytest.approx(self.score, rel=TOLERANCE)
        assert self.is_better(good, bad)
        assert self.comparison.slices.verdict[0] == "better"

    def slices(self):
        slices = self.comparison.slices.set_index("slice")
        assert slices.rows["north"] == pytest.approx(3 * slices.rows["south"], rel=0.2)
        assert self.is_better(*slices.loc[["north", "south"], self.metric])

    def gate(self):
        for champion, candidate in ((1, 2), (2, 1)):
            alias = unique("gate")
            self.client.set_alias(f"{self.name}@{champion}", alias)
            promotion = self.client.promote(f"{self.name}@{candidate}", alias=alias, dataset=self.dataset)
            assert promotion.promoted == (candidate == 1), promotion.reason

    def report(self):
        report = self.client.model_report(f"{self.name}@1", self.dataset, groups="region", again=True)
        assert [section["error"] for section in report.raw["sections"] if section.get("error")] == []
        assert all(section["metrics"] or section["tables"] or section["notes"] for section in report.raw["sections"])
        assert report.metrics.value[f"performance.{self.metric}"] == pytest.approx(self.score, rel=TOLERANCE)
        assert report.tables["performance.weak_slices"].slice.str.contains("region = 'south'").any()

        groups = report.tables["performance.groups_region"].set_index("region")
        assert self.is_better(*groups.loc[["north", "south"], self.metric])
        if "z" in self.instance:
            assert list(report.tables["interpretability.feature_importance"].feature) == ["x", "z"]

    def live_quality(self):
        policy = {"traffic": {"split": [{"version": "1", "weight": 1}]}, "watch": {"quality": {}}}
        name = self.versions.copy(unique(self.name), [1])
        self.send("PUT", f"models/{name}/serving", {"policy": policy})
        rows = self.versions.rows
        response = self.send("POST", f"models/{name}/predict", {"instances": self.versions.instances})

        ids = pd.DataFrame({"prediction_id": response["predictionId"], "prediction_row": rows.index})
        field = "spans" if self.task == "token_classification" else "actual" if rows.y.dtype.kind in "if" else "label"
        query = rows.get("user", rows.get("query"))
        self.client.report_outcomes(name, ids, query=query, **{field: rows.y})
        until(lambda: sum(self.client.get_quality(name).get("outcomes", [])) == len(rows), "the outcomes")

        quality = self.client.get_quality(name).loc[1]
        if self.task == "loss":
            quality["loss"] = quality.rmse**2

        assert quality[self.metric] == self.expect_live_score(response)

    def expect_live_score(self, _response):
        # A forecast's rows lie after its test rows. ROC AUC comes from a histogram.
        return pytest.approx(self.score, rel=0.5 if self.task == "forecast" else 0.01)

    def search(self):
        metric = KINDS[self.task].search_metric
        assert self.searched["metrics"] == [metric]
        assert np.isfinite(self.searched["trials"][0]["metrics"][metric])

    def folds(self):
        if not KINDS[self.task].search_metric:
            self.client.train(self.brief_config() | {"cross_validation": 2}, wait=False)
            return

        # The last step of a search is an ordinary run with folds.
        evaluations = self.client.get_model(self.searched["version"]).raw["evaluations"]
        folds = next(each for each in evaluations if each["split"] == "cross_validation")
        assert folds["examples"] == 1.5 * len(self.versions.rows)
        assert np.isfinite(folds["metrics"][self.metric])

    def train_with_view(self):
        """Moves an input to a feature view. Returns the model, and the first test row with its key instead."""
        config = self.brief_config()
        name = config["model"]
        recipe = RECIPES[self.task]
        rows = recipe.draw(np.random.default_rng(0), self.folder).assign(key=lambda table: table.index)
        moved = "region" if self.task in ("forecast", "causal_lm") else list(recipe.inputs)[-1]
        kinds = {moved: "image"} if moved == "image" else None
        self.client.import_dataset(f"{name}-stored", rows[["key", moved]], kinds=kinds)
        self.client.save_feature_view(name, {"dataset": f"{name}-stored", "keys": ["key"], "features": [moved]})
        import_rows(self.client, self.task, name, rows.drop(columns=moved))

        if self.task == "causal_lm":
            config["input_features"] = [{"name": "text", "column": moved, "type": "text"}]
        elif "start_from" in config:
            config["input_features"] = {"except": [*config["input_features"]["except"], "key"]}
        elif "online" in config:
            publish(self.silo, name, rows.drop(columns=moved).to_dict("records"))
            config["online"] = {"topic": name, "events": len(rows)}
        for note in self.client.train(config | {"dataset": name, "features": [name]}).notes:
            if "requests must include" in note:
                raise Rejected(note)

        kept = {column: self.instance[column] for column in recipe.inputs if column != moved}
        return name, kept | {"key": len(rows) - len(self.versions.rows)}

    def feature_views(self):
        name, keyed = self.train_with_view()
        given = {"text": "south"} if self.task == "causal_lm" else self.instance
        assert_same(self.predict(name, keyed), self.predict(name, given))

    def bundle(self):
        name = unique(self.name)
        self.client.import_bundle(name, self.client.export_bundle(f"{self.name}@1", self.folder / "model.omlbundle"))
        if self.task == "forecast":
            history = self.client.export_dataset(self.dataset).query("store == 's0'").set_index("day").y
            assert_same(self.client.get_model(name).forecast(history=history).value.iloc[0], self.expected)
        else:
            assert self.predict(name) == self.expected

    def http(self):
        body = {"instances": self.versions.instances[:3]}
        good, bad = (self.send("POST", f"models/{self.name}/versions/{n}/predict", body)["predictions"] for n in (1, 2))
        assert len(good) == 3
        assert good != bad
        assert_same(good[0]["outputs"][self.output], self.expected)

    def python(self):
        rows = self.versions.rows[["image"]][:1] if "image" in self.instance else pd.DataFrame([self.instance])
        predicted = self.version.predict(rows)
        column = next((name for name in ("prediction", self.output) if name in predicted), slice(None))
        assert_same(predicted.loc[0, column], self.expected)
        if self.task == "forecast":
            assert_same(self.version.forecast({"store": "s0"}).value.iloc[0], self.expected)
        if self.task in ("ranking", "reranking"):
            assert_same(self.version.rank(rows).score, self.expected)

    def grpc(self):
        assert_same(self.call_dotnet("grpc"), self.expected)

    def grains(self):
        assert_same(self.call_dotnet("grains"), self.expected)

    def typed(self):
        assert_same(self.call_dotnet("typed"), self.expected)

    def subscription(self):
        topic = unique(self.name)
        publish(self.silo, topic, [self.instance])
        self.send("PUT", f"topics/{topic}-out", {})
        path = f"topics/{topic}/subscriptions/score"
        self.send("PUT", path, {"model": self.name, "version": "1", "output": f"{topic}-out"})

        def read():
            status = self.send("GET", path)
            if error := status["partitions"][0].get("lastError"):
                raise Rejected(error)
            assert not status["dead"], self.send("GET", f"{path}/dead")
            return self.send("GET", f"topics/{topic}-out/events?from=earliest")["events"]

        try:
            assert_same(until(read, "the prediction")[0]["data"]["prediction"]["outputs"][self.output], self.expected)
        finally:
            self.send("DELETE", path)

    def batch(self):
        name = unique(self.name)
        # With a time, a recommender would get the earlier history, and not today's.
        unused = ["split", "day"] if self.task == "recommendation" else "split"
        rows = self.versions.rows[:3].drop(columns=unused, errors="ignore")
        self.client.import_dataset(name, rows, kinds={"image": "image"} if "image" in rows else None)
        job = {"model": f"{self.name}@1", "dataset": name, "prefix": "p_", "output": f"{name}-scored"}
        (self.folder / "job.json").write_text(json.dumps(job))
        self.oml("job", "create", "job.json", "--follow")
        assert_same(self.client.export_dataset(job["output"])[f"p_{self.output}"][0], self.expected)

    def explain(self):
        body = {"instances": self.versions.instances[:8], "parameters": {"explain": {"baseline": "zero"}}}
        predictions = self.send("POST", f"models/{self.name}/versions/1/predict", body)["predictions"]
        outputs = pd.DataFrame([prediction["outputs"] for prediction in predictions])
        assert_same(outputs[self.output][0], self.expected)
        assert any(np.any(row) for row in outputs[f"explanation_{next(iter(self.instance))}"])


class RecommenderProbes(ModelProbes):
    """The served model has learned its test rows, and a table's rows get their histories from the model's view."""

    def report(self):
        report = self.client.model_report(f"{self.name}@1", again=True)
        raise Rejected(json.dumps(report.raw))

    def expect_live_score(self, response):
        lists = [[each["item"] for each in json.loads(row["outputs"]["y"])] for row in response["predictions"]]
        gains = [
            1 / np.log2(items.index(y) + 2) for items, y in zip(lists, self.versions.rows.y, strict=True) if y in items
        ]
        return pytest.approx(sum(gains) / len(lists))

    def feature_views(self):
        self.client.train(self.brief_config() | {"features": ["stored"]}, wait=False)


class FederatedProbes(ModelProbes):
    """A job has its own document, which takes the place of the training configuration."""

    def brief_config(self):
        return federated_job(unique(self.name), f"{self.name}@1")

    def folds(self):
        self.send("POST", "federated/check", self.brief_config() | {"cross_validation": 2})

    def feature_views(self):
        self.send("POST", "federated/check", self.brief_config() | {"features": ["stored"]})


class LearnerProbes(ModelProbes):
    """A learner on the regression model, with one key whose targets are all too high."""

    OFFSET = 5
    NAME = "tasks-learner"

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.name = self.NAME
        self.task = "learner"
        self.topic = unique(self.name)
        shared = self.versions.copy(self.topic, [1])
        self.learner = self.client.save_learner(self.topic, self.name, self.define(shared))
        rows = self.versions.rows.query("region == 'north'")[["x", "z", "y"]]
        self.learner.publish(rows.assign(shop="a", y=rows.y + self.OFFSET))
        self.learner.wait()

    @staticmethod
    def define(model):
        return {"model": model, "online": {"per_key": "shop"}}

    def brief_config(self):
        return self.define(self.topic)

    @cached_property
    def expected(self):
        body = {"key": "a", "instances": [self.instance]}
        return self.send("POST", f"topics/{self.topic}/learners/{self.name}/predict", body)["predictions"][0]["value"]

    def http(self):
        assert self.expected == pytest.approx(2 * self.instance["x"] + self.OFFSET, abs=1)

    def python(self):
        assert_same(self.learner.predict("a", pd.DataFrame([self.instance])).value, self.expected)

    def explain(self):
        explained = self.learner.predict("a", pd.DataFrame([self.instance]), explain=True)
        assert_same(explained.filter(like="contributions").sum(axis=1), self.expected)

    def live_quality(self):
        scores = self.learner.status()["scores"][0]
        assert scores["shared"] == pytest.approx(self.OFFSET, rel=0.05)
        assert scores["perKey"] < 1

    def folds(self):
        self.client.save_learner(self.topic, "folds", self.brief_config() | {"cross_validation": 2})

    def feature_views(self):
        shared = ModelProbes(self.silo, self.versions, self.folder, None)
        name, keyed = shared.train_with_view()
        learner = self.client.save_learner(name, self.name, self.define(name))
        assert_same(learner.predict("a", pd.DataFrame([keyed])).value, shared.predict(name))
