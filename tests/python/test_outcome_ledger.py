"""Three silos on PostgreSQL turn a client's cases into exactly its own rows, through kills, a crash and an erasure."""

import itertools
import json
import random
import signal
import subprocess
import threading
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

import pandas as pd
import pytest
from soak_lifecycle.__main__ import ROOT
from soak_lifecycle.api import OPENER, Api, new_id, wait_for
from soak_lifecycle.cluster import Cluster
from soak_lifecycle.retraining.loop import Loop

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.OrleansMlWarning")

MODEL = "returns"
ERASED = "erased-person-4711"
# A retried prediction stays one case only within the waiting time.
WAIT_SECONDS = 60
CALLERS = 3
ROWS_PER_CALL = 5


def draw(generator):
    x = round(generator.gauss(0, 1), 3)
    return x, "yes" if x + generator.gauss(0, 1) > 1 else "no"


class Shop:
    """Predicts cases, reports only the positive ones and a few as unobservable, and keeps the rows that it expects."""

    def __init__(self, api):
        self.api = api
        self.ledger = {}
        self.unstored = 0
        self.unknown = 0
        self.is_closed = threading.Event()

    def serve(self, name, generator, person):
        cases = {f"{name}-{row}": draw(generator) for row in range(ROWS_PER_CALL)}
        instances = [{"case": case, "x": x, "person": person} for case, (x, _) in cases.items()]
        response = self.api.post(f"models/{MODEL}/predict", {"instances": instances})
        self.unstored += "notes" in response["predictions"][0]

        hidden = [case for case in cases if generator.random() < 0.05]
        rows = {case: row for case, row in cases.items() if case not in hidden}
        outcomes = [{"key": case, "id": new_id(), "label": "yes"} for case, (_, label) in rows.items() if label == "yes"]
        outcomes += [{"key": case, "id": new_id(), "unobservable": True} for case in hidden]
        if outcomes:
            self.unknown += self.api.post(f"models/{MODEL}/feedback", {"outcomes": outcomes})["quality"]["unknown"]
        if person != ERASED:
            self.ledger |= rows

    def run(self, caller):
        generator = random.Random(caller)
        for call in itertools.takewhile(lambda _: not self.is_closed.wait(0.1), itertools.count()):
            self.serve(f"case-{caller}-{call}", generator, f"person-{call % 50}")

    def wait_for_cases(self, count):
        wanted = len(self.ledger) + count
        wait_for(f"{count} more cases", lambda: len(self.ledger) >= wanted)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    if subprocess.run([ROOT / "scripts/postgres", "installed"], check=False).returncode:
        pytest.skip("PostgreSQL is not installed")
    with ExitStack() as cleanup:
        yield Cluster(ROOT, tmp_path_factory.mktemp("silos"), 3, cleanup, {"Membership:ProbeTimeoutSeconds": "4"})


def train(cluster, generator, model):
    client = orleansml.Client(",".join(cluster.urls), cluster.key)
    client.import_dataset(model, pd.DataFrame([draw(generator) for _ in range(1_000)], columns=["x", "y"]))
    features = {"input_features": [{"name": "x", "type": "number"}], "output_features": [{"name": "y", "type": "category"}]}
    client.train({"model": model, "dataset": model, "model_type": "trees"} | features, progress=False)
    return client


def test_the_rows_equal_the_ledger(cluster, tmp_path):
    generator = random.Random(127)
    client = train(cluster, generator, MODEL)
    operator = Api(cluster.urls, cluster.key, tmp_path / "operator.log", [])
    loop = Loop(operator, MODEL, {"key": "case", "keep": ["person"], "waitSeconds": WAIT_SECONDS, "defaultOutcome": "no"})
    key = operator.post("keys", {"name": "shop", "roles": ["backend"]})["secret"]
    shop = Shop(Api(cluster.urls, key, tmp_path / "shop.log", []))

    with ThreadPoolExecutor(CALLERS) as pool:
        callers = [pool.submit(shop.run, caller) for caller in range(CALLERS)]
        try:
            for silo in range(3):
                shop.serve(f"erased-{silo}", generator, ERASED)
                shop.wait_for_cases(300)
                cluster.stop(silo, signal.SIGKILL)
                shop.wait_for_cases(100)
                cluster.start_missing()

            cluster.crash_database()
            time.sleep(3)
            cluster.start_database()
            shop.wait_for_cases(300)
            receipt = client.erase("person", ERASED)
        finally:
            shop.is_closed.set()
        for caller in callers:
            caller.result()

    time.sleep(WAIT_SECONDS + 1)
    loop.run_now()
    status = loop.status()
    names = [status["dataset"], status["heldDataset"]][: 2 if status["heldRows"] else 1]
    rows = pd.concat(map(client.export_dataset, names)).dropna(subset="prediction_id")

    assert (receipt.raw["remaining"], shop.unknown, status["pendingOutcomes"]) == ([], 0, 0)
    assert shop.unstored > 0, "no prediction was answered during the crash"
    assert sorted(zip(rows.case, rows.x.round(3), rows.y, strict=True)) == sorted(
        (case, *row) for case, row in shop.ledger.items()
    )


def test_with_explicit_durability_a_prediction_fails_while_the_database_is_down(cluster, tmp_path):
    model = "durable-returns"
    train(cluster, random.Random(1), model)
    operator = Api(cluster.urls, cluster.key, tmp_path / "operator.log", [])
    Loop(operator, model, {"durable": True})
    path, body = f"models/{model}/predict", {"instances": [{"x": 1.0}]}
    for _ in cluster.urls:
        operator.post(path, body)

    cluster.crash_database()
    headers = {"Authorization": f"Bearer {cluster.key}", "Content-Type": "application/json"}
    request = urllib.request.Request(f"{cluster.urls[0]}/api/v1/{path}", json.dumps(body).encode(), headers)
    with pytest.raises(urllib.error.HTTPError, match="503"):
        OPENER.open(request, timeout=60)
    cluster.start_database()
