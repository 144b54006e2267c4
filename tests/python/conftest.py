"""Fixtures of the tests that need Python. Run them with `scripts/test --only python`.

The tests share one silo, which requires API keys, so give your resources names of their own.
To use a silo that is already running, set OML_TEST_URL and OML_TEST_KEY (an administrator's key).
The tests of gRPC and grain calls also need its data folder in OML_TEST_DATA.
"""

import functools
import gc
import importlib.util
import os
import subprocess
import sys
from pathlib import Path

import pytest
from silos import ROOT, Silo

pytest_plugins = ["buckets", "clusters", "databases", "entra", "time_limit"]

# Otherwise, test_buckets.py runs them in an environment of their own.
collect_ignore = [] if importlib.util.find_spec("deltalake") else ["test_lakes.py"]

PACKAGE = str(ROOT / "src/python")
MISSING_PREREQUISITE = 3

# Set before any test imports MLflow or a training library. Child processes inherit them.
os.environ.update(
    MLFLOW_DISABLE_TELEMETRY="true",
    DO_NOT_TRACK="1",
    ORT_DISABLE_TELEMETRY="1",
    AWS_EC2_METADATA_DISABLED="true",
    HF_HUB_OFFLINE="1",
    MPLBACKEND="Agg",
    OML_NO_INSTALL="1",
    OMP_NUM_THREADS="1",
    OPENBLAS_NUM_THREADS="1",
    PYTHONPATH=PACKAGE,
)
sys.path.insert(0, PACKAGE)

# Importing PyTorch and exporting its models create millions of objects, which the collector would scan repeatedly.
gc.set_threshold(100_000)


def _missing_package(error):
    """Outside the complete environment, a test that needs a missing package is skipped instead of failing."""
    while error is not None and os.environ.get("OML_PYTHON_IS_PARTIAL"):
        if isinstance(error, ModuleNotFoundError) and not (error.name or "").startswith("orleansml"):
            return error.name
        error = error.__cause__
    return None


def _missing_server(error):
    """The scripts that provide a server say with their exit code that it is not installed."""
    if isinstance(error, subprocess.CalledProcessError) and error.returncode == MISSING_PREREQUISITE:
        script = Path(error.cmd[0])
        return script.name if script.parent == ROOT / "scripts" else None
    return None


class _Module(pytest.Module):
    def collect(self):
        try:
            return super().collect()
        except self.CollectError as error:
            if package := _missing_package(error):
                pytest.skip(f"{package} is not installed", allow_module_level=True)
            raise


def pytest_collection_finish():
    # Every full garbage collection would otherwise scan the objects of PyTorch, MLflow and the other imports.
    gc.freeze()


def pytest_pycollect_makemodule(module_path, parent):
    return _Module.from_parent(parent, path=module_path)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    report = (yield).get_result()
    error = call.excinfo and call.excinfo.value
    if package := _missing_package(error) or _missing_server(error):
        report.outcome = "skipped"
        report.longrepr = (str(item.path), item.location[1] + 1, f"{package} is not installed")


@pytest.fixture(scope="session")
def silo(tmp_path_factory):
    """The shared silo: see `Silo` for `url`, `key`, `oml`, `http`, `project_key` and `environment`."""
    if url := os.environ.get("OML_TEST_URL"):
        data = os.environ.get("OML_TEST_DATA")
        yield Silo(url.rstrip("/"), os.environ["OML_TEST_KEY"], Path(data) if data else None)
        return

    ports = {"Silo:GatewayPort": "0", "Silo:GrpcUrl": "http://127.0.0.1:0"}
    started = Silo.start(tmp_path_factory.mktemp("silo") / "data", ports)
    yield started
    started.stop()


@pytest.fixture(scope="session")
def url(silo):
    return silo.url


@pytest.fixture(scope="session")
def admin_key(silo):
    return silo.key


@pytest.fixture(scope="session")
def oml(silo):
    """`oml("model", "list", key=None, check=True, cwd=None)` returns a CompletedProcess."""
    return silo.oml


@pytest.fixture(scope="session")
def project_key(silo):
    """`project_key("shop", role="trainer")` returns a new key, and creates the project if needed."""
    return silo.project_key


@pytest.fixture(scope="session")
def task_versions(silo, tmp_path_factory):
    """`task_versions("ranking")` returns a task's good and bad version, and trains them on first use."""
    from task_versions import Trainer

    return functools.cache(Trainer(silo, tmp_path_factory.mktemp("tasks")).get)


@pytest.fixture
def silo_environment(silo, monkeypatch, tmp_path):
    """Points this process's MLflow and orleansml at the shared silo, in an empty working directory."""
    variables = silo.environment()
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    monkeypatch.chdir(tmp_path)
    return variables


@pytest.fixture
def start_silo(tmp_path_factory):
    """`start_silo(settings=None, data=None, key=None, url=…)` starts another silo, which stops with the test."""
    started = []

    def start(settings=None, data: Path | None = None, **options):
        started.append(Silo.start(data or tmp_path_factory.mktemp("silo") / "data", settings, **options))
        return started[-1]

    yield start
    for other in started:
        other.stop()
