"""What surrounds the versions of continuous training: a new training of the user's, reports and deletion."""

import json
import uuid

import numpy as np
import pandas as pd
import pytest
from test_continuous_training import Loop, draw

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")


def test_a_new_training_is_compared_only_on_cases_that_the_champion_has_not_learned(silo):
    rows = draw(1_600, 0).assign(case=range(1_600))
    loop = Loop(silo, rows[:500], key="case")
    assert loop.cycle(rows[500:900]).champion > 1

    loop.client.import_dataset(loop.name, rows.astype({"case": str}))
    candidate = loop.client.train(loop.config, progress=False).model
    comparison = json.loads(silo.oml("model", "compare", candidate, "--json").stdout)

    cases = loop.client.export_dataset(loop.name, split="test").case.astype(int)
    assert comparison["slices"][0]["rows"] == (cases >= 900).sum()
    assert comparison["learnedCases"] == (cases < 900).sum()


def test_without_new_cases_the_versions_own_scores_count_too(silo):
    rows = draw(900, 0).assign(case=range(900))
    loop = Loop(silo, rows[:500], key="case")
    champion = loop.cycle(rows[500:]).champion

    loop.client.import_dataset(loop.name, rows)
    candidate = loop.client.train(loop.config, progress=False).model
    promotion = silo.oml("model", "promote", candidate, "--if", "no_regression").stdout

    assert f"{loop.name}@{champion} may have been trained on these rows" in " ".join(promotion.split())


def test_a_redeployment_repeats_no_case_whose_outcome_waits_or_whose_key_is_spelled_differently(silo):
    rows = draw(700, 0).assign(case=range(700))
    served = rows.assign(case=[f"{case}.0" for case in rows.case])
    loop = Loop(silo, rows[:500], key="case")
    loop.cycle(served[500:600])
    loop.report(loop.predict(served[600:]))

    loop.client.import_dataset(loop.name, rows)
    loop.client.set_alias(loop.client.train(loop.config, progress=False).model)
    loop.cycle()

    cases = loop.client.export_dataset(f"{loop.name}-outcomes").case
    assert sorted(cases.astype(float)) == list(range(700))


def test_a_report_after_a_small_update_uses_later_outcomes_or_says_that_it_has_too_few(silo):
    loop = Loop(silo, draw(1_000, 0))
    loop.cycle(draw(300, 1))
    loop.cycle(draw(60, 2))
    small = loop.client.get_model(f"{loop.name}@latest")
    assert small.raw["judged"]["rows"] < 30

    early = silo.oml("model", "report", small.id, "--json").stdout
    loop.cycle(draw(200, 3))
    later = json.loads(silo.oml("model", "report", small.id, "--again", "--json").stdout)

    assert "few_rows" in early
    assert (later["rows"], later["isHeldOut"]) == (200, True)


@pytest.mark.parametrize("is_own", [False, True])
def test_a_model_takes_along_its_derived_rows_but_no_dataset_of_the_user(silo, is_own):
    client, name = orleansml.Client(silo.url, silo.key), f"derived-{uuid.uuid4().hex[:8]}"
    rows = draw(300, 0, has_classes=True).assign(at=pd.date_range("2026-01-01", periods=300, freq="D"))
    config = {"model": name, "model_type": "trees", "input_features": "all", "time": "at"}
    config |= {"output_features": [{"name": "y", "type": "category"}]}
    if is_own:
        config["dataset"] = f"{name}-rows"
    else:
        rows = rows.assign(y=np.where(rows.y, "yes", None))
        config |= {"dataset": name, "outcomes": {"wait": "10d", "default": "no"}}
    client.import_dataset(config["dataset"], rows)
    client.train(config, progress=False)
    assert f"{name}-rows" in client.list_datasets().index

    client.delete("model", name, purge=True)

    assert [each for each in client.list_datasets().index if each.startswith(name)] == [config["dataset"]]
