"""Builds the Kotlin SDK and starts its programs."""

import functools
import os
import subprocess
from pathlib import Path

import pytest
from silos import ROOT

TOOLS_UNAVAILABLE = 3
# These processes are too short-lived for the JVM's optimizing compiler to pay off.
QUICK_JIT = "-XX:TieredStopAtLevel=1"


@functools.cache
def _run_build() -> subprocess.CompletedProcess:
    return subprocess.run([ROOT / "scripts/kotlin-env"], capture_output=True, text=True, check=False)


def build() -> Path:
    """Returns the folder that scripts/kotlin-env describes."""
    built = _run_build()
    if built.returncode == TOOLS_UNAVAILABLE:
        pytest.skip(built.stderr)

    assert built.returncode == 0, built.stderr
    return Path(built.stdout.strip())


def driver_command() -> list[str]:
    """OML_KOTLIN_DRIVER names a driver that is already built."""
    if prebuilt := os.environ.get("OML_KOTLIN_DRIVER"):
        return [prebuilt]
    return [str(build() / "run"), QUICK_JIT, "orleansml.device.test.Driver"]
