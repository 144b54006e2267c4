"""Syncs with real PostgreSQL and MariaDB servers."""

import itertools
from concurrent.futures import ThreadPoolExecutor

import pytest

import orleansml
from orleansml import ConflictError, DataWarning, InvalidInputError, SqlQuery

pytestmark = pytest.mark.filterwarnings("error:.*full sync")
NUMBERS = itertools.count()


class Table:
    """A table, and the dataset of the same name that is synced with it."""

    def __init__(self, silo, database, project=""):
        self.client = orleansml.Client(silo.url, silo.key)
        self.database = database
        self.table = f"synced{next(NUMBERS)}"
        self.name = project + self.table
        self.connection = project + database.name
        self.run("CREATE TABLE {} (id bigint, day date DEFAULT '2026-01-01', price decimal(30,2) DEFAULT 1, who text)")

    def run(self, sql):
        self.database.run(sql.format(self.table))

    def add(self, *ids):
        self.run("INSERT INTO {} (id) VALUES " + ", ".join(f"({each})" for each in ids))

    def source(self, cursor="id", **options):
        return SqlQuery(self.connection, f"SELECT * FROM {self.table}", cursor=cursor, **options)

    def sync(self, source=None, **options):
        return self.client.sync_dataset(self.name, source, **options).new_rows

    def ids(self):
        return sorted(self.client.export_dataset(self.name)["id"])

    def prices(self):
        return sorted(self.client.export_dataset(self.name)[["id", "price"]].itertuples(index=False, name=None))


@pytest.fixture
def table(source_silo, postgres):
    return Table(source_silo, postgres)


def test_late_rows_are_imported_within_the_lookback_and_fail_the_sync_beyond_it(source_silo, database):
    table = Table(source_silo, database)
    table.run(f"INSERT INTO {{}} (id) SELECT seq FROM {database.series(2, 3000)} ORDER BY seq * 7919 % 3001")
    with database.transaction(f"INSERT INTO {table.table} (id) VALUES (3001)"):
        table.add(3002)
        assert table.sync(table.source(lookback=5)) == 3000

    assert (table.sync(), table.sync()) == (1, 0)

    table.add(1, 3003)
    with pytest.raises(InvalidInputError, match=r"1 row has arrived .* --lookback"):
        table.sync()
    assert table.ids() == list(range(2, 3003))
    assert (table.sync(full=True), table.sync()) == (3003, 0)


def test_rows_with_equal_cursors_are_imported_once_even_if_identical(source_silo, database):
    table = Table(source_silo, database)
    table.add(1, 2, 2)
    table.sync(table.source("day", lookback=1))
    table.add(2, 3)
    assert table.sync() == 2
    assert table.ids() == [1, 2, 2, 2, 3]

    table.run("UPDATE {} SET price = 2 WHERE id = 1")
    table.add(4)
    with pytest.raises(InvalidInputError, match="--key"):
        table.sync()
    with pytest.raises(ConflictError, match="different key"):
        table.sync(table.source("day", key="id"))

    table.sync(table.source("day", key="id"), full=True)
    table.run("UPDATE {} SET price = 3 WHERE id = 1")
    with pytest.raises(InvalidInputError, match="--key"):
        table.sync()
    table.run("UPDATE {} SET day = NULL WHERE id = 4")
    with pytest.raises(InvalidInputError, match="got NULL"):
        table.sync()


def test_an_update_replaces_the_row_with_its_key(source_silo, database):
    table = Table(source_silo, database)
    table.run("INSERT INTO {} (id, day) VALUES (1, '2026-01-01'), (2, '2026-01-02'), (3, '2026-01-03')")
    table.sync(table.source("day", key="id", lookback=2))

    # Beyond the lookback, within it, without a new cursor value, and back to an earlier state.
    for change, prices in [
        ("price = 5, day = '2026-02-01' WHERE id = 1", [5, 1, 1]),
        ("price = 6, day = '2026-02-02' WHERE id = 3", [5, 1, 6]),
        ("price = 7 WHERE id = 3", [5, 1, 7]),
        ("price = 6 WHERE id = 3", [5, 1, 6]),
    ]:
        table.run("UPDATE {} SET " + change)
        assert table.sync() == 1
        assert table.prices() == list(enumerate(prices, 1))
    assert table.sync() == 0


def test_a_key_that_repeats_in_the_source_keeps_its_history(table):
    table.run("INSERT INTO {} (id, day) VALUES (1, '2026-01-01'), (1, '2026-01-02')")
    table.sync(table.source("day", key="id"))

    table.run("DELETE FROM {0} WHERE day = '2026-01-01'; INSERT INTO {0} (id, day) VALUES (1, '2026-01-03')")
    with pytest.warns(DataWarning, match="no longer in the query's result"):
        table.sync()
    assert table.ids() == [1, 1, 1]


def test_an_update_of_the_cursor_without_a_key_asks_for_one(table):
    table.add(1, 2)
    table.sync(table.source("day"))

    table.run("UPDATE {} SET day = '2026-01-02' WHERE id = 1")
    with pytest.raises(InvalidInputError, match="--key id"):
        table.sync()


@pytest.mark.parametrize("options", [{}, {"key": "id"}, {"lookback": 5}, {"key": "id", "lookback": 5}])
def test_restarted_ids_give_all_rows_or_an_error(table, options):
    table.add(*range(1, 21))
    table.sync(table.source(**options))

    table.run("TRUNCATE {0}; INSERT INTO {0} (id, price) SELECT n, 2 FROM generate_series(1, 25) n")
    if "lookback" in options:
        with pytest.raises(InvalidInputError, match="emptied and filled again"):
            table.sync()
    assert table.sync(full="lookback" in options) == 25
    assert table.prices() == [(n, 2) for n in range(1, 26)]


def test_a_smaller_refilled_table_is_not_mixed_with_its_earlier_rows(table):
    table.add(*range(1, 21))
    table.sync(table.source())

    table.run("TRUNCATE {0}; INSERT INTO {0} (id, price) SELECT n, 2 FROM generate_series(1, 5) n")
    with pytest.raises(InvalidInputError, match="emptied and filled again"):
        table.sync()


def test_updated_and_reloaded_rows_are_not_duplicated(table):
    table.add(1, 2, 3)
    table.sync(table.source())

    table.run("UPDATE {0} SET price = 2 WHERE id = 3; DELETE FROM {0} WHERE id = 2")
    table.add(4)
    with pytest.warns(DataWarning, match="1 imported row is no longer"):
        assert table.sync() == 2

    table.add(2)
    assert table.sync() == 0
    assert table.prices() == [(1, 1), (2, 1), (3, 2), (4, 1)]


def test_a_full_sync_without_a_cursor_keeps_the_split_source_and_column_types(table, source_silo):
    table.run("INSERT INTO {} (id, day) SELECT n, date '2026-01-01' + n FROM generate_series(1, 100) n")
    table.client.import_dataset(table.name, table.source(None), time="day")
    table.sync(table.source(None), full=True, kinds={"id": "text"})

    assert table.sync(full=True) == 100
    assert table.ids()[0] == "1"
    assert source_silo.http("GET", f"/api/v1/datasets/{table.name}")[1]["latest"]["splits"]["time"] == "day"
    with pytest.raises(InvalidInputError, match="without a cursor"):
        table.sync()


def test_a_later_decimal_is_rounded_only_on_request(table):
    table.add(1)
    table.sync(table.source())

    table.run("INSERT INTO {} (id, price) VALUES (2, 12345678901234567.89)")
    with pytest.raises(InvalidInputError, match="--column price=number"):
        table.sync()
    assert table.sync(kinds={"price": "number"}) == 1

    table.run("INSERT INTO {} (id, price) VALUES (3, 12345678901234567.89)")
    assert table.sync() == 1


def test_concurrent_and_repeated_syncs_add_each_row_once(table, source_silo):
    for row in (1, 2):
        table.add(row)
        with ThreadPoolExecutor(2) as pool:
            assert sum(pool.map(table.sync, [table.source()] * 2)) == 1

    def repeat():
        return source_silo.http("POST", f"/api/v1/datasets/{table.name}/sync", {"options": {"commandId": "once"}})

    # Without its task, the command is in the same state as after a crash that follows the commit.
    table.add(3)
    first = repeat()
    task = source_silo.http("GET", "/api/v1/work?kind=import")[1]["items"][0]["key"]
    table.client.delete("task", task, purge=True)
    table.add(4)
    assert repeat() == first
    assert table.sync() == 1
    assert table.ids() == [1, 2, 3, 4]


@pytest.mark.filterwarnings("ignore:.*outside the range")
def test_the_position_follows_blocked_deleted_and_appended_versions(table, source_silo):
    client, dataset = table.client, f"/api/v1/datasets/{table.name}"
    table.add(1)
    table.sync(table.source())
    assert source_silo.http("PUT", f"{dataset}/expectations", {"conditions": ["id <> 2"]})[0] == 200

    table.add(2)
    with pytest.warns(DataWarning, match="@2 is blocked"):
        table.sync()
    table.add(3)
    with pytest.warns(DataWarning, match="blocked version"):
        assert table.sync() == 1
    assert table.ids() == [1, 3]

    client.set_retention("dataset", table.name, keep_last=1)
    assert ("dataset", f"{table.name}@2") not in client.apply_retention(dry_run=True).resources
    client.remove_retention("dataset", table.name)

    source_silo.http("POST", f"{dataset}/versions/2/verdict", {"isBlocked": False, "reason": "correct"})
    client.append_dataset(table.name, client.export_dataset(table.name).head(1).assign(id=100))
    table.add(4)
    assert table.sync() == 1

    for version in (6, 1, 2, 3, 4):
        client.delete("dataset", f"{table.name}@{version}", purge=True)
    assert table.sync() == 1
    assert table.ids() == [1, 2, 3, 4, 100]

    source_silo.http("DELETE", f"{dataset}/expectations")
    client.import_dataset(table.name, client.export_dataset(table.name))
    with pytest.raises(ConflictError, match="not created by a sync"):
        table.sync(table.source())


def test_a_blocked_full_sync_stops_incremental_syncs(table, source_silo):
    verdict = f"/api/v1/datasets/{table.name}/versions/2/verdict"
    table.add(1)
    table.sync(table.source())
    table.add(2)
    table.sync(full=True)

    source_silo.http("POST", verdict, {"isBlocked": True, "reason": "suspect"})
    table.add(3)
    with pytest.raises(ConflictError, match="Unblock"):
        table.sync()

    source_silo.http("POST", verdict, {"isBlocked": False, "reason": "correct"})
    assert table.sync() == 1
    assert table.ids() == [1, 2, 3]


def test_manifests_do_not_quote_an_erased_cursor_or_query_value(source_silo, postgres, connections):
    source_silo.http("POST", "/api/v1/projects", {"name": "customers"})
    connections.add("customers.postgres", postgres)
    table = Table(source_silo, postgres, "customers.")
    erased = "918273645546"
    source = SqlQuery(table.connection, f"SELECT * FROM {table.table} WHERE id <= {erased}", cursor="id")
    table.add(1, erased)
    table.sync(source)

    table.client.erase("id", erased, project="customers")
    assert erased not in str(source_silo.http("GET", f"/api/v1/datasets/{table.name}"))
    with pytest.raises(ConflictError, match="Specify the source again"):
        table.sync()

    table.add(2)
    assert table.sync(source) == 1
    assert erased not in str(source_silo.http("GET", f"/api/v1/datasets/{table.name}"))


def test_syncs_obey_pseudonyms_erasures_and_quotas(source_silo, postgres, connections):
    source_silo.http("POST", "/api/v1/projects", {"name": "people"})
    connections.add("people.postgres", postgres)
    table = Table(source_silo, postgres, "people.")
    table.run("INSERT INTO {} (id, who) VALUES (1, 'ann@example.org'), (2, 'bob@example.org')")
    table.sync(table.source(), personal_data="pseudonymize")

    assert table.client.erase("who", "ann@example.org", project="people").complete
    table.run("INSERT INTO {} (id, who) VALUES (3, 'ann@example.org')")
    for expected in (0, 1):
        with pytest.warns(DataWarning, match="skipped 1 row with an erased value"):
            assert table.sync() == expected
        table.run(f"INSERT INTO {{}} (id, who) VALUES ({4 + expected}, 'bob@example.org')")

    source_silo.http("PUT", "/api/v1/projects/people/quotas", {"storedBytes": 1})
    with pytest.raises(ConflictError, match="quota"):
        table.sync()
    source_silo.http("PUT", "/api/v1/projects/people/quotas", {})
    assert table.sync() == 1

    (pseudonym,) = set(table.client.export_dataset(table.name)["who"])
    assert "bob" not in pseudonym
    assert table.ids() == [2, 4, 5]
