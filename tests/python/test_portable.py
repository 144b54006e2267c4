"""The quickstart, kills and a graceful stop with the implementations that Windows and macOS use."""

import json
import os
import signal
import tempfile
import time
from pathlib import Path

import pytest
from silos import ROOT, Silo

SETTINGS = {"Code:Enabled": "false", "Silo:Slots": "cpu:0"}
ROW = ["ordered=2026-01-05", "carrier=Kite", "weight_kg=2", "distance_km=159", "express=no"]

# This run has four million steps, so no kill can come too late.
ENDLESS = """
model: endless
dataset: parcels
input_features: all
output_features: [{ name: late, type: binary }]
trainer: { epochs: 10000, batch_size: 1 }
checkpoints: { every_steps: 500 }
"""


@pytest.fixture
def start(tmp_path, monkeypatch):
    monkeypatch.setenv("OML_PORTABLE", "1")
    yield lambda: Silo.start(tmp_path / "data", SETTINGS, key="a-key-of-the-portable-silo")
    Silo("http://127.0.0.1:0", "unused", tmp_path / "data").stop()


def wait_for(find):
    while not (found := find()):
        time.sleep(0.1)
    return found


def wait_for_checkpoint(silo, attempt):
    """Returns the run once this attempt has saved a checkpoint."""

    def find():
        run = silo.http("GET", "/api/v1/runs/endless")[1]
        assert not run.get("endedAt"), run
        if run.get("attempt", 0) < attempt:
            return None

        resumed_at = run["attempts"][-1].get("fromStep", 0)
        return run if any(saved["step"] > resumed_at for saved in run.get("checkpoints", [])) else None

    return wait_for(find)


def read_process(process_id, file):
    try:
        return Path(f"/proc/{process_id}/{file}").read_text(errors="replace")
    except OSError:
        return ""


def workers_of(silo):
    processes = [int(name) for name in os.listdir("/proc") if name.isdigit()]
    return [child for child in processes if f"PPid:\t{silo.process_id}\n" in read_process(child, "status")]


def has_exited(process_id):
    status = read_process(process_id, "status")
    return not status or ("State:\tZ" in status and "Threads:\t1\n" in status)


def test_a_portable_silo_trains_and_serves_across_kills(start, tmp_path):
    silo = start()
    silo.oml("dataset", "import", "parcels", ROOT / "examples/parcels.csv")
    silo.oml("train", ROOT / "examples/parcels.yaml", "--follow")
    prediction = silo.oml("predict", "parcels-late", "--row", *ROW).stdout

    (tmp_path / "script.py").write_text("print(1)")
    assert "run only on Linux" in silo.oml("script", "run", tmp_path / "script.py", check=False).stderr

    (tmp_path / "endless.yaml").write_text(ENDLESS)
    silo.oml("train", tmp_path / "endless.yaml", "--run-id", "endless")
    wait_for_checkpoint(silo, 1)
    [worker] = workers_of(silo)
    assert os.getpgid(worker) != worker, "only the Linux implementation creates a process group"
    os.kill(worker, signal.SIGKILL)

    wait_for_checkpoint(silo, 2)
    [worker] = workers_of(silo)
    os.kill(silo.process_id, signal.SIGKILL)
    wait_for(lambda: has_exited(worker) and has_exited(silo.process_id))

    silo = start()
    run = wait_for_checkpoint(silo, 3)
    assert [attempt.get("fromStep", 0) > 0 for attempt in run["attempts"][:3]] == [False, True, True]
    assert silo.oml("predict", "parcels-late", "--row", *ROW).stdout == prediction

    # Only a graceful shutdown removes the pipe.
    stop_pipe = Path(tempfile.gettempdir(), f"CoreFxPipe_oml-stop-{silo.process_id}")
    assert stop_pipe.exists()
    assert json.loads(silo.oml("down", "--json", "--data", silo.data).stdout)["wasRunning"]
    assert not stop_pipe.exists()
    assert "is up with roles" in (silo.data / "silo.log").read_text()
