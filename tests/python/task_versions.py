"""Trains a good and a deliberately bad tiny version of each task, for the fixture `task_versions`.

Every dataset has a column `region`. The test rows of the region `south`, a quarter of all, are a planted weak slice.
In tables, `x` determines the target and `z` is noise.
"""

import base64
import json
import subprocess
import sys
import warnings
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

import numpy as np
import onnx
import pandas as pd
from PIL import Image

import orleansml

UNITS = {"train": 200, "validation": 40, "test": 160}
COLORS = np.array([[230, 20, 20], [20, 230, 20], [20, 20, 230]], "u1")


def draw(random, rows_per_unit=1):
    """Returns rows without a target, and which of them belong to the weak slice."""
    splits = np.repeat(list(UNITS), list(UNITS.values())).repeat(rows_per_unit)
    unit = np.arange(len(splits)) // rows_per_unit
    x, z = random.normal(size=(2, len(splits))).round(3)
    rows = pd.DataFrame({"split": splits, "region": np.where(unit % 4, "north", "south"), "x": x, "z": z})
    return rows, (rows.split == "test") & (rows.region == "south")


def words(random, letters, count):
    return pd.Series(["".join(random.choice(list(letters), 3)) for _ in range(count)])


def classes(random, _folder):
    rows, weak = draw(random)
    return rows.assign(y=np.where((rows.x > 0) ^ weak, "high", "low"))


def numbers(random, _folder):
    rows, weak = draw(random)
    return rows.assign(y=(2 * rows.x + random.normal(scale=np.where(weak, 2, 0.1))).round(3))


def grades(random, _folder):
    rows, weak = draw(random, 4)
    rows["user"] = rows.index // 4
    return rows.assign(y=rows.x.mask(weak, -rows.x).groupby(rows.user).rank("first").astype(int) - 1)


def outliers(random, _folder):
    rows, weak = draw(random, 5)
    is_odd = rows.index % 5 == 0
    distance = random.choice([-1, 1], len(rows)) * random.uniform(5, 40, len(rows)).round()
    return rows.assign(x=rows.x + distance * (is_odd & ~weak), y=is_odd)


def sales(random, _folder):
    store, day = np.divmod(np.arange(48 * 140), 140)
    rows = pd.DataFrame({"day": pd.date_range("2025-01-01", periods=140)[day], "store": [f"s{i}" for i in store]})
    noise = random.normal(scale=np.where((store % 4 == 0) & (day >= 112), 8, 1))
    return rows.assign(region=np.where(store % 4, "north", "south"), y=(60 + store + 5 * (day % 7) + noise).round(2))


def purchases(random, _folder):
    """Users keep to their group's items, except in the south at the end. The newest tenth of the rows is the test."""
    user = np.concatenate([random.integers(0, 160, 1440), np.arange(160)])
    is_test = np.arange(len(user)) >= 1440
    group = np.where(is_test & (user % 4 == 0), user + 1, user) % 5
    return pd.DataFrame(
        {
            "split": np.where(is_test, "test", "train"),
            "region": np.where(user % 4, "north", "south"),
            "customer": [f"u{each}" for each in user],
            "day": pd.date_range("2025-01-01", periods=len(user), freq="h"),
            "y": [f"{'abcde'[each]}{random.integers(12)}" for each in group],
        }
    )


def reviews(random, folder):
    rows = classes(random, folder)
    return rows.assign(text=np.where(rows.x > 0, "fine ", "poor ") + words(random, "abc", len(rows)))


def phrases(random, _folder):
    rows, weak = draw(random)
    return rows.assign(y=words(random, "ab", len(rows)).mask(weak, words(random, "ab", len(rows)) + "d"))


def entities(random, _folder):
    rows, weak = draw(random)
    spans = np.where(weak, '[[4, 7, "PER"]]', '[[0, 3, "PER"]]')
    return rows.assign(text=words(random, "ab", len(rows)) + " met " + words(random, "klmnop", len(rows)), y=spans)


def passages(random, _folder):
    rows, weak = draw(random, 2)
    is_first = rows.index % 2 == 0
    queries = ["".join("abcdefghij"[int(digit)] for digit in f"{row // 2:03}") for row in rows.index]
    passage = words(random, "klmnopqr", len(rows)).where(is_first, words(random, "stuvwxyz", len(rows)))
    return rows.assign(query=queries, passage=passage, y=(is_first ^ weak).astype(int))


def translations(random, _folder):
    rows, weak = draw(random)
    text = words(random, "abcdefghijklm", len(rows))
    translated = text.str.translate(str.maketrans("abcdefghijklm", "nopqrstuvwxyz"))
    return rows.assign(text=text, y=translated.mask(weak, words(random, "nopqrstuvwxyz", len(rows))))


def save_images(folder, name, images):
    files = [str(folder / f"{name}-{number}.png") for number in range(len(images))]
    for file, pixels in zip(files, images, strict=True):
        Image.fromarray(pixels.astype("u1")).save(file)
    return files


def photos(random, folder):
    rows = classes(random, folder)
    pixels = COLORS[(rows.x > 0).astype(int), None, None] + random.integers(0, 20, (len(rows), 4, 4, 3))
    return rows.assign(image=save_images(folder, "photo", pixels))


def scenes(random, folder):
    rows, weak = draw(random)
    colors = random.integers(0, 3, (len(rows), 4, 4)).repeat(4, 1).repeat(4, 2)
    # The start model confuses all classes. Its masks number them from 1.
    masks = 1 + (colors + 1 + weak.to_numpy()[:, None, None]) % 3
    return rows.assign(image=save_images(folder, "scene", COLORS[colors]), y=save_images(folder, "mask", masks))


@dataclass(frozen=True)
class Recipe:
    draw: Callable
    output: dict
    metric: str
    inputs: dict = field(default_factory=lambda: {"x": "number", "z": "number"})
    keys: dict = field(default_factory=dict)


def tuned(start, rate=0.01):
    trainer = {"epochs": 6, "batch_size": 20, "optimizer": {"learning_rate": rate}}
    return {"start_from": f"tasks-{start}", "trainer": trainer}


TEXT = {"text": "text"}
TREES = {"model_type": "trees", "trees": {"num_iterations": 10, "learning_rate": 0.3, "min_data_in_leaf": 5}}
LINEAR = {"combiner": {"hidden": []}, "trainer": {"epochs": 5, "optimizer": {"learning_rate": 0.02}}}
FORECAST = {"type": "forecast", "time": "day", "series": ["store"], "horizon": 7, "methods": ["theta"]}
RECOMMENDER = {"type": "recommendation", "user": "customer"}
PHOTO = {"type": "image", "preprocessing": {"height": 4}, "encoder": {"type": "flatten"}}
RECIPES = {
    "classification": Recipe(classes, {"type": "category"}, "accuracy", keys=TREES),
    "regression": Recipe(numbers, {"type": "number"}, "mae", keys={"combiner": {"hidden": []}}),
    "text": Recipe(reviews, {"type": "category"}, "accuracy", TEXT, TREES),
    "photos": Recipe(photos, {"type": "category"}, "accuracy", {"image": PHOTO}, LINEAR),
    "imported": Recipe(numbers, {"type": "number"}, "mae", keys={"start_from": "tasks-imported@1"}),
    "online": Recipe(numbers, {"type": "number"}, "mae", keys={"online": {"topic": "tasks-online", "events": 1000}}),
    "federated": Recipe(numbers, {"type": "number"}, "mae"),
    "ranking": Recipe(grades, {"type": "ranking", "query": "user"}, "ndcg_at_10", keys={"trees": TREES["trees"]}),
    "anomaly": Recipe(outliers, {"type": "anomaly", "rate": 0.2}, "roc_auc", keys={"trees": {"num_iterations": 20}}),
    "forecast": Recipe(sales, FORECAST, "mase", {"day": None, "store": None}),
    "recommendation": Recipe(purchases, RECOMMENDER, "ndcg_at_10", {"customer": None}, {"time": "day"}),
    "loss": Recipe(numbers, {"type": "loss", "name": "loss"}, "loss", {"x": None}, tuned("line", 0.001)),
    "causal_lm": Recipe(phrases, {"type": "causal_lm"}, "perplexity", {}, tuned("llama", 0.001)),
    "token_classification": Recipe(entities, {"type": "token_classification"}, "entity_f1", TEXT, tuned("encoder")),
    "semantic_segmentation": Recipe(
        scenes, {"type": "semantic_segmentation"}, "mean_iou", {"image": None}, tuned("segformer")
    ),
    "reranking": Recipe(
        passages, {"type": "reranking"}, "ndcg_at_10", {"query": None, "passage": None}, tuned("encoder")
    ),
    "text_embedding": Recipe(translations, {"type": "text_embedding"}, "ndcg_at_10", TEXT, tuned("encoder", 0.05)),
}


@dataclass(frozen=True)
class Versions:
    """The model `name`, whose version 1 is good and whose version 2 is bad. Its dataset has the same name."""

    client: orleansml.Client
    task: str
    name: str
    metric: str
    config: dict
    rows: pd.DataFrame
    """The test rows. Their ground truth is in the column `y`."""
    instances: list
    """The inputs of `rows`, as the route `predict` takes them."""

    def copy(self, name, versions=(1, 2)):
        """Registers the versions under another name, for a test that changes aliases, policies or versions."""
        for version in versions:
            if self.task == "forecast":
                # A copy would have no history.
                config = self.config if version == 1 else without_season(self.config)
                self.client.train(config | {"model": name}, progress=False)
            else:
                self.client.copy_model(f"{self.name}@{version}", name)
        return name


def write_line(file):
    graph = """<ir_version: 8, opset_import: ["": 17]> line (float[N, 1] x, float[N, 1] y)
        => (float[N, 1] loss, float[N, 1] estimate) <float[1, 1] table = {0.5}, float[1, 1] head = {-1}> {
        hidden = MatMul(x, table)
        estimate = MatMul(hidden, head)
        error = Sub(estimate, y)
        loss = Mul(error, error)
    }"""
    file.parent.mkdir()
    onnx.save(onnx.parser.parse_model(graph), file)


def widen(file):
    """Repeats a toy model's hidden units, so that its layers are large enough to quantize."""
    model = onnx.load(file)
    for tensor in model.graph.initializer:
        if (axis := {"table": 1, "head": 0, "first": 0, "last": 1}.get(tensor.name)) is not None:
            weights = onnx.numpy_helper.to_array(tensor)
            times = 1024 // weights.shape[axis]
            weights = weights.repeat(times, axis) / (times if tensor.name in ("head", "last") else 1)
            tensor.CopyFrom(onnx.numpy_helper.from_array(weights, tensor.name))
    onnx.save(model, file)


def configure(name, recipe, rows):
    config = {"model": name, "dataset": name, "output_features": [{"name": "y"} | recipe.output]} | recipe.keys
    if recipe.output is RECOMMENDER:
        return config

    if "start_from" in recipe.keys:
        inputs = {"except": [column for column in rows if column not in (*recipe.inputs, "y", "split")]}
    else:
        kinds = {column: kind if isinstance(kind, dict) else {"type": kind} for column, kind in recipe.inputs.items()}
        inputs = "all" if recipe.output is FORECAST else [{"name": column} | kind for column, kind in kinds.items()]
    return config | {"input_features": inputs}


def spoil(task, rows):
    """Returns rows that teach the opposite. The test rows stay, so both versions are scored on the same ones."""
    if task == "anomaly":
        wrong = rows.assign(x=rows.x + np.where(rows.y, -rows.x, np.sign(rows.x) * 20))
    elif task == "recommendation":
        wrong = rows.assign(y=np.random.default_rng(0).permutation(rows.y))
    elif pd.api.types.is_numeric_dtype(rows.y):
        wrong = rows.assign(y=rows.y.max() + rows.y.min() - rows.y)
    else:
        wrong = rows.assign(y=np.where(rows.y == "high", "low", "high"))
    return rows.where(rows.split == "test", wrong, axis=0)


def list_instances(task, rows):
    inputs = rows[list(RECIPES[task].inputs)]
    if task == "causal_lm":
        return [{"text": text} for text in rows.y]
    if task == "loss":
        return [{"x": [x]} for x in rows.x]
    if "image" in inputs:
        return [{"image": {"b64": base64.b64encode(Path(file).read_bytes()).decode()}} for file in rows.image]
    return json.loads(inputs.to_json(orient="records", date_format="iso"))


def import_rows(client, task, name, rows):
    images = {"photos": ["image"], "semantic_segmentation": ["image", "y"]}.get(task, [])
    splits = {"time": "day", "validation": 0, "test": 0.2} if task == "forecast" else {"split_by": "split"}
    client.import_dataset(name, rows, kinds={column: "image" for column in images if column in rows}, **splits)


def publish(silo, topic, events):
    assert silo.http("PUT", f"/api/v1/topics/{topic}", {"partitions": 1})[0] < 300
    body = {"events": [{"data": event} for event in events]}
    assert silo.http("POST", f"/api/v1/topics/{topic}/events", body)[0] < 300


def without_season(config):
    return config | {"output_features": [config["output_features"][0] | {"seasons": [1]}]}


def federated_job(name, start):
    return {
        "name": f"{name}-{start[-1]}",
        "model": {"start": start, "register_as": name},
        "cohort": {"size": 2, "quorum": 2, "overprovision": 1},
        "work": {"steps": 1, "learning_rate": 0.01},
        "secure": {"enabled": False},
        "stop": {"rounds": 1},
    }


class Trainer:
    def __init__(self, silo, folder):
        self.silo = silo
        self.folder = folder
        self.client = orleansml.Client(silo.url, silo.key)

    def get(self, task):
        """Returns the `Versions` of a key of `RECIPES`."""
        recipe = RECIPES[task]
        name = f"tasks-{task}"
        rows = recipe.draw(np.random.default_rng(0), self.folder)
        config = configure(name, recipe, rows)
        if not self._exists(name, 2):
            with warnings.catch_warnings(action="ignore", category=orleansml.DataWarning):
                import_rows(self.client, task, name, rows)
                self._register(task, config, rows)

        if task == "forecast":
            # The week after the history, which repeats the last one.
            test = rows.groupby("store").tail(7).assign(day=lambda week: week.day + pd.Timedelta(days=7))
        else:
            test = rows[rows.split == "test"]
        test = test.reset_index(drop=True)
        return Versions(self.client, task, name, recipe.metric, config, test, list_instances(task, test))

    def _register(self, task, config, rows):
        if task == "imported":
            self._import(config["model"])
        elif task == "federated":
            self._federate(config["model"])
        else:
            for each in (config, self._prepare_bad(task, config, rows)):
                self.client.train(each, progress=False)

    def _prepare_bad(self, task, config, rows):
        if task == "forecast":
            return without_season(config)
        if start := config.get("start_from"):
            self._import_start(start)
            return config | {"trainer": {"max_steps": 1, "optimizer": {"learning_rate": 1e-9}}}

        spoiled = f"{config['dataset']}-spoiled"
        if online := config.get("online"):
            for topic, table in ((online["topic"], rows), (spoiled, spoil(task, rows))):
                publish(self.silo, topic, table[table.split == "train"].to_dict("records") * 5)
            return config | {"online": online | {"topic": spoiled}}

        import_rows(self.client, task, spoiled, spoil(task, rows))
        return config | {"dataset": spoiled}

    def _import(self, name):
        for slope in (2, -2):
            graph = f"""<ir_version: 8, opset_import: ["": 17]> plane (float[N, 2] both) => (float[N, 1] y)
                <float[2, 1] w = {{{slope}, 0}}> {{ y = MatMul(both, w) }}"""
            onnx.save(onnx.parser.parse_model(graph), self.folder / "plane.onnx")
            self.silo.oml("model", "import", name, "plane.onnx", "--columns=x,z", cwd=self.folder)

    def _federate(self, name):
        start = self.get("regression").name
        data = {"type": "dataset", "name": name, "inputs": ["x", "z"], "target": "y"}
        (self.folder / "simulation.yaml").write_text(json.dumps({"job": "job.yaml", "devices": 2, "data": data}))
        for version in (1, 2):
            (self.folder / "job.yaml").write_text(json.dumps(federated_job(name, f"{start}@{version}")))
            self.silo.oml("federated-job", "simulate", self.folder / "simulation.yaml")

    def _import_start(self, model):
        if self._exists(model, 1):
            return
        if not (self.folder / "line").exists():
            subprocess.run([sys.executable, Path(__file__).with_name("task_cases.py")], cwd=self.folder, check=True)
            write_line(self.folder / "line/model.onnx")
        file = self.folder / model.removeprefix("tasks-") / "model.onnx"
        widen(file)
        self.client.import_model(model, file if model == "tasks-line" else file.parent)

    def _exists(self, model, version):
        return self.silo.http("GET", f"/api/v1/models/{model}/versions/{version}")[0] == 200
