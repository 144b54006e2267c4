"""Streams, federated rounds and task files from public bug reports of similar products. task_cases.py writes the inputs."""

import json
import subprocess
import sys
import threading
import unicodedata
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from federated_jobs import snapshot
from PIL import Image
from script_tasks import until
from silos import Silo

import orleansml
from orleansml.device import Device

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning")


class Cases:
    """A silo with one slot, in the folder of the inputs."""

    def __init__(self, silo, folder):
        self.silo, self.folder, self.client = silo, folder, orleansml.Client(silo.url, silo.key)
        self.expected = self.read("expected.json")

    def read(self, name):
        return json.loads((self.folder / name).read_bytes())

    def oml(self, *arguments, code=0):
        done = self.silo.oml(*arguments, cwd=self.folder, check=False)
        assert done.returncode == code, done.stdout + done.stderr
        return done.stdout + done.stderr

    def load(self, file, *options):
        return self.oml("dataset", "import", Path(file).stem, file, *options)

    def rows(self, dataset):
        rows = json.loads(self.silo.oml("dataset", "rows", dataset, "--json", "--limit", "100").stdout)["rows"]
        return [row["values"] for row in rows]

    def call(self, method, path, body=None):
        status, response = self.silo.http(method, f"/api/v1/{path}", body)
        assert status < 300, response
        return response

    def publish(self, topic, events=None):
        events = [{"data": data} for data in events] if events else self.read(f"{topic}.events.json")
        self.call("PUT", f"topics/{topic}", {})
        for start in range(0, len(events), 1000):
            self.call("POST", f"topics/{topic}/events", {"events": events[start : start + 1000]})

    def train(self, name, config=None, code=0):
        if config:
            (self.folder / f"{name}.yaml").write_text(json.dumps({"model": name, "dataset": name} | config))
        return self.oml("train", f"{name}.yaml", "--follow", code=code)

    def predict(self, model, *rows):
        return [
            row["value"] for row in self.call("POST", f"models/{model}/predict", {"instances": rows})["predictions"]
        ]

    def score(self, model, metric):
        evaluations = self.client.get_model(model).raw["evaluations"]
        return next(each for each in evaluations if each["split"] == "test")["metrics"][metric]


@pytest.fixture(scope="module")
def cases(tmp_path_factory):
    folder = tmp_path_factory.mktemp("cases")
    subprocess.run([sys.executable, Path(__file__).with_name("task_cases.py")], cwd=folder, check=True)
    cases = Cases(Silo.start(folder / "data", {"Silo:Slots": "cpu:0"}), folder)
    try:
        for table in ("line", "parcels", "towns", "visits"):
            cases.load(f"{table}.csv")
        for model in ("llama", "encoder", "segformer"):
            cases.oml("model", "import", model, model)
        cases.oml("feature-view", "create", "towns", "towns.yaml")
        yield cases
    finally:
        cases.silo.stop()


def features(inputs, name, kind):
    inputs = inputs if inputs == "all" else [{"name": each, "type": inputs[each]} for each in inputs]
    return {"input_features": inputs, "output_features": [{"name": name, "type": kind}]}


@pytest.mark.parametrize(
    ("name", "rows", "right", "note"),
    [
        ("backlog", [{"x": 1}], [-2], "Trained on 6,000 events"),
        ("glitch", [{"x": 1}], [-2], "1 event was skipped as an outlier in 'x'"),
        ("spelled", [{"city": "Zürich"}, {"city": "Oslo"}], [10, 50], "Trained on 3,000 events"),
        ("unseen", [], [], "unknown category in 'city', and the model cannot tell these apart: 'Kyiv' (628), 'Lima'"),
        ("values", [{"kg": 0.5, "express": "No"}], [1.5], "Trained on 3,000 events"),
        ("joined", [{"town": "Oslo"}], [15], "Trained on 3,000 events"),
    ],
)
def test_an_online_run_learns_its_events_or_says_why_not(cases, name, rows, right, note):
    cases.publish(name)

    assert note in cases.train(name)
    assert not rows or cases.predict(name, *rows) == pytest.approx(right, abs=0.2)


def test_an_online_run_names_new_classes_and_distant_dates(cases):
    hours = pd.date_range("2026-01-01", periods=200, freq="5min")
    cases.client.import_dataset("shifts", pd.DataFrame({"at": hours, "kind": ["a", "b", "c", "b"] * 50}))
    cases.publish("shifts", [{"at": "2026-07-01 12:00", "kind": kind} for kind in "abd" * 100])

    online = {"online": {"topic": "shifts", "events": 300}}
    output = cases.train("shifts", online | features({"at": "date"}, "kind", "category"))

    assert "'d' (100)" in output
    assert "far outside" in output


def test_an_endless_online_run_shares_the_only_slot_and_loses_no_event(cases):
    line = features({"x": "number"}, "y", "number") | {"dataset": "line"}
    cases.publish("endless", [{"x": 1, "y": 2}] * 100)
    (cases.folder / "endless.yaml").write_text(
        json.dumps(line | {"model": "endless", "online": {"topic": "endless", "events": 200}})
    )
    run = json.loads(cases.oml("train", "endless.yaml", "--json"))["id"]
    until(lambda: cases.call("GET", f"runs/{run}")["phase"] == "running", "the online run")

    cases.train("between", line)
    cases.publish("endless", [{"x": 1, "y": 2}] * 100)

    assert "Trained on 200 events" in cases.oml("run", "watch", run)


def test_requests_and_events_find_the_keys_of_a_file(cases):
    cases.train("visits")
    assert cases.predict("visits", *cases.read("visits.json")["instances"]) == pytest.approx([35, 75, 25, 15], abs=1)

    cases.load("cards.csv")
    cases.publish("cards")
    cases.oml("feature-view", "create", "cards", "cards.yaml")
    cases.oml("feature-view", "publish", "cards")
    assert cases.call("POST", "features/read", cases.read("cards.json"))["rows"] == [{"total": 15.5}] * 2


class Site:
    """A Flower client that adds a fixed step to every weight."""

    def __init__(self, step, trained, evaluated, metrics):
        self.step, self.trained, self.evaluated, self.metrics = step, trained, evaluated, metrics

    def get_parameters(self, config):
        return [np.zeros((2, 1), "f")]

    def fit(self, arrays, config):
        return [arrays[0] + self.step], self.trained, {}

    def evaluate(self, arrays, config):
        return 1.0, self.evaluated, self.metrics


def federate(cases, job, sites):
    """Runs a job's only round, and returns one of its devices."""
    if job != "spelling" and cases.silo.http("GET", "/api/v1/models/linear")[0] == 404:
        cases.oml("model", "import", "linear", "linear.onnx")
    cases.oml("federated-job", "create", f"{job}.yaml")
    token = cases.oml("federated-job", "enrol", "--days", "1", "--label", "region=eu").strip()

    stop, threads = threading.Event(), []
    for index, site in enumerate(sites):
        training = site if isinstance(site, Site) else None
        device = Device(cases.silo.url, job, cases.folder / f"{job}-{index}", enrolment_token=token, training=training)
        device.examples = [] if training else site
        threads.append(threading.Thread(target=device.run, args=(stop,)))
        threads[-1].start()
    try:
        until(lambda: snapshot(cases.silo, job)["phase"] == "succeeded", "the round")
    finally:
        stop.set()
        for thread in threads:
            thread.join()
    return device


def test_a_device_reads_spellings_as_the_cluster_does(cases):
    cases.load("fares.csv")
    cases.train("fares")
    rows = [
        {"city": unicodedata.normalize("NFD", "Zürich"), "express": "no"},
        {"city": "Rome ", "express": "no"},
        {"city": "Rome", "express": True},
    ]

    device = federate(cases, "spelling", [[row | {"y": 50} for row in rows]] * 2)

    local = [row["y"] for row in device.predict(rows)]
    assert local == pytest.approx(cases.predict("spelling", *rows), abs=0.1)
    assert local == pytest.approx([11, 91, 121], abs=2)


def test_sites_are_weighted_by_their_examples_or_the_limit_is_named(cases):
    federate(cases, "weights", [Site(1, 190_000, 10, {"accuracy": 0.9}), Site(0, 10_000, 990, {"accuracy": 0.1})])

    assert "work.max_examples" in cases.oml("federated-job", "show", "weights")
    assert "0.108" in json.dumps(cases.call("GET", "federated/jobs/weights/rounds"))


def test_an_undefined_metric_or_a_large_loss_costs_no_update(cases):
    federate(cases, "undefined", [Site(step, 100, 10, {"auc": auc}) for step, auc in [(1, 0.9), (1, 0.7), (4, np.nan)]])
    assert np.ravel(cases.predict("undefined", {"x": [1, 0]})) == pytest.approx([2])

    federate(cases, "prices", [[{"x": [x, 1], "y": 200_000 + 50_000 * x} for x in np.linspace(-1, 1, 40)]] * 2)


def test_json_strings_keep_their_spaces_and_booleans_name_their_remedy(cases):
    cases.load("code.jsonl")
    assert cases.rows("code") == [json.loads(line) for line in (cases.folder / "code.jsonl").read_text().splitlines()]

    cases.load("answers.jsonl")
    config = {"start_from": "llama"} | features("all", "completion", "causal_lm")
    assert "--column completion=text" in cases.train("answers", config, code=2)


def next_logits(cases, model, text):
    return cases.call("POST", f"models/{model}/predict", {"instances": [{"text": text}]})["predictions"][0]["outputs"][
        "next_token_logits"
    ]


def test_a_prompt_has_one_start_token_and_no_end_token(cases):
    cases.oml("model", "import", "llama-eos", "llama-eos")

    for prompt in ("the sky is", "<s>the sky is"):
        assert next_logits(cases, "llama-eos", prompt) == pytest.approx(cases.expected["logits"], abs=1e-4)


def test_a_model_that_ends_its_prompts_is_not_fine_tuned(cases):
    cases.client.import_model("ends", cases.folder / "llama-eos", preprocessing={"text": {"add_eos_token": True}})
    cases.oml("dataset", "import", "ended", "space.csv", "--split-by", "split")
    config = cases.read("space.yaml") | {"model": "ended", "dataset": "ended", "start_from": "ends"}

    assert "without text.add_eos_token" in cases.train("ended", config, code=2)


@pytest.mark.parametrize("name", ["space", "marked"])
def test_a_completion_has_the_tokens_of_the_whole_text(cases, name):
    cases.load(f"{name}.csv", "--split-by", "split")
    cases.train(name)

    assert cases.score(name, "perplexity") == pytest.approx(cases.expected["completions"], abs=0.1)


def test_rows_without_room_for_their_completion_are_counted(cases):
    cases.load("long.csv", "--split-by", "split")

    assert "9 of 12 rows have no completion" in cases.train("long")


def test_a_chat_is_written_by_its_template_and_only_the_assistant_is_scored(cases):
    cases.oml("model", "import", "llama-chat", "llama-chat")
    cases.load("chat.jsonl", "--split-by", "split")
    trainer = {"max_steps": 1, "optimizer": {"type": "sgd", "learning_rate": 1e-9}}
    cases.train("chat", {"start_from": "llama-chat", "trainer": trainer} | features("all", "messages", "causal_lm"))

    assert cases.score("chat", "perplexity") == pytest.approx(cases.expected["chat"], abs=0.1)
    prompt = json.dumps([{"role": "user", "content": "sky"}])
    assert next_logits(cases, "chat", prompt) == pytest.approx(cases.expected["chat logits"], abs=1e-4)


def entities(row, column="entities"):
    spans = [span if isinstance(span, list) else [*span.values()][-3:] for span in json.loads(row[column])]
    return row["text"], [(row["text"][start:end], label) for start, end, label in spans]


ADA = ("Ada Vale left", [("Ada Vale", "PER")])


@pytest.mark.parametrize(
    ("file", "first"),
    [
        ("numbered.iob2", ADA),
        ("numbered.txt", ADA),
        ("tag-first.bio", ("show ada vale", [("ada vale", "ACTOR")])),
        ("spaces.conll", ("Hà Nội rất đẹp", [("Hà Nội", "LOC")])),
        ("middle.conll", ("北 京 市 好", [("北 京 市", "LOC")])),
        ("underscore.conll", ADA),
        ("bare.conll", ("sore throat fever today", [("sore throat", "ENTITY"), ("fever", "ENTITY")])),
        ("comment.conll", ("Ada left", [("Ada", "PER")])),
        ("indented.csv", ("  Bo came in", [("Bo", "PER")])),
    ],
)
def test_a_file_of_tagged_words_gives_its_entities(cases, file, first):
    cases.load(file)

    assert entities(cases.rows(Path(file).stem)[0], "label" if file.endswith("csv") else "entities") == first


TOKENS = {"tokens": ["Ada", "Vale", "left"], "ner_tags": ["B-PER", "I-PER", "O"]}
DOCCANO = {"text": ADA[0], "entities": [{"start_offset": 0, "end_offset": 8, "label": "PER"}]}
SPAN = {"start": 0, "end": 8, "text": "Ada Vale", "labels": ["PER"]}
RESULT = {"from_name": "entities", "to_name": "text", "type": "labels", "value": SPAN}
LABEL_STUDIO = {"id": 1, "data": {"text": ADA[0]}, "annotations": [{"result": [RESULT]}]}


@pytest.mark.parametrize(
    ("name", "record", "options"),
    [
        ("tokens.json", TOKENS, []),
        ("tokens.parquet", TOKENS, []),
        ("tokens.frame", TOKENS, []),
        ("numbers.json", TOKENS | {"ner_tags": [1, 2, 0]}, ["--class-names", "O,B-PER,I-PER"]),
        ("doccano.json", DOCCANO, []),
        ("doccano.parquet", DOCCANO, []),
        ("doccano.frame", DOCCANO, []),
        ("studio.json", LABEL_STUDIO, []),
    ],
)
def test_the_exports_of_annotation_tools_give_their_entities(cases, name, record, options):
    dataset, frame = name.replace(".", "-"), pd.DataFrame([record] * 3)
    if name.endswith("frame"):
        cases.client.import_dataset(dataset, frame)
    else:
        (cases.folder / name).write_bytes(
            frame.to_parquet() if "parquet" in name else json.dumps([record] * 3).encode()
        )
        cases.oml("dataset", "import", dataset, name, *options)

    row = cases.rows(dataset)[0]
    span = json.loads(row["entities"])[0]
    assert (row["text"], span.get("start", span.get("start_offset")), span["label"]) == (ADA[0], 0, "PER")
    assert span.get("end", span.get("end_offset")) == 8


def test_a_model_with_middle_tags_predicts_one_entity(cases):
    cases.oml("model", "import", "tagger", "tagger")

    spans = json.loads(cases.client.predict("tagger", [{"text": "x y z a"}])["prediction"][0])
    assert [(span["text"], span["label"]) for span in spans] == [("x y z", "LOC")]


def test_shifted_spans_are_counted_and_a_new_layer_is_named(cases):
    cases.load("tweets.jsonl")

    output = cases.train("tweets")
    assert "7 of 9 rows have a span that begins or ends inside a word" in output
    assert "592 are trained, counting the new layer" in output


@pytest.mark.parametrize("name", ["depths", "scenes"])
def test_masks_are_read_as_their_model_expects(cases, name):
    cases.load(name)
    assert "semantic_segmentation" in cases.oml("train", f"{name}.yaml", "--check")

    cases.train(name)
    assert cases.score(name, "pixel_accuracy") == pytest.approx(1, abs=0.01)


def test_numbered_objects_are_merged_into_one_class(cases):
    """The folders are named as in CamVid."""
    for folder in ("train", "trainannot"):
        (cases.folder / "objects" / folder).mkdir(parents=True)
    for i, mask in enumerate(np.random.default_rng(0).integers(0, 4, (40, 4, 4)).repeat(4, 1).repeat(4, 2)):
        pixels = np.where(mask[..., None] > 0, [20, 230, 20], [230, 20, 20])
        Image.fromarray(pixels.astype("u1")).save(cases.folder / f"objects/train/{i}.png")
        Image.fromarray(mask.astype("u1")).save(cases.folder / f"objects/trainannot/{i}.png")
    cases.load("objects")

    config = cases.read("depths.yaml") | {"model": "objects", "dataset": "objects"}
    config["output_features"][0]["merge_instances"] = True
    cases.train("objects", config)

    trained = cases.client.get_model("objects").raw["evaluations"][0]["metrics"]
    assert (trained["pixel_accuracy"], sum(name.startswith("iou_") for name in trained)) == (1, 2)


def test_masks_that_appear_to_number_objects_need_a_decision(cases):
    for folder in ("images", "masks"):
        (cases.folder / "counted" / folder).mkdir(parents=True)
    for i in range(40):
        mask = (np.arange(16) % (2 + i % 3)).repeat(16).reshape(16, 16).astype("u1")
        Image.fromarray(60 * mask + i).convert("RGB").save(cases.folder / f"counted/images/{i}.png")
        Image.fromarray(mask).save(cases.folder / f"counted/masks/{i}.png")
    cases.load("counted")
    config = cases.read("depths.yaml") | {"model": "counted", "dataset": "counted"}

    assert "set merge_instances: true" in cases.train("counted", config, code=2)


@pytest.mark.parametrize(
    ("file", "rows", "note"),
    [
        ("faces", 8, "2 classes from folder names: 'mask', 'no_mask'"),
        ("reviews.csv", 6, "line 5 repeats the header and was skipped"),
        ("days.csv", 60, "29 lines repeat the header"),
        ("releases.csv", 4, "'release' is text, because 1.10"),
    ],
)
def test_an_import_says_how_it_read_a_doubtful_file(cases, file, rows, note):
    assert note in cases.load(file)
    assert len(cases.rows(Path(file).stem)) == rows


def test_later_byte_order_marks_are_no_values_and_infinity_is_named(cases):
    cases.load("appended.csv")
    assert {row["city"] for row in cases.rows("appended")} == {"Oslo", "Rome"}

    (cases.folder / "marks.jsonl").write_text('{"x": 1}\n{"x": 2}\n\ufeff{"x": 3}\n')
    cases.load("marks.jsonl")
    assert [row["x"] for row in cases.rows("marks")] == [1, 2, 3]

    (cases.folder / "infinite.jsonl").write_text('{"x": 1}\n{"x": 2}\n{"x": Infinity}\n')
    error = cases.oml("dataset", "import", "infinite", "infinite.jsonl", code=2)
    assert "line 3" in error and "Infinity" in error and "LineNumber" not in error


def test_all_inputs_warn_of_dropped_text_and_read_ids_as_categories(cases):
    rng = np.random.default_rng(0)
    texts = [" ".join(rng.choice(["late", "parcel", "was", "very", "broken", "fine"], 12)) for _ in range(200)]
    frame = pd.DataFrame({"store_id": rng.integers(1, 30, 200), "review": texts, "y": rng.random(200)})
    cases.client.import_dataset("stores", frame)

    output = cases.train("stores", features("all", "y", "number"))

    assert "ignores the free text in 'review'" in output
    assert "'store_id' looks like an ID" not in output


@pytest.mark.filterwarnings("ignore::orleansml.DeploymentWarning")
def test_a_gate_scores_the_quantized_weights_of_an_own_loss(cases):
    import torch

    class Sum(torch.nn.Module):
        def __init__(self):
            super().__init__()
            self.layer, self.bias = torch.nn.Linear(128, 128, bias=False), torch.nn.Parameter(torch.zeros(1))
            # Beside this outlier, INT8 rounds the other weights to 0.
            self.layer.weight.data.fill_(1.0)[:, 0] = 1000.0

        def forward(self, x, y):
            total = self.layer(x).mean(1) + self.bias
            return {"loss": ((total - y) ** 2).mean(), "total": total}

    x = np.random.default_rng(0).random((200, 128), np.float32)
    x[:, 0] = 0
    cases.client.deploy(Sum(), "sum-base", {"x": x[:4], "y": x[:4].sum(1)}, check_training=False)
    cases.client.import_dataset("sum", pd.DataFrame({"x": list(x), "y": x.sum(1)}))
    trainer = {"epochs": 1, "optimizer": {"learning_rate": 1e-6}}
    cases.train("sum", {"start_from": "sum-base", "trainer": trainer} | features("all", "loss", "loss"))

    assert not cases.client.quantize("sum", when="loss <= champion.loss + 0.01").promoted
    assert cases.score("sum@2", "loss") > 1000
    assert "worse" in cases.oml("model", "compare", "sum@2", "--against", "sum@1")
