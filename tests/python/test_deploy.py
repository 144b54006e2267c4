"""orleansml.deploy: the served model predicts like the original, also on rows that were not in the sample."""

import uuid

import catboost
import lightgbm
import numpy as np
import pandas as pd
import pytest
import xgboost
from converter_cases import CASES
from sklearn.compose import TransformedTargetRegressor, make_column_transformer
from sklearn.decomposition import PCA, KernelPCA, TruncatedSVD
from sklearn.ensemble import HistGradientBoostingClassifier, RandomForestClassifier, VotingClassifier
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.feature_selection import SelectKBest
from sklearn.impute import SimpleImputer
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.metrics import roc_auc_score
from sklearn.model_selection import GridSearchCV, TunedThresholdClassifierCV
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import (
    FunctionTransformer,
    MaxAbsScaler,
    Normalizer,
    OneHotEncoder,
    OrdinalEncoder,
    StandardScaler,
    TargetEncoder,
)
from sklearn.svm import LinearSVC

import orleansml

SIZE = 600
NUMBERS = ["income", "monthly fee", "signed up"]


def customers():
    random = np.random.default_rng(1)
    frame = pd.DataFrame(
        {
            "income": random.lognormal(10, 1, SIZE).round(2),
            "monthly fee": random.integers(10, 40, SIZE) / 10,
            # Differences that 32-bit floats cannot represent.
            "signed up": 1_700_000_000 + random.integers(0, 50, SIZE),
            "city": random.choice(["Oslo", "Rome", "Lima", "Århus", "=1+1"], SIZE).astype(object),
            "plan": random.choice([3, 5, 8], SIZE),
            "member": random.random(SIZE) < 0.4,
            "note": [" ".join(random.choice(["Über", "the", "größe", "a", "not", "good"], i % 6)) for i in range(SIZE)],
        }
    )
    score = (
        (np.log(frame["income"]) - 10)
        + (frame["signed up"] % 50 - 25) / 15
        + frame["city"].isin(["Oslo", "Lima"]) * 2
        + frame["note"].str.contains("not good")
        - frame["monthly fee"] * frame["member"] / 2
        + random.normal(size=SIZE) * 0.3
    )
    frame.loc[::9, "income"] = np.nan
    frame.loc[::11, "city"] = np.nan
    return frame, score


FRAME, SCORE = customers()
CATEGORICAL = FRAME.drop(columns="note").astype({"city": "category", "plan": "category"})
CHURNED, GRADE, SPEND = SCORE > 0.7, pd.cut(SCORE, 3, labels=["low", "mid", "top"]).astype(str), np.exp(SCORE / 2)
TREES = {"n_estimators": 8, "n_jobs": 1}
LIGHTGBM = TREES | {"verbose": -1, "min_child_samples": 5, "min_data_per_group": 5, "max_cat_to_onehot": 1}
XGBOOST = TREES | {"enable_categorical": True, "max_cat_to_onehot": 1}


def prepared(encoder=None, **options):
    return make_column_transformer(
        (make_pipeline(SimpleImputer(strategy="median", add_indicator=True), StandardScaler()), NUMBERS),
        (
            make_pipeline(SimpleImputer(strategy="most_frequent"), encoder or OneHotEncoder(handle_unknown="ignore")),
            ["city"],
        ),
        (OneHotEncoder(drop="first"), ["plan", "member"]),
        **options,
    )


def with_text(vectorizer):
    return make_column_transformer((vectorizer, "note"), (FunctionTransformer(np.log1p), ["monthly fee"]))


MODELS = {
    "search": (GridSearchCV(make_pipeline(prepared(), LogisticRegression()), {"logisticregression__C": [1]}), GRADE),
    "svm": (make_pipeline(prepared(), PCA(5), SelectKBest(k=4), LinearSVC()), CHURNED),
    "log target": (
        TransformedTargetRegressor(make_pipeline(prepared(TargetEncoder()), Ridge()), func=np.log, inverse_func=np.exp),
        SPEND,
    ),
    "threshold": (TunedThresholdClassifierCV(make_pipeline(prepared(), LogisticRegression()), cv=2), CHURNED),
    "text": (
        make_pipeline(
            with_text(TfidfVectorizer(ngram_range=(1, 2), stop_words=["the"], sublinear_tf=True)), LogisticRegression()
        ),
        CHURNED,
    ),
    "forest with missing values": (
        make_pipeline(
            make_column_transformer((OrdinalEncoder(), ["city"]), ("passthrough", NUMBERS)),
            RandomForestClassifier(**TREES, random_state=0),
        ),
        CHURNED,
    ),
    "voting": (
        make_pipeline(
            prepared(),
            VotingClassifier([("a", LogisticRegression()), ("b", lightgbm.LGBMClassifier(**LIGHTGBM))], voting="soft"),
        ),
        GRADE,
    ),
    "sparse into xgboost": (make_pipeline(prepared(sparse_threshold=1), xgboost.XGBRegressor(**TREES)), SCORE),
    "histogram categories": (HistGradientBoostingClassifier(max_iter=5), GRADE),
    "lightgbm categories": (lightgbm.LGBMClassifier(**LIGHTGBM), GRADE),
    "lightgbm forest": (
        lightgbm.LGBMRegressor(boosting_type="rf", objective="poisson", subsample=0.7, subsample_freq=1, **LIGHTGBM),
        SPEND,
    ),
    "xgboost categories": (xgboost.XGBClassifier(**XGBOOST), CHURNED.astype(int)),
    "xgboost gamma": (xgboost.XGBRegressor(objective="reg:gamma", **XGBOOST), SPEND),
}


@pytest.fixture(scope="module")
def client(silo):
    return orleansml.Client(silo.url, silo.project_key("py", "operator"))


@pytest.fixture
def name():
    return f"py.deployed-{uuid.uuid4().hex[:8]}"


def numbers_of(predicted):
    columns = predicted.columns[1:] if len(predicted.columns) > 1 else predicted.columns
    return np.column_stack([np.vstack(predicted[column].to_numpy()) for column in columns])


@pytest.mark.parametrize("case", CASES)
def test_every_converter_case_is_served(client, name, case):
    case = CASES[case]()

    client.deploy(case.model, name, case.sample)

    for rows in (case.sample, case.rows):
        predicted = client.predict(name, rows)
        np.testing.assert_allclose(numbers_of(predicted), case.numbers, atol=1e-5)
        assert case.labels is None or predicted["prediction"].astype(str).tolist() == case.labels


@pytest.mark.parametrize("kind", MODELS)
def test_a_model_of_a_dataframe_predicts_other_rows_like_the_original(client, name, kind):
    model, target = MODELS[kind]
    frame = CATEGORICAL if kind.startswith(("histogram", "lightgbm", "xgboost")) else FRAME
    model.fit(frame[:400], target[:400])

    predicted = client.deploy(model, name, frame[1:9].assign(target=0)).predict(frame[400:])

    expected = pd.Series(model.predict(frame[400:]), frame.index[400:], name="prediction")
    pd.testing.assert_series_equal(
        predicted["prediction"], expected, check_dtype=target is not SCORE and target is not SPEND, atol=1e-5
    )
    if hasattr(model, "predict_proba"):
        columns = [f"probability_{label}" for label in model.classes_]
        np.testing.assert_allclose(predicted[columns], model.predict_proba(frame[400:]), atol=1e-5)


def test_native_boosters_are_served_with_the_given_class_names(client, name):
    matrix = xgboost.DMatrix(CATEGORICAL, CHURNED, enable_categorical=True)
    first = xgboost.train({"objective": "binary:logistic"}, matrix, 5)
    second = lightgbm.train({"objective": "binary", "verbose": -1}, lightgbm.Dataset(CATEGORICAL, CHURNED), 5)

    for booster, expected in [(first, first.predict(matrix)), (second, second.predict(CATEGORICAL))]:
        client.deploy(booster, name, CATEGORICAL[:20], classes=["stays", "leaves"])
        np.testing.assert_allclose(client.predict(name, CATEGORICAL)["probability_leaves"], expected, atol=1e-5)


@pytest.mark.parametrize(("target", "policy"), [(CHURNED, "SymmetricTree"), (GRADE, "Depthwise")], ids=["two", "three"])
def test_catboost_is_served_if_the_sample_has_all_its_categories(client, name, target, policy):
    frame = FRAME.fillna({"city": "none"})
    options = {"depth": 4, "grow_policy": policy, "verbose": 0, "thread_count": 1, "allow_writing_files": False}
    model = catboost.CatBoostClassifier(200, cat_features=["city", "plan", "member", "note"], **options)
    model.fit(frame[:400], target[:400])

    predicted = client.deploy(model, name, frame[:400]).predict(frame[400:])

    assert set(frame["note"][400:]) - set(frame["note"][:400])
    np.testing.assert_allclose(numbers_of(predicted), model.predict_proba(frame[400:]), atol=1e-5)
    with pytest.raises(orleansml.ConversionError, match="lacks categories .*'city'"):
        client.deploy(model, name, frame[frame["city"] != "Oslo"])


def test_a_deployed_model_is_evaluated_and_promoted_like_a_trained_one(client, name):
    weak, strong = (make_pipeline(prepared(), LogisticRegression(C=c)).fit(FRAME, CHURNED) for c in (1e-4, 1))
    client.deploy(weak, name, FRAME, target="churned", alias="champion")
    with pytest.warns(orleansml.DeploymentWarning, match="still go to the champion"):
        version = client.deploy(strong, name, FRAME, target="churned")

    evaluation = client.evaluate(version, FRAME.assign(churned=CHURNED))

    expected = roc_auc_score(CHURNED, strong.predict_proba(FRAME)[:, 1])
    assert evaluation.metrics.loc["roc_auc", version.id] == pytest.approx(expected, abs=1e-6)
    assert client.promote(version, dataset=f"{name}-evaluation", split="all").promoted
    assert client.get_model(name).id == version.id


def test_a_deployed_model_is_not_promoted_on_its_own_training_data_by_default(client, name):
    rows = FRAME[["monthly fee"]].fillna(0)
    dataset = client.import_dataset(name, rows.assign(churned=CHURNED))
    model = LogisticRegression().fit(rows, CHURNED)
    client.deploy(model, name, rows, target="churned", alias="champion")
    version = client.deploy(model, name, rows, target="churned", dataset=dataset, alias="next")

    with pytest.raises(orleansml.InvalidInputError, match="may be training rows.*hold-out dataset"):
        client.promote(version)
    with pytest.raises(orleansml.InvalidInputError, match="data: .*import_dataset"):
        client.promote(version, data=rows)
    with pytest.warns(orleansml.DataWarning, match="may be training rows"):
        evaluation = client.evaluate(version)

    assert len(evaluation.result["warnings"]) == 1


def test_a_model_that_the_cluster_would_score_differently_is_not_registered(client, name):
    rows = FRAME[["monthly fee"]]
    model = Ridge().fit(rows, SCORE)
    client.deploy(model, name, rows)
    model.predict = lambda frame: np.where(frame["monthly fee"] == 2, 99, Ridge.predict(model, frame))

    with pytest.raises(orleansml.PredictionMismatchError, match=r"monthly fee=2\.0, the original gives 99\.0"):
        client.deploy(model, name, rows)
    assert client.get_model(f"{name}@latest").version == 1


def test_input_that_the_original_rejects_is_rejected(client, name):
    model = make_pipeline(prepared(), Ridge()).fit(FRAME, SCORE)
    version = client.deploy(model, name, FRAME[:20])

    with pytest.raises(orleansml.InvalidInputError, match="Row 2 .*'plan' has a value that the encoder"):
        version.predict(FRAME[1:3].assign(plan=[3, 4]))


@pytest.mark.parametrize("step", [Normalizer(), Normalizer("l1"), Normalizer("max"), MaxAbsScaler(clip=True)], ids=repr)
def test_a_scaling_step_matches_on_rows_unlike_the_sample(client, name, step):
    rows = np.random.default_rng(0).random((60, 2)) + 0.1
    model = make_pipeline(step, LogisticRegression()).fit(rows, rows[:, 0] > 0.6 * rows[:, 1])
    unusual = np.array([[0, 0], [1e-20, 0], [-3, 1], [50, 2]])

    predicted = client.deploy(model, name, rows).predict(unusual)

    np.testing.assert_allclose(numbers_of(predicted), model.predict_proba(unusual), atol=1e-5)


@pytest.mark.filterwarnings("error::orleansml.DeploymentWarning")
@pytest.mark.parametrize("options", [{}, {"token_pattern": r"\w+"}, {"token_pattern": r"\w[\w']*", "lowercase": False}])
def test_words_outside_the_sample_are_found_as_in_python(client, name, options):
    texts = ["good day", "fine parcel", "İzmir KEDİ", "ΚΑΚΟΣ καιρός", "κακοσ ΣΑΣ", "café's Größe"]
    steps = TfidfVectorizer(**options), TruncatedSVD(5, random_state=0), Normalizer(), Ridge(0.01)
    model = make_pipeline(*steps).fit(texts, np.arange(6.0) ** 2)
    words = [change(word) for text in texts for word in text.split() for change in (str, str.upper, str.lower)]

    predicted = client.deploy(model, name, texts[:2]).predict([*words, "unknown"])

    np.testing.assert_allclose(predicted["prediction"], model.predict([*words, "unknown"]), atol=1e-5)


@pytest.mark.parametrize(
    ("step", "message"),
    [
        (with_text(TfidfVectorizer(token_pattern=r"\b[a-z]+\b")), "token_pattern.*outside ASCII"),
        (make_column_transformer((KernelPCA(1, kernel="cosine"), ["plan", "monthly fee"])), "KernelPCA .*row of zeros"),
    ],
)
def test_a_known_difference_outside_the_sample_causes_a_warning(client, name, step, message):
    rows = FRAME[:50].assign(note=["good day", "not good"] * 25)
    with pytest.warns(orleansml.DeploymentWarning, match=message):
        client.deploy(make_pipeline(step, Ridge()).fit(rows, SCORE[:50]), name, rows)


def test_nan_from_a_step_does_not_become_a_class(client, name):
    rows = FRAME[["monthly fee"]]
    version = client.deploy(make_pipeline(FunctionTransformer(np.log), LinearSVC()).fit(rows, CHURNED), name, rows)

    with pytest.raises(orleansml.InvalidInputError, match="Row 1 .*NaN or infinity"):
        version.predict(pd.DataFrame({"monthly fee": [2, -1, 3]}))


@pytest.mark.parametrize(
    ("step", "message"),
    [
        (make_column_transformer((FunctionTransformer(lambda x: x + 1), ["plan"])), "<lambda> is Python code"),
        (with_text(TfidfVectorizer(analyzer="char")), "analyzer='char'"),
    ],
)
def test_an_unsupported_step_is_named(client, name, step, message):
    with pytest.raises(orleansml.ConversionError, match=message):
        client.deploy(make_pipeline(step, Ridge()).fit(FRAME, SCORE), name, FRAME)
