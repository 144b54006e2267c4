"""The checkers of `scripts/soak partitions`, on histories that are known to be valid or invalid."""

import itertools
import math
import random

import pytest
from soak_partitions import schedule
from soak_partitions import specifications as spec
from soak_partitions.budgets import BUDGET, check_ledger
from soak_partitions.faults import Disturbance, stale_since
from soak_partitions.federated import Upload, check_rounds
from soak_partitions.files import Version, check_predictions
from soak_partitions.flows import check_runs
from soak_partitions.history import NO_RESPONSE, NOT_SENT, Request, Verdict
from soak_partitions.linearizability import Operation, find_violation
from soak_partitions.responses import check_responses
from soak_partitions.specifications import Alias, Entry, Proposal

FIRST, SECOND = Alias(1, "first"), Alias(2, "second")


def request(start=0, end=1, status=200, silo="silo-1", **fields):
    return Request(silo, "PUT", "path", start, end, status, **fields)


def move(start, end, status=200, expected=None):
    change = spec.move_alias(2, expected, "second")
    return Entry(request(start, end, status), "move", change, SECOND if status == 200 else None, status == 409)


def read(start, seen, silo="silo-1", **fields):
    return Entry(request(start, start + 1, silo=silo), seen=seen, **fields)


def check(*entries, initial=FIRST, disturbances=()):
    return spec.check_objects("objects", {"m": (initial, entries)}, lambda each: stale_since(each, disturbances))


@pytest.mark.parametrize(
    ("is_valid", "entries"),
    [
        (True, [move(0, 9), read(1, FIRST), read(3, SECOND)]),
        (False, [move(0, 9), read(1, SECOND), read(3, FIRST)]),
        (False, [move(0, 1), read(2, FIRST)]),
        (True, [move(0, 1, 503), read(2, FIRST), read(90, SECOND)]),
        (True, [move(0, 1, NO_RESPONSE), read(90, FIRST)]),
        (False, [move(0, 1, 503), read(2, SECOND), read(4, FIRST)]),
        (False, [move(0, 1, NOT_SENT), read(2, SECOND)]),
        (True, [move(0, 1, 409, expected=3), read(2, FIRST)]),
        (False, [move(0, 1, 409, expected=1)]),
        (False, [move(0, 1, expected=3)]),
    ],
)
def test_valid_and_invalid_alias_histories_are_distinguished(is_valid, entries):
    assert (not check(*entries).violations) == is_valid


def test_a_proposal_cannot_be_both_approved_and_declined():
    def decision(status):
        return Entry(request(), status, spec.decide(status, status), Proposal(status, status))

    assert not check(decision("approved"), initial=Proposal("proposed", "")).violations
    assert check(decision("approved"), decision("declined"), initial=Proposal("proposed", "")).violations


def test_a_violation_names_the_lost_write_and_the_read():
    (violation,) = check(move(0, 1), read(2, FIRST)).violations

    assert f"move returned {SECOND}" in violation
    assert f"IMPOSSIBLE: read returned {FIRST}" in violation


def test_a_read_during_a_fault_may_be_stale_for_seconds_only():
    def is_valid(entry):
        return not check(move(10, 11), entry, disturbances=[Disturbance("island", ("silo-2",), 5, 60)]).violations

    assert not is_valid(read(50, FIRST, "silo-2"))
    assert is_valid(read(12, FIRST, "silo-3"))
    assert not is_valid(read(12, FIRST, "silo-3", is_current=True))
    assert not is_valid(read(50, FIRST, "silo-3"))
    assert not is_valid(read(80, FIRST, "silo-2"))


def test_a_short_history_is_inconclusive():
    verdict = check(move(0, 1), read(2, SECOND))

    assert not verdict.violations
    assert not verdict.passed


def test_the_search_agrees_with_trying_every_order():
    def draw(generator):
        start, old, new = generator.uniform(0, 10), generator.randrange(3), generator.randrange(3)
        end = start + generator.uniform(0, 5)
        if generator.random() < 0.4:
            return Operation("read", start, end, lambda state: state if state == old else None, is_read=True)
        end, is_conditional = generator.choice([end, end, math.inf]), generator.random() < 0.5
        return Operation("write", start, end, lambda state: None if is_conditional and state != old else new)

    def has_order(state, left):
        return all(each.is_uncertain for each in left) or any(
            (after := first.step(state)) is not None and has_order(after, left - {first})
            for first in left
            if first.start <= min(each.end for each in left)
        )

    generator, outcomes = random.Random(1), set()
    for _ in range(2000):
        operations = [draw(generator) for _ in range(7)]
        outcomes.add(expected := has_order(0, frozenset(operations)))
        assert (find_violation(0, operations) is None) == expected
    assert outcomes == {True, False}


@pytest.mark.parametrize(
    ("is_valid", "status", "updates", "weights"),
    [
        (True, 200, 2, (0.5, 0.5)),
        (False, 200, 3, (1 / 3, 2 / 3)),
        (False, 200, 1, (1, 0)),
        (True, 503, 1, (1, 0)),
        (True, 503, 2, (0.5, 0.5)),
        (False, 409, 2, (0.5, 0.5)),
    ],
)
def test_a_federated_update_counts_once(is_valid, status, updates, weights):
    uploads = [Upload(0, 1, (0, 0), request()), Upload(1, 1, (0, 0), request(status=status))]

    verdict = check_rounds([*uploads, Upload(0, 2, weights, request())], {1: updates})

    assert (not verdict.violations) == is_valid


@pytest.mark.parametrize(
    ("is_valid", "admitted", "charged"),
    [(True, BUDGET, BUDGET), (True, 1, 2), (False, 2, 1), (False, BUDGET + 1, BUDGET + 1)],
)
def test_every_admitted_run_is_charged_within_the_budget(is_valid, admitted, charged):
    verdict, ledger = Verdict("budgets"), {"charges": [{"run": n} for n in range(charged)], "spentEpsilon": charged}

    check_ledger(verdict, "private", dict.fromkeys(range(admitted), request()), ledger)

    assert (not verdict.violations) == is_valid


@pytest.mark.parametrize(("is_valid", "runs"), [(True, "a"), (True, "aa"), (False, "ab"), (False, "")])
def test_a_trigger_has_one_run_whose_webhook_may_repeat(is_valid, runs):
    verdict = check_runs({"event-1": "acknowledged"}, [("event-1", run, 0) for run in runs])

    assert (not verdict.violations) == is_valid


@pytest.mark.parametrize(
    ("is_valid", "response"),
    [
        (True, request(0, 9, 503, retry_after="5")),
        (False, request(0, 9, 503)),
        (False, request(0, 1, 500)),
        (False, request(0, 1, 409, body="Set force to move the alias anyway.")),
        (False, request(0, 20, NO_RESPONSE)),
        (True, request(0, 20, NO_RESPONSE, "silo-2")),
        (False, request(29, 49, NO_RESPONSE, "silo-2")),
    ],
)
def test_a_running_silo_fails_promptly_with_503(is_valid, response):
    verdict = check_responses([response], [Disturbance("pause", ("silo-2",), 1, 30)])

    assert (not verdict.violations) == is_valid


def test_a_seed_determines_a_schedule_with_overlapping_faults():
    plans = [schedule.plan(seed, 135) for seed in range(1, 11)]

    assert plans[0] == schedule.plan(1, 135) != plans[1]
    assert {fault.kind for faults in plans for fault in faults} == {*schedule.KINDS, "skew", "replica"}
    for faults in plans:
        pairs = itertools.combinations([fault for fault in faults if fault.kind != "skew"], 2)
        assert any(first.kind != second.kind and second.start <= first.end for first, second in pairs)


def test_ten_seeds_draw_both_rollbacks_with_and_without_another_fault():
    plans = [schedule.plan_rollback(seed) for seed in range(1, 11)]

    assert {plan.kind for plan in plans} == {"promotion", "restore"}
    assert {plan.fault and plan.fault.kind for plan in plans} == {None, "pause", "database", "peers"}


def test_a_prediction_with_another_value_is_a_violation_and_an_error_is_not():
    def predicted(status, value):
        return Request("silo-1", "POST", "infer", 0, 1, status, {"outputs": [{"data": [value]}]})

    verdict, version = Verdict("files"), Version("files", 2, 1000)
    check_predictions(verdict, [(version, predicted(*each)) for each in [(200, 1000), (200, 1004), (503, 0)]])

    assert [text.splitlines()[0] for text in verdict.violations] == ["files@2 predicted [1004] instead of 1000"]
    assert verdict.inconclusive
