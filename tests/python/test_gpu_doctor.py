"""`oml doctor --gpu`. `scripts/fake-gpu-worker` runs a GPU slot's code on LibTorch's CPU device, and SwiftShader runs WebGPU's shaders."""

import json
import os
import subprocess
from pathlib import Path

import pytest
from silos import OML, ROOT

DRIVER = Path("/usr/lib/chromium/vk_swiftshader_icd.json")
FAKE_WORKER = ("--Workers:Path", ROOT / "scripts/fake-gpu-worker")
COMPARED = ["cuda:0 scoring", "cuda:0 gradients", "cuda:0 simulation"]


def doctor(folder, *settings, **variables):
    """Returns the exit code, the checks by name, and the report."""
    result = subprocess.run(
        [OML, "doctor", "--gpu", "--json", "--data", folder / "secret-data", "--", *settings],
        cwd=folder,
        env=os.environ | variables,
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.stdout, result.stderr
    checks = {check["name"]: check for check in json.loads(result.stdout)["checks"]}
    return result.returncode, checks, (folder / "oml-gpu-report.md").read_text()


def nvidia_smi(folder, output):
    """Returns a search path with a program of that name."""
    program = folder / "nvidia-smi"
    program.write_text(f"#!/bin/sh\necho '{output}'\n")
    program.chmod(0o755)
    return f"{folder}{os.pathsep}{os.environ['PATH']}"


def test_each_kind_of_work_runs_on_a_detected_gpu_and_the_report_omits_storage(tmp_path):
    path = nvidia_smi(tmp_path, "0, 15360, 580.65, Tesla T4")

    code, checks, report = doctor(tmp_path, *FAKE_WORKER, "--roles", "train", PATH=path)

    assert code == 0, checks
    for name in ["cuda:0 training", *COMPARED]:
        assert checks[name]["examplesPerSecond"] > 0
        assert checks[name]["cpuExamplesPerSecond"] > 0
        assert f"| ok | {name} | matches the CPU" in report
    # Two engines round differently, so no difference would mean that ONNX Runtime was compared with itself.
    assert checks["cuda:0 scoring"]["difference"] > 0
    assert checks["cuda:0 simulation"]["difference"] > 0
    assert "cuda:0 is Tesla T4 (15360 MiB, driver 580.65)" in report
    assert "secret-data" in checks["data folder"]["detail"]
    assert "secret-data" not in report


def test_wrong_results_fail_their_checks(tmp_path):
    code, checks, report = doctor(tmp_path, *FAKE_WORKER, "--slots", "cuda:0", FAKE_GPU_ERROR="0.01")

    assert code == 1
    assert [name for name, check in checks.items() if not check["passed"]] == COMPARED
    for name in COMPARED:
        assert checks[name]["difference"] == pytest.approx(0.01, rel=0.05)
        assert f"| FAILED | {name} | Wrong results" in report


@pytest.mark.skipif(not DRIVER.exists(), reason="needs chromium-common and libvulkan1")
def test_a_node_without_a_worker_checks_serving_on_webgpu(tmp_path):
    code, checks, report = doctor(
        tmp_path,
        *("--roles", "serve", "--Workers:Path", tmp_path / "missing"),
        PATH=nvidia_smi(tmp_path, ""),
        ORT_WEBGPU_EP_ALLOW_SOFTWARE_ADAPTER="1",
        VK_ICD_FILENAMES=str(DRIVER),
    )

    assert code == 0, checks
    assert 0 < checks["webgpu:0 serving"]["difference"] <= 1e-4
    assert "| ok | webgpu:0 serving |" in report


def test_a_missing_gpu_is_reported_once(tmp_path):
    code, checks, _ = doctor(tmp_path, "--roles", "serve", "--Silo:ServingDevices", "cuda:0")

    assert code == 1
    assert [name for name in checks if "cuda:0" in name] == ["serving cuda:0"]
