"""Real tables with natural users, from the Rdatasets collection. Each user is one device."""

import zlib
from dataclasses import dataclass
from itertools import chain
from pathlib import Path

import numpy as np
import pandas as pd

USER = "user"
TARGET = "y"
TEST_FOLDS = 5


@dataclass(frozen=True)
class Table:
    """Rows with the device in `user` and the target in `y`. A string target means classification."""

    name: str
    rows: pd.DataFrame
    numbers: list[str]
    categories: list[str]
    texts: list[str]

    @property
    def inputs(self) -> list[str]:
        return self.numbers + self.categories + self.texts

    @property
    def classes(self) -> list[str] | None:
        target = self.rows[TARGET]
        return None if pd.api.types.is_numeric_dtype(target) else sorted(target.unique())

    @property
    def is_test(self) -> pd.Series:
        return self.rows[USER].map(lambda user: zlib.crc32(user.encode()) % TEST_FOLDS == 0)

    @property
    def train(self) -> pd.DataFrame:
        return self.rows[~self.is_test]

    @property
    def test(self) -> pd.DataFrame:
        return self.rows[self.is_test]

    def skill(self, predicted: np.ndarray) -> float:
        """One minus the test rows' squared error or log loss over that of a constant."""
        truth = self.test[TARGET].to_numpy()
        if self.classes is None:
            return float(1 - np.mean((predicted - truth) ** 2) / np.mean((self.train[TARGET].mean() - truth) ** 2))
        labels = np.searchsorted(self.classes, truth)
        rates = self.train[TARGET].value_counts(normalize=True).reindex(self.classes, fill_value=1e-9).to_numpy()
        of_truth = np.clip(predicted[np.arange(len(labels)), labels], 1e-15, 1)
        return float(1 - np.log(of_truth).mean() / np.log(rates[labels]).mean())


def pick(name, rows, user, target, numbers, categories="", texts="") -> Table:
    kinds = [names.split() for names in (numbers, categories, texts)]
    picked = rows[list(chain(*kinds))].assign(**{USER: user.astype(str), TARGET: target})[target.notna() & user.notna()]
    picked = picked.assign(**{column: "c" + picked[column].astype(str) for column in kinds[1]})
    picked = picked.astype(dict.fromkeys(kinds[0], float)).rename(columns=plain)
    return Table(name, picked.reset_index(drop=True), *[[plain(column) for column in kind] for kind in kinds])


def plain(column: str) -> str:
    return column.replace(".", "_").lower()


def flag(values: pd.Series) -> pd.Series:
    return values.map({True: "up", False: "down"})


def birds(rows: pd.DataFrame) -> Table:
    rows = rows[(rows.remarks != "") & rows.remarks.notna() & rows.effect.notna()]
    user = rows.opid.astype(str) + rows.state.astype(str)
    return pick("birds", rows, user, flag(rows.effect != "None"), "ac_mass height speed", "phase_of_flt", "remarks")


# By name: the file, and the function that selects its columns.
DESIGN = {
    "ratings": ("lme4/InstEval", lambda r: pick("ratings", r, r.s, r.y, "studage lectage service", "d dept")),
    "flights": (
        "openintro/nycflights",
        lambda r: pick(
            "flights", r, r.tailnum, r.arr_delay, "month day hour dep_delay air_time distance", "carrier origin dest"
        ),
    ),
    "storms": (
        "dplyr/storms",
        lambda r: pick("storms", r, r.name + r.year.astype(str), r.status, "year month lat long wind pressure"),
    ),
    "birds": ("openintro/birds", birds),
    "wages": (
        "sampleSelection/nlswork",
        lambda r: pick(
            "wages",
            r,
            r.idcode,
            r.ln_wage,
            "year age grade ttl_exp tenure hours wks_ue south",
            "race ind_code occ_code",
        ),
    ),
    "doctors": (
        "COUNT/rwm5yr",
        lambda r: pick("doctors", r, r.id, r.docvis, "hospvis year age hhninc educ female outwork kids", "edlevel"),
    ),
    "crashes": (
        "DAAG/nassCDS",
        lambda r: pick(
            "crashes", r, r.caseid, r.dead, "ageOFocc yearVeh frontal weight", "dvcat airbag seatbelt sex abcat occRole"
        ),
    ),
    "chemistry": (
        "mlmRev/Chem97",
        lambda r: pick("chemistry", r, r.school, r.score, "age gcsescore", "gender lea"),
    ),
    "pupils": (
        "mlmRev/star",
        lambda r: pick("pupils", r, r.id, r.math, "exp read yrs", "sch gr cltype ses schtype sx eth"),
    ),
    "covid": (
        "medicaldata/covid_testing",
        lambda r: pick(
            "covid",
            r,
            r.subject_id,
            flag(r.result == "positive"),
            "pan_day age drive_thru_ind orderset col_rec_tat",
            "gender clinic_name demo_group payor_group patient_class",
        ),
    ),
    "fares": ("wooldridge/airfare", lambda r: pick("fares", r, r.id, r.fare, "year dist passen bmktshr")),
    "salaries": (
        "Lahman/Salaries",
        lambda r: pick("salaries", r, r.playerID, np.log(r.salary.where(r.salary > 0)), "yearID", "teamID lgID"),
    ),
    "tuna": (
        "Ecdat/Tuna",
        lambda r: pick(
            "tuna", r, r["Tuna.hid"], r["Tuna.choice"], "price.skw price.cosw price.sko price.coso price.pw"
        ),
    ),
}

HELD_OUT = {
    "growth": (
        "mlmRev/egsingle",
        lambda r: pick(
            "growth", r, r.childid, r.math, "year grade retained black hispanic size lowinc mobility", "female schoolid"
        ),
    ),
    "ketchup": (
        "Ecdat/Ketchup",
        lambda r: pick(
            "ketchup", r, r["Ketchup.hid"], r["Ketchup.choice"], "price.heinz price.hunts price.delmonte price.stb"
        ),
    ),
    "vaccines": (
        "mlmRev/guImmun",
        lambda r: pick("vaccines", r, r.mom, r.immun, "pcInd81", "kid2p mom25p ord ethn momEd husEd momWork rural"),
    ),
    "batting": (
        "Lahman/BattingPost",
        lambda r: pick("batting", r, r.playerID, r.RBI, "yearID G AB H BB SO", "round lgID"),
    ),
    "schools": (
        "wooldridge/school93_98",
        lambda r: pick("schools", r, r.schid, r.math4, "year lunch enrol rexpp found"),
    ),
    "earnings": (
        "AER/PSID7682",
        lambda r: pick(
            "earnings",
            r,
            r.id,
            r.wage,
            "experience weeks education year",
            "occupation industry south smsa married gender union ethnicity",
        ),
    ),
}

TABLES = DESIGN | HELD_OUT


def read(name: str, folder: Path) -> Table:
    """Reads a table from a folder with the collection's CSV files. The word None is a value in one of them."""
    file, select = TABLES[name]
    return select(pd.read_csv(folder / f"{Path(file).name}.csv", keep_default_na=False, na_values=["", "NA"]))
