"""The checks of the Kotlin SDK that need no silo. The conformance kit and test_kotlin_device.py have the others."""

import runpy
import subprocess

from kotlin_devices import QUICK_JIT, build
from silos import ROOT

SOURCES = ROOT / "src/kotlin"
MIN_API_LEVEL = 24


def test_the_unit_tests_and_the_published_vectors_pass():
    classes = [f"orleansml.device.test.{file.stem}" for file in SOURCES.glob("test/*Test.kt")]
    assert classes
    subprocess.run([build() / "run", QUICK_JIT, "org.junit.runner.JUnitCore", *classes], cwd=ROOT, check=True)


def test_the_jar_uses_only_what_api_level_24_has():
    used = runpy.run_path(ROOT / "scripts/android_api.py")["used_by"](build() / "orleansml-device.jar")
    listed = (line.split() for line in (SOURCES / "android-api.txt").read_text().splitlines()[1:])
    allowed = {name for level, name in listed if int(level) <= MIN_API_LEVEL}

    assert "java/io/File.exists()Z" in used
    assert not used - allowed, "Add these to src/kotlin/android-api.txt with their API levels, or avoid them."


def test_the_jar_is_smaller_than_a_megabyte():
    assert (build() / "orleansml-device.jar").stat().st_size < 1_000_000
