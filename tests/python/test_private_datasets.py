"""No route reveals the rows or exact statistics of a private dataset, whoever asks."""

import hashlib
import itertools
import json
import re
import urllib.error
import urllib.parse
import urllib.request

import pytest

import orleansml

DATASET, MODEL, RUN = "clinic.visits", "research.risk", "research.risk-1"
LABELING = "clinic.triage"
ROWS = 7_351
MARKER, LARGEST = "zq-planted-marker", "86421.75"
CONFIG = {
    "model": MODEL,
    "dataset": DATASET,
    "input_features": "all",
    "output_features": [{"name": "sick", "type": "binary"}],
    "trainer": {"epochs": 2, "optimizer": {"learning_rate": 0.1}},
    "checkpoints": {"every_steps": 30},
}
COLUMNS = {"dose": {"min": 0, "max": 100}, "ward": {"values": ["north", "south"]}}
CONSOLE_PAGES = [
    *("", "models/{model}", "models/{model}/versions/1", "runs/{id}", "work", "work/{name}"),
    *("lineage/data/{name}@1", "datasets/{name}/versions/1/export?format=csv"),
    *("labelings/{labeling}", "labelings/{labeling}/label", "labelings/{labeling}/review"),
]

# This route waits for events and never ends.
SKIPPED = re.compile(r"/events/stream$")


def sign_in(silo, key):
    """Returns a function that reads a path of the API or the console with a key."""
    browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor())

    def read(path, form=None):
        headers = {} if path.startswith("/console") else {"Authorization": f"Bearer {key}"}
        try:
            response = browser.open(urllib.request.Request(silo.url + path, form, headers), timeout=300)
        except urllib.error.HTTPError as error:
            response = error
        with response:
            return response.read().decode("latin-1")

    fields = dict(re.findall(r'type="hidden" name="([^"]+)" value="([^"]*)"', read("/console/sign-in")))
    read("/console/sign-in", urllib.parse.urlencode(fields | {"key": key}).encode())
    return read


def sweep(silo, key, values):
    """Requests every GET route of the API's description with every combination of values, and returns the bodies."""
    read = sign_in(silo, key)
    described = silo.http("GET", "/openapi/v1.json")[1]["paths"]
    routes = [path for path, methods in described.items() if "get" in methods and not SKIPPED.search(path)]
    bodies = {}
    for route in routes + [f"/console/{page}" for page in CONSOLE_PAGES]:
        names = re.findall(r"{(\w+)}", route)
        for chosen in itertools.product(*(values.get(name, ["1"]) for name in names)):
            path = route.format(**dict(zip(names, chosen, strict=True)))
            bodies[path] = read(path)
    return bodies


def find_leaks(bodies, secrets):
    return {(path, secret.pattern) for path, body in bodies.items() for secret in secrets if secret.search(body)}


@pytest.fixture(scope="module")
def clinic(silo, tmp_path_factory):
    """Imports the rows, notes what a reader can see of them, and then makes them private."""
    owner, guest = silo.project_key("clinic", "admin"), silo.project_key("research")
    path = tmp_path_factory.mktemp("clinic") / "visits.csv"
    rows = [f"{row % 100}.5,{MARKER if row % 3 else 'north'},{row % 100 > 60},v{row}" for row in range(ROWS - 1)]
    path.write_text("\n".join(["dose,ward,sick,visit", f"{LARGEST},{MARKER},True,first", *rows, ""]))
    client = orleansml.Client(silo.url, owner)
    manifest = client.import_dataset(DATASET, path, key="visit").raw
    silo.oml("project", "share", "dataset", DATASET, "--with", "research", key=owner)

    hashes = [hashlib.sha256(path.read_bytes()).hexdigest(), *(shard["artifact"] for shard in manifest["shards"])]
    train = manifest["statistics"][0]
    secrets = [re.compile(re.escape(text)) for text in [MARKER, LARGEST, str(train["columns"][0]["mean"])[:9]]]
    secrets += [re.compile(rf"(?<![\w.+-]){n // 1000},?{n % 1000:03}(?![\w.-])") for n in (ROWS, train["rows"])]
    tasks = [task["key"] for task in silo.http("GET", "/api/v1/work", key=owner)[1]["items"]]
    values = {"name": [DATASET, *tasks], "kind": ["data", "model"], "id": hashes, "model": [MODEL]}
    values["labeling"] = [LABELING]
    assert silo.http("PUT", f"/api/v1/labelings/{LABELING}", {"dataset": DATASET, "classes": ["a", "b"]})[0] < 300

    # The sweep must find everything while the dataset is still public.
    found = find_leaks(sweep(silo, owner, values), secrets)
    assert {pattern for _, pattern in found} == {secret.pattern for secret in secrets}
    assert any(path.startswith("/console/") for path, _ in found)

    client.set_dataset_privacy(DATASET, 3, columns=COLUMNS)
    assert client.append_dataset(DATASET, path).raw["statistics"] == []
    status, run = silo.http(
        "POST",
        "/api/v1/runs",
        {"runId": RUN, "config": json.dumps(CONFIG | {"dataset": f"{DATASET}@1", "privacy": {"epsilon": 2}})},
        guest,
    )
    assert status == 202, run
    sign_in(silo, guest)(f"/api/v1/runs/{RUN}/events")
    return {"owner": owner, "guest": guest, "secrets": secrets, "values": values, "hashes": hashes}


def test_another_project_trains_within_the_budget_and_no_further(silo, clinic):
    run = silo.http("GET", f"/api/v1/runs/{RUN}", key=clinic["guest"])[1]
    assert run["evaluations"][-1]["metrics"]["accuracy"] > 0.75, run
    version = silo.http("GET", f"/api/v1/models/{MODEL}/versions/1", key=clinic["guest"])[1]
    assert version["lineage"]["privacy"]["epsilon"] == 2

    guest = orleansml.Client(silo.url, clinic["guest"])
    with pytest.raises(orleansml.ConflictError, match="has epsilon 1 and"):
        guest.train(CONFIG | {"privacy": {"epsilon": 1.5}})
    with pytest.raises(orleansml.InvalidInputError, match="training on it requires differential privacy"):
        guest.train(CONFIG)
    with pytest.raises(orleansml.PermissionDeniedError):
        guest.set_dataset_privacy(DATASET, 100)

    assert list(guest.get_dataset_privacy(DATASET).ledger["run"]) == [RUN]
    budget = orleansml.Client(silo.url, clinic["owner"]).get_dataset_privacy(DATASET)
    assert (budget.spent_epsilon, list(budget.ledger["run"])) == (2, ["project 'research'"])


def test_no_route_shows_an_administrator_a_row_or_an_exact_statistic(silo, clinic):
    run = silo.http("GET", f"/api/v1/runs/{RUN}")[1]
    version = silo.http("GET", f"/api/v1/models/{MODEL}/versions/1")[1]
    files = [version["golden"], version["onnx"], *(checkpoint["artifact"] for checkpoint in run["checkpoints"])]
    tasks = [
        task["key"]
        for key in (clinic["owner"], clinic["guest"])
        for task in silo.http("GET", "/api/v1/work", key=key)[1]["items"]
    ]
    values = clinic["values"] | {"name": [DATASET, MODEL, *tasks], "id": [RUN, *clinic["hashes"], *files]}

    bodies = sweep(silo, silo.key, values)

    assert find_leaks(bodies, clinic["secrets"]) == set()
    hashes = [re.compile(text) for text in clinic["hashes"]]
    assert {path for path, pattern in find_leaks(bodies, hashes) if pattern not in path} == set()
    assert all("not found" in bodies[f"/api/v1/artifacts/{text}"] for text in clinic["hashes"])


@pytest.mark.parametrize(
    ("method", "path", "body"),
    [
        ("POST", "runs/template", {"dataset": DATASET, "targets": ["sick"]}),
        ("POST", "jobs", {"model": MODEL, "dataset": DATASET, "output": "research.scores"}),
        ("POST", f"models/{MODEL}/predict/dataset?dataset={DATASET}", None),
        ("POST", "work/validate", {"dataset": DATASET}),
        ("POST", "work/evaluate", {"model": MODEL}),
        ("POST", "work/search", {"dataset": DATASET, "model": MODEL, "targets": ["sick"]}),
        ("POST", "work/screen", {"dataset": DATASET, "target": "sick"}),
        ("POST", "work/label-analysis", {"labeling": LABELING}),
        ("PUT", "features/clinic.wards", {"dataset": DATASET, "keys": ["ward"]}),
        ("PUT", f"datasets/{DATASET}/expectations", {"min_rows": 1}),
        ("POST", f"datasets/{DATASET}/versions/1/verdict", {"isBlocked": True, "reason": "test"}),
    ],
)
def test_an_operation_that_reads_rows_is_denied(silo, clinic, method, path, body):
    status, error = silo.http(method, f"/api/v1/{path}", body)

    assert (status, "is private" in json.dumps(error)) == (403, True), error


def test_a_script_cannot_have_the_rows_as_its_input(silo, clinic, tmp_path):
    (tmp_path / "read.py").write_text("print('started')")

    done = silo.oml("script", "run", "read.py", "--dataset", DATASET, check=False, cwd=tmp_path)

    assert done.returncode != 0
    assert "is private" in done.stdout + done.stderr
