"""The real tables, each in time order: a history, followed by windows. docs/reference/benchmarks.md names their sources."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import pandas as pd
from bench_increments.tables import flag, with_clock

WINDOWS = 24
TARGET = "y"
TIME = "t"
START = pd.Timestamp("2020-01-01")


@dataclass(frozen=True)
class Table:
    """Rows with the target in `y` and their position as a time in `t`. A string target means classification."""

    name: str
    rows: pd.DataFrame
    window_rows: int

    @property
    def inputs(self) -> list[str]:
        return [column for column in self.rows if column not in (TARGET, TIME)]

    @property
    def classes(self) -> list[str] | None:
        return sorted(self.rows[TARGET].unique()) if self.rows[TARGET].dtype == object else None

    @property
    def history(self) -> pd.DataFrame:
        return self.rows[: -WINDOWS * self.window_rows]

    def window(self, number: int) -> pd.DataFrame:
        start = len(self.history) + number * self.window_rows
        return self.rows[start : start + self.window_rows]


def pick(rows: pd.DataFrame, target: pd.Series, numbers: str, categories: str = "") -> pd.DataFrame:
    """Keeps the missing values of inputs, because their natural variation must raise no alert."""
    picked = rows[numbers.split() + categories.split()].assign(**{TARGET: target}).dropna(subset=TARGET)
    words = {column: picked[column].map(lambda value: f"c{value}", na_action="ignore") for column in categories.split()}
    return picked.assign(**words).rename(columns=lambda column: column.replace(".", ""))


def bikes(read) -> pd.DataFrame:
    rows = read("bike_sharing_dataset_clean")
    numbers = "holiday workingday temp atemp hum windspeed month hour weekday"
    return pick(rows, rows.users, numbers).assign(weather=rows.weather)[: 8_760 + WINDOWS * 336]


def flights(read) -> pd.DataFrame:
    key = ["origin", "month", "day", "hour"]
    rows = read("flights").sort_values(["month", "day", "sched_dep_time"], kind="stable")[::7]
    rows = rows.merge(read("nycweather").drop_duplicates(key), "left", on=key)
    numbers = "distance sched_dep_time month temp humid wind_speed precip visib"
    return pick(rows, flag(~(rows.arr_delay <= 15)), numbers, "carrier origin dest")[:48_000]


def elec(read) -> pd.DataFrame:
    rows = read("elec")[18_000:]
    return pick(rows, flag(rows["class"] == 1), "period nswprice nswdemand vicprice vicdemand transfer")


def turbine(read) -> pd.DataFrame:
    rows = read("turbine_emission")[::2]
    return pick(rows, rows.NOX, "AT AP AH AFDP GTEP TIT TAT TEY CDP")


def demand(read) -> pd.DataFrame:
    rows = with_clock(read("vic_electricity"), "Time")[::2]
    return pick(rows, rows.Demand, "Temperature hour weekday", "Holiday")


def rain(read) -> pd.DataFrame:
    rows = read("nycweather").sort_values("time_hour", kind="stable")
    return pick(rows, rows.visib, "temp dewp humid wind_speed wind_gust pressure precip hour", "origin")


def storms(read) -> pd.DataFrame:
    rows = read("storms")
    return pick(rows, rows.wind, "month lat long pressure hour", "status")


def covid(read) -> pd.DataFrame:
    rows = read("covid_testing").sort_values("pan_day", kind="stable")
    numbers = "age drive_thru_ind orderset col_rec_tat rec_ver_tat"
    return pick(rows, flag(rows.result == "positive"), numbers, "gender demo_group payor_group patient_class")


def housing(read) -> pd.DataFrame:
    rows = read("txhousing").sort_values("date", kind="stable")
    return pick(rows, np.log(rows.sales), "month median listings inventory", "city")


def crashes(read) -> pd.DataFrame:
    rows = read("nassCDS").sort_values("yearacc", kind="stable")
    return pick(rows, flag(rows.injSeverity >= 3), "frontal ageOFocc yearVeh deploy", "dvcat seatbelt sex occRole")


def wages(read) -> pd.DataFrame:
    rows = read("nlswork").sort_values("year", kind="stable")
    return pick(rows, rows.ln_wage, "age grade ttl_exp tenure hours south not_smsa", "race occ_code")


def air(read) -> pd.DataFrame:
    rows = with_clock(read("air_quality_valencia_no_missing"), "datetime")[::2]
    return pick(rows, rows.no2, "o3 pm10 veloc. direc. so2 hour weekday")


def hotel(read) -> pd.DataFrame:
    rows = read("hotel_rates")
    numbers = "lead_time stays_in_week_nights adults children total_of_special_requests historical_adr"
    return pick(rows, rows.avg_price_per_room, numbers, "meal market_segment reserved_room_type customer_type country")


def weather(read) -> pd.DataFrame:
    rows = read("weather")
    return pick(rows, flag(rows.target == 1), " ".join(rows.columns[:-1]))


def rodents(read) -> pd.DataFrame:
    rows = read("complete")
    return pick(rows, rows.weight, "month hindfoot_length", "species_id sex plot_type")


def police(read) -> pd.DataFrame:
    rows = with_clock(read("mn_police_use_of_force").sort_values("response_datetime"), "response_datetime")
    categories = "is_911_call sex race precinct type_resistance subject_injury"
    return pick(rows, flag(rows.force_type == "Bodily Force"), "age hour", categories)


def batting(read) -> pd.DataFrame:
    rows = read("baseball").query("year >= 1920").sort_values("year", kind="stable")
    return pick(rows, rows.rbi, "g ab h hr bb so sb", "lg team")


def chicago(read) -> pd.DataFrame:
    rows = read("Chicago")
    return pick(rows, rows.ridership, "Clark_Lake Austin Belmont temp humidity wind percip Cubs_Home")


def strikes(read) -> pd.DataFrame:
    rows = read("birds")
    rows = rows.assign(date=pd.to_datetime(rows.date, format="mixed")).sort_values("date", kind="stable")
    categories = "phase_of_flt time_of_day sky birds_struck"
    return pick(rows, flag(rows.effect.notna()), "ac_mass num_engs height speed", categories)


def emissions(read) -> pd.DataFrame:
    rows = read("NOxEmissions")
    return pick(rows, rows.LNOx, "LNOxEm sqrtWS")


def vocabulary(read) -> pd.DataFrame:
    rows = read("GSSvocab").sort_values("year", kind="stable")
    return pick(rows, rows.vocab, "age educ", "gender nativeBorn")


def doctors(read) -> pd.DataFrame:
    rows = read("rwm5yr").sort_values("year", kind="stable")
    return pick(rows, flag(rows.outwork == 1), "age docvis female married kids hhninc educ")


def postseason(read) -> pd.DataFrame:
    rows = read("BattingPost").sort_values("yearID", kind="stable")
    return pick(rows, rows.R, "G AB H HR BB SO SB", "lgID")


Reader = tuple[Callable[..., pd.DataFrame], int]

# The detector was designed on these tables. Each has the rows of its window.
DESIGN: dict[str, Reader] = {
    "bikes": (bikes, 336),
    "flights": (flights, 1_000),
    "elec": (elec, 672),
    "turbine": (turbine, 336),
    "demand": (demand, 336),
    "rain": (rain, 504),
    "storms": (storms, 400),
    "covid": (covid, 300),
    "housing": (housing, 138),
    "crashes": (crashes, 500),
    "wages": (wages, 500),
    "air": (air, 336),
    "hotel": (hotel, 250),
    "weather": (weather, 365),
    "rodents": (rodents, 600),
    "police": (police, 250),
    "batting": (batting, 400),
}

HELD_OUT: dict[str, Reader] = {
    "chicago": (chicago, 91),
    "strikes": (strikes, 400),
    "emissions": (emissions, 168),
    "vocabulary": (vocabulary, 500),
    "doctors": (doctors, 400),
    "postseason": (postseason, 400),
}

TABLES = DESIGN | HELD_OUT


def read(name: str, folder: Path) -> Table:
    prepare, window_rows = TABLES[name]
    rows = prepare(lambda file: pd.read_csv(folder / f"{file}.csv")).reset_index(drop=True)
    return Table(name, rows.assign(**{TIME: START + pd.to_timedelta(rows.index, "h")}), window_rows)
