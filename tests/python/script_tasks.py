"""Submits and follows script tasks over HTTP, which costs less than starting oml."""

import secrets
import textwrap
import time
import urllib.parse
from pathlib import Path

PRELUDE = "import json, os, subprocess, sys, time\nfrom pathlib import Path\n"


def until(find, what):
    deadline = time.monotonic() + 300
    while not (found := find()):
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.1)
    return found


def document(source, **keys):
    return {"entry": "main.py", "source": PRELUDE + textwrap.dedent(source), **keys}


def processes_with(marker):
    """Lists the living processes whose command line contains a test's random marker."""
    found = []
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        try:
            if marker.encode() in path.read_bytes():
                found.append(path.parent.name)
        except OSError:
            continue
    return found


class Task:
    def __init__(self, silo, task_id):
        self.silo, self.id = silo, task_id

    @classmethod
    def submit(cls, silo, source, key=None, **keys):
        status, task = silo.http(
            "POST", f"/api/v1/work/script?workId=s{secrets.token_hex(4)}", document(source, **keys), key
        )
        assert status == 202, task
        return cls(silo, task["id"])

    def get(self):
        """Returns the task, or an empty dictionary while its grain is unavailable."""
        status, task = self.silo.http("GET", f"/api/v1/work/{self.id}")
        return task if status == 200 else {}

    def post(self, action, key=None):
        return self.silo.http("POST", f"/api/v1/work/{self.id}/{action}", key=key)[0]

    def wait(self):
        return until(lambda: (task := self.get()).get("endedAt") and task, f"the end of {self.id}")

    def result(self):
        task = self.wait()
        assert task["phase"] == "succeeded", f"{task.get('error')}\n{self.log()}"
        return task["result"]

    def log(self):
        text, page = "", {"attempt": 1, "offset": 0}
        while True:
            _, page = self.silo.http(
                "GET", f"/api/v1/work/{self.id}/logs?attempt={page['attempt']}&offset={page['offset']}"
            )
            if not page.get("text"):
                return text
            text += page["text"]

    def wait_for_output(self, text):
        return until(lambda: text in (log := self.log()) and log, f"the output {text!r}")

    def files(self):
        return [file["name"] for file in self.get().get("files", [])]

    def read(self, name):
        return self.silo.http("GET", f"/api/v1/work/{self.id}/files/{urllib.parse.quote(name, safe='')}")[1]
