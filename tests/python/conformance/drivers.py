"""Starts and calls the SDKs' drivers."""

import functools
import json
import os
import shlex
import subprocess
import sys
from pathlib import Path

import javascript_devices
import kotlin_devices
from silos import ROOT

DOTNET_DRIVER = ROOT / "tests/OrleansMl.DeviceDriver/bin/Release/net11.0/OrleansMl.DeviceDriver.dll"

COMMANDS = {
    "python": lambda: [sys.executable, Path(__file__).with_name("python_driver.py")],
    "dotnet": lambda: ["dotnet", DOTNET_DRIVER],
    "typescript": lambda: ["node", javascript_devices.build() / "test/driver.mjs"],
    "kotlin": kotlin_devices.driver_command,
}
if own := os.environ.get("OML_DEVICE_DRIVER"):
    COMMANDS = {"own": lambda: shlex.split(own)}


@functools.cache
def command_of(sdk):
    return COMMANDS[sdk]()


class SdkError(Exception):
    """The SDK threw an exception."""


class Driver:
    """A driver's process. It starts with the first call, and again after `kill`."""

    def __init__(self, command):
        self.command = command
        self.process = None

    def call(self, command, **fields):
        """Returns the result. Raises a BrokenPipeError if the process ends first."""
        if self.process is None:
            environment = os.environ | {"PYTHONPATH": str(ROOT / "src/python")}
            pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "encoding": "utf-8"}
            self.process = subprocess.Popen(self.command, env=environment, **pipes)

        process = self.process
        print(json.dumps({"command": command} | fields, default=str), file=process.stdin, flush=True)
        if not (line := process.stdout.readline()):
            self.kill()
            raise BrokenPipeError(f"The driver ended during {command!r}, with the exit code {process.wait()}.")

        response = json.loads(line)
        if response.get("error") is not None:
            raise SdkError(response["error"])
        return response.get("result")

    def kill(self):
        if process := self.process:
            self.process = None
            process.kill()
            process.wait()
