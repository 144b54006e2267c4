"""Jobs that start from their features, and the strategy newton."""

import json
import math
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import onnxruntime
import pandas as pd
import pytest
import safetensors.numpy
from bench_federated.jobs import Subject, declare
from bench_federated.tables import pick
from conformance.drivers import Driver, command_of
from federated_jobs import UNMASKED, enrolment_token, snapshot
from scipy import linalg, optimize, stats
from script_tasks import until

from orleansml.device import Device

KINDS = ["news", "offer", "video"]
MODEL = {
    "input_features": [
        {"name": "x", "type": "number", "min": -4, "max": 4},
        {"name": "z", "type": "number", "min": -4, "max": 4},
        {"name": "claims", "type": "number", "min": 0, "max": 9},
        {"name": "kind", "type": "category", "values": KINDS},
        {"name": "push", "type": "binary"},
    ],
    "output_features": [{"name": "opened", "type": "binary"}],
}


def habits(seed, count=100, slope=3):
    random = np.random.default_rng(seed)
    rows = pd.DataFrame({"x": random.normal(size=count), "z": random.normal(size=count), "claims": 0})
    rows = rows.assign(kind=random.choice(KINDS[:2], count), push=random.random(count) < 0.5)
    return rows.assign(opened=random.logistic(slope * rows.x + (rows.kind == "news")) > 0)


def rides(name, copies=1, users=150):
    """A fare that is not linear in the hour, with a gap, and a zone that may be repeated in other columns."""
    random = np.random.default_rng(0)
    count = 12 * users
    rows = pd.DataFrame({"hour": random.uniform(0, 24, count), "km": random.gamma(2, 3, count)})
    zone = random.integers(6, size=count)
    fare = 8 * np.sin(rows.hour / 4) + 2 * rows.km + 3 * zone + random.normal(size=count)
    rows.loc[::20, "km"] = np.nan
    zones = {f"zone{copy}": zone for copy in range(copies)}
    return pick(name, rows.assign(**zones), pd.Series(np.arange(count) % users), fare, "hour km", " ".join(zones))


@pytest.fixture(scope="module")
def fares(silo):
    return Subject(silo, rides("rides"))


def test_five_rounds_beat_the_pooled_linear_model_and_give_an_ordinary_version(silo, fares):
    skill = fares.federated(5, seed=1, size=30, evaluation={"dataset": "rides", "split": "train"})
    job = snapshot(silo, fares.job)

    assert 1 - skill < (1 - fares.pooled()) / 2
    assert "serverState" not in job["lastRound"]["result"]
    declared = {
        key: [{"name": each["name"], "type": each["type"]} for each in features]
        for key, features in declare(fares.table).items()
    }
    fares.client.train(
        {"model": "tuned", "dataset": "rides-pooled", "start_from": job["version"]} | declared, progress=False
    )
    assert fares.skill("tuned") > 0.9


def test_inputs_that_repeat_each_other_do_not_diverge(silo):
    assert Subject(silo, rides("copies", copies=12)).federated(10, seed=1, size=20) > 0.8


@pytest.mark.parametrize("trainer", [{"epochs": 1, "max_steps": 1}, {}], ids=["untrained", "trained"])
def test_a_job_from_a_linear_version_gets_newton(silo, fares, trainer):
    name = f"linear-{len(trainer)}"
    features = [{"name": column, "type": "number"} for column in ("hour", "km")] + [
        {"name": "zone0", "type": "category"}
    ]
    config = {"input_features": features, "output_features": [{"name": "y", "type": "number"}], "trainer": trainer}
    fares.client.import_dataset(name, fares.table.train)
    fares.client.train({"model": name, "dataset": name} | config, progress=False)

    assert fares.federated(6, seed=1, size=30, start=name) > 0.88
    assert snapshot(silo, fares.job)["spec"]["strategy"]["type"] == "newton"


def amounts(name, target, users=200, spread=1):
    """Each user has ten log-normal amounts with the median 33."""
    random = np.random.default_rng(0)
    rows = pd.DataFrame({"amount": random.lognormal(math.log(33), spread, 10 * users)})
    return pick(name, rows, pd.Series(rows.index % users), pd.Series(target(np.log(rows.amount), random)), "amount")


def test_a_linear_version_learns_a_rare_class_from_a_long_tail_as_well_as_features_do(silo):
    def target(logs, random):
        return np.where(random.logistic(1.2 * logs - 9.3) > 0, "fraud", "fine")

    subject = Subject(silo, amounts("fraud", target, users=400, spread=2))
    config = {
        "input_features": [{"name": "amount", "type": "number"}],
        "output_features": [{"name": "y", "type": "category"}],
        "trainer": {"epochs": 1, "max_steps": 1},
    }
    subject.client.train({"model": "fraud", "dataset": "fraud"} | config, progress=False)

    assert subject.federated(10, seed=1, start="fraud") > subject.federated(10, seed=1) - 0.02 > 0.2


def test_generous_ranges_cost_no_accuracy_and_an_input_can_be_omitted(silo):
    table = amounts("spent", lambda logs, random: 10 * logs + random.normal(size=len(logs)))
    rows = table.rows.assign(tip=np.where(table.rows.index % 3 == 0, 1.0, np.nan))
    subject = Subject(silo, pick("spent", rows, rows.user, rows.y, "amount tip"))
    model = declare(subject.table)
    for feature in (*model["input_features"], *model["output_features"]):
        feature |= {"min": -1e6, "max": 1e6}

    # An RMSE of 1.26, where a constant has 10.
    assert subject.federated(5, seed=1, model=model) > 0.984

    tensor = {"name": "amount", "datatype": "FP32", "shape": [2, 1], "data": [20, 100]}
    status, response = silo.http("POST", f"/v2/models/{subject.job}/infer", {"inputs": [tensor]})
    assert status == 200, response
    assert response["outputs"][0]["data"] == pytest.approx([30, 46], abs=1)


def test_a_private_job_predicts_the_mean_of_a_target_that_is_mostly_zero(silo):
    def target(logs, random):
        return np.exp(logs) * (random.random(len(logs)) < 0.1)

    subject = Subject(silo, amounts("claimed", target, users=1250))
    privacy = {"type": "central", "mechanism": "ftrl", "epsilon": 8}
    subject.federated(12, seed=1, size=450, cohort={"sit_out_rounds": 1}, privacy=privacy)

    rows = subject.table.train
    predicted = subject.client.predict(subject.job, rows[["amount"]]).prediction
    # The privacy noise has no seed. Clipping would lower the mean by over a third.
    assert predicted.mean() == pytest.approx(rows.y.mean(), rel=0.25)


def test_an_unknown_metric_is_rejected_at_submission_and_in_a_change(silo):
    job = {"name": "typo", "model": MODEL, "evaluation": {"source": "devices"}, "stop": {"rounds": 1}}
    wrong = job | {"promotion": {"when": ["acuracy > 0.7"]}}

    rejections = [silo.http("POST", "/api/v1/federated/jobs", wrong)]
    assert silo.http("POST", "/api/v1/federated/jobs", job)[0] == 202
    rejections.append(silo.http("PUT", "/api/v1/federated/jobs/typo", wrong))
    silo.oml("federated-job", "cancel", "typo")

    for status, body in rejections:
        assert (status, "did you mean" in str(body)) == (400, True), body


def test_a_private_job_learns_and_an_independent_accountant_confirms_its_epsilon(silo):
    rounds, pause = 8, 2
    subject = Subject(silo, rides("private", users=400))
    privacy = {"type": "central", "mechanism": "ftrl", "epsilon": 8}
    skill = subject.federated(rounds, seed=1, cohort={"sit_out_rounds": pause}, privacy=privacy)

    job = snapshot(silo, subject.job)
    spec = job["spec"]["privacy"]
    scales, decays = (np.array(spec["correlation"][key]) for key in ("scales", "decays"))
    column = [1] + [scales @ decays**lag for lag in range(rounds - 1)]
    influence = linalg.toeplitz(column, np.zeros(rounds)) @ (np.arange(rounds) % (pause + 1) == 0)
    (statistics,) = [charge for charge in job["privacy"]["charges"] if "sensitivity" not in charge]
    mu = math.hypot(np.linalg.norm(influence) / spec["noise"], 1 / statistics["noise"])

    def delta(epsilon):  # Balle and Wang 2018, theorem 8
        return stats.norm.cdf(mu / 2 - epsilon / mu) - math.exp(epsilon) * stats.norm.cdf(-mu / 2 - epsilon / mu)

    assert skill > 0.4
    assert job["privacy"]["epsilon"] == pytest.approx(optimize.brentq(lambda e: delta(e) - 1e-6, 0, 50), rel=0.01)
    assert job["privacy"]["epsilon"] <= 8
    deviation = job["statistics"]["countMargin"] / stats.norm.ppf(0.975)
    assert deviation == pytest.approx(statistics["noise"] * math.sqrt(4 * (1 + 1 / 16 + 4 * 3) + 1), rel=0.01)


def test_a_private_graph_clips_everything_but_the_bias(silo, fares):
    fares.private(1, seed=1)
    graph = Graph(silo, fares.job)
    row = fares.table.train.dropna().head(1)

    low, middle, high = (graph.run(graph.zeros, row, np.float32([fare])) for fare in (20, 30, 40))

    (bias,) = [name for name in high if name.endswith("bias")]
    assert high[bias] - middle[bias] == pytest.approx(middle[bias] - low[bias], rel=1e-3)
    assert np.linalg.norm(flatten(high)) == pytest.approx(1, rel=1e-3)


def test_a_network_learns_from_features_at_the_low_end_of_their_ranges(silo):
    random = np.random.default_rng(0)
    rows = pd.DataFrame({"km": random.exponential(size=3000), "crashes": random.poisson(0.1, 3000)})
    claims = Subject(silo, pick("claims", rows, pd.Series(rows.index // 20), rows.km + rows.crashes, "km crashes"))

    assert claims.federated(20, seed=1, size=10, model=declare(claims.table) | {"hidden": [8]}) > 0.3


class Graph:
    """A job's training graph and latest weights, as a device downloads them."""

    def __init__(self, silo, name):
        def download(file):
            return silo.http("GET", f"/api/v1/artifacts/{file['sha256']}")[1]

        job = snapshot(silo, name)
        self.manifest = json.loads(download(job["graph"]["manifest"]))
        self.session = onnxruntime.InferenceSession(download(self.manifest["training"]))
        self.trained = safetensors.numpy.load(download({"sha256": job["base"]}))
        self.zeros = {name: np.zeros_like(values) for name, values in self.trained.items()}

    def run(self, weights, rows, targets):
        types = {"FP32": np.float32, "BYTES": object}
        feed = {i["tensor"]: rows[[i["name"]]].to_numpy(types[i["datatype"]]) for i in self.manifest["inputs"]}
        feed |= weights | {self.manifest["targets"][0]["tensor"]: targets}
        names = [f"gradient/{name}" for name in self.manifest["parameters"]]
        values = self.session.run(names, {each.name: feed[each.name] for each in self.session.get_inputs()})
        return dict(zip(names, values, strict=True))


def flatten(tensors):
    return np.concatenate([values.ravel() for values in tensors.values()])


class Phones:
    """Python devices that all take part in every round of a job. They have their own project, because a step depends on its device count."""

    def __init__(self, silo, folder, name, parts, rounds, **sections):
        self.silo, self.name, self.folder = silo, f"{name}.feed", folder
        create(silo, folder, self.name, len(parts), rounds, **sections)
        token = enrolment_token(silo, name)
        self.devices = [
            Device(silo.url, self.name, folder / f"{name}{i}", enrolment_token=token) for i in range(len(parts))
        ]
        self.give(parts)

    def give(self, parts):
        for device, part in zip(self.devices, parts, strict=True):
            device.examples = part.to_dict("records")

    def run(self, rounds):
        def take_part(device):
            while snapshot(self.silo, self.name)["succeededRounds"] < rounds:
                device.take_part()
                time.sleep(0.05)

        with ThreadPoolExecutor(len(self.devices)) as pool:
            list(pool.map(take_part, self.devices))
        self.devices[0].refresh()
        return self

    def probabilities(self, rows):
        predicted = self.devices[0].predict(rows.drop(columns="opened").to_dict("records"))
        return np.array([row["opened_probability"] for row in predicted])

    def accuracy(self, rows):
        return np.mean((self.probabilities(rows) > 0.5) == rows.opened)


def create(silo, folder, name, devices, rounds, **sections):
    cohort = {"size": devices, "quorum": devices, "overprovision": 1}
    job = {"name": name, "model": MODEL, "cohort": cohort, "stop": {"rounds": rounds}} | sections
    (folder / "job.json").write_text(json.dumps(job))
    silo.oml("federated-job", "create", folder / "job.json", key=silo.project_key(name.split(".")[0], "operator"))


def test_a_masked_job_has_the_plain_jobs_model_and_survives_one_absurd_value(silo, tmp_path):
    parts, test = [habits(seed) for seed in range(4)], habits(9, 1000)
    parts[0].loc[0, ["x", "opened"]] = 86_400_000, False

    plain = Phones(silo, tmp_path, "plain", parts, 4, **UNMASKED).run(4)
    masked = Phones(silo, tmp_path, "masked", parts, 4).run(4)

    assert plain.accuracy(test) > 0.8
    np.testing.assert_allclose(masked.probabilities(test), plain.probabilities(test), atol=0.002)
    assert not any("'x' are outside" in note for note in snapshot(silo, masked.name)["notes"])


def test_a_long_job_follows_a_reversed_habit(silo, tmp_path):
    phones = Phones(silo, tmp_path, "drift", [habits(seed) for seed in range(4)], 24, **UNMASKED).run(16)

    phones.give([habits(seed, slope=-3) for seed in range(4)])

    assert phones.run(24).accuracy(habits(9, 1000, slope=-3)) > 0.78


def test_a_cohorts_sum_does_not_give_away_the_only_row_of_a_category(silo, tmp_path):
    phones = Phones(silo, tmp_path, "secret", [habits(seed) for seed in range(10, 16)], 2).run(2)
    graph = Graph(silo, phones.name)
    rows = habits(5)

    def sums(column, value, row):
        changed = rows.assign(**{column: np.where(rows.index == row, value, rows[column])})
        return flatten(graph.run(graph.zeros, changed, np.ones(len(rows), np.int64)))

    # With equal scores, nothing may show which of two rows it is, although all their other inputs differ.
    for column, value in [("kind", "video"), ("claims", 3)]:
        np.testing.assert_allclose(sums(column, value, 0), sums(column, value, 1), atol=1e-6)
        assert np.abs(sums(column, value, 0) - sums(column, value, None)).max() > 1e-3
    assert {name for name, values in graph.trained.items() if not values.any()} == {
        f"newton.{name}" for name in ("total", "sums", "squares", "pairs")
    }


@pytest.mark.parametrize("three_silos", [{}], indirect=True)
def test_four_sdks_finish_a_default_job_together_through_a_killed_silo(three_silos, tmp_path, request):
    victim, silo, _ = three_silos
    parts, test = [habits(seed) for seed in range(4)], habits(9, 200)
    reference = Phones(silo, tmp_path, "reference", parts, 3).run(3)

    create(victim, tmp_path, "mixed.feed", 4, 3)
    drivers = [Driver(command_of(sdk)) for sdk in ("dotnet", "kotlin", "python", "typescript")]
    options = {"urls": [each.url for each in three_silos], "enrolmentToken": enrolment_token(silo, "mixed")}
    for index, (driver, part) in enumerate(zip(drivers, reversed(parts), strict=True)):
        request.addfinalizer(driver.kill)
        examples = part.to_dict("records")
        driver.call("open", device="a", name="mixed.feed", examples=examples, folder=tmp_path / f"{index}", **options)

    def take_part(driver):
        while not driver.call("takePart", device="a")["ended"]:
            time.sleep(0.3)

    with ThreadPoolExecutor(len(drivers)) as pool:
        running = pool.map(take_part, drivers)
        until(lambda: snapshot(silo, "mixed.feed")["succeededRounds"] >= 1, "the first round")
        os.kill(victim.process_id, signal.SIGKILL)
        list(running)

    for driver in drivers:
        predicted = driver.call("predict", device="a", examples=test.to_dict("records"))
        probabilities = [row["opened_probability"] for row in predicted]
        np.testing.assert_allclose(probabilities, reference.probabilities(test), atol=1e-3)
