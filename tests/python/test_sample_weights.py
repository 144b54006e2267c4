"""Sample weights and exposures give the models of LightGBM and scikit-learn, or are rejected by name."""

import lightgbm
import numpy as np
import pytest
from sklearn.linear_model import LogisticRegression, PoissonRegressor
from sklearn.metrics import log_loss, mean_poisson_deviance
from test_table_tasks import score, table, train

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning", "ignore::orleansml.TrainingWarning")

FEATURES = ["f1", "f2", "f3"]
LISTED = {"input_features": [{"name": name, "type": "number"} for name in FEATURES]}
TREES = {"model_type": "trees", "trees": {"num_iterations": 20, "lambda_l2": 0}}
SIZE = {"name": "size", "type": "category", "sample_weight": "share"}
CLAIMS = {"name": "claims", "type": "number", "loss": {"type": "poisson"}, "exposure": "days insured"}


def policies():
    rows = table(1000, 3)
    random = np.random.default_rng(1)
    rows["days insured"] = random.integers(10, 3000, len(rows))
    rows["claims"] = random.poisson(rows["days insured"] * np.exp(rows.f1 / 2) / 365)
    rows["size"] = np.array(["a", "b", "c"])[np.digitize(rows.f1 + random.normal(size=len(rows)), [-1, 1])]
    rows["share"] = 1e-6 * random.integers(0, 4, len(rows)) * np.where(rows["size"] == "a", 9, 1)
    return rows.assign(split=["train"] * 800 + ["test"] * 200)


ROWS = policies()
PAST = ROWS[:800]
TEST = ROWS[800:]


@pytest.fixture(scope="module")
def client(silo):
    client = orleansml.Client(silo.url, silo.key)
    client.import_dataset("policies", ROWS, split_by="split", validation=0)
    return client


@pytest.mark.parametrize(
    ("keys", "peer"),
    [(TREES, lightgbm.LGBMClassifier(n_estimators=20, verbose=-1)), ({}, LogisticRegression(tol=1e-8))],
)
def test_weighted_classes_equal_those_of_a_peer(client, keys, peer):
    version = train(client, "policies", SIZE, input_features={"except": ["days insured", "claims"]}, **keys)

    peer.fit(PAST[FEATURES], PAST["size"], sample_weight=PAST.share / PAST.share.mean())
    expected = peer.predict_proba(TEST[FEATURES])
    assert list(version.predict(TEST[FEATURES]).probability_a) == pytest.approx(expected[:, 0], abs=2e-3)
    assert score(version, "loss") == pytest.approx(log_loss(TEST["size"], expected, sample_weight=TEST.share), abs=1e-3)


@pytest.mark.parametrize(
    ("keys", "peer"),
    [
        (TREES, lightgbm.LGBMRegressor(objective="poisson", n_estimators=20, verbose=-1)),
        ({"cross_validation": 2}, PoissonRegressor(alpha=0, tol=1e-8)),
    ],
)
def test_a_count_is_its_exposure_times_the_rate_of_a_peer(client, keys, peer):
    version = train(client, "policies", CLAIMS, input_features={"except": ["size", "share"]}, **keys)

    peer.fit(PAST[FEATURES], PAST.claims / PAST["days insured"], sample_weight=PAST["days insured"])
    rates = peer.predict(TEST[FEATURES])
    for days in (0, 1, 10**6):
        predicted = version.predict(TEST.assign(**{"days insured": days})).prediction
        assert list(predicted) == pytest.approx(days * rates, rel=0.01)
    deviance = mean_poisson_deviance(TEST.claims, rates * TEST["days insured"])
    assert score(version, "poisson_deviance") == pytest.approx(deviance, rel=0.01)
    with pytest.raises(orleansml.InvalidInputError, match=r"days.insured"):
        version.predict(TEST[FEATURES])


def test_a_weighted_quantile_is_that_of_repeated_rows(client):
    output = {
        "name": "claims",
        "type": "number",
        "loss": {"type": "quantile", "quantile": 0.8},
        "sample_weight": "claims",
    }

    version = train(
        client, "policies", output, **LISTED, model_type="trees", trees={"num_iterations": 1, "learning_rate": 0.001}
    )

    expected = PAST.claims.repeat(PAST.claims).quantile(0.8)
    assert version.predict(TEST).prediction.mean() == pytest.approx(expected, abs=0.1)


def test_a_warm_start_and_an_explanation_keep_the_exposure(silo, client):
    first = train(client, "policies", CLAIMS, **LISTED, **TREES)

    second = train(client, "policies", CLAIMS, **LISTED, **TREES, start_from=first.id)

    assert score(second, "poisson_deviance") < score(first, "poisson_deviance")
    body = {
        "instances": [dict.fromkeys(FEATURES, 1) | {"days insured": 70}],
        "parameters": {"explain": {"method": "shapley"}},
    }
    response = silo.http("POST", f"/api/v1/models/policies/versions/{second.version}/predict", body)[1]
    outputs = response["predictions"][0]["outputs"]
    total = sum(outputs[f"explanation_{name}"][0] for name in [*FEATURES, "days_insured"])
    assert outputs["explanation_base"] + total == pytest.approx(outputs["claims"], abs=1e-4)
    plain = {key: value for key, value in CLAIMS.items() if key != "exposure"}
    with pytest.raises(orleansml.InvalidInputError, match="exposure in only one"):
        train(client, "policies", plain, **LISTED, **TREES, start_from=first.id)


@pytest.mark.parametrize(
    ("output", "keys", "reason"),
    [
        (SIZE, {"combiner": {"hidden": [4]}}, "sample_weight.*gradient descent"),
        (SIZE, {"combiner": {"type": "kernel"}}, "sample_weight.*kernel"),
        (SIZE, {"model_type": "ensemble", "members": [TREES, {"combiner": {"hidden": [4]}}]}, "gradient descent"),
        (SIZE | {"sample_weight": "size"}, {}, "sample_weight.*column of numbers"),
        (SIZE | {"type": "ranking", "query": "claims"}, {}, "sample_weight"),
        (SIZE | {"type": "forecast", "time": "claims", "horizon": 1}, {}, "sample_weight"),
        (CLAIMS | {"loss": {"type": "huber"}}, TREES, "exposure needs"),
        (CLAIMS | {"exposure": "f1"}, TREES, "'f1' is also a feature"),
        (CLAIMS | {"exposure": "years"}, TREES, "no column 'years'"),
    ],
)
def test_a_setting_that_cannot_be_honored_is_named(client, output, keys, reason):
    with pytest.raises(orleansml.InvalidInputError, match=reason):
        train(client, "policies", output, **LISTED, **keys)


@pytest.mark.parametrize(("output", "column", "value"), [(SIZE, "share", None), (CLAIMS, "days insured", 0)])
def test_an_invalid_value_is_named_by_its_row(client, output, column, value):
    rows = PAST.copy()
    rows.loc[6, column] = value
    client.import_dataset("broken-policies", rows)

    with pytest.raises(orleansml.TaskFailedError, match=f"Row 7 .* in '{column}'"):
        train(client, "broken-policies", output, **LISTED, **TREES)
