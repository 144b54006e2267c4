"""scikit-learn and LightGBM on a plain random split with OrleansMl's default fractions."""

from collections.abc import Callable

import lightgbm
import numpy as np
import pandas as pd
from scipy import sparse
from sklearn.compose import make_column_transformer
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.impute import SimpleImputer
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.model_selection import KFold
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder, OrdinalEncoder, StandardScaler, TargetEncoder

from .schema import Schema

Predictor = Callable[[sparse.csr_matrix], np.ndarray]

HELD_OUT_FRACTION = 0.1
PENALTIES = (100, 30, 10, 3, 1, 0.3, 0.1, 0.03, 0.01)
MAX_TREES = 1_000
PATIENCE = 20
RARE_FRACTION = 0.02


def predict(kind: str, schema: Schema, rows: pd.DataFrame, fresh: pd.DataFrame, split: int) -> np.ndarray:
    """Fits a peer, and returns its predictions for `fresh`.

    The kinds are `linear`, `trees`, `stopped_trees` (with early stopping) and `encoded_trees` (with target encoding).
    """
    held_out = round(HELD_OUT_FRACTION * len(rows))
    training = len(rows) - 2 * held_out
    validation = held_out if kind in ("linear", "stopped_trees") else 0
    rows = rows.sample(frac=1, random_state=split)[: training + validation]

    inputs = rows.columns.drop(schema.target)
    texts = [name for name in inputs if name in schema.texts]
    numbers = [name for name in rows[inputs].select_dtypes("number") if name not in schema.categories]
    categories = list(inputs.drop(texts + numbers))
    if kind == "linear":
        category_encoder = OneHotEncoder(handle_unknown="ignore")
        number_encoder = make_pipeline(SimpleImputer(add_indicator=True), StandardScaler())
    else:
        category_encoder = OrdinalEncoder(handle_unknown="use_encoded_value", unknown_value=np.nan)
        number_encoder = "passthrough"
    target_encoder = TargetEncoder(target_type="auto" if schema.classes else "continuous", cv=KFold())
    encoder = make_column_transformer(
        (category_encoder, categories),
        (number_encoder, numbers),
        *((TfidfVectorizer(sublinear_tf=True), name) for name in texts),
        *((TfidfVectorizer(sublinear_tf=True, analyzer="char_wb", ngram_range=(4, 4)), name) for name in texts),
        (target_encoder, categories if kind == "encoded_trees" else []),
    )

    targets = schema.targets(rows)
    features = sparse.csr_matrix(encoder.fit_transform(rows, targets), dtype=float)
    if kind == "linear":
        predictor = fit_linear(schema, features, targets, training)
    else:
        predictor = fit_trees(schema, features, targets, training, len(categories), kind == "stopped_trees")
    return predictor(sparse.csr_matrix(encoder.transform(fresh), dtype=float))


def fit_linear(schema: Schema, features: sparse.csr_matrix, targets: np.ndarray, training: int) -> Predictor:
    """Chooses the penalty on the validation rows, and then refits with them, as OrleansMl does."""
    classifier = LogisticRegression(solver="newton-cg", tol=0.01 / len(targets), warm_start=True)

    def fit(penalty: float, count: int) -> Predictor:
        if not schema.classes:
            return Ridge(penalty, tol=1e-6).fit(features[:count], targets[:count]).predict
        return classifier.set_params(C=1 / penalty).fit(features[:count], targets[:count]).predict_proba

    losses: list[float] = []
    for penalty in PENALTIES:
        losses.append(schema.loss(fit(penalty, training)(features[training:]), targets[training:]))
        if losses[-1] > min(losses):
            break
    return fit(PENALTIES[np.argmin(losses)], len(targets))


def fit_trees(
    schema: Schema, features: sparse.csr_matrix, targets: np.ndarray, training: int, categories: int, stops_early: bool
) -> Predictor:
    estimator = lightgbm.LGBMClassifier if schema.classes else lightgbm.LGBMRegressor
    model = estimator(n_jobs=1, force_row_wise=True, verbose=-1)
    # Without a penalty, boosting diverges on a rare class, and any model would pass.
    if schema.classes and np.bincount(targets).min() < RARE_FRACTION * len(targets):
        model.set_params(reg_lambda=1)

    validation = {}
    if stops_early:
        model.set_params(n_estimators=MAX_TREES, early_stopping_round=PATIENCE)
        validation = {"eval_X": features[training:], "eval_y": targets[training:]}
    model.fit(features[:training], targets[:training], categorical_feature=list(range(categories)), **validation)
    return model.predict_proba if schema.classes else model.predict
