"""Trains one LightGBM model on hourly series with mlforecast, and forecasts them: TRAIN.csv OUTPUT.csv HORIZON LAG…"""

import json
import sys
import time

import pandas as pd
from lightgbm import LGBMRegressor
from mlforecast import MLForecast
from mlforecast.target_transforms import Differences, LocalStandardScaler


def forecast(rows: pd.DataFrame, horizon: int, lags: list[int]) -> pd.DataFrame:
    model = MLForecast(
        models={"predicted_y": LGBMRegressor(n_estimators=300, n_jobs=1, verbose=-1)},
        freq="h",
        lags=lags,
        date_features=["hour", "dayofweek"],
        target_transforms=[Differences([24]), LocalStandardScaler()],
    )
    return model.fit(rows, id_col="id", time_col="t", target_col="y").predict(horizon)


def main() -> None:
    rows = pd.read_csv(sys.argv[1], parse_dates=["t"])
    horizon, *lags = map(int, sys.argv[3:])

    # The first call compiles code.
    forecast(rows[rows.id == rows.id[0]], horizon, lags)
    started = time.process_time()
    forecasts = forecast(rows, horizon, lags)
    seconds = time.process_time() - started

    forecasts[["id", "t", "predicted_y"]].to_csv(sys.argv[2], index=False)
    print(json.dumps({"seconds": seconds}))


main()
