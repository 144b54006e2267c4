"""The Python client installs with pip, without a network."""

import re
import shutil
import subprocess
import sys

import pytest
from silos import ROOT

CHECK = """
import importlib.metadata, pathlib, sys
import orleansml, orleansml.conversion
heavy = {"onnx", "sklearn", "torch", "lightgbm", "IPython"} & set(sys.modules)
print(orleansml.__file__, importlib.metadata.version("orleansml"), sorted(heavy))
assert pathlib.Path(orleansml.__file__).with_name("py.typed").exists()
"""


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.mark.parametrize("source", ["folder", "wheel", "git"])
def test_the_package_installs_and_imports_no_converter(source, tmp_path):
    for package, version in [("setuptools", "77"), ("pip", None), ("build.__main__", None), ("pyarrow", None)]:
        pytest.importorskip(package, version)
    repository, target = tmp_path / "repository", tmp_path / "site"
    requirement = repository / "src/python"
    shutil.copytree(ROOT / "src/python", requirement, ignore=shutil.ignore_patterns("__pycache__", "build"))

    if source == "wheel":
        run(sys.executable, "-m", "build", "--wheel", "--no-isolation", "--outdir", tmp_path, requirement)
        [requirement] = tmp_path.glob("*.whl")
    elif source == "git":
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"]
        for command in (["init"], ["add", "."], [*identity, "commit", "-m", "test"]):
            run("git", *command, cwd=repository)
        requirement = f"orleansml @ git+{repository.as_uri()}#subdirectory=src/python"

    offline = ["--no-index", "--no-deps", "--no-build-isolation", "--no-cache-dir", "--no-compile"]
    run(sys.executable, "-m", "pip", "install", *offline, "--target", target, requirement)

    version = re.search("<Version>(.*)</Version>", (ROOT / "Directory.Build.props").read_text())[1]
    printed = run(sys.executable, "-c", CHECK, env={"PYTHONPATH": str(target)}, cwd=tmp_path)
    assert printed == f"{target}/orleansml/__init__.py {version} []\n"
