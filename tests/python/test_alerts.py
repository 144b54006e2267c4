"""Default alerts are quiet while the seasons change, and name the input, the cause and the effect of a fault."""

import json
import time

import numpy as np
import pandas as pd
import pytest
from bench_monitoring import faults, replay
from bench_monitoring.replay import WINDOW_SECONDS, Lane, Subject
from bench_monitoring.tables import TARGET, TIME
from clusters import start_machine
from rentals import rentals
from silos import Silo

pytestmark = pytest.mark.filterwarnings(
    "ignore::orleansml.TrainingWarning", "ignore::orleansml.DeploymentWarning", "ignore::orleansml.DataWarning"
)

SOUND = 2
WATCH = {"windowSeconds": WINDOW_SECONDS, "quality": {"windowSeconds": WINDOW_SECONDS}}
BROKEN_INPUTS = {
    "unit_change": faults.Fault("Fahrenheit", ("temp",), faults.NUMBERS["Fahrenheit"]),
    "placeholder": faults.Fault("-9999", ("hour",), faults.ALL_NUMBERS["-9999"]),
    "stuck": faults.Fault("zero", ("workingday",), faults.FLAGS["zero"]),
    "swapped": faults.Fault("swapped", ("temp", "hum")),
    "renamed_categories": faults.Fault("upper case", ("weather",), faults.CATEGORIES["upper case"]),
    "shifted": faults.Fault("UTC", ("hour",), faults.HOURS["UTC"]),
}


def until(read):
    deadline = time.monotonic() + 120
    while not (found := read()):
        assert time.monotonic() < deadline
        time.sleep(0.3)
    return found


def invert(rows):
    return rows.assign(**{TARGET: rows[TARGET].map({"busy": "calm", "calm": "busy"})})


def broken(subject, change):
    """Two sound windows in spring, and two changed ones."""
    windows = [subject.table.window(number) for number in range(8, 12)]
    return windows[:SOUND] + [change(rows) for rows in windows[SOUND:]]


def instances_of(rows):
    return json.loads(rows.drop(columns=[TARGET, TIME]).to_json(orient="records"))


def serve(silo, name, policy, method="PUT"):
    status, body = silo.http(method, f"/api/v1/models/{name}/serving", {"policy": policy})
    assert status == 200, body
    return body


def alerts_of(silo, name):
    return silo.http("GET", f"/api/v1/models/{name}/alerts")[1]


@pytest.fixture(scope="module")
def silo(tmp_path_factory):
    started = Silo.start(tmp_path_factory.mktemp("alerts") / "data", replay.SETTINGS)
    yield started
    started.stop()


@pytest.fixture(scope="module")
def demand(silo):
    return Subject(silo, rentals("demand"))


@pytest.fixture(scope="module")
def busy(silo):
    return Subject(silo, rentals("busy", has_classes=True))


@pytest.fixture(scope="module")
def lanes(silo, demand, busy):
    """All replays run side by side, because each waits for its windows."""
    found = {cause: Lane(demand, broken(demand, fault.apply)) for cause, fault in BROKEN_INPUTS.items()}
    untouched = broken(busy, lambda rows: rows)
    lasting = broken(demand, BROKEN_INPUTS["unit_change"].apply)
    found |= {
        "untouched": Lane(busy, untouched),
        "earlier": Lane(busy, untouched, is_legacy=True),
        "second fault": Lane(demand, [*lasting[:-1], BROKEN_INPUTS["placeholder"].apply(lasting[-1])]),
        "grown": Lane(demand, broken(demand, lambda rows: rows.assign(**{TARGET: rows[TARGET] / 0.64}))),
        "rescaled": Lane(demand, broken(demand, lambda rows: rows.assign(**{TARGET: rows[TARGET] * 100}))),
        "inverted": Lane(busy, broken(busy, invert)),
    }
    replay.run([silo], list(found.values()))
    return found


def test_a_change_of_season_is_shown_but_is_no_alert(silo, lanes):
    watch = silo.http("GET", f"/api/v1/models/{lanes['untouched'].name}/watch")[1]

    assert lanes["untouched"].alerts == []
    assert "month" in " ".join(watch["versions"][0]["changes"])
    assert ("default-input-drift", "month") in [(each["rule"], each["feature"]) for each in lanes["earlier"].alerts]


@pytest.mark.parametrize("cause", BROKEN_INPUTS)
def test_a_broken_input_gives_one_alert_with_its_cause_and_effect(lanes, cause):
    lane = lanes[cause]
    (alert,) = lane.alerts

    assert (alert["kind"], alert["cause"]) == ("input", cause)
    assert set(alert["inputs"]) == set(BROKEN_INPUTS[cause].inputs)
    assert lane.new_alerts(SOUND) == lane.alerts_of(SOUND) == lane.alerts_of(SOUND + 1) == [alert]
    assert alert["fraction"] == pytest.approx(0.1 if cause == "placeholder" else 1, abs=0.05)
    assert alert["isEffectMeasured"]
    assert "It changes a prediction by about" in alert["message"]


def test_an_active_alert_does_not_hide_a_new_fault(lanes):
    active = [alert["cause"] for alert in lanes["second fault"].alerts if not alert.get("clearedAt")]

    assert sorted(active) == ["placeholder", "unit_change"]


def test_grown_demand_is_a_bias_and_the_report_has_quality_over_time(silo, lanes, demand):
    (alert,) = lanes["grown"].alerts
    quality = silo.http("GET", f"/api/v1/models/{lanes['grown'].name}/watch")[1]["quality"][0]
    errors = [window["taskMetrics"][0]["value"] for window in reversed(quality["byPrediction"])]

    assert (alert["kind"], alert["cause"]) == ("quality", "bias")
    assert int(alert["message"].removeprefix("The predictions are ").split("% too low")[0]) == pytest.approx(36, abs=5)
    assert quality["testScore"]["value"] == pytest.approx(demand.test_loss)
    assert errors == pytest.approx([demand.loss(rows) for rows in lanes["grown"].windows], rel=1e-3)


@pytest.mark.parametrize("name", ["inverted", "rescaled"])
def test_wrong_labels_are_not_blamed_on_the_model(lanes, name):
    assert [(alert["kind"], alert["cause"]) for alert in lanes[name].alerts] == [("labels", f"{name}_labels")]


def test_corrected_outcomes_replace_inverted_ones_and_clear_their_alert(silo, busy):
    name, rows, client = busy.copy(), busy.table.window(9), busy.client
    serve(silo, name, {"watch": WATCH})
    frame = client.predict(name, rows[busy.table.inputs], ids=True)
    client.report_outcomes(name, frame, label=invert(rows)[TARGET])
    assert "labels look inverted" in until(lambda: alerts_of(silo, name))[0]["message"]

    assert client.report_outcomes(name, frame, label=rows[TARGET])["repeated"] == len(rows)
    assert client.report_outcomes(name, frame, label=rows[TARGET], correct=True)["corrected"] == len(rows)
    assert client.report_outcomes(name, frame, label=rows[TARGET], correct=True)["repeated"] == len(rows)

    quality = client.get_quality(name)
    assert quality.outcomes[1] == len(rows)
    assert quality.accuracy[1] == pytest.approx(np.mean(frame.prediction == rows[TARGET]))
    until(lambda: all(alert.get("clearedAt") for alert in alerts_of(silo, name)))


def test_rejected_requests_count_in_alerts_health_and_metrics(silo, demand):
    name = demand.copy()
    serve(silo, name, {"watch": WATCH | {"reference": demand.dataset.id}})
    row = instances_of(demand.table.window(0))[0]
    statuses = [
        silo.http("POST", f"/api/v1/models/{name}/predict", {"instances": [row | change]})[0]
        for change in [{}, *[{"temp": None}] * 100]
    ]

    (alert,) = until(lambda: alerts_of(silo, name))
    metrics = silo.http("GET", "/metrics")[1].decode().splitlines()
    assert statuses == [200, *[400] * 100]
    assert (alert["kind"], alert["cause"], alert["feature"]) == ("rejections", "missing_value", "temp")
    assert alert["severity"] == "critical"
    assert [line.split()[1] for line in metrics if "inference_rejections" in line and f'"{name}"' in line] == ["100"]


def test_a_view_without_new_rows_is_named_with_its_age(silo, demand, tmp_path):
    client, history = demand.client, demand.table.history.assign(city="Bern")
    client.import_dataset("skies", history[["city", TIME, "temp", "hum"]])
    client.import_dataset("trips", history.drop(columns=["temp", "hum"]), time=TIME)
    (tmp_path / "view.json").write_text(
        json.dumps({"dataset": "skies", "keys": ["city"], "time": TIME, "features": ["temp", "hum"]})
    )
    silo.oml("feature-view", "create", "sky", tmp_path / "view.json")
    config = {"model": "trips", "dataset": "trips", "model_type": "trees", "time": TIME, "features": ["sky"]}
    config |= {"input_features": {"except": [TIME]}, "output_features": [{"name": TARGET, "type": "number"}]}
    client.set_alias(client.train(config, progress=False).model)
    serve(silo, "trips", {"watch": WATCH})

    client.predict("trips", demand.table.window(0).drop(columns=["temp", "hum", TARGET, TIME]).assign(city="Bern"))

    (alert,) = until(lambda: alerts_of(silo, "trips"))
    assert (alert["cause"], alert["featureView"], sorted(alert["inputs"])) == ("stuck", "sky@1", ["hum", "temp"])
    assert "whose newest row is from 2020-12-30 23:00 UTC" in alert["message"]


def test_a_far_value_has_a_note_an_overflow_is_an_error_and_a_constant_column_is_accepted(silo, demand):
    rows = demand.table.history[:2_000].assign(country="CH")
    demand.client.import_dataset("constant", rows)
    config = {"model": "constant", "dataset": "constant", "input_features": {"except": [TIME]}}
    demand.client.train(config | {"output_features": [{"name": TARGET, "type": "number"}]}, progress=False)
    row = instances_of(rows)[0]

    sound, far, overflow, misspelled = (
        silo.http("POST", "/api/v1/models/constant/predict", {"instances": [row | change]})
        for change in [{}, {"hour": -9999}, {"temp": 3e38, "hum": -3e38}, {"contry": "CH"}]
    )

    assert (sound[0], far[0], overflow[0], misspelled[0]) == (200, 200, 400, 400)
    assert "notes" not in json.dumps(sound[1])
    assert "-9999" in json.dumps(far[1])
    assert "not a finite number" in overflow[1]["error"]


def test_changing_one_section_keeps_the_canary(silo, busy, tmp_path):
    name = busy.copy(versions=2)
    silo.oml(
        "model",
        "promote",
        f"{name}@2",
        "--detach",
        "--if",
        "any",
        "--dataset",
        "busy",
        "--canary",
        0.1,
        "--max-quality-drop",
        0.02,
        "--quality-metric",
        "accuracy",
    )
    until(lambda: silo.http("GET", f"/api/v1/models/{name}/serving")[1]["policy"].get("traffic"))
    before = silo.http("GET", f"/api/v1/models/{name}/traffic")[1]
    (tmp_path / "cache.json").write_text('{"cache": {}}')

    serve(silo, name, {"watch": WATCH}, "PATCH")
    silo.oml("model", "serving", name, tmp_path / "cache.json", "--merge")
    policy = serve(silo, name, {"watch": None}, "PATCH")["policy"]

    after = silo.http("GET", f"/api/v1/models/{name}/traffic")[1]
    assert (after["experiment"], after["canary"]) == (before["experiment"], before["canary"])
    assert (policy["traffic"]["canary"]["maxQualityDrop"], policy["traffic"]["canary"]["qualityMetric"]) == (
        0.02,
        "accuracy",
    )
    assert policy.get("cache") and not policy.get("watch")
    assert silo.http("PATCH", f"/api/v1/models/{name}/serving", {"policy": {"wach": {}}})[0] == 400


def test_clean_appends_pass_and_inverted_labels_and_respelled_days_are_blocked(silo, busy, tmp_path):
    table = busy.table

    def with_day(rows):
        return rows.assign(day=rows[TIME].dt.day_name())

    busy.client.import_dataset("appended", with_day(table.history), time=TIME)
    (tmp_path / "expected.yaml").write_text(silo.oml("dataset", "expect", "appended").stdout)
    silo.oml("dataset", "expect", "appended", "--set", tmp_path / "expected.yaml")

    def append(rows):
        found = busy.client.append_dataset("appended", rows).raw["anomalies"]
        return [(anomaly["column"], anomaly["blocks"]) for anomaly in found]

    assert [append(with_day(table.window(number))) for number in range(6)] == [[]] * 6
    rows = with_day(table.window(6))
    assert (TARGET, True) in append(invert(rows))
    assert ("day", True) in append(rows.assign(day=rows.day.str.upper()))


def test_a_restart_keeps_the_rows_of_an_open_window(tmp_path):
    silo = Silo.start(tmp_path, replay.SETTINGS)
    try:
        subject = Subject(silo, rentals("kept"))
        serve(silo, "kept", {"watch": {"windowSeconds": 86_400}})
        subject.client.predict("kept", subject.table.window(0)[subject.table.inputs])
        until(lambda: silo.http("GET", "/api/v1/models/kept/watch")[1]["versions"])
        silo.stop()
        silo = Silo.start(tmp_path, replay.SETTINGS)

        (version,) = silo.http("GET", "/api/v1/models/kept/watch")[1]["versions"]
        assert version["total"]["rows"] == subject.table.window_rows
    finally:
        silo.stop()


class RestartedLane(Lane):
    """Lets every silo restart before the last window."""

    silos: list[Silo]

    def predict(self, clients, rows):
        if rows is self.windows[-1]:
            for position, each in enumerate(self.silos):
                each.stop()
                self.silos[position] = start_machine(each.data.parent, self.arguments)
                clients[position] = replay.connect(self.silos[position])
            time.sleep(WINDOW_SECONDS - time.time() % WINDOW_SECONDS)
            self.starts[-1] = time.time() // WINDOW_SECONDS * WINDOW_SECONDS
        return super().predict(clients, rows)


@pytest.mark.parametrize("three_silos", [replay.SETTINGS], indirect=True)
def test_three_silos_raise_the_alerts_of_one_also_across_a_restart(three_silos, lanes):
    subject = Subject(three_silos[0], rentals("demand"))
    names = ["second fault", "grown", *BROKEN_INPUTS]
    spread = [Lane(subject, lanes[name].windows) for name in names[1:]]
    first = RestartedLane(subject, lanes[names[0]].windows)
    first.silos = three_silos
    first.arguments = [text for name, value in replay.SETTINGS.items() for text in (f"--{name}", value)]

    replay.run(three_silos, [first, *spread])

    def describe(lane):
        return pd.DataFrame(
            {key: alert.get(key) for key in ("cause", "inputs", "message", "severity", "clearedAt")}
            | {"first": lane.starts.index(replay.seconds(alert["since"]))}
            for alert in sorted(lane.alerts, key=lambda alert: alert["cause"])
        ).to_dict()

    assert [describe(lane) for lane in [first, *spread]] == [describe(lanes[name]) for name in names]
