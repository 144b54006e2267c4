"""Fits scikit-learn's linear model and LightGBM's default trees to each table; prints CPU times and test losses."""

import json
import sys
import time

import numpy as np
import pandas as pd
from lightgbm import LGBMClassifier, LGBMRegressor
from sklearn.compose import make_column_transformer
from sklearn.impute import SimpleImputer
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.metrics import log_loss, mean_squared_error
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder, StandardScaler

results = {}
for table in pd.read_csv(sys.argv[1], sep="\t").itertuples():
    train = pd.read_csv(f"{sys.argv[2]}/{table.name}.train.csv")
    rows = pd.concat([train, pd.read_csv(f"{sys.argv[2]}/{table.name}.test.csv")], ignore_index=True)
    target = rows.pop(str(table.target))
    categories = rows.select_dtypes(exclude="number").columns
    rows[categories] = rows[categories].astype(str).astype("category")
    is_training = rows.index < len(train)
    is_number = table.kind == "number"

    preprocessing = make_column_transformer(
        (OneHotEncoder(handle_unknown="ignore"), categories),
        remainder=make_pipeline(SimpleImputer(), StandardScaler()),
    )
    # The default tolerance stops short of the minimum that the cluster's solver reaches.
    linear = Ridge() if is_number else LogisticRegression(solver="newton-cg", tol=1e-8)
    trees = (LGBMRegressor if is_number else LGBMClassifier)(n_jobs=1, verbosity=-1)
    for name, model in {"linear": make_pipeline(preprocessing, linear), "trees": trees}.items():
        start = time.process_time()
        model.fit(rows[is_training], target[is_training])
        seconds = time.process_time() - start

        if is_number:
            loss = np.sqrt(mean_squared_error(target[~is_training], model.predict(rows[~is_training])))
        else:
            is_scored = target.isin(model.classes_) & ~is_training
            loss = log_loss(target[is_scored], model.predict_proba(rows[is_scored]), labels=model.classes_)
        results[f"{table.name}, {name}"] = {"seconds": seconds, "metric": "rmse" if is_number else "loss", "loss": loss}

print(json.dumps(results))
