"""Six ways to keep a model current with LightGBM's and scikit-learn's defaults. None of them holds rows out."""

import itertools

import lightgbm
import numpy as np
import pandas as pd
from sklearn.compose import make_column_transformer
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.preprocessing import OneHotEncoder, StandardScaler

from .tables import PERIODS, POSITION, TARGET, Table

RETRAINED = "all rows"
STRATEGIES = ["never updated", RETRAINED, "last period", "last three", "half-life", "with t"]


def predict(table: Table, kind: str, train: pd.DataFrame, test: pd.DataFrame, inputs: list[str], weights=None):
    """Fits one model, and returns its numbers or its probabilities of all the table's classes."""
    categories = [column for column in inputs if table.rows[column].dtype == object]
    if kind == "trees":
        types = {column: pd.CategoricalDtype(sorted(train[column].unique())) for column in categories}
        known, unknown = train[inputs].astype(types), test[inputs].astype(types)
        model = (lightgbm.LGBMClassifier if table.classes else lightgbm.LGBMRegressor)(n_jobs=1, verbose=-1)
    else:
        encoder = make_column_transformer(
            (OneHotEncoder(handle_unknown="ignore"), categories), remainder=StandardScaler(), sparse_threshold=0
        )
        known, unknown = encoder.fit_transform(train[inputs]), encoder.transform(test[inputs])
        model = LogisticRegression(max_iter=1000) if table.classes else Ridge()

    model.fit(known, train[TARGET], sample_weight=weights)
    if table.classes is None:
        return model.predict(unknown)
    # LightGBM returns two columns even if it has seen one class.
    probabilities = pd.DataFrame(model.predict_proba(unknown)[:, : len(model.classes_)], columns=model.classes_)
    return probabilities.reindex(columns=table.classes, fill_value=0).to_numpy()


def replay(table: Table, kind: str, strategy: str, late_rows: int = 0) -> float:
    """`late_rows` is how many of the newest rows after the first period have no label yet."""
    periods = table.periods()
    ends = np.maximum(np.cumsum([len(period) for period in periods]) - late_rows, len(periods[0]))
    labeled = [table.rows.iloc[start:end] for start, end in itertools.pairwise([0, *ends])]
    inputs = table.inputs + ([POSITION] if strategy == "with t" else [])
    predictions = []
    for last in range(1, PERIODS - 1):
        known = [rows for rows in labeled[: last + 1] if len(rows)]
        used = {"never updated": known[:1], "last period": known[-1:], "last three": known[-3:]}.get(strategy, known)
        train = pd.concat(used)
        ages = (train[POSITION].max() - train[POSITION].to_numpy()) / len(periods[0])
        weights = np.power(0.5, ages) if strategy == "half-life" else None
        predictions.append(predict(table, kind, train, periods[last + 1], inputs, weights))
    return table.loss(predictions)
