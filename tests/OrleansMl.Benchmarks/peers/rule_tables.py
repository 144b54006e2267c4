"""Prints a table of Rdatasets as JSON: its rows in the order of time, each with the answer of a business's rule of thumb.

Usage: rule_tables.py FILE, which is hotel_rates.csv or Chicago.csv (modeldata), nycflights.csv, ames.csv or email.csv (openintro), or
Computers.csv (Ecdat).
"""

import json
import sys
from collections.abc import Callable
from pathlib import Path

import pandas as pd


def describe(time: pd.Series, label: pd.Series, rule: pd.Series, numbers: pd.DataFrame, texts: pd.DataFrame) -> pd.DataFrame:
    """Names the columns after the properties of RuleRow."""
    rows = pd.DataFrame({"time": time, "label": label, "rule": rule})
    for prefix, inputs in (("n", numbers.astype(float)), ("c", texts.astype(str))):
        for place, name in enumerate(inputs, start=1):
            rows[f"{prefix}{place}"] = inputs[name]
    return rows.sample(frac=1, random_state=1).sort_values("time", kind="stable")


def hotel_rates(table: pd.DataFrame) -> pd.DataFrame:
    """A room costs what it did in earlier years at that date."""
    numbers = ["historical_adr", "lead_time", "adults", "children", "stays_in_weekend_nights", "stays_in_week_nights"]
    texts = ["meal", "market_segment", "reserved_room_type", "agent", "customer_type"]
    time = pd.to_datetime(table.arrival_date)
    return describe(time, table.avg_price_per_room, table.historical_adr, table[numbers], table[texts])


def nycflights(table: pd.DataFrame) -> pd.DataFrame:
    """A flight arrives over 15 minutes late if it leaves over 15 minutes late."""
    time = pd.to_datetime(table[["year", "month", "day"]])
    numbers, texts = table[["dep_delay", "distance", "hour"]], table[["carrier", "origin", "dest"]]
    return describe(time, table.arr_delay > 15, table.dep_delay > 15, numbers, texts)


def ames(table: pd.DataFrame) -> pd.DataFrame:
    """A house costs $120 per square foot."""
    numbers = ["area", "Lot.Area", "Overall.Qual", "Overall.Cond", "Year.Built", "Total.Bsmt.SF", "Garage.Cars", "Full.Bath"]
    texts = ["Neighborhood", "Bldg.Type", "House.Style", "Kitchen.Qual", "MS.Zoning"]
    time = pd.to_datetime(pd.DataFrame({"year": table["Yr.Sold"], "month": table["Mo.Sold"], "day": 1}))
    return describe(time, table.price.astype(float), 120.0 * table.area, table[numbers], table[texts])


def email(table: pd.DataFrame) -> pd.DataFrame:
    """A message is spam if it mentions a winner."""
    numbers = ["to_multiple", "sent_email", "attach", "dollar", "num_char", "line_breaks", "format", "re_subj"]
    time = pd.to_datetime(table.time).dt.tz_localize(None)
    return describe(time, table.spam == 1, table.winner == "yes", table[numbers], table[["winner", "number"]])


def chicago(table: pd.DataFrame) -> pd.DataFrame:
    """A station has as many riders as two weeks ago."""
    numbers = ["Clark_Lake", "Austin", "Quincy_Wells", "Belmont", "temp", "percip", "weather_snow", "Cubs_Home"]
    return describe(pd.to_datetime(table.date), table.ridership, table.Clark_Lake, table[numbers], table[[]])


def computers(table: pd.DataFrame) -> pd.DataFrame:
    """A computer costs $1,500 and $80 per megabyte of memory."""
    numbers, texts = table[["speed", "hd", "ram", "screen", "ads"]], table[["cd", "multi", "premium"]]
    months = table.trend - 1
    time = pd.to_datetime(pd.DataFrame({"year": 1993 + months // 12, "month": 1 + months % 12, "day": 1}))
    return describe(time, table.price.astype(float), 1500.0 + 80 * table.ram, numbers, texts)


TABLES: dict[str, Callable[[pd.DataFrame], pd.DataFrame]] = {
    each.__name__: each for each in (hotel_rates, nycflights, ames, email, chicago, computers)
}

if __name__ == "__main__":
    file = Path(sys.argv[1])
    described = TABLES[file.stem.lower()](pd.read_csv(file))
    print(json.dumps({"rows": json.loads(described.to_json(orient="records", date_format="iso"))}))
