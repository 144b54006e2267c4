"""Drives tests/OrleansMl.LifecycleApp, which calls the typed C# API."""

import json
import os
import select
import subprocess
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from .api import TIMEOUT_SECONDS, Api, require

PROGRAM = "tests/OrleansMl.LifecycleApp/bin/Release/net11.0/OrleansMl.LifecycleApp.dll"


class Application:
    def __init__(self, checkout: Path, api: Api, model: str, kind: str, cleanup: ExitStack) -> None:
        self._api = api
        self._process = subprocess.Popen(
            ["dotnet", checkout / PROGRAM, model, kind, *api.urls],
            env=os.environ | {"OML_API_KEY": api.key},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        cleanup.enter_context(self._process)
        cleanup.callback(self._process.kill)

    def call(self, action: str, **command: Any) -> Any:
        output = self._process.stdout
        assert output is not None
        print(json.dumps({"action": action, **command}), file=self._process.stdin, flush=True)
        require(select.select([output], [], [], TIMEOUT_SECONDS)[0], f"the application's '{action}' did not return")
        line = output.readline()
        require(line, f"the application crashed in '{action}'")

        response = json.loads(line)
        self._api.record(f"application: {action}", response)
        require("error" not in response, f"the application's '{action}' failed: {line}")
        return response
