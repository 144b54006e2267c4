"""Workers load the node's LibTorch, and packages hold the libraries that they link."""

import json
import shutil
import subprocess
import sys
from importlib.metadata import version
from pathlib import Path

import pytest
from silos import OML, ROOT

CHECK = ROOT / "build/packaging/check_linux_libraries.py"


def doctor(folder, libtorch, *settings):
    command = [OML, "doctor", "--json", "--data", folder / "data", "--", "--Workers:LibTorch", libtorch, *settings]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def compile_library(path, *needed):
    """Writes a library that links others, which are not kept."""
    if not shutil.which("gcc"):
        pytest.skip("needs gcc")
    path.parent.mkdir(parents=True, exist_ok=True)
    gcc = ["gcc", "-shared", "-Wl,--no-as-needed", "-x", "c", "/dev/null", "-x", "none"]
    stubs = [path.with_name(f"stub-{i}") for i in range(len(needed))]
    for name, stub in zip(needed, stubs, strict=True):
        subprocess.run([*gcc, f"-Wl,-soname,{name}", "-o", stub], check=True)
    subprocess.run([*gcc, *stubs, "-o", path], check=True)
    for stub in stubs:
        stub.unlink()


def fabricate(root, release, *needed):
    """Lays out the files of a pip installation or an archive."""
    (root / "share/cmake/Torch").mkdir(parents=True)
    (root / "share/cmake/Torch/TorchConfigVersion.cmake").write_text(f'set(PACKAGE_VERSION "{release}")\n')
    compile_library(root / "lib/libtorch.so", *needed)
    for name in ("libtorch_cpu.so", "libc10.so"):
        (root / "lib" / name).touch()


def test_workers_train_with_the_pytorch_of_this_environment(tmp_path):
    if not version("torch").startswith("2.10.") or "cu" in version("torch"):
        pytest.skip("needs a CPU build of PyTorch 2.10")

    checks = json.loads(doctor(tmp_path, sys.prefix, "--slots", "cuda:0").stdout)["checks"]

    details = {check["name"]: check["detail"] for check in checks}
    assert [check["name"] for check in checks if not check["passed"]] == ["slot cuda:0"], details
    assert f"from {Path(sys.prefix)}" in details["LibTorch"]
    assert f"the LibTorch in '{Path(sys.prefix)}" in details["slot cuda:0"]
    assert "no CUDA support" in details["slot cuda:0"]


@pytest.mark.parametrize("layout", ["", "torch", "lib/python3.12/site-packages/torch"])
def test_another_release_is_rejected_with_both_versions(tmp_path, layout):
    fabricate(tmp_path / "env" / layout, "2.1.0")

    result = doctor(tmp_path, tmp_path / "env")

    assert result.returncode == 2
    assert "Workers:LibTorch: expected LibTorch 2.10, got 2.1.0" in result.stderr


def test_a_missing_dependency_is_named(tmp_path):
    fabricate(tmp_path / "libtorch", "2.10.0", "libnvshmem_host.so.3")

    checks = json.loads(doctor(tmp_path, tmp_path / "libtorch").stdout)["checks"]

    (check,) = (check for check in checks if check["name"] == "LibTorch")
    assert not check["passed"]
    assert "does not load: libnvshmem_host.so.3" in check["detail"]


@pytest.mark.parametrize(
    ("library", "needed", "missing"),
    [
        ("libtorch_cuda.so", ["libc10.so", "libcuda.so.1", "libm.so.6"], None),
        ("libtorch_cuda.so", ["libc10.so", "libtorch_nvshmem.so"], "libtorch_nvshmem.so"),
        ("libtorch_cuda.so", ["libcudart.so.13"], "libcudart.so.13"),
        ("libonnxruntime_providers_cuda.so", ["libcudart.so.13", "libcuda.so.1"], None),
        ("libonnxruntime_providers_cuda.so", ["libcudart.so.14"], "libcudart.so.14"),
        ("libonnxruntime.so", ["libcuda.so.1"], "libcuda.so.1"),
    ],
)
def test_a_package_may_link_only_what_it_holds_or_expects(tmp_path, library, needed, missing):
    compile_library(tmp_path / "native/libc10.so")
    compile_library(tmp_path / "native" / library, *needed)

    result = subprocess.run([sys.executable, CHECK, tmp_path], capture_output=True, text=True, check=False)

    assert result.returncode == (1 if missing else 0), result.stderr
    assert not missing or f"{library}: needs {missing}," in result.stderr


@pytest.mark.parametrize(("project", "name"), [("Crossgen", "Crossgen"), ("Runtime", "_Core")])
def test_packaging_accepts_a_package_folder_without_a_trailing_slash(tmp_path, project, name):
    command = ["dotnet", "msbuild", ROOT / f"build/packaging/{project}.proj", f"-getProperty:{name}"]
    path = subprocess.check_output([*command, f"-p:NuGetPackageRoot={tmp_path}"], text=True)
    assert path.startswith(f"{tmp_path}/microsoft.netcore.app.")
