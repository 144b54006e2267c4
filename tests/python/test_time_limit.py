"""The time limit of the tests themselves."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

TESTS = """
import signal, threading

def wait_forever():
    {prepare}
    threading.Event().wait()

def test_hangs():
    wait_forever()

def test_follows():
    pass
"""


@pytest.mark.parametrize(
    ("prepare", "ending"),
    [("pass", "1 failed, 1 passed"), ("signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])", "Timeout (")],
)
def test_a_test_that_hangs_fails_with_the_stacks_of_its_process(tmp_path, prepare, ending):
    (tmp_path / "test_hang.py").write_text(TESTS.format(prepare=prepare))
    variables = {
        "OML_TEST_LIMIT_SECONDS": "3",
        "PYTHONPATH": str(Path(__file__).parent),
        "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
    }

    ended = subprocess.run(
        [sys.executable, "-m", "pytest", "-p", "time_limit"],
        cwd=tmp_path,
        env=os.environ | variables,
        capture_output=True,
        text=True,
        check=False,
    )

    assert ended.returncode == 1
    assert "in wait_forever" in ended.stdout + ended.stderr
    assert ending in ended.stdout + ended.stderr


def test_the_limit_applies_to_this_suite(pytestconfig):
    assert pytestconfig.pluginmanager.has_plugin("time_limit")
