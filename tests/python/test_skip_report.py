"""scripts/test-report, which decides whether CI accepts a run's skips."""

import re
import subprocess
import sys

import pytest
from silos import ROOT

XUNIT_REPORT = """
<assemblies><assembly><collection>
  <test type="{type}" method="Runs" result="{result}" time="0"><reason>No database.</reason></test>
</collection></assembly></assemblies>
"""


def report_skips(folder):
    command = [sys.executable, ROOT / "scripts/test-report", "skips", folder]
    return subprocess.run(command, capture_output=True, text=True, check=False)


@pytest.mark.parametrize(
    ("project", "result", "code", "advice"),
    [
        ("OrleansMl.Cluster.Tests", "NotRun", 0, "scripts/soak"),
        ("OrleansMl.Cluster.Tests", "Skip", 1, "No database."),
        ("OrleansMl.Core.Tests", "NotRun", 1, "repeat the command"),
    ],
)
def test_a_skip_is_accepted_only_with_a_listed_name_and_reason(tmp_path, project, result, code, advice):
    (tmp_path / f"{project}.xml").write_text(XUNIT_REPORT.format(type=f"{project}.SoakTests", result=result))

    report = report_skips(tmp_path)

    assert report.returncode == code
    assert f"1 skipped in {project} (SoakTests)" in report.stdout
    assert advice in report.stdout


def test_a_skipped_file_counts_all_its_tests(tmp_path):
    file = ROOT / "tests/python/test_mlflow_registry.py"
    without_mlflow = "import sys, pytest; sys.modules['mlflow'] = None; pytest.main(sys.argv[1:])"
    subprocess.run([sys.executable, "-c", without_mlflow, file, f"--junitxml={tmp_path}/python.xml"], check=True)

    report = report_skips(tmp_path)

    assert report.returncode == 1
    skipped = re.search(r"At least (\d+) skipped in python \(test_mlflow_registry.py\): .*mlflow", report.stdout)
    assert int(skipped[1]) >= file.read_text().count("\ndef test_") > 1
