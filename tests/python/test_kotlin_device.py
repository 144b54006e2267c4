"""Kotlin devices against a silo, compared with Python devices and with the served model."""

import json
import os
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from xml.etree import ElementTree

import numpy as np
import pandas as pd
import pytest
import torch
from conformance.drivers import Driver, command_of
from federated_jobs import TARGET, Convolutional, as_examples, enrolment_token, signals, snapshot, submit
from kotlin_devices import QUICK_JIT, build
from PIL import Image
from script_tasks import until
from silos import ROOT
from test_device_examples import complete_encoder

import orleansml

DEVICES = 3
WORK = {"epochs": 2, "batch": 8, "learning_rate": 0.05, "max_examples": 100}
SIGNALS = [as_examples(signals(count, seed=count)) for count in (12, 17, 40)]


class Fleet:
    """Three devices of each SDK."""

    def __init__(self, silo, folder):
        self.silo = silo
        self.folder = folder
        self.key = silo.project_key("kt", "operator")
        self.token = enrolment_token(silo, "kt")
        self.client = orleansml.Client(silo.url, self.key)
        self.drivers = {sdk: [Driver(command_of(sdk)) for _ in range(DEVICES)] for sdk in ("kotlin", "python")}

    def start(self, sdk, job, parts, rounds=2, **sections):
        for index, (driver, examples) in enumerate(zip(self.drivers[sdk], parts, strict=True)):
            options = {"urls": [self.silo.url], "folder": self.folder / f"{sdk}{index}", "enrolmentToken": self.token}
            driver.call("open", device="a", name=job, examples=examples, **options)
            driver.call("enrol", device="a")
        submit(self.silo, self.key, job, DEVICES, rounds, **({"work": WORK, "seed": 1} | sections))

    def train(self, sdk, job, parts, **sections):
        """Returns the hash of the final weights."""

        def take_part(driver):
            while not driver.call("takePart", device="a")["ended"]:
                time.sleep(0.3)

        self.start(sdk, job, parts, **sections)
        with ThreadPoolExecutor(DEVICES) as pool:
            list(pool.map(take_part, self.drivers[sdk]))
        return self.weights_hash(job)

    def weights_hash(self, job):
        finished = snapshot(self.silo, job)
        assert finished["phase"] == "succeeded"
        return finished["base"]

    def predict(self, sdk, examples):
        return pd.DataFrame(self.drivers[sdk][0].call("predict", device="a", examples=examples))

    def new_model(self, name, table, inputs, target, **options):
        self.client.import_dataset(name, table, **options)
        config = {"model": name, "dataset": name, "input_features": inputs, "output_features": [target]}
        return {"config": json.dumps(config | {"trainer": {"epochs": 1}})}


@pytest.fixture(scope="module")
def fleet(silo, tmp_path_factory):
    created = Fleet(silo, tmp_path_factory.mktemp("kotlin"))
    torch.manual_seed(0)
    created.client.deploy(Convolutional().eval(), "kt.start", {"signal": signals(4, seed=0)[0]})
    yield created
    for driver in created.drivers["kotlin"] + created.drivers["python"]:
        driver.kill()


def features(**types):
    return [{"name": name, "type": kind} for name, kind in types.items()]


def parcels():
    table = pd.read_csv(ROOT / "examples/parcels.csv", true_values=["yes"], false_values=["no"]).head(90)
    table.loc[::7, "weight_kg"] = None
    return table


def rows_of(table):
    return json.loads(table.to_json(orient="records"))


def split(rows):
    return [rows[index::DEVICES] for index in range(DEVICES)]


def compile_example(app):
    """Returns the command that runs the example on the packaged jar."""
    subprocess.run([ROOT / "build/packaging/package-kotlin", "1.2.3", app / "maven"], check=True)
    [pom] = app.glob("maven/orleansml/orleansml-device/1.2.3/*.pom")
    assert ElementTree.parse(pom).findtext("{*}version") == "1.2.3"

    shutil.copytree(build() / "lib", app / "lib")
    shutil.copy(ROOT / "examples/federated-kotlin/Main.kt", app)
    jar = pom.with_suffix(".jar")
    subprocess.run([build() / "kotlinc", "Main.kt", "-cp", jar, "-d", "lib/app.jar"], cwd=app, check=True)
    return [build() / "java", QUICK_JIT, "-cp", f"{jar}:{app}/lib/*", "MainKt"]


def test_the_example_app_on_the_packaged_jar_gives_the_weights_of_python_devices(fleet, tmp_path):
    command = compile_example(tmp_path)
    inputs = features(carrier="category", weight_kg="number", express="binary")
    model = fleet.new_model("kt.late", parcels(), inputs, *features(late="binary"))
    sections = {"rounds": 3, "secure": {"enabled": True}}
    parts = split(rows_of(parcels()))
    fleet.train("kotlin", "kt.late", parts, model=model, rounds=1)
    start = {"start": "kt.late@1"}
    expected = fleet.train("python", "kt.site", parts, model=start | {"register_as": "kt.site"}, **sections)

    fleet.start("kotlin", "kt.app", parts, model=start | {"register_as": "kt.app"}, **sections)
    with ExitStack() as running:
        apps = []
        for index, table in enumerate(split(parcels())):
            table.to_csv(tmp_path / f"{index}.tsv", sep="\t", index=False)
            arguments = [fleet.silo.url, "kt.app", f"{index}.tsv", fleet.folder / f"kotlin{index}"]
            environment = os.environ | {"OML_ENROLMENT_TOKEN": fleet.token}
            apps.append(subprocess.Popen(command + arguments, cwd=tmp_path, env=environment, stdout=subprocess.PIPE))
            running.callback(apps[-1].kill)
        assert all(b"late_probability=" in app.communicate()[0] for app in apps)

    assert fleet.weights_hash("kt.app") == expected != fleet.weights_hash("kt.late")


@pytest.mark.parametrize(
    ("name", "model", "sections"),
    [
        ("fedprox", {}, {"strategy": {"type": "fedprox", "proximal": 0.5}}),
        ("scaffold", {"personal": ["head.*"], "freeze_statistics": True}, {"strategy": {"type": "scaffold"}}),
        ("frozen", {"rates": {"trunk": 0}}, {}),
        ("clusters", {"clusters": 2}, {}),
        ("top-k", {}, {"update": {"encoding": "top_k", "share": 0.3}, "work": WORK | {"batch": 0}}),
    ],
)
def test_a_strategy_gives_the_predictions_of_python_devices(fleet, name, model, sections):
    probabilities = []
    for sdk in ("kotlin", "python"):
        job = f"kt.{name}-{sdk}"
        start = {"start": "kt.start", "register_as": job, "output_features": TARGET}
        fleet.train(sdk, job, SIGNALS, model=start | model, **sections)
        probabilities.append(fleet.predict(sdk, SIGNALS[2])["label_probabilities"].tolist())

    np.testing.assert_allclose(*probabilities, atol=2e-6)


def test_photos_dates_emoji_and_missing_values_get_the_served_predictions(fleet, tmp_path):
    random = np.random.default_rng(0)
    table = parcels()
    table["mood"] = random.choice(["😀", "😡", "späť"], len(table))
    table["remark"] = [" ".join(random.choice(["good", "𠮷野家", "🚚"], 1 + row % 4)) for row in table.index]
    table["rating"] = np.where(table["mood"] == "😡", "👎", np.where(table["mood"] == "😀", "👍", "so-so"))
    table["photo"] = [str(tmp_path / f"{row}.png") for row in table.index]
    for row, path in enumerate(table["photo"]):
        Image.fromarray(random.integers(0, 256, (3, 3, 3 + row % 2), np.uint8)).resize((10 + row // 3, 24)).save(path)

    inputs = features(ordered="date", weight_kg="number", express="binary", mood="category", remark="text")
    inputs.append({"name": "photo", "type": "image", "preprocessing": {"height": 16, "width": 16}})
    dated = table.assign(ordered=pd.to_datetime(table["ordered"]))
    model = fleet.new_model("kt.rating", dated, inputs, *features(rating="category"), kinds={"photo": "image"})
    rows = [row | {"photo": np.asarray(Image.open(row["photo"])).tolist()} for row in rows_of(table)]
    fleet.train("kotlin", "kt.rating", split(rows), model=model)

    local = fleet.predict("kotlin", rows)
    served = fleet.client.predict("kt.rating@latest", dated)
    assert {"👍", "👎"} <= set(local["rating"])
    assert local["rating"].tolist() == served.iloc[:, 0].tolist()
    np.testing.assert_allclose(local["rating_probabilities"].tolist(), served.iloc[:, -3:], atol=1e-4)


def test_a_model_with_a_subword_tokenizer_is_declined_with_that_reason(fleet, tmp_path):
    (tmp_path / "words.onnx").write_bytes(complete_encoder())
    fleet.silo.oml("model", "import", "kt.words", tmp_path / "words.onnx")
    table = parcels().assign(remark=["good", "bad", "good bad"] * 30)
    inputs = [{"name": "remark", "type": "text", "encoder": {"type": "pretrained", "model": "kt.words"}}]
    model = fleet.new_model("kt.remarks", table, inputs, *features(late="binary"))
    fleet.start("kotlin", "kt.remarks", split(rows_of(table)), model=model)

    def is_counted():
        assert "'remark' needs a subword tokenizer" in fleet.drivers["kotlin"][0].call("takePart", device="a")["reason"]
        return "a subword tokenizer" in (snapshot(fleet.silo, "kt.remarks").get("declined") or {})

    until(is_counted, "the decline")
    fleet.silo.oml("federated-job", "cancel", "kt.remarks")
