"""A short run of `scripts/soak lifecycle`, and its rules."""

import math
import subprocess

import pytest
from silos import ROOT
from soak_lifecycle import schedule
from soak_lifecycle.__main__ import SUBJECTS
from soak_lifecycle.subject import NAMES_SENTINEL
from soak_lifecycle.verdict import Score, Verdict, find_warnings


def test_all_subjects_keep_their_quality_through_two_eventful_months():
    steps = "few_rows,replace,backup,change_class,restore,expire,retrain"
    command = [ROOT / "scripts/soak", "lifecycle", "--no-build", "--steps", steps]

    done = subprocess.run(command, capture_output=True, text=True, check=False)

    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.parametrize("weeks", [schedule.MIN_WEEKS, 52])
def test_every_year_has_every_step_and_restores_an_earlier_backup(weeks):
    assert schedule.plan(1, weeks) == schedule.plan(1, weeks) != schedule.plan(2, weeks)
    for seed in range(200):
        steps = [step for week in schedule.plan(seed, weeks) for step in week]

        assert set(steps) == set(schedule.STEPS)
        assert steps.index("backup") < steps.index("restore")


def test_the_schedule_draws_exactly_the_steps_that_the_subjects_implement():
    methods = {name for subject in SUBJECTS.values() for name in dir(subject) if name.startswith("on_")}

    assert methods == {f"on_{step}" for step in schedule.STEPS if step not in ("backup", "restore")}


@pytest.mark.parametrize(
    ("error", "response", "passes"),
    [
        (2, {}, True),
        (3, {}, False),
        (math.nan, {}, False),
        (3, {"note": "The series has the value -9999."}, True),
        (3, {"warnings": [{"message": "The model overfits."}]}, False),
        (3, {"result": {"effects": [{"outcome": "at_risk", "message": "It reads -9999."}]}}, True),
        (3, {"result": {"effects": [{"outcome": "follows", "message": "It reads -9999."}]}}, False),
    ],
)
def test_only_a_warning_that_names_the_cause_excuses_an_error(error, response, passes):
    verdict = Verdict("forecast", warnings=list(find_warnings(response)))

    verdict.check([Score("Oslo", served=error, reference=1, margin=1)], NAMES_SENTINEL)

    assert (not verdict.failures) == passes
