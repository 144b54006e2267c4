"""Silos of this checkout's Release build, for tests."""

import hashlib
import json
import os
import secrets
import subprocess
import sys
import urllib.error
import urllib.request
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
OML = ROOT / "src/OrleansMl.Cli/bin/Release/net11.0/oml"

# The settings of every silo that the tests start. Add what your feature needs here.
SETTINGS = {
    "Silo:Slots": "cpu:0,cpu:1",
    "Code:Enabled": "true",
    # Many scripts signal their test through files. test_script_isolation.py tests the default, a sandbox.
    "Code:Launcher": "None",
    "Code:Environments:default:Python": sys.executable,
    "OrleansMl:Federated:Devices:CheckInsPerSecond": "100",
    "OrleansMl:Federated:Devices:IdleSeconds": "1",
    "OrleansMl:Reports:Automatic": "false",
    "OrleansMl:Federated:Devices:Origins:0": "*",
}


@dataclass(frozen=True)
class Silo:
    """A running silo and its administrator's key. `data` is None if the tests did not start it."""

    url: str
    key: str
    data: Path | None = None
    process_id: int | None = None

    @classmethod
    def start(cls, data, settings=None, key=None, url="http://127.0.0.1:0"):
        key = key or secrets.token_hex(16)
        digest = hashlib.sha256(key.encode()).hexdigest()
        settings = {"Security:ApiKeys": f"root:{digest}", **SETTINGS, **(settings or {})}
        options = [text for name, value in settings.items() if value is not None for text in (f"--{name}", value)]

        up = cls(url, key).oml("up", "--detach", "--json", "--url", url, "--data", data, "--", *options)

        ready = json.loads(up.stdout)
        return cls(ready["url"], key, Path(data), ready["processId"])

    def stop(self):
        self.oml("down", "--data", self.data, check=False)

    def environment(self, key=None):
        """The variables that point oml, orleansml and MLflow at this silo."""
        return {
            "OML_URL": self.url,
            "OML_API_KEY": key or self.key,
            "MLFLOW_TRACKING_URI": self.url,
            "MLFLOW_TRACKING_TOKEN": key or self.key,
            "PATH": os.pathsep.join([str(OML.parent), str(Path(sys.executable).parent), os.environ["PATH"]]),
        }

    def oml(self, *arguments, key=None, check=True, cwd=None):
        """Runs oml and returns the CompletedProcess. With `check`, a failure shows what oml printed."""
        done = subprocess.run(
            [os.environ.get("OML_WARM_CLI", OML), *map(str, arguments)],
            env={**os.environ, **self.environment(key)},
            cwd=cwd,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )
        assert not check or done.returncode == 0, f"oml {arguments}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done

    def http(self, method, path, body=None, key=None):
        """Sends JSON and returns the status and the body: parsed if it is JSON, otherwise bytes."""
        request = urllib.request.Request(
            self.url + path,
            None if body is None else json.dumps(body).encode(),
            {"Authorization": f"Bearer {key or self.key}", "Content-Type": "application/json"},
            method=method,
        )
        try:
            response = urllib.request.urlopen(request, timeout=300)
        except urllib.error.HTTPError as error:
            response = error

        with response:
            content = response.read()
            is_json = content and "json" in response.headers.get("Content-Type", "")
            return response.status, json.loads(content) if is_json else content

    def project_key(self, project, role="trainer"):
        """Creates the project if it is missing, and returns a new key with a role in it."""
        if self.http("GET", f"/api/v1/projects/{project}")[0] == 404:
            self.oml("project", "create", project)

        name = f"{project}.{secrets.token_hex(4)}"
        status, created = self.http(
            "POST", "/api/v1/keys", {"name": name, "roles": [], "projectRoles": {project: [role]}}
        )
        assert status < 300, created
        return created["secret"]
