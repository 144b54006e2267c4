"""Builds the orders of Online Retail with their late labels, and predicts them with LightGBM, retrained weekly.

Usage: shop_lightgbm.py FOLDER, which has a CSV file of invoice lines per day. Prints the orders as JSON.
"""

import json
import sys
from datetime import timedelta
from pathlib import Path

import lightgbm as lgb
import numpy as np
import pandas as pd

START = pd.Timestamp("2011-03-01")
WEEKS = 13
WEEK = timedelta(days=7)
RETURN_PERIOD = timedelta(days=14)
NEXT_PERIOD = timedelta(days=60)
MIN_RETURN = 25
UNREPORTED = 0.15
INPUTS = ["total", "lines", "quantity", "maxPrice", "abroad", "weekday", "hour", "count30", "sum365", "mean365"]


def read_orders(folder: Path) -> pd.DataFrame:
    files = sorted(folder.rglob("*.csv"))
    lines = pd.concat(pd.read_csv(file, dtype={"InvoiceNo": str, "StockCode": str}) for file in files)
    lines = lines[lines.CustomerID.notna() & (lines.UnitPrice > 0)]
    lines = lines.assign(time=pd.to_datetime(lines.InvoiceDate), value=lines.Quantity * lines.UnitPrice)
    lines = lines.sort_values("time", kind="stable")
    is_return = lines.InvoiceNo.str.startswith("C")
    sold = lines[~is_return]
    orders = sold.groupby("InvoiceNo", sort=False).agg(
        time=("time", "min"),
        customer=("CustomerID", "first"),
        country=("Country", "first"),
        total=("value", "sum"),
        lines=("value", "size"),
        quantity=("Quantity", "sum"),
        maxPrice=("UnitPrice", "max"),
    )
    orders["customer"] = orders.customer.astype(int).astype(str)

    # A returned article belongs to the customer's latest order of it.
    keys = ["CustomerID", "StockCode"]
    back = pd.merge_asof(
        lines[is_return][["time", "value", *keys]],
        sold[["time", "InvoiceNo", *keys]],
        on="time",
        by=keys,
        tolerance=RETURN_PERIOD,
    ).dropna()
    returned_at = back[-back.groupby("InvoiceNo").value.cumsum() >= MIN_RETURN].groupby("InvoiceNo").time.min()
    orders["returned"] = orders.index.isin(returned_at.index)
    known_at = returned_at.reindex(orders.index).fillna(orders.time + RETURN_PERIOD)
    orders["returnedAt"] = known_at.mask(np.random.default_rng(1).random(len(orders)) < UNREPORTED)

    following = orders.groupby("customer")[["time", "total"]].shift(-1)
    is_late = ~(following.time - orders.time <= NEXT_PERIOD)
    orders["nextLog"] = np.log(following.total).mask(is_late)
    orders["nextAt"] = following.time.mask(is_late)
    return orders[orders.time < START + WEEKS * WEEK].rename_axis("id").reset_index()


def to_inputs(orders: pd.DataFrame) -> pd.DataFrame:
    windows = {}
    for _, own in orders.groupby("customer"):
        for row, time in own.time.items():
            year = own[own.time < time]
            month = year[year.time >= time - timedelta(days=30)]
            windows[row] = {"count30": len(month), "sum365": year.total.sum(), "mean365": year.total.mean()}
    return orders.join(pd.DataFrame.from_dict(windows, orient="index")).assign(
        abroad=orders.country != "United Kingdom", weekday=orders.time.dt.weekday, hour=orders.time.dt.hour
    )[INPUTS]


def predict_weekly(orders: pd.DataFrame, inputs: pd.DataFrame, label: str, known_at: str) -> pd.Series:
    """The reference knows how long a return can take. For the next order, it learns all that has arrived."""
    is_class = label == "returned"
    settings = {
        "objective": "binary" if is_class else "regression",
        "num_leaves": 8,
        "learning_rate": 0.05,
        "verbose": -1,
        "num_threads": 1,
    }
    predictions = pd.Series(np.nan, index=orders.index)
    for week in range(WEEKS):
        now = START + week * WEEK
        is_known = (orders[known_at] < now) & (not is_class or orders.time < now - RETURN_PERIOD)
        rows = lgb.Dataset(inputs[is_known], orders[label][is_known].astype(float), free_raw_data=False)
        folds = lgb.cv(settings, rows, 1_000, stratified=is_class, callbacks=[lgb.early_stopping(30, verbose=False)])
        model = lgb.train(settings, rows, len(next(iter(folds.values()))))
        is_due = orders.time.between(now, now + WEEK, inclusive="left")
        predictions[is_due] = model.predict(inputs[is_due])
    return predictions


def main() -> None:
    orders = read_orders(Path(sys.argv[1]))
    inputs = to_inputs(orders)
    orders["peerReturned"] = predict_weekly(orders, inputs, "returned", "returnedAt")
    orders["peerNextLog"] = predict_weekly(orders, inputs, "nextLog", "nextAt")
    print(json.dumps({"orders": json.loads(orders.to_json(orient="records", date_format="iso"))}))


if __name__ == "__main__":
    main()
