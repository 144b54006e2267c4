"""Ground truth alone ranks a good and a bad version of each task, in monitoring, in an A/B test and in a canary."""

import json
import time

import numpy as np
import pytest
from sklearn import metrics

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.TrainingWarning", "ignore::orleansml.DeploymentWarning")

METRICS = {
    "classification": "log_loss",
    "regression": "rmse",
    "ranking": "ndcg_at_10",
    "anomaly": "roc_auc",
    "forecast": "mase",
    "token_classification": "entity_f1",
}
FIELDS = {"classification": "label", "anomaly": "label", "token_classification": "spans"}
SPLIT = {"split": [{"version": "1", "weight": 1}, {"version": "2", "weight": 1}]}
CANARY = {"steps": [0.5], "holdSeconds": 0, "minRequests": 1, "maxLatencyRatio": None, "maxQualityDrop": 0.02}


def until(read):
    deadline = time.monotonic() + 120
    while not (found := read()):
        assert time.monotonic() < deadline
        time.sleep(0.2)
    return found


class Live:
    """A task's two versions under their own name."""

    def __init__(self, silo, versions, task, purpose):
        self.silo = silo
        self.task = task
        self.client = versions.client
        self.rows = versions.rows
        self.inputs = versions.rows[list(versions.instances[0])]
        self.name = versions.copy(f"{purpose}-{task}-{time.time_ns():x}")

    def send(self, method, path, body=None, expected=200):
        status, response = self.silo.http(method, f"/api/v1/models/{self.name}/{path}", body)[:2]
        assert status == expected, response
        return response

    def serve(self, expected=200, **policy):
        return self.send("PUT", "serving", {"policy": policy}, expected)

    def predict(self):
        """Returns each version's predictions for all rows."""
        scored = {}
        for key in range(100):
            frame = self.client.predict(self.name, self.inputs, ids=True, request_key=str(key))
            scored[int(frame.prediction_id.iloc[0].split("-")[0])] = frame
            if len(scored) == 2:
                return scored
        raise AssertionError("one version got all requests")

    def report(self, frame):
        fields = {FIELDS.get(self.task, "actual"): self.rows.y}
        if self.task == "ranking":
            fields["query"] = self.rows.user
        # Every query and series is divided between two requests.
        for part in (frame[::2], frame[1::2]):
            assert self.client.report_outcomes(self.name, part, **fields)["joined"] == len(part)

    def wait_for_canary(self):
        until(lambda: self.send("GET", "traffic")["canary"]["phase"] in ("promoted", "rolledBack"))
        return self.send("GET", "traffic")["canary"]


def compute_expected(task, rows, frame):
    truth = rows.y
    predicted = frame["prediction" if "prediction" in frame else "y"]
    if task == "classification":
        return {
            "accuracy": metrics.accuracy_score(truth, predicted),
            "log_loss": metrics.log_loss(truth, frame[["probability_high", "probability_low"]]),
        }
    if task == "ranking":
        gains = 2 ** truth.to_numpy().reshape(-1, 4) - 1
        return {"ndcg_at_10": metrics.ndcg_score(gains, predicted.to_numpy().reshape(-1, 4), k=10)}
    if task == "anomaly":
        return {
            "roc_auc": metrics.roc_auc_score(truth, frame.y_score),
            "precision": metrics.precision_score(truth, predicted),
            "recall": metrics.recall_score(truth, predicted),
        }
    if task == "token_classification":
        true = {(row, *span) for row, cell in enumerate(truth) for span in json.loads(cell)}
        found = {
            (row, s["start"], s["end"], s["label"]) for row, cell in enumerate(predicted) for s in json.loads(cell)
        }
        return {"entity_f1": 2 * len(true & found) / (len(true) + len(found))}

    errors = (predicted - truth).to_numpy()
    expected = {"mae": np.abs(errors).mean(), "rmse": np.sqrt(np.square(errors).mean())}
    if task == "forecast":
        expected["bias"] = errors.mean()
        expected["mae_at_2"] = np.abs(errors[1::7]).mean()
        expected["interval_coverage"] = truth.between(frame.y_lower, frame.y_upper).mean()
    return expected


@pytest.mark.parametrize("task", METRICS)
def test_monitoring_and_an_ab_test_rank_the_versions_by_the_task_metric(silo, task_versions, task, tmp_path):
    versions = task_versions(task)
    live = Live(silo, versions, task, "monitored")
    live.serve(traffic=SPLIT, watch={"quality": {}})
    scored = live.predict()
    for frame in scored.values():
        live.report(frame)
    until(lambda: list(live.client.get_quality(live.name).get("outcomes", [])) == [len(live.rows)] * 2)

    quality = live.client.get_quality(live.name)
    for version, frame in scored.items():
        for name, value in compute_expected(task, live.rows, frame).items():
            # Only ROC AUC comes from a histogram.
            assert quality.at[version, name] == pytest.approx(value, abs=5e-3 if name == "roc_auc" else 1e-4), name

    live.rows.to_parquet(tmp_path / "rows.parquet")
    source = [tmp_path / "rows.parquet"] if task == "forecast" else ["--dataset", versions.name]
    evaluated = json.loads(silo.oml("model", "evaluate", f"{versions.name}@1", *source, "--json").stdout)["metrics"]
    assert quality.at[1, METRICS[task]] == pytest.approx(
        evaluated[METRICS[task]], abs=5e-3 if task == "anomaly" else 1e-4
    )
    gauge = f'metric="{METRICS[task]}",model="{live.name}"'
    until(lambda: gauge in silo.http("GET", "/metrics")[1].decode())

    compared = live.send("GET", "traffic/comparison")["metrics"][-1]
    assert compared["metric"] == METRICS[task]
    assert [compared["baseline"], compared["candidate"]] == pytest.approx(list(quality[METRICS[task]][[1, 2]]))
    assert compared["low"] > 0 if compared["lowerIsBetter"] else compared["high"] < 0


@pytest.mark.parametrize("task", METRICS)
def test_ground_truth_alone_promotes_the_good_canary_and_rolls_back_the_bad_one(silo, task_versions, task):
    versions = task_versions(task)
    live = Live(silo, versions, task, "canary")
    live.client.set_alias(f"{live.name}@2")
    for candidate, phase in [("1", "promoted"), ("2", "rolledBack")]:
        live.serve(traffic={"canary": CANARY | {"version": candidate, "minFeedback": len(live.rows)}})
        for frame in live.predict().values():
            live.report(frame)
        # A table is not counted as a request.
        for _ in range(30):
            live.send("POST", "predict", {"instances": versions.instances[:1]})

        canary = live.wait_for_canary()
        assert canary["phase"] == phase
        assert METRICS[task] in canary["reason"]
        assert live.client.get_aliases(live.name)["champion"] == 1


def test_a_timeout_does_not_promote_a_version_whose_ground_truth_is_worse(silo, task_versions):
    live = Live(silo, task_versions("regression"), "regression", "timeout")
    live.client.set_alias(f"{live.name}@1")
    live.serve(traffic=SPLIT)
    for frame in live.predict().values():
        live.report(frame)
    until(lambda: [arm.get("groundTruthOutcomes") for arm in live.send("GET", "traffic")["arms"]] == [160, 160])

    live.serve(traffic={"canary": CANARY | {"version": "2", "minFeedback": 10_000, "maxWaitSeconds": 0}})

    canary = live.wait_for_canary()
    assert canary["phase"] == "rolledBack"
    assert "timed out, and rmse" in canary["reason"]


def test_cached_responses_count_for_a_canary(silo, task_versions):
    versions = task_versions("regression")
    live = Live(silo, versions, "regression", "cached")
    live.client.set_alias(f"{live.name}@2")
    live.serve(cache={}, traffic={"canary": {"version": "1", "steps": [1], "holdSeconds": 0, "minRequests": 40}})

    for _ in range(40):
        live.send("POST", "predict", {"instances": versions.instances[:1]})

    assert live.wait_for_canary()["phase"] == "promoted"


def test_flags_are_monitored_without_labels_and_wrong_ground_truth_is_named(silo, task_versions):
    live = Live(silo, task_versions("anomaly"), "anomaly", "flags")
    rule = {"name": "many-flags", "metric": "anomaly_rate", "above": 0.01}
    assert "roc_auc" in str(live.serve(400, traffic={}, watch={"quality": {}, "alerts": [rule | {"metric": "mase"}]}))
    live.serve(traffic={}, watch={"quality": {}, "windowSeconds": 10, "alerts": [rule]})

    frame = live.client.predict(live.name, live.inputs, ids=True)
    with pytest.warns(orleansml.DataWarning, match="got 'maybe'"):
        assert live.client.report_outcomes(live.name, frame[:1], label=["maybe"])["joined"] == 0

    until(lambda: "many-flags" in str(live.send("GET", "alerts")))
    total = live.send("GET", "watch")["versions"][0]["total"]
    assert total["anomalyRate"] == pytest.approx(frame.y.mean())
    assert {"y", "y_score"} <= {feature["name"] for feature in total["features"] if "psi" in feature["measures"]}


@pytest.mark.parametrize(("task", "query"), [("ranking", "user"), ("reranking", "query")])
def test_clicks_on_ranked_candidates_roll_back_the_canary_of_a_promotion(silo, task_versions, task, query):
    versions = task_versions(task)
    live = Live(silo, versions, task, "clicks")
    live.client.set_alias(f"{live.name}@1")
    keys = {"steps": [0.5], "max_quality_drop": 0.02, "min_feedback": 20}
    live.client.promote(f"{live.name}@2", condition="any", dataset=versions.name, canary=keys, wait=False)
    until(lambda: live.send("GET", "traffic").get("canary"))

    clicks = []
    for _, rows in live.rows[live.rows.region == "north"].groupby(query):
        ranked = live.send("POST", "rank", {"candidates": [versions.instances[row] for row in rows.index]})
        # The route can lag behind the canary's start.
        if "predictionId" in ranked:
            clicks.append({"prediction": ranked["predictionId"], "row": int(rows.y.argmax()), "actual": 1})
    live.send("POST", "feedback", {"outcomes": clicks})

    canary = live.wait_for_canary()
    assert canary["phase"] == "rolledBack"
    assert canary["reason"].startswith("ndcg_at_10")


def test_an_encoder_rejects_ground_truth_with_the_reason(silo, task_versions):
    encoder = task_versions("token_classification").config["start_from"]
    policy = {"traffic": {}, "watch": {"quality": {}}}

    route = f"/api/v1/models/{encoder}"
    silo.http("PUT", f"{route}/serving", {"policy": policy})
    prediction = silo.http("POST", f"{route}/predict", {"instances": [{"text": "abc"}]})[1]["predictionId"]

    status, response = silo.http("POST", f"{route}/feedback", {"outcomes": [{"prediction": prediction, "label": "a"}]})

    assert status == 400
    assert "neither a class nor one number per row" in response["error"]


def test_the_grades_of_a_table_must_name_their_queries(silo, task_versions):
    live = Live(silo, task_versions("ranking"), "ranking", "table")
    live.serve(traffic={}, watch={"quality": {}})
    rows = live.rows.sample(2_000, replace=True, random_state=0, ignore_index=True)
    frame = live.client.predict(live.name, rows[["x", "z"]], ids=True)[::10]

    with pytest.warns(orleansml.DataWarning, match="expected its query"):
        assert live.client.report_outcomes(live.name, frame, actual=rows.y)["joined"] == 0
    assert live.client.report_outcomes(live.name, frame, actual=rows.y, query=rows.user)["joined"] == len(frame)


def test_an_impossible_step_or_outcome_is_named(silo, task_versions):
    live = Live(silo, task_versions("forecast"), "forecast", "steps")
    rule = {"name": "late", "metric": "mase_at_8", "above": 1}
    assert "from 1 to 7" in str(live.serve(400, traffic={}, watch={"quality": {}, "alerts": [rule]}))
    live.serve(traffic={}, watch={"quality": {}, "alerts": [rule | {"metric": "mase_at_7"}]})
    outcome = {"prediction": live.client.predict(live.name, live.inputs, ids=True).prediction_id.iloc[0]}

    assert live.send("POST", "feedback", {"outcomes": [outcome | {"actual": 1e308}]})["quality"]["unknown"] == 1
    assert "Unicode" not in str(live.send("POST", "feedback", {"outcomes": [outcome | {"label": [1]}]}, 400))
