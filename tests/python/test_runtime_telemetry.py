"""The SDKs opt out of ONNX Runtime's telemetry before it starts. Stubs stand in for the runtime, so nothing is sent."""

import os
import subprocess
import sys

import javascript_devices
import pytest
from silos import ROOT

VARIABLE = "ORT_DISABLE_TELEMETRY"
STUB = f"""
import os
__version__ = "1.31.0"
print("imported with", os.environ.get("{VARIABLE}"))
def disable_telemetry_events():
    print("events disabled")
"""
PYFUNC = ROOT / "src/Modules/OrleansMl.Mlflow/Artifacts/orleansml_pyfunc.py"


def run(command, cwd):
    environment = {name: value for name, value in os.environ.items() if name != VARIABLE}
    return subprocess.run(command, cwd=cwd, env=environment, capture_output=True, text=True, check=True)


@pytest.fixture
def python(tmp_path):
    """Runs a script that finds the stub in its working directory."""
    (tmp_path / "onnxruntime.py").write_text(STUB)
    return lambda script: run([sys.executable, "-c", script], tmp_path)


@pytest.mark.parametrize(
    "script",
    [
        "import orleansml.device",
        "import orleansml.conversion.skl2onnx_steps",
        f"import runpy; runpy.run_path({str(PYFUNC)!r})",
    ],
    ids=["device", "deploy", "mlflow"],
)
def test_python_opts_out_before_it_imports_the_runtime(python, script):
    done = python(script)

    assert done.stdout == "imported with 1\n"
    assert VARIABLE not in done.stderr


def test_python_warns_if_the_runtime_was_imported_first(python):
    done = python("import onnxruntime, orleansml.device")

    assert "events disabled" in done.stdout
    assert f"{VARIABLE}=1" in done.stderr


def test_node_opts_out_before_the_first_session_and_warns_in_a_worker():
    def node(script):
        return run(["node", "--eval", script], javascript_devices.build())

    load = f"import('./dist/index.js').then(() => console.log(process.env.{VARIABLE}))"

    assert node(load).stdout == "1\n"
    assert f"{VARIABLE}=1" in node(f"new (require('node:worker_threads').Worker)(`{load}`, {{ eval: true }})").stderr
