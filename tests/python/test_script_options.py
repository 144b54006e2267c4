"""The command line of scripts/test."""

import subprocess

import pytest
from silos import ROOT


@pytest.mark.parametrize(
    ("options", "code", "message"),
    [
        ("--help", 0, "--no-install"),
        ("--bogus", 2, "unknown option '--bogus'"),
        ("--part 7", 2, "from 1 to 6, got '7'"),
        ("--part 2 --quick", 2, "cannot be combined with --quick"),
        ("--area --no-build", 2, "--area needs a value"),
        ("--area federated", 2, "--area 'federated'"),
    ],
)
def test_help_and_wrong_options_keep_the_last_logs(tmp_path, options, code, message):
    # Without a solution next to it, the script cannot start a run if it wrongly accepts the options.
    (tmp_path / "scripts").symlink_to(ROOT / "scripts")
    (tmp_path / "tests").symlink_to(ROOT / "tests")
    log = tmp_path / "artifacts/test/earlier.log"
    log.parent.mkdir(parents=True)
    log.touch()

    command = [tmp_path / "scripts/test", "--no-install", *options.split()]
    done = subprocess.run(command, capture_output=True, text=True, check=False)

    assert done.returncode == code
    assert message in (done.stderr if code else done.stdout)
    assert log.exists()
