"""SHAP values equal those from all subsets of columns, computed with the original model or with served predictions."""

import math
import uuid

import catboost
import lightgbm
import numpy as np
import pandas as pd
import pytest
import xgboost
from converter_cases import CASES
from sklearn.compose import make_column_transformer
from sklearn.decomposition import PCA
from sklearn.ensemble import RandomForestClassifier
from sklearn.impute import SimpleImputer
from sklearn.linear_model import LogisticRegression, PoissonRegressor
from sklearn.metrics import roc_auc_score
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder, StandardScaler

import orleansml

SIZE = 400
RANDOM = np.random.default_rng(3)
FRAME = pd.DataFrame(
    {
        "age": RANDOM.integers(18, 80, SIZE).astype(float),
        "monthly fee": RANDOM.integers(10, 90, SIZE) / 4,
        "city": RANDOM.choice(["Oslo", "Rome", "Lima", "Bern", "=1+1"], SIZE).astype(object),
        "visits": RANDOM.integers(0, 9, SIZE),
    }
)
SCORE = (FRAME["age"] - 50) / 15 + FRAME["city"].isin(["Oslo", "Lima"]) * FRAME["monthly fee"] / 8 - FRAME["visits"] / 4
SCORE += RANDOM.normal(size=SIZE) / 2
FRAME.loc[::4, "age"] = np.nan
CODED = FRAME.astype({"city": "category"})
TWO, THREE = SCORE > 0, pd.qcut(SCORE, 3, labels=["low", "mid", "top"]).astype(str)


@pytest.fixture
def client(url, admin_key):
    return orleansml.Client(url, admin_key)


def unique(prefix):
    return f"{prefix}-{uuid.uuid4().hex[:8]}"


def brute_force(predict, rows, background):
    """Returns Shapley values from their definition, and the base value."""
    count = rows.shape[1]
    own = rows.iloc[np.repeat(range(len(rows)), len(background))].reset_index(drop=True)
    other = background.iloc[np.tile(range(len(background)), len(rows))].reset_index(drop=True)
    mixed = [other.assign(**{c: own[c] for i, c in enumerate(rows) if mask >> i & 1}) for mask in range(1 << count)]
    value = np.asarray(predict(pd.concat(mixed, ignore_index=True)), float).reshape(1 << count, len(rows), -1).mean(2)

    shapley = np.zeros(rows.shape)
    for mask in range(1 << count):
        for i in (i for i in range(count) if not mask >> i & 1):
            shapley[:, i] += (value[mask | 1 << i] - value[mask]) / count / math.comb(count - 1, mask.bit_count())
    return shapley, value[0]


def log_odds(probabilities):
    return np.log(probabilities) - np.log1p(-probabilities)


def encoded(*steps):
    numbers = make_pipeline(SimpleImputer(add_indicator=True), StandardScaler())
    columns = make_column_transformer((OneHotEncoder(sparse_output=False), ["city"]), remainder=numbers)
    return make_pipeline(columns, *steps)


TREES = {"n_estimators": 8, "n_jobs": 1}
DEPLOYED = {
    "lightgbm": (
        lightgbm.LGBMClassifier(**TREES, verbose=-1, min_data_per_group=5, max_cat_to_onehot=1),
        (CODED, THREE, "top"),
        ("tree", "logit", lambda model, rows: model.predict(rows, raw_score=True)[:, 2]),
    ),
    "xgboost": (
        xgboost.XGBClassifier(**TREES, enable_categorical=True, max_cat_to_onehot=1),
        (CODED, TWO, None),
        ("tree", "log-odds", lambda model, rows: model.predict(rows, output_margin=True)),
    ),
    "catboost": (
        catboost.CatBoostRegressor(8, cat_features=["city"], verbose=0, allow_writing_files=False, thread_count=1),
        (FRAME, SCORE, None),
        ("tree", "output", lambda model, rows: model.predict(rows)),
    ),
    "forest": (
        encoded(RandomForestClassifier(**TREES, random_state=0)),
        (FRAME, TWO, False),
        ("tree", "probability", lambda model, rows: model.predict_proba(rows)[:, 0]),
    ),
    "logistic": (
        encoded(LogisticRegression()),
        (FRAME, TWO, None),
        ("linear", "log-odds", lambda model, rows: model.decision_function(rows)),
    ),
    "poisson": (
        encoded(PoissonRegressor()),
        (FRAME, np.exp(SCORE / 2), None),
        ("linear", "log", lambda model, rows: np.log(model.predict(rows))),
    ),
}


@pytest.mark.parametrize("name", DEPLOYED)
def test_a_deployed_model_gets_exact_values_per_column(client, name):
    model, (frame, target, explained), (method, scale, score) = DEPLOYED[name]
    version = client.deploy(model.fit(frame, target), unique(name), frame)
    # More background rows than one bit mask holds.
    rows, background = frame[:5], frame[100:235]

    values = version.shap_values(rows, background, explained_class=explained)

    expected, base = brute_force(lambda mixed: score(model, mixed), rows, background)
    assert (values.attrs["method"], values.attrs["scale"]) == (method, scale)
    assert list(values.columns) == list(frame.columns)
    np.testing.assert_allclose(values, expected, atol=1e-5)
    np.testing.assert_allclose(values.attrs["base_values"], base, atol=1e-5)


def test_a_model_that_mixes_columns_before_its_last_layer_is_sampled(client):
    model = encoded(PCA(3), LogisticRegression()).fit(FRAME, TWO)
    version = client.deploy(model, unique("pca"), FRAME)
    rows, background = FRAME[:3], FRAME[100:110]

    values = version.shap_values(rows, background, samples=100)

    expected, _ = brute_force(lambda mixed: model.predict_proba(mixed)[:, 1], rows, background)
    assert (values.attrs["method"], values.attrs["scale"]) == ("sampled", "probability")
    np.testing.assert_allclose(values, expected, atol=0.01)
    np.testing.assert_allclose(values.sum(axis=1) + values.attrs["base_values"], model.predict_proba(rows)[:, 1], 1e-5)


CONVERTED = {
    "sk_logistic": lambda model, rows: model.decision_function(rows),
    "sk_forest_names": lambda model, rows: model.predict_proba(rows),
    "lightgbm_classifier": lambda model, rows: model.predict(rows, raw_score=True),
    "xgboost_classifier": lambda model, rows: model.predict(rows, output_margin=True),
    "catboost_regressor": lambda model, rows: model.predict(rows),
}


@pytest.mark.parametrize("name", CONVERTED)
def test_a_converters_own_file_gets_exact_values(client, oml, tmp_path, name):
    case, model = CASES[name](), unique("converted")
    (tmp_path / "model.onnx").write_bytes(next(iter(case.onnx.values())))
    oml("model", "import", model, str(tmp_path / "model.onnx"), "--columns", "a,b,c,d")
    frame = pd.DataFrame(case.sample, columns=list("abcd"))
    second = str(case.model.classes_[1]) if case.labels else None

    values = client.get_model(model).shap_values(frame[:3], frame[3:], explained_class=second)

    def score(mixed):
        scores = CONVERTED[name](case.model, mixed.to_numpy())
        return scores if scores.ndim == 1 else scores[:, 1]

    assert values.attrs["method"] != "sampled"
    np.testing.assert_allclose(values, brute_force(score, frame[:3], frame[3:])[0], atol=1e-5)


def test_a_report_exports_values_that_can_be_checked(client, oml, tmp_path):
    name, table = unique("checked"), FRAME.assign(churned=TWO)
    client.import_dataset(name, table, test=0.3)
    outputs = [{"name": "churned", "type": "category"}]
    client.train(model=name, dataset=name, input_features="all", output_features=outputs, model_type="trees")

    oml("model", "report", name, "--export", str(tmp_path))

    report = client.model_report(name)
    values, losses = (pd.read_csv(tmp_path / f"{file}.csv") for file in ("shap_values", "membership_losses"))
    background = FRAME.iloc[report.data["interpretability.shap_background"]["row_number"]]
    rows = FRAME.iloc[values["row_number"][:4]]
    expected, _ = brute_force(lambda mixed: log_odds(client.predict(name, mixed)["probability_True"]), rows, background)
    np.testing.assert_allclose(values[list(FRAME)][:4], expected, atol=1e-3)

    probability = client.predict(name, FRAME.iloc[losses["row_number"]])["probability_True"]
    truth = TWO.iloc[losses["row_number"]]
    np.testing.assert_allclose(losses["loss"], -np.log(probability.where(truth, 1 - probability)), atol=1e-4)
    auc = report.metrics.loc["privacy.membership_auc", "value"]
    assert auc == pytest.approx(roc_auc_score(losses["member"], -losses["loss"]), abs=1e-12)


def test_an_invalid_request_names_what_to_change(client):
    version = client.deploy(encoded(PCA(3), LogisticRegression()).fit(FRAME, THREE), unique("invalid"), FRAME)
    for arguments, options, message in [
        ((FRAME[:1], FRAME[:0]), {}, "background: expected 1 to"),
        ((FRAME[:1], pd.concat([FRAME] * 3)), {}, "background: expected at most 1,000 rows, got 1,200"),
        ((FRAME[:1], FRAME[:2].assign(visits="many")), {}, r"background\[0\]"),
        ((FRAME[:1], FRAME[:2].drop(columns="age")), {}, r"lacks the model's input\(s\) \['age'\]"),
        ((FRAME[:1], FRAME[:2]), {"explained_class": "high"}, "class: expected one of low, mid, top, got 'high'"),
        ((FRAME, FRAME), {"samples": 100}, "enough for 16 rows. This request has 400 rows"),
    ]:
        with pytest.raises(orleansml.InvalidInputError, match=message):
            version.shap_values(*arguments, **options)
