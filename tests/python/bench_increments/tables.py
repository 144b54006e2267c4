"""The real tables, each in the order in which its rows arose. docs/reference/benchmarks.md names their sources."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import pandas as pd

PERIODS = 10
TARGET = "y"
POSITION = "t"


@dataclass(frozen=True)
class Table:
    """Rows with the target in `y`. Strings are categories, so a string target means classification."""

    name: str
    rows: pd.DataFrame
    period_count: int = PERIODS

    @property
    def classes(self) -> list[str] | None:
        target = self.rows[TARGET]
        return sorted(target.unique()) if target.dtype == object else None

    @property
    def inputs(self) -> list[str]:
        return [column for column in self.rows if column not in (TARGET, POSITION)]

    def periods(self) -> list[pd.DataFrame]:
        return [self.rows.iloc[part] for part in np.array_split(np.arange(len(self.rows)), self.period_count)]

    def shuffled(self) -> "Table":
        return numbered(self.name, self.rows.sample(frac=1, random_state=0))

    def loss(self, predictions: list[np.ndarray]) -> float:
        """The log loss or RMSE of one version per period, each on the period after the one that it learned last."""
        return self.loss_on(pd.concat(self.periods()[-len(predictions) :]), np.concatenate(predictions))

    def loss_on(self, rows: pd.DataFrame, predicted: np.ndarray) -> float:
        truth = rows[TARGET]
        if self.classes is None:
            return float(np.sqrt(np.mean((predicted - truth.to_numpy()) ** 2)))
        of_truth = predicted[np.arange(len(truth)), np.searchsorted(self.classes, truth)]
        return float(-np.mean(np.log(np.clip(of_truth, 1e-15, 1))))


def numbered(name: str, rows: pd.DataFrame) -> Table:
    return Table(name, rows.reset_index(drop=True).assign(**{POSITION: np.arange(len(rows))}))


def pick(rows: pd.DataFrame, target: pd.Series, inputs: str, categories: str = "") -> pd.DataFrame:
    picked = rows[inputs.split() + categories.split()].assign(**{TARGET: target}).dropna()
    picked = picked.assign(**{column: "c" + picked[column].astype(str) for column in categories.split()})
    return picked.rename(columns=lambda column: column.replace(".", ""))


def flag(values: pd.Series) -> pd.Series:
    return values.map({True: "up", False: "down"})


def with_clock(rows: pd.DataFrame, column: str) -> pd.DataFrame:
    times = pd.to_datetime(rows[column])
    return rows.assign(hour=times.dt.hour, weekday=times.dt.weekday)


def elec(rows: pd.DataFrame) -> pd.DataFrame:
    return pick(rows, flag(rows["class"] == 1), "period nswprice nswdemand vicprice vicdemand transfer")[::5]


def weather(rows: pd.DataFrame) -> pd.DataFrame:
    return pick(rows, flag(rows.target == 1), " ".join(rows.columns[:-1]))[::2]


def bikes(rows: pd.DataFrame) -> pd.DataFrame:
    return pick(rows, rows.users, "holiday workingday temp atemp hum windspeed weekday", "weather hour")


def days(rows: pd.DataFrame) -> pd.DataFrame:
    by_day = rows.groupby(rows.date_time.str[:10])
    return pick(by_day.mean(numeric_only=True), by_day.users.sum(), "workingday temp hum windspeed")


def demand(rows: pd.DataFrame) -> pd.DataFrame:
    return pick(with_clock(rows, "Time"), rows.Demand, "Temperature", "Holiday hour weekday")[::5]


def turbine(rows: pd.DataFrame) -> pd.DataFrame:
    return pick(rows, rows.NOX, "AT AP AH AFDP GTEP TIT TAT TEY CDP")[::3]


def storms(rows: pd.DataFrame) -> pd.DataFrame:
    kinds = rows.status.where(rows.status.isin(["hurricane", "tropical storm", "tropical depression"]), "other")
    return pick(rows, kinds, "month lat long pressure")[::2]


def flights(rows: pd.DataFrame) -> pd.DataFrame:
    rows = rows.sort_values(["month", "day", "dep_time"], kind="stable")
    return pick(rows, flag(rows.arr_delay > 15), "hour distance", "carrier origin")[::2]


def wages(rows: pd.DataFrame) -> pd.DataFrame:
    rows = rows.sort_values("year", kind="stable")
    return pick(rows, rows.ln_wage, "age grade ttl_exp tenure hours south not_smsa", "race occ_code")[::2]


def diamonds(rows: pd.DataFrame) -> pd.DataFrame:
    # The file is sorted by price, so it only serves as a table without drift.
    rows = rows.sample(frac=0.3, random_state=1)
    return pick(rows, np.log(rows.price), "carat depth table x z", "cut color clarity")


def air(rows: pd.DataFrame) -> pd.DataFrame:
    return pick(with_clock(rows, "datetime"), rows.no2, "o3 pm10 veloc. direc. so2", "hour weekday")[::5]


def hotel(rows: pd.DataFrame) -> pd.DataFrame:
    numbers = "lead_time stays_in_weekend_nights stays_in_week_nights adults children total_of_special_requests"
    return pick(rows, rows.avg_price_per_room, numbers, "meal market_segment reserved_room_type customer_type")


def chicago(rows: pd.DataFrame) -> pd.DataFrame:
    return pick(with_clock(rows, "date"), rows.ridership, "Austin Clark_Lake Belmont temp wind percip", "weekday")


def covid(rows: pd.DataFrame) -> pd.DataFrame:
    rows = rows.sort_values("pan_day", kind="stable")
    return pick(rows, flag(rows.result == "positive"), "age drive_thru_ind orderset col_rec_tat", "gender demo_group")


def housing(rows: pd.DataFrame) -> pd.DataFrame:
    rows = rows.sort_values("date", kind="stable")
    return pick(rows, rows["median"], "month sales listings inventory", "city")


def football(rows: pd.DataFrame) -> pd.DataFrame:
    result = np.sign(rows.HomeGoals - rows.AwayGoals).map({1: "home", 0: "draw", -1: "away"})
    return pick(rows, result, "Round", "HomeTeam AwayTeam")


def vocabulary(rows: pd.DataFrame) -> pd.DataFrame:
    return pick(rows, rows.vocab, "age educ", "gender nativeBorn")[::2]


def crashes(rows: pd.DataFrame) -> pd.DataFrame:
    rows = rows.sort_values("yearacc", kind="stable")
    return pick(rows, flag(rows.injSeverity >= 3), "frontal ageOFocc yearVeh deploy", "dvcat seatbelt sex occRole")[::2]


def building(rows: pd.DataFrame) -> pd.DataFrame:
    return pick(with_clock(rows, "timestamp"), rows.building_1, "building_2", "hour weekday")


def rain(rows: pd.DataFrame) -> pd.DataFrame:
    rows = rows.sort_values("time_hour", kind="stable")
    return pick(rows, flag(rows.precip > 0), "temp dewp humid wind_speed visib", "origin")[::3]


def salaries(rows: pd.DataFrame) -> pd.DataFrame:
    rows = rows.sort_values("yearID", kind="stable")
    rows = rows.assign(seasons=rows.groupby("playerID").cumcount())
    return pick(rows, np.log(rows.salary.clip(lower=1e4)), "seasons", "teamID lgID")[::3]


def police(rows: pd.DataFrame) -> pd.DataFrame:
    rows = rows.sort_values("response_datetime", kind="stable")
    return pick(rows, flag(rows.force_type == "Bodily Force"), "age", "is_911_call sex race precinct")


def doctors(rows: pd.DataFrame) -> pd.DataFrame:
    rows = rows.sort_values("year", kind="stable")
    return pick(rows, rows.docvis, "age outwork female married kids hhninc educ")[::2]


def emissions(rows: pd.DataFrame) -> pd.DataFrame:
    return pick(rows, rows.LNOx, "LNOxEm sqrtWS")


def earnings(rows: pd.DataFrame) -> pd.DataFrame:
    rows = rows.sort_values("year", kind="stable")
    return pick(rows, rows.earnings, "age", "gender degree")[::2]


def strikes(rows: pd.DataFrame) -> pd.DataFrame:
    rows = rows.iloc[np.argsort(pd.to_datetime(rows.date).to_numpy(), kind="stable")]
    return pick(rows, flag(rows.effect.notna()), "height speed ac_mass num_engs", "time_of_day phase_of_flt sky")


Reader = tuple[str, Callable[[pd.DataFrame], pd.DataFrame]]

# The update methods were designed on these tables.
DESIGN: dict[str, Reader] = {
    "elec": ("elec", elec),
    "weather": ("weather", weather),
    "bikes": ("bike_sharing_dataset_clean", bikes),
    "days": ("bike_sharing_dataset_clean", days),
    "demand": ("vic_electricity", demand),
    "turbine": ("turbine_emission", turbine),
    "storms": ("storms", storms),
    "flights": ("nycflights", flights),
    "wages": ("nlswork", wages),
    "diamonds": ("diamonds", diamonds),
    "air": ("air_quality_valencia_no_missing", air),
    "hotel": ("hotel_rates", hotel),
    "chicago": ("Chicago", chicago),
    "covid": ("covid_testing", covid),
    "housing": ("txhousing", housing),
    "football": ("Bundesliga", football),
    "vocabulary": ("GSSvocab", vocabulary),
    "crashes": ("nassCDS", crashes),
}

HELD_OUT: dict[str, Reader] = {
    "building": ("bdg2_hourly_sample", building),
    "rain": ("nycweather", rain),
    "salaries": ("Salaries", salaries),
    "police": ("mn_police_use_of_force", police),
    "doctors": ("rwm5yr", doctors),
    "emissions": ("NOxEmissions", emissions),
    "earnings": ("CPSSW9204", earnings),
    "strikes": ("birds", strikes),
}

TABLES = DESIGN | HELD_OUT


def read(name: str, folder: Path) -> Table:
    file, prepare = TABLES[name]
    return numbered(name, prepare(pd.read_csv(folder / f"{file}.csv")))
