"""Continuous training of a recommender from its topic, on a real silo."""

import json
import os
import re
import signal
import time

import pandas as pd
import pytest
from test_recommendation_serving import make_shop, publish, train
from topic_loop import TopicLoop
from waiting import eventually

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")


def launch(item, fans=12):
    """Returns the events of new users who take `c1` and then a new item."""
    now = int(time.time())
    return [
        {"user": f"fan-of-{item}-{fan}", "item": taken, "time": now - 2 + step}
        for fan in range(fans)
        for step, taken in enumerate(["c1", item])
    ]


def after_c1(loop):
    status, response = loop.silo.http("POST", f"/api/v1/models/{loop.name}/recommend", {"history": [{"item": "c1"}]})
    assert status == 200, response
    return [each["item"] for each in response["items"]]


def test_a_new_item_is_recommended_after_one_cycle_and_old_versions_are_pruned(silo):
    loop = TopicLoop(silo, "loop-new-item")
    loop.client.import_dataset(f"{loop.name}-outcomes", loop.first)
    idle = loop.start(keep=2)
    assert (idle.continuous, idle.champion, idle.dataset) == (True, 1, loop.name)
    assert "Waiting for events in the topic 'loop-new-item'" in idle.summary
    assert "watch" not in {key for key, value in loop.get(f"models/{loop.name}/serving")["policy"].items() if value}

    for number, item in enumerate(["new1", "new2", "new3", "new4"], start=2):
        assert item not in after_c1(loop)
        status = loop.cycle(launch(item))
        assert status.champion == number, status.summary
        assert "counted 24 new rows, with 1 new item" in status.summary
        eventually(lambda item=item: item in after_c1(loop))

    assert "no new events" in loop.cycle().summary
    assert sorted(loop.client.list_versions(loop.name).index) == [1, 4, 5]
    assert len(loop.client.export_dataset(loop.name)) == len(loop.first) + 4 * 24

    assert not loop.client.stop_retraining(loop.name).continuous
    with pytest.raises(orleansml.ConflictError, match="is off"):
        loop.cycle()
    loop.publish(launch("new5"))
    assert loop.client.retrain(loop.name, continuous=True).champion == 6

    # The topic and the datasets are the user's, even the one with a name that the loop could have given.
    deleted = loop.client.delete("model", loop.name, force=True).resources
    assert {each for each in deleted if each[0] not in ("model", "run", "task")} == {
        ("flow", f"{loop.name}-retraining"),
        ("feature-view", f"{loop.name}-history"),
    }
    assert loop.client.restore("model", loop.name).notes == []
    eventually(lambda: "new5" in after_c1(loop))
    loop.client.stop_retraining(loop.name)


def test_the_schedule_starts_a_cycle_only_if_there_are_new_events(silo):
    idle, busy = (TopicLoop(silo, name) for name in ("loop-idle", "loop-busy"))
    idle.start(cron="* * * * *")
    due = idle.get(f"flows/{idle.flow}")["next"][0]
    busy.start(cron="* * * * *")

    busy.publish(launch("new"))

    eventually(lambda: "new" in after_c1(busy))
    eventually(lambda: idle.get(f"flows/{idle.flow}")["next"][0] != due)
    assert len(idle.get(f"flows/{idle.flow}")["firings"]) == 1
    for loop in (idle, busy):
        loop.client.stop_retraining(loop.name)


def test_a_rollback_suspends_the_updates_until_it_is_accepted(silo):
    loop = TopicLoop(silo, "loop-rollback")
    loop.start()
    with pytest.raises(orleansml.ConflictError, match="no rollback"):
        loop.cycle(accept=True)
    assert loop.cycle(launch("spam")).champion == 2

    loop.client.set_alias(f"{loop.name}@1")
    suspended = loop.cycle(launch("new"))
    assert suspended.champion == 1
    assert "version 2 was rolled back" in suspended.summary

    assert loop.cycle(accept=True).champion == 3
    eventually(lambda: {"spam", "new"} <= set(after_c1(loop)))
    assert loop.cycle(launch("later")).champion == 4


def test_a_recount_replaces_the_champion_although_it_holds_out_what_the_champion_has_learned(silo):
    loop = TopicLoop(silo, "loop-doubled", users=60)
    loop.start()
    assert loop.cycle(loop.draw(56, 8)).champion == 2
    assert loop.cycle(launch("trend")).champion == 3

    recounted = loop.cycle(launch("new"))
    updated = loop.cycle(launch("later"))

    assert "has doubled" in recounted.summary
    assert (updated.champion, "counted 24 new rows" in updated.summary) == (5, True), updated.summary


def test_a_failed_update_is_reported_and_the_next_cycle_learns_its_events(silo):
    loop = TopicLoop(silo, "loop-failure")
    loop.start()
    loop.client.train(
        loop.config | {"dataset": loop.client.import_dataset("loop-other", loop.first).name}, progress=False
    )

    with pytest.raises(orleansml.TaskFailedError, match="no longer appends"):
        loop.cycle(launch("new"))
    assert "no longer appends" in loop.client.get_retraining(loop.name).summary

    loop.client.set_alias(f"{loop.name}@2")
    status = loop.cycle()
    assert (status.champion, status.dataset, status.rows) == (3, "loop-other", len(loop.first) + 24), status.summary


def test_appended_and_replaced_rows_are_learned_with_the_events(silo):
    loop = TopicLoop(silo, "loop-imports")
    loop.start()
    loop.cycle(launch("new"))

    loop.client.append_dataset(loop.name, pd.DataFrame(launch("appended")))
    appended = loop.cycle()
    loop.client.import_dataset(loop.name, loop.first.iloc[100:])
    replaced = loop.cycle()
    later = loop.cycle(launch("later"))

    assert (appended.champion, "counted 24 new rows" in appended.summary) == (3, True), appended.summary
    assert "counts all events" in replaced.summary
    assert (later.champion, later.rows) == (5, len(loop.first) - 100 + 48), later.summary


def test_the_lineage_of_old_updates_does_not_grow(silo):
    loop = TopicLoop(silo, "loop-lineage")
    loop.start(keep=2)

    def list_ancestors(cycles):
        for _ in range(cycles):
            champion = loop.cycle(loop.draw(1, 3)).champion
        lineage = json.loads(silo.oml("lineage", "show", "model", f"{loop.name}@{champion}", "--json").stdout)
        return [step["made"] for step in lineage["steps"]]

    before, after = list_ancestors(105), list_ancestors(5)

    assert len(after) == len(before)
    assert {f"model/{loop.name}@1", f"data/{loop.name}@1"} <= set(after)
    assert f"model/{loop.name}@2" not in after


def test_bad_events_are_reported_and_do_not_stop_the_loop(silo):
    loop = TopicLoop(silo, "loop-bad-events")
    loop.start()

    only_bad = loop.cycle([{"item": "c1"}, "no object", {"user": "u1", "item": ["c1"], "time": "yesterday"}])
    status = loop.cycle([{"user": "u2"}, *launch("new")])

    assert "without a user, an item or a time were left out" in only_bad.summary
    assert "yesterday" in status.summary
    eventually(lambda: "new" in after_c1(loop))


def test_a_text_among_integer_ids_does_not_stop_the_loop(silo):
    loop = TopicLoop(silo, "loop-integers", has_integer_ids=True)
    loop.start()

    for number, odd in enumerate([{"user": "guest", "item": 1}, {"user": 1, "item": "gift"}], start=2):
        status = loop.cycle([odd, *loop.draw(3, 5)])
        assert "are strings from now on" in status.summary
        assert status.champion == number, status.summary


def test_an_integer_recommender_with_an_interest_survives_wider_events(silo):
    client = orleansml.Client(silo.url, silo.key)
    rows = make_shop().assign(item=lambda rows: rows.item.factorize()[0], stars=5)
    model = train(client, "wider", rows, topic="wider", interest={"column": "stars", "min": 4})
    client.retrain(model.name, continuous=True)

    publish(silo, "wider", {"user": "new", "item": 3, "stars": 4.5})
    assert model.recommend("new").attrs["events"] == 1
    publish(silo, "wider", {"user": "u7", "item": "gift", "stars": 5})

    assert client.retrain(model.name).champion > 1
    assert "gift" in set(client.recommend(model.name, history=[], top=1_000).item)


def test_a_kill_during_a_cycle_loses_and_doubles_nothing(start_silo):
    loop = TopicLoop(start_silo(), "loop-kill")
    loop.start()
    moments = [
        lambda run: True,
        lambda run: loop.client.get_retraining(loop.name).rows == len(loop.first) + 48,
        lambda run: loop.get(f"models/{loop.name}")["latestVersion"] == 4,
    ]

    for number, has_come in enumerate(moments, start=2):
        run = loop.cycle(launch(f"new{number}"), follow=False).raw["run"]
        while not has_come(run):
            time.sleep(0.01)
        os.kill(loop.silo.process_id, signal.SIGKILL)
        loop.silo = start_silo(data=loop.silo.data, key=loop.silo.key, url=loop.silo.url)
        loop.client.get_task(run).wait()
        assert loop.client.get_retraining(loop.name).champion == number

    rows = loop.client.export_dataset(loop.name)
    assert (len(rows), rows.duplicated().sum()) == (len(loop.first) + 72, 0)
    assert sorted(loop.client.list_versions(loop.name).index) == [1, 2, 3, 4]
    assert {"new2", "new3", "new4"} <= set(after_c1(loop))


def test_settings_of_outcomes_and_a_recommender_without_a_topic_are_rejected(silo):
    loop = TopicLoop(silo, "loop-settings")
    output = {"name": "item", "type": "recommendation", "user": "user"}
    loop.client.train(loop.config | {"model": "loop-no-topic", "output_features": [output]}, progress=False)

    with pytest.raises(orleansml.InvalidInputError, match=r"key: .* does not apply.* durable: .* does not apply"):
        loop.client.retrain(loop.name, continuous=True, key="order", durable=True)
    with pytest.raises(orleansml.InvalidInputError, match="loop-no-topic@1 reads none"):
        loop.client.retrain("loop-no-topic", continuous=True)
    assert not loop.client.get_retraining(loop.name).continuous
    page = f"/console/models/{loop.name}"
    assert b"new events of the topic" in silo.http("GET", f"{page}/retraining")[1]
    assert "topic 'loop-settings' become rows" in silo.oml("model", "retrain", loop.name, "--continuous").stderr
    with pytest.importorskip("requests").Session() as browser:
        form = browser.get(f"{silo.url}/console/sign-in").text
        fields = dict(re.findall(r'type="hidden" name="([^"]+)" value="([^"]*)"', form))
        browser.post(f"{silo.url}/console/sign-in", {**fields, "key": silo.key})
        assert "from the topic loop-settings" in browser.get(silo.url + page).text
    assert b"Resume the updates" in silo.http("GET", f"{page}/retrain")[1]
    loop.client.stop_retraining(loop.name)
