"""The pages in manual_pages.txt work as printed. manual_runner.py describes how a page is run."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest
from silos import ROOT

HERE = Path(__file__).parent
PAGES = [line for line in (HERE / "manual_pages.txt").read_text().splitlines() if line and line[0] != "#"]
TUTORIALS = [page for page in PAGES if page.startswith("docs/tutorials/")]


def run(page, folder, environment):
    (folder / "examples").symlink_to(ROOT / "examples")
    log = folder / ".log"
    with log.open("w") as output:
        done = subprocess.run(
            [sys.executable, HERE / "manual_runner.py", page, log],
            cwd=folder,
            env={**os.environ, **environment},
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            timeout=400,
            check=False,
        )
    return done.returncode, log.read_text(errors="replace")


@pytest.mark.parametrize("page", [page for page in PAGES if page not in TUTORIALS])
def test_a_page_works_as_printed(page, silo, tmp_path):
    check_page(page, silo, tmp_path)


@pytest.mark.parametrize("page", TUTORIALS)
def test_a_tutorial_works_as_printed(page, silo, tmp_path):
    check_page(page, silo, tmp_path)


def check_page(page, silo, tmp_path):
    code, printed = run(ROOT / page, tmp_path, silo.environment())

    missing = re.search(r"ModuleNotFoundError: No module named '(\w+)'", printed)
    if code != 0 and missing and os.environ.get("OML_PYTHON_IS_PARTIAL"):
        pytest.skip(f"{missing[1]} is not installed")
    assert code == 0, printed


@pytest.mark.parametrize(
    ("mark", "shown", "passes"),
    [("output", "loss … rows", True), ("output", "loss 0.3", False), ("sample", "loss 0.3 on 9", True)],
)
def test_a_page_fails_if_it_shows_what_was_not_printed(mark, shown, passes, tmp_path):
    page = tmp_path / "page.md"
    page.write_text(
        "```bash\nexport ROWS=12\n```\n"
        "```python\nimport os\nprint('loss  0.25 on', os.environ['ROWS'], 'rows')\n```\n"
        f"```{mark}\n{shown}\n```\n"
    )

    code, printed = run(page, tmp_path, {"OML_URL": "unused"})

    assert (code == 0) == passes, printed
