"""Nothing is deleted permanently unless that was asked for and shown, and a name passes nothing on."""

import json
import uuid

import pytest
from test_continuous_training import Loop, draw, until
from test_deletion import query, rows, send

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")


@pytest.fixture
def project(silo):
    name = f"p{uuid.uuid4().hex[:8]}"
    send(silo, "POST", "projects", {"name": name, "quotas": {"storedBytes": 10**9}})
    return name


@pytest.fixture
def client(silo):
    return orleansml.Client(silo.url, silo.key)


def status(silo, method, path, body=None):
    return silo.http(method, f"/api/v1/{path}", body)[0]


def train(client, name, seed):
    client.import_dataset(name, draw(200, seed))
    output = {"name": "y", "type": "number"}
    config = {"model": name, "dataset": name, "model_type": "trees", "trees": {"num_iterations": 3}}
    client.train(config | {"input_features": "all", "output_features": [output]}, progress=False)


def test_a_preview_names_the_training_data_that_its_purges_set_free(silo, project, project_key):
    name, own = f"{project}x.it", orleansml.Client(silo.url, project_key(f"{project}x", "operator"))
    for seed in range(2):
        train(own, name, seed)
    own.set_retention("project", f"{project}x", keep_last=1, purge=True)

    preview = own.apply_retention(dry_run=True)

    assert {("model", f"{name}@1"), ("dataset", f"{name}@1")} <= set(preview.resources)
    assert preview.purged == preview.resources
    assert own.apply_retention(confirm=preview.confirmation).purged == preview.resources


def test_a_confirmation_deletes_nothing_if_a_version_came_after_its_preview(silo, client, project):
    name = f"{project}.rows"
    client.import_dataset(name, rows(0))
    deletion = send(silo, "DELETE", f"resources/dataset/{name}?dryRun=true").get("confirmation")
    client.import_dataset(name, rows(1))

    assert silo.oml("dataset", "delete", name, "--confirm", f"{deletion}", check=False).returncode == 4
    assert send(silo, "GET", f"datasets/{name}")["versions"] == [1, 2]

    shown = client.delete("dataset", name, dry_run=True).confirmation
    with pytest.raises(orleansml.ConflictError, match="preview"):
        client.delete("dataset", name, purge=True, confirm=shown)
    client.delete("dataset", f"{name}@1")
    everything = json.loads(silo.oml("trash", "purge", "--all", "--dry-run", "--json").stdout)["confirmation"]
    client.delete("dataset", name)

    assert silo.oml("trash", "purge", "--all", "--confirm", everything, check=False).returncode == 4
    purge = client.purge("dataset", name, dry_run=True)
    assert {("dataset", f"{name}@{version}") for version in (1, 2)} <= set(purge.purged)
    assert client.purge("dataset", name, confirm=purge.confirmation).resources == purge.resources


def test_a_new_resource_does_not_replace_one_in_the_trash(silo, client, project):
    name = f"{project}.it"
    client.import_dataset(name, rows(0))
    train(client, f"{project}.model", 0)
    batch = dict.fromkeys(["model", "dataset"], f"{project}.model")
    creations = {
        "topic": lambda: status(silo, "PUT", f"topics/{name}", {}),
        "flow": lambda: status(silo, "PUT", f"flows/{name}", {"steps": {"score": {"do": "score", "with": batch}}}),
        "schedule": lambda: status(silo, "PUT", f"schedules/{name}", {"cron": "0 0 1 7 *", "batch": batch}),
        "feature-view": lambda: status(
            silo, "PUT", f"features/{name}", {"dataset": name, "keys": ["key"], "features": ["x"]}
        ),
        "labeling": lambda: status(silo, "PUT", f"labelings/{name}", {"dataset": name, "classes": ["a", "b"]}),
    }
    assert {create() for create in creations.values()} <= {200, 201}
    send(silo, "POST", f"topics/{name}/events", {"events": [{"id": "e1", "data": 1}]})

    for kind in creations:
        client.delete(kind, name)
    assert {kind: create() for kind, create in creations.items()} == dict.fromkeys(creations, 409)

    client.restore("topic", name)
    assert len(send(silo, "GET", f"topics/{name}/events")["events"]) == 1
    for kind, create in creations.items():
        client.delete(kind, name, purge=True)
        assert create() in (200, 201)
    assert send(silo, "GET", f"topics/{name}/events")["events"] == []


def test_the_routes_of_datasets_and_projects_purge_nothing(silo, client, project):
    name = f"{project}.rows"
    client.import_dataset(name, rows(0))

    assert status(silo, "DELETE", f"datasets/{name}") == 204
    assert status(silo, "DELETE", f"projects/{project}") == 409

    client.restore("dataset", name)
    assert len(client.export_dataset(name)) == 80


@pytest.mark.parametrize("is_deleted_by_policy", [True, False])
def test_a_policy_does_not_delete_again_what_was_restored(silo, project, project_key, is_deleted_by_policy):
    name, own = f"{project}x.rows", orleansml.Client(silo.url, project_key(f"{project}x", "operator"))
    for seed in range(2):
        own.import_dataset(name, rows(seed))
    if not is_deleted_by_policy:
        own.delete("dataset", f"{name}@1")
    own.set_retention("dataset", name, keep_last=1)
    own.apply_retention()

    own.restore("dataset", f"{name}@1")
    own.apply_retention()

    assert send(silo, "GET", f"datasets/{name}")["versions"] == [1, 2]


def test_the_loop_keeps_a_version_that_is_called_by_its_number(silo, tmp_path):
    loop = Loop(silo, draw(500, 0))
    flow = silo.oml("flow", "print", f"{loop.name}-retraining").stdout
    (tmp_path / "flow.yaml").write_text(flow.replace("keep: 10", "keep: 2, keep_served: 0"))
    silo.oml("flow", "create", f"{loop.name}-retraining", str(tmp_path / "flow.yaml"))
    called = loop.cycle(draw(100, 1)).champion
    loop.client.predict(f"{loop.name}@{called}", draw(1, 0).drop(columns="y"))
    uncalled = loop.cycle(draw(100, 2)).champion

    for seed in range(3, 7):
        loop.cycle(draw(100, seed))

    deleted = loop.get()["deletedVersions"]
    assert (called in deleted, uncalled in deleted) == (False, True)
    if silo.data is not None:
        assert query(silo, f"SELECT 1 FROM oml_catalogue WHERE kind = 'called-version' AND key = '{loop.name}@{called}'")


def test_a_number_that_the_client_looked_up_is_no_use_of_the_version(silo, client, project):
    name = f"{project}.it"
    train(client, name, 0)

    client.predict(name, draw(1, 0).drop(columns="y"))
    train(client, name, 1)
    client.predict(f"{name}@2", draw(1, 0).drop(columns="y"))

    until(lambda: client.delete("model", f"{name}@2", dry_run=True).is_blocked)
    assert not client.delete("model", f"{name}@1", dry_run=True).is_blocked
    assert not client.delete("model", name, dry_run=True).is_blocked


def test_a_model_takes_its_outcomes_to_the_trash_and_leaves_none_to_its_name(silo):
    loop = Loop(silo, draw(500, 0))
    client, name = loop.client, loop.name
    assert loop.cycle(draw(100, 1)).rows == 100
    loop.report(loop.predict(draw(50, 2)))
    owned = [f"flows/{name}-retraining", f"datasets/{name}-outcomes/versions/latest"]

    client.delete("model", name, force=True)
    assert [status(silo, "GET", path) for path in owned] == [404, 404]
    with pytest.raises(orleansml.ConflictError, match="trash"):
        client.train(loop.config, progress=False)
    assert client.restore("model", name).notes == []
    assert loop.cycle().rows == 150

    client.delete("model", name, force=True, purge=True)
    client.train(loop.config, progress=False)
    client.retrain(name, continuous=True)

    assert (loop.cycle().rows, len(loop.rows())) == (0, 0)


def test_a_purge_ends_the_shares_and_expectations_of_a_dataset(silo, client, project):
    name, reader = f"{project}.rows", f"{project}x"
    send(silo, "POST", "projects", {"name": reader})
    client.import_dataset(name, rows(0))
    send(silo, "PUT", f"shares/dataset/{name}/{reader}")
    send(silo, "PUT", f"datasets/{name}/expectations", {"min_rows": 50})

    client.delete("dataset", name)
    assert len(send(silo, "GET", f"projects/{project}")["project"]["shares"]) == 1
    client.purge("dataset", name)
    client.import_dataset(name, rows(1))

    assert send(silo, "GET", f"projects/{project}")["project"]["shares"] == []
    assert "expectations" not in send(silo, "GET", f"datasets/{name}")


def test_a_view_reads_a_new_topic_from_its_beginning_after_the_old_one_was_purged(silo, client, project):
    name = f"{project}.clicks"
    view = {"topic": name, "keys": ["user"], "time": "at", "features": ["page"]}

    for user in "old", "new":
        send(silo, "PUT", f"topics/{name}", {"partitions": 1})
        event = {"id": user, "data": {"user": user, "at": "2025-01-01T00:00:00Z", "page": "home"}}
        send(silo, "POST", f"topics/{name}/events", {"events": [event]})
        client.save_feature_view(name, view, progress=False)
        client.delete("feature-view", name, purge=True)
        client.delete("topic", name, purge=True)

    assert client.export_dataset(name).user.tolist() == ["old", "new"]
