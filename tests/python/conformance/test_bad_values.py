"""Jobs whose phones have values that the start version has never seen."""

from concurrent.futures import ThreadPoolExecutor
from functools import partial

import numpy as np
import pandas as pd
import pytest

import orleansml

from .fleet import Fleet, contribute

MODEL = "kit-reading"
MILLISECONDS_PER_DAY = 86_400_000


def rows(seed, count=80, kinds=("news", "offer")):
    random = np.random.default_rng(seed)
    table = pd.DataFrame({"minutes": random.normal(60, 20, count).clip(0, 400), "kind": random.choice(kinds, count)})
    table["floor"] = random.integers(1, 4, count)
    return table.assign(opened=random.random(count) < 1 / (1 + np.exp((60 - table.minutes) / 20)))


def examples(table):
    return table.to_dict("records")


@pytest.fixture(scope="module")
def start(silo, tmp_path_factory):
    folder = tmp_path_factory.mktemp("reading")
    rows(1, 1000).to_csv(folder / "rows.csv", index=False)
    (folder / "model.yaml").write_text(f"""
        model: {MODEL}
        dataset: {MODEL}
        input_features:
          - {{ name: minutes, type: number }}
          - {{ name: kind, type: category }}
          - {{ name: floor, type: category }}
        output_features: [{{ name: opened, type: binary }}]
    """)
    silo.oml("dataset", "import", MODEL, folder / "rows.csv")
    silo.oml("train", folder / "model.yaml")
    return f"{MODEL}@1"


@pytest.fixture
def fleet(sdk, silo, network, drivers, tmp_path):
    created = Fleet(silo, None, network, partial(drivers, sdk), tmp_path)
    yield created
    created.cancel_jobs()


def accuracy(silo, version):
    test = rows(999, 2000)
    predicted = orleansml.Client(silo.url, silo.key).predict(version, test.drop(columns="opened"))
    return np.mean((predicted.iloc[:, -1] > 0.5) == test.opened)


@pytest.mark.parametrize("is_secure", [False, True], ids=["plain", "secure"])
def test_one_extreme_value_does_not_ruin_the_model(fleet, silo, start, is_secure):
    tables = [rows(10 + n) for n in range(4)]
    tables[0].loc[0, ["minutes", "opened"]] = [MILLISECONDS_PER_DAY, False]
    phones = [fleet.phone(examples(table), process=n) for n, table in enumerate(tables)]
    model = {"start": start, "register_as": fleet.name}
    fleet.submit(4, rounds=3, model=model, work={}, secure={"enabled": is_secure})

    with ThreadPoolExecutor(len(phones)) as pool:
        for _ in range(3):
            list(pool.map(contribute, phones))
    job = fleet.finish()

    assert accuracy(silo, job["version"]) >= accuracy(silo, start) - 0.01 > 0.6
    assert job["lastRound"].get("flaggedExamples") == (None if is_secure else {"bounded.minutes": 1})
    assert any("1 in 'minutes'" in note for note in job["notes"]) != is_secure


def test_a_job_names_a_column_with_many_unknown_categories_and_remembers_an_extreme_value(fleet, start):
    tables = [rows(10 + n, kinds=("news", "offer", "video", "poll")) for n in range(3)]
    for table in tables:
        table.loc[0, "floor"] = 13
    phones = [fleet.phone(examples(table)) for table in tables]
    phones[0].restart(examples=examples(tables[0].assign(minutes=MILLISECONDS_PER_DAY)))
    fleet.submit(3, rounds=2, model={"start": start, "register_as": fleet.name})

    contribute(phones[0])
    phones[0].restart(examples=examples(tables[0]))
    job = fleet.finish(phones)

    unknown = sum(table.kind.isin(["video", "poll"]).sum() for table in tables)
    assert job["lastRound"]["flaggedExamples"] == {"unknown.floor": 3, "unknown.kind": unknown}
    notes = " ".join(job["notes"])
    assert f"({unknown} of 240) have a category in 'kind'" in notes and "'floor'" not in notes
    assert "In round 1" in notes and "80 in 'minutes'" in notes
