"""A silo opens what each release stored, and gives the answers of that release. See tests/released/README.md."""

import hashlib
import json
import re
import sqlite3
import tarfile
import time
import urllib.error
import urllib.request
from contextlib import closing
from datetime import UTC, datetime, timedelta

import pytest
from silos import ROOT, Silo
from waiting import eventually

ARCHIVES = sorted((ROOT / "tests/released").glob("*.tar.xz"))
RETRIES = 120

# The storage respells these keys of the recorded documents, and nothing else.
DOCUMENTS = (".document", ".config", ".expectations")
RESPELLED = {
    r"\btake(?=: (?!trunk|all))": "aggregation",
    r"\bover(?=: \d)": "window",
    r"\bvalid(?=: \d)": "ttl",
    r"\bknown(?=: \w)": "available_at",
    r"(?<=time: measured\navailable_at: told)": "\ncorrections: true",
    r"(?<=type: quantile, )share": "quantile",
    r"\bleast_rows(?=:)": "min_rows",
    r"\bmoves(?=:)": "ignore_drift",
    r"values(?=: \{)|(?<=\$\{)values": "parameters",
}


def respelled(document):
    # The recorded runs of flows succeeded, so they keep the text that they ran.
    if document.startswith('{"flow":'):
        return document

    for earlier, current in RESPELLED.items():
        document = re.sub(earlier, current, document)
    return document


def differences(expected, actual, tolerance, at=""):
    """Yields what is missing or different. New members are no difference."""
    if isinstance(expected, str) and at.endswith(DOCUMENTS):
        expected = respelled(expected)
        if expected.startswith('{"flow":') and isinstance(actual, str):
            # A flow's run is written again as JSON, with other escapes.
            expected, actual = json.loads(expected), json.loads(actual)

    if isinstance(expected, dict) and isinstance(actual, dict):
        for name, value in expected.items():
            yield from differences(value, actual.get(name), tolerance, f"{at}.{name}")
    elif isinstance(expected, list) and isinstance(actual, list) and len(expected) == len(actual):
        for index, pair in enumerate(zip(expected, actual, strict=True)):
            yield from differences(*pair, tolerance, f"{at}[{index}]")
    elif actual != (pytest.approx(expected, rel=tolerance, abs=tolerance) if isinstance(expected, float) else expected):
        yield f"{at} is {actual!r:.300}, expected {expected!r:.300}"


def has_expired(question):
    soon = datetime.now(UTC) + timedelta(hours=1)
    return "until" in question and question["until"] < soon.isoformat()


class Replay:
    """Asks a silo the recorded questions."""

    def __init__(self, silo, folder):
        self.silo = silo
        self.folder = folder

    def send(self, method, path, body=None, key=None, content_type="application/json", as_digest=False):
        content = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        headers = {"Authorization": f"Bearer {key or self.silo.key}", "Content-Type": content_type}
        try:
            response = urllib.request.urlopen(
                urllib.request.Request(self.silo.url + path, content, headers, method=method), timeout=300
            )
        except urllib.error.HTTPError as error:
            response = error

        with response:
            content = response.read()
        if content and "json" in response.headers.get_content_type() and not (as_digest and response.status == 200):
            return response.status, json.loads(content)
        return response.status, {"sha256": hashlib.sha256(content).hexdigest(), "bytes": len(content)}

    def prepare(self, step):
        if "file" in step:
            body, content_type = (self.folder / step["file"]).read_bytes(), "application/octet-stream"
        elif "text" in step:
            body, content_type = step["text"].encode(), step["type"]
        else:
            body, content_type = step.get("body"), "application/json"

        key = None
        if step["path"] == "/fl/v1/devices":
            key = self.send("POST", "/api/v1/federated/enrolments", {})[1]["token"]
        self.send(step.get("method", "POST"), step["path"], body, key, content_type)

    def wait_for_run(self, run):
        while self.send("GET", f"/api/v1/runs/{run}")[1].get("phase") in ("queued", "running", "registering"):
            time.sleep(0.2)

    def ask(self, question):
        for step in question.get("first", []):
            self.prepare(step)
        if "after" in question:
            self.wait_for_run(question["after"])
        key = question.get("key")
        if "device" in question:
            key = self.send("POST", "/fl/v1/devices", {"secret": question["device"]})[1].get("token", "none")

        status, answer = self.send(
            question.get("method", "GET"), question["path"], question.get("body"), key, as_digest="digest" in question
        )
        if status == 200 and "where" in question:
            answer = [entry for entry in answer if question["where"].items() <= entry.items()]
        if status == 200 and "keys" in question:
            entries = answer if isinstance(answer, list) else next(v for v in answer.values() if isinstance(v, list))
            answer = {str(entry[question["keys"]]): entry for entry in entries}
        return {"status": status, "answer": answer}

    def compare(self, question):
        expected = {"status": question["status"], "answer": question["answer"]}
        found = differences(expected, self.ask(question), question.get("near", 1e-5))
        return [f"{question['what']}: {difference}" for difference in found]

    def compare_all(self, questions):
        """Keeps the order, because later questions change the data. Models load and consumers catch up meanwhile."""
        retries = RETRIES
        wrong = []
        for question in questions:
            while (found := self.compare(question)) and retries:
                retries -= 1
                time.sleep(0.5)
            wrong += found
        return wrong


def test_every_release_of_the_changelog_has_data():
    lines = (ROOT / "CHANGELOG.md").read_text().splitlines()
    releases = {line.split()[1] for line in lines if line.startswith("## 0.")}

    assert releases == {archive.name.removesuffix(".tar.xz") for archive in ARCHIVES}


@pytest.mark.parametrize("archive", ARCHIVES, ids=lambda archive: archive.name.removesuffix(".tar.xz"))
def test_a_release_s_data_and_bundles_open_whole(archive, tmp_path):
    with tarfile.open(archive) as files:
        files.extractall(tmp_path, filter="data")
    questions = [json.loads(line) for line in (tmp_path / "answers.jsonl").read_bytes().splitlines()]

    silo = Silo.start(tmp_path / "data")
    try:
        wrong = Replay(silo, tmp_path).compare_all([each for each in questions if not has_expired(each)])
    finally:
        silo.stop()

    assert not wrong, "\n".join(wrong)


def test_stored_events_move_into_blocks_and_keep_their_positions_and_ids(tmp_path):
    with tarfile.open(ROOT / "tests/released/0.8.0.tar.xz") as files:
        files.extractall(tmp_path, filter="data")

    def query(statement):
        with closing(sqlite3.connect(tmp_path / "data/oml.db", timeout=30)) as database, database:
            return database.execute(statement).fetchall()

    query("UPDATE oml_topic SET spec = json_set(spec, '$.retentionHours', 87600)")
    columns = "part, position, event_id, event_key, event_type, payload"
    rows = query(f"SELECT {columns} FROM oml_event WHERE topic = 'tastings' ORDER BY part, position")

    silo = Silo.start(tmp_path / "data")
    try:
        eventually(lambda: not query("SELECT 1 FROM oml_event LIMIT 1"))
        events = silo.http("GET", "/api/v1/topics/tastings/events?limit=1000")[1]["events"]
        again = silo.http("POST", "/api/v1/topics/tastings/events", {"events": [{"id": rows[0][2], "data": 1}]})[1]
    finally:
        silo.stop()

    read = [tuple(map(event.get, ("partition", "position", "id", "key", "type", "data"))) for event in events]
    assert read == [(*row[:-1], json.loads(row[-1])) for row in rows]
    assert again["receipts"][0]["duplicate"]


def test_a_search_with_other_defaults_starts_again_and_says_so(tmp_path):
    with tarfile.open(ROOT / "tests/released/0.2.0.tar.xz") as files:
        files.extractall(tmp_path, filter="data")
    path = "/api/v1/work/search-stopped"

    silo = Silo.start(tmp_path / "data")
    try:
        replay = Replay(silo, tmp_path)
        status, task = replay.send("POST", f"{path}/resume")
        assert status < 300, task
        while (task := replay.send("GET", path)[1])["phase"] in ("queued", "running"):
            time.sleep(0.2)
    finally:
        silo.stop()

    assert task["phase"] == "succeeded", task.get("error")
    search = task["result"]
    assert "started again" in search["notes"][0]
    assert not [trial["error"] for trial in search["trials"] if trial.get("error")]
