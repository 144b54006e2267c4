"""A model that has learned its held-out rows is reported on and compared by its judged fit."""

import json

import pytest
from test_updates import TREES, Subject, rows

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning", "ignore::orleansml.TrainingWarning")


def own_rmse(version):
    return next(each["metrics"]["rmse"] for each in version.raw["evaluations"] if each["split"] == "test")


def reported(subject, version):
    report = subject.silo.oml("model", "report", version.id, "--json").stdout
    return json.loads(report)


def rmse_in(report):
    performance = next(section for section in report["sections"] if section["name"] == "performance")
    return next(metric["value"] for metric in performance["metrics"] if metric["name"] == "rmse")


@pytest.mark.parametrize("time", [None, "t"])
def test_a_report_gives_the_held_out_error_of_a_first_version_and_of_an_update(silo, time):
    subject = Subject(silo, rows(600, 0), time=time, **TREES)
    first = subject.train()
    update = subject.update(rows(400, 1, start=600, shift=3))

    for version in (first, update):
        report = reported(subject, version)

        assert version.raw["judged"]["rows"] == report["rows"]
        assert report["isHeldOut"]
        assert rmse_in(report) == pytest.approx(own_rmse(version), rel=1e-4)


def test_a_champion_gains_nothing_from_its_test_rows_when_they_are_imported_again(silo):
    subject = Subject(silo, rows(600, 0), **TREES)
    champion = subject.train()
    subject.client.set_alias(champion)
    subject.client.import_dataset(subject.name, rows(600, 0)[::-1])
    candidate = subject.train()

    comparison = json.loads(silo.oml("model", "compare", candidate.id, "--json").stdout)

    assert champion.raw["judged"]["rows"] == comparison["slices"][0]["rows"]
    assert comparison["slices"][0]["against"]["rootMeanSquareError"] == pytest.approx(own_rmse(champion), rel=1e-4)
    assert not comparison.get("warnings")
