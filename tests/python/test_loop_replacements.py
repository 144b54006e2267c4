"""A loop that is worse than doing nothing replaces its champion, and one that has learned a wrong label unlearns it."""

import numpy as np
import pytest
from test_continuous_training import Loop, draw

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")

# These trees memorize their rows, so a training from scratch does not help once the inputs mean nothing.
OVERFITTING = {"trees": {"num_iterations": 30, "learning_rate": 0.5, "min_data_in_leaf": 2}}


def draw_noise(count, seed):
    return draw(count, seed).assign(y=10 + 2.4 * np.random.default_rng(seed + 100).normal(size=count))


def causes(loop):
    return [alert["cause"] for alert in loop.alerts()]


def test_a_constant_replaces_a_champion_that_it_beats_until_there_is_something_to_learn(silo):
    loop = Loop(silo, draw(1_000, 0), OVERFITTING)

    replaced = loop.cycle(draw_noise(600, 1))
    predicted = loop.predict(draw(50, 98)).prediction
    alerted = causes(loop)
    kept = loop.cycle(draw_noise(300, 2))
    recovered = [loop.cycle(draw(600, seed)) for seed in (3, 4)][-1]

    assert "a constant" in replaced.summary
    assert (predicted.nunique(), alerted) == (1, ["behind_baseline"])
    assert predicted[0] == pytest.approx(10, abs=0.3)
    assert (kept.champion, kept.held_rows) == (replaced.champion, 0)
    assert kept.lead_over_constant == pytest.approx(0, abs=0.01)
    assert kept.lead_over_first_version > 0.1
    assert f"{kept.lead_over_first_version:.1%} below that of version 1" in kept.summary
    assert loop.rmse(draw(500, 99)) < 1.9
    assert (recovered.lead_over_constant > 0, causes(loop)) == (True, [])


@pytest.mark.parametrize("reason", ["review", "choice"])
def test_a_replacement_is_only_proposed_where_a_person_decides(silo, reason):
    loop = Loop(silo, draw(1_000, 0), OVERFITTING)
    if reason == "review":
        silo.oml("model", "review", loop.name)
    else:
        loop.client.train(loop.config, progress=False)
        loop.client.set_alias(f"{loop.name}@2")
    chosen = loop.cycle().champion

    statuses = [loop.cycle(draw_noise(600, seed)) for seed in (1, 2)]

    (proposal,) = loop.get()["proposals"]
    assert [status.champion for status in statuses] == [chosen, chosen]
    assert "a constant" in proposal["reason"]
    assert f"Version {proposal['version']}, a constant, is proposed" in loop.alerts()[0]["message"]


def check_the_return_of_the_first_version(silo, is_erased):
    def draw_cases(count, seed, shift=0.0):
        return draw(count, seed, shift).assign(person="later@example.com")

    first = draw(1_000, 0).assign(person=[f"person-{row % 10}@example.com" for row in range(1_000)])
    loop = Loop(silo, first, keep="person")
    probe = draw_cases(50, 99)
    expected = list(loop.predict(probe).prediction)
    # After two updates, the predecessor has learned the shift too, so a rollback does not help.
    predicted = [loop.predict(draw_cases(300, seed, shift=1)) for seed in (1, 2)]
    for each in predicted:
        loop.report(each)
        loop.cycle()
    if is_erased:
        loop.client.erase("person", "person-3@example.com")

    # The shift is over, except in the last rows that a training from scratch would learn.
    status = loop.cycle(draw_cases(1_500, 3, shift=np.where(np.arange(1_500) // 300 == 3, 1, -0.3)))

    assert (list(loop.predict(probe).prediction) == expected) is not is_erased
    assert ("a copy of the first version" in status.summary) is not is_erased
    assert (status.lead_over_first_version, status.held_rows) == (None, 0)


def test_the_first_version_returns_once_a_shift_is_over(silo):
    check_the_return_of_the_first_version(silo, is_erased=False)


def test_one_wrong_label_in_a_new_category_is_unlearned_after_its_correction(silo):
    def draw_prices(count, seed):
        rows = draw(count, seed)
        return rows.assign(y=10 * rows.y)

    loop = Loop(silo, draw_prices(1_000, 0), {"trees": {"min_data_in_leaf": 1, "min_data_per_group": 1}})
    rows = draw_prices(300, 1)
    rows.loc[0, ["a", "b", "shop", "y"]] = [0, 0, "west", 500]
    predicted = loop.predict(rows)
    loop.report(predicted)
    loop.cycle()
    misled = loop.predict(rows[:1]).prediction[0]

    loop.report(predicted[:1].assign(y=100.0), correct=True)
    status = loop.cycle()

    assert misled > 200
    assert "Trained from scratch" in status.summary
    assert loop.predict(rows[:1]).prediction[0] == pytest.approx(100, abs=20)
