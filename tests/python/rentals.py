"""Generated hourly bike rentals, whose weather follows the seasons, the time of day and passing fronts."""

import numpy as np
import pandas as pd
from bench_monitoring.tables import START, TARGET, TIME, WINDOWS, Table

HISTORY_ROWS = 8_760
WINDOW_ROWS = 336


def rentals(name, has_classes=False):
    random = np.random.default_rng(1)
    rows = HISTORY_ROWS + WINDOWS * WINDOW_ROWS
    time = pd.date_range(START, periods=rows, freq="h")
    hour = time.hour.to_numpy()

    def front():
        slow = pd.Series(random.normal(size=rows)).ewm(span=72).mean().to_numpy()
        return slow / slow.std()

    daylight = np.cos((hour - 15) * np.pi / 12)
    clouds = front()
    temp = 15 - 10 * np.cos(time.dayofyear.to_numpy() * 2 * np.pi / 365) + 3 * daylight + 2.5 * front()
    hum = np.clip(62 - 12 * daylight + 10 * clouds + random.normal(0, 5, rows), 5, 100)
    weather = np.array(["clear", "mist", "rain"])[np.digitize(clouds + random.normal(0, 0.7, rows), [0.4, 1.4])]
    working = (time.dayofweek < 5).astype(int)
    peaks = np.where(working, np.exp(-((hour - 8) ** 2) / 3) + np.exp(-((hour - 17) ** 2) / 4), (daylight + 1) / 3)
    demand = (20 + 400 * peaks) * (0.4 + temp / 25) * np.where(weather == "rain", 0.5, 1)
    users = demand + random.normal(0, 30, rows)
    target = np.where(users * random.lognormal(0, 0.6, rows) > 220, "busy", "calm").astype(object)
    columns = {"hour": hour, "workingday": working, "month": time.month, "temp": temp.round(1), "hum": hum.round()}
    frame = pd.DataFrame(columns | {"weather": weather.astype(object), TARGET: target if has_classes else users})
    return Table(name, frame.assign(**{TIME: time}), WINDOW_ROWS)
