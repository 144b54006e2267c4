"""Runs a page of the manual as a reader would: `python manual_runner.py PAGE LOG >LOG 2>&1`, in an empty folder.

- The `python` blocks share one namespace.
- The shell blocks share exported variables with each other and with Python.
- A block whose first line is a comment with only a file name, such as `# train.py`, is saved instead of run.
- Each line of an `output` block must have been printed by the code blocks since the previous output.
  Column widths are ignored and `…` stands for any text. In a `sample` block, numbers may differ too.
"""

import os
import re
import subprocess
import sys
import tempfile
import textwrap
from pathlib import Path
from typing import NamedTuple

SHELLS = ("sh", "bash", "shell")
OUTPUTS = ("output", "sample")
FILE_NAME = re.compile(r"# ([\w./-]+\.\w+)\n")
NUMBER = re.compile(r"(?:(?<!\w)-)?\d+(?:[.,]\d+)*(?:[eE]-\d+)?")

# The silo is running and the packages are installed. test_install.py tests the installation.
PRELUDE = """
set -eo pipefail
oml() { case $1 in up | down) ;; *) command oml "$@" ;; esac; }
pip() { :; }
curl() {
  case " $* " in
    *"X-Api-Key:"* | *"Authorization:"*) command curl --fail-with-body "$@" ;;
    *) command curl --fail-with-body -H "X-Api-Key: $OML_API_KEY" "$@" ;;
  esac
}
"""


class Block(NamedTuple):
    line: int
    mark: str
    text: str


def read_blocks(page):
    lines = page.read_text().splitlines()
    fences = [i for i, line in enumerate(lines) if line.lstrip().startswith("```")]
    return [
        Block(start + 1, lines[start].strip()[3:], textwrap.dedent("\n".join(lines[start + 1 : end])) + "\n")
        for start, end in zip(fences[::2], fences[1::2], strict=True)
    ]


def is_printed(shown, printed, numbers_vary):
    def normalize(text):
        return re.sub(" +", " ", NUMBER.sub("#", text) if numbers_vary else text)

    pattern = ".*".join(re.escape(part.strip()) for part in normalize(shown).split("…"))
    return re.search(pattern, normalize(printed)) is not None


def run_shell(text):
    with tempfile.NamedTemporaryFile() as exported:
        subprocess.run(["bash", "-c", f"{PRELUDE}{text}\nenv -0 >{exported.name}"], check=True)
        os.environ.update(entry.split("=", 1) for entry in exported.read().decode().split("\0") if entry)


def run_page(page, log):
    """`log` is the file that this process's output goes to."""
    url = os.environ["OML_URL"]
    namespace = {"__name__": "__main__"}
    printed = ""

    for block in read_blocks(page):
        text = re.sub(r"http://(127\.0\.0\.1|localhost):8080|https://oml\.example", url, block.text)

        if block.mark in OUTPUTS:
            sys.stdout.flush()
            printed = log.read() or printed
            missing = [line for line in text.splitlines() if not is_printed(line, printed, block.mark == "sample")]
            if missing:
                sys.exit(f"{page}:{block.line}: not printed:\n" + "\n".join(missing))
        elif named := FILE_NAME.match(text):
            Path(named[1]).parent.mkdir(parents=True, exist_ok=True)
            Path(named[1]).write_text(text)
        elif block.mark in SHELLS:
            sys.stdout.flush()
            run_shell(text)
        elif block.mark == "python":
            exec(compile("\n" * block.line + text, str(page), "exec"), namespace)  # noqa: S102 (the page is the test)


if __name__ == "__main__":
    with open(sys.argv[2], errors="replace") as output:
        run_page(Path(sys.argv[1]), output)
