"""The DDP example on two silos with PostgreSQL."""

import importlib.util
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from script_tasks import Task, check_restricted_network, until
from silos import ROOT

pytestmark = pytest.mark.skipif(
    not all(map(importlib.util.find_spec, ["torch", "mlflow", "onnx"])) or not Path("/usr/lib/postgresql").exists(),
    reason="needs PyTorch, MLflow, ONNX and PostgreSQL",
)

CAN_TUNNEL = shutil.which("bwrap") and os.access("/dev/net/tun", os.W_OK)
RESTRICTED = {
    "Code:Environments:closed:Launcher": "Bubblewrap",
    "Code:Environments:closed:Python": sys.executable,
    "Code:Environments:closed:Network": "Restricted",
}


@pytest.fixture
def database():
    # The server's own user cannot enter pytest's folders.
    folder = Path(tempfile.mkdtemp(prefix="oml-ddp-"))
    folder.chmod(0o755)
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]

    script = ROOT / "scripts/postgres"
    yield subprocess.check_output([script, "start", folder / "pg", str(port)], text=True).strip()
    subprocess.run([script, "stop", folder / "pg"], check=True)
    shutil.rmtree(folder)


def test_a_ddp_script_survives_the_loss_of_either_silo_and_its_model_is_served(database, start_silo):
    def start(name, data=None):
        settings = {
            "Silo:Name": name,
            "Silo:Slots": "cpu:0",
            "Storage:Database:Provider": "PostgreSql",
            "Storage:Database:ConnectionString": database,
            "Storage:Artifacts:Kind": "PostgreSql",
            **(RESTRICTED if CAN_TUNNEL else {}),
            # Tolerates a crowded test machine.
            "Membership:ProbeTimeoutSeconds": "5",
        }
        return start_silo(settings, data, key="ddp-test-key")

    def kill_and_restart(name):
        os.kill(silos[name].process_id, signal.SIGKILL)
        until(lambda: not is_running(silos[name].process_id), "the silo's end")
        silos[name] = start(name, silos[name].data)

    silos = {name: start(name) for name in ("one", "two")}

    if CAN_TUNNEL:
        check_restricted_network(silos["one"], "closed")

    # Rank 0's silo dies.
    task = Task(
        silos["two"],
        silos["two"]
        .oml("script", "run", ROOT / "examples/code/ddp_train.py", "--workers", 2, "--detach")
        .stdout.strip(),
    )
    until(lambda: "checkpoint/checkpoint.pt" in task.files() or task.get().get("endedAt"), "a checkpoint")
    assert task.get()["attempts"][-1]["slot"] == "one/cpu:0", task.log()
    kill_and_restart("one")

    (run,) = task.result()["runs"]
    resumed = dict(re.findall(r"\[rank (\d)\] resuming after epoch (\d+)", task.log()))
    assert resumed["0"] == resumed["1"] != "30"
    history = silos["one"].http("GET", f"/api/2.0/mlflow/metrics/get-history?run_id={run}&metric_key=accuracy")[1]
    assert {point["step"] for point in history["metrics"]} == set(range(1, 31))
    assert history["metrics"][-1]["value"] > 0.97

    (version,) = silos["one"].http("GET", "/api/2.0/mlflow/model-versions/search")[1]["model_versions"]
    assert {"key": "oml.task", "value": task.id} in version["tags"]

    points = {"name": "point", "datatype": "FP32", "shape": [2, 2], "data": [0.1, 0.2, 2, -2]}
    status, response = silos["one"].http("POST", "/v2/models/circle/infer", {"inputs": [points]})
    assert status == 200, response
    inside_0, inside_1, outside_0, outside_1 = response["outputs"][0]["data"]
    assert inside_1 > inside_0
    assert outside_0 > outside_1

    # The other silo dies.
    task = Task.submit(
        silos["one"],
        """
        Path(os.environ["OML_OUTPUT_DIR"], os.environ["RANK"]).write_text(os.environ["LOCAL_RANK"])
        print("ready")
        time.sleep(600 if os.environ["OML_ATTEMPT"] == "1" else 0)
        """,
        workers=2,
    )
    task.wait_for_output("[rank 1] ready")
    kill_and_restart("two")

    assert task.result()["outputs"] == ["outputs/0", "outputs/1"]
    assert task.read("outputs/1") == b"0"
    assert task.get()["attempts"][0]["outcome"] == "leaseLost"


def is_running(process):
    try:
        return ") Z " not in Path(f"/proc/{process}/stat").read_text()
    except OSError:
        return False
