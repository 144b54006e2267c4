"""The independent side of `scripts/bench projects`: pandas and LightGBM with its defaults.

Usage: projects.py flights|visits|samples, in the folder where the tutorial ran.
Prints JSON with the ROC AUC on the later rows of OrleansMl's predictions and of a model trained here.
"""

import json
import sys

import lightgbm
import pandas as pd
from sklearn.metrics import roc_auc_score

TARGETS = {"flights": "late", "visits": "died", "samples": "died"}
EXCLUDED = {
    "flights": ["time_hour", "tailnum"],
    "visits": ["patient"],
    "samples": ["follow_up_days"],
}


def join_flights(flights: pd.DataFrame) -> pd.DataFrame:
    """Add the latest weather at the origin, the plane and the weekday, keeping the row order."""
    weather = pd.read_csv("weather.csv", parse_dates=["time_hour"]).sort_values("time_hour")
    planes = pd.read_csv("planes.csv")[["tailnum", "year", "seats", "engines"]]
    flights = flights.assign(time_hour=pd.to_datetime(flights["time_hour"]), row=flights.index)

    joined = pd.merge_asof(
        flights.sort_values("time_hour"),
        weather,
        on="time_hour",
        by="origin",
        tolerance=pd.Timedelta(hours=3),
    )
    joined = joined.merge(planes, on="tailnum", how="left")
    joined["weekday"] = joined["time_hour"].dt.dayofweek
    return joined.sort_values("row").drop(columns="row").reset_index(drop=True)


def score(project: str) -> dict[str, float]:
    """Train on the earlier rows, and score both models on the later ones."""
    target = TARGETS[project]
    earlier, later = pd.read_csv(f"{project}.csv"), pd.read_csv(f"{project}-later.csv")
    rows = pd.concat([earlier, later], ignore_index=True)
    if project == "flights":
        rows = join_flights(rows)

    labels = rows.pop(target) == "yes"
    inputs = rows.drop(columns=EXCLUDED[project])
    strings = inputs.select_dtypes(exclude="number").columns
    inputs = inputs.astype(dict.fromkeys(strings, "category"))

    cut = len(earlier)
    model = lightgbm.LGBMClassifier(random_state=0, verbose=-1).fit(inputs[:cut], labels[:cut])
    return {
        "ours": roc_auc_score(labels[cut:], read_probabilities(project)),
        "peer": roc_auc_score(labels[cut:], model.predict_proba(inputs[cut:])[:, 1]),
    }


def read_probabilities(project: str) -> pd.Series:
    """Return the probability of "yes" from the output of `oml predict --file`."""
    predictions = pd.read_csv(f"{project}-predictions.csv")
    return predictions[f"predicted_{TARGETS[project]}_probability"]


if __name__ == "__main__":
    print(json.dumps(score(sys.argv[1])))
