"""Models as people train them, converted to ONNX with each converter's default settings.

Every case is a function that returns a `Case`. All data are generated from a fixed seed.
"""

import tempfile
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import numpy as np
import pandas as pd
from skl2onnx import to_onnx
from sklearn.cluster import KMeans
from sklearn.compose import ColumnTransformer
from sklearn.ensemble import (
    GradientBoostingRegressor,
    HistGradientBoostingClassifier,
    RandomForestClassifier,
)
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.impute import SimpleImputer
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder, StandardScaler

ROWS = 8
_SIZE = 200
_random = np.random.default_rng(0)

X = _random.normal(size=(_SIZE, 4)).round(3).astype(np.float32)
NUMBER = X @ [2, -1, 0.5, 0] + _random.normal(size=_SIZE) * 0.1
TWO = (NUMBER > 0).astype(int)
THREE = np.digitize(NUMBER, [-1, 1])
NAMES = np.array(["low", "mid", "high"])[THREE]

X_MISSING = X.copy()
X_MISSING[::7, 1] = np.nan

TABLE = pd.DataFrame(
    {
        "age": (40 + 10 * X[:, 0]).astype(float).round(1),
        "monthly fee": (50 + 9 * X[:, 1]).astype(float).round(2),
        "visits": _random.integers(0, 9, _SIZE),
        "city": _random.choice(["Oslo", "Rome", "Lima"], _SIZE),
    }
)
TABLE.loc[[1, 20, 30], "age"] = np.nan

_PHRASES = [["see you", "at lunch", "call today"], ["Win cash now", "FREE prize", "call today"]]
TEXTS = np.array([" ".join(_random.choice(_PHRASES[spam], 3)) for spam in TWO])


@dataclass(frozen=True)
class Case:
    """A fitted model with its ONNX export and its own predictions for a few rows."""

    model: object
    # The rows in the form that the model takes: an array or a DataFrame.
    sample: object
    # File names and contents; the ONNX file comes first.
    onnx: dict[str, bytes]
    # The same rows as a table.
    rows: pd.DataFrame
    labels: list[str] | None
    # A row of probabilities, distances or predicted values for each of `rows`.
    numbers: np.ndarray | None


def case_of(model, data, onnx, labels=None, numbers=None):
    sample = data[:ROWS]
    if isinstance(sample, pd.DataFrame):
        rows = sample
    else:
        rows = pd.DataFrame(sample, columns=["text"] if sample.ndim == 1 else list("abcd"))
    return Case(
        model,
        sample,
        onnx if isinstance(onnx, dict) else {"model.onnx": onnx.SerializeToString()},
        rows,
        None if labels is None else [str(label) for label in np.ravel(labels(sample))],
        None if numbers is None else np.asarray(numbers(sample), float).reshape(ROWS, -1),
    )


def classifier(model, data, target, convert=None):
    model.fit(data, target)
    onnx = convert(model) if convert else to_onnx(model, data[:1])
    return case_of(model, data, onnx, model.predict, getattr(model, "predict_proba", None))


def regressor(model, data, target, convert=None):
    model.fit(data, target)
    onnx = convert(model) if convert else to_onnx(model, data[:1])
    return case_of(model, data, onnx, numbers=model.predict)


def saved(save):
    """Returns the files that `save(path)` writes."""
    with tempfile.TemporaryDirectory() as folder:
        save(str(Path(folder) / "model.onnx"))
        return {file.name: file.read_bytes() for file in sorted(Path(folder).iterdir())}


def from_lightgbm(model):
    import onnxmltools

    return onnxmltools.convert_lightgbm(model, initial_types=_four_floats())


def from_xgboost(model):
    import onnxmltools

    return onnxmltools.convert_xgboost(model, initial_types=_four_floats())


def from_catboost(model):
    return saved(lambda path: model.save_model(path, format="onnx"))


def lightgbm_model(kind):
    import lightgbm

    return getattr(lightgbm, f"LGBM{kind}")(n_estimators=5, verbose=-1, n_jobs=1)


def xgboost_model(kind):
    import xgboost

    return getattr(xgboost, f"XGB{kind}")(n_estimators=5, max_depth=3, n_jobs=1)


def catboost_model(kind):
    import catboost

    create = getattr(catboost, f"CatBoost{kind}")
    return create(5, depth=3, verbose=0, thread_count=1, allow_writing_files=False)


def _four_floats():
    from onnxmltools.convert.common.data_types import FloatTensorType

    return [("input", FloatTensorType([None, 4]))]


def _scaled_logistic():
    return make_pipeline(StandardScaler(), LogisticRegression())


def _on_columns(estimator):
    columns = ColumnTransformer(
        [
            ("n", make_pipeline(SimpleImputer(), StandardScaler()), ["age", "monthly fee"]),
            ("c", OneHotEncoder(handle_unknown="ignore"), ["city", "visits"]),
        ]
    )
    return make_pipeline(columns, estimator)


def torch_default():
    import torch

    torch.manual_seed(0)
    model = torch.nn.Sequential(
        torch.nn.Linear(4, 128), torch.nn.ReLU(), torch.nn.LayerNorm(128), torch.nn.Linear(128, 3)
    ).eval()
    example = (torch.tensor(X[:1]),)
    files = saved(lambda path: torch.onnx.export(model, example, path, verbose=False))
    return case_of(model, X, files, numbers=lambda x: model(torch.tensor(x)).detach().numpy())


def sk_logistic():
    return classifier(_scaled_logistic(), X, TWO)


def sk_logistic_double():
    return classifier(_scaled_logistic(), X.astype(float), TWO)


def sk_forest_names():
    return classifier(RandomForestClassifier(5, max_depth=3, random_state=0), X, NAMES)


def sk_hist_boost():
    return classifier(HistGradientBoostingClassifier(max_iter=5), X_MISSING, TWO)


def sk_boost_regressor():
    return regressor(GradientBoostingRegressor(n_estimators=10, random_state=0), X, NUMBER)


def sk_columns():
    return classifier(_on_columns(LogisticRegression()), TABLE, NAMES)


def sk_columns_ridge():
    return regressor(_on_columns(Ridge()), TABLE, NUMBER)


def sk_columns_float32():
    table = TABLE.astype({"age": np.float32, "monthly fee": np.float32})
    return classifier(_on_columns(LogisticRegression()), table, NAMES)


def sk_text():
    model = make_pipeline(TfidfVectorizer(), LogisticRegression())
    return classifier(model, TEXTS, np.array(["ham", "spam"])[TWO])


def sk_kmeans():
    model = KMeans(3, random_state=0).fit(X)
    return case_of(model, X, to_onnx(model, X[:1]), model.predict, model.transform)


def lightgbm_classifier():
    return classifier(lightgbm_model("Classifier"), X_MISSING, THREE, from_lightgbm)


def lightgbm_regressor():
    return regressor(lightgbm_model("Regressor"), X_MISSING, NUMBER, from_lightgbm)


def xgboost_classifier():
    return classifier(xgboost_model("Classifier"), X_MISSING, TWO, from_xgboost)


def catboost_classifier():
    return classifier(catboost_model("Classifier"), X, THREE, from_catboost)


def catboost_regressor():
    return regressor(catboost_model("Regressor"), X, NUMBER, from_catboost)


# Cached, so that the tests of import and of deployment fit and convert each model once.
CASES = {
    make.__name__: cache(make)
    for make in (
        sk_logistic,
        sk_logistic_double,
        sk_forest_names,
        sk_hist_boost,
        sk_boost_regressor,
        sk_columns,
        sk_columns_ridge,
        sk_columns_float32,
        sk_text,
        sk_kmeans,
        lightgbm_classifier,
        lightgbm_regressor,
        xgboost_classifier,
        catboost_classifier,
        catboost_regressor,
        torch_default,
    )
}

# ONNX Runtime has no Imputer for 64-bit floats, in Python either.
DOUBLE_IMPUTER = ("sk_columns", "sk_columns_ridge")
