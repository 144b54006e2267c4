"""One job for all SDKs, which checks the scripted gateway's assumptions at little cost."""

from .drivers import COMMANDS
from .fleet import Fleet, assert_predicts_as_served, follow, rows, version_of, without


def test_phones_of_all_sdks_behind_a_backend_go_from_statistics_to_the_champion(
    silo, backend, network, drivers, tmp_path
):
    sdks = list(COMMANDS) * 2
    fleet = Fleet(silo, backend, network, lambda number: drivers(sdks[number], 0), tmp_path)
    name = f"{fleet.name}@champion"
    phones = [
        fleet.phone(rows(n) + without("hour", rows(n, 1)), name, process=n, heldOutExamples=rows(100 + n))
        for n in range(len(sdks))
    ]

    fleet.submit_without_data(len(phones), rounds=1)
    fleet.finish(phones)

    for phone in phones:
        follow(phone, version_of(fleet, fleet.name, "champion"))
        assert_predicts_as_served(fleet, phone.restart(), name)
