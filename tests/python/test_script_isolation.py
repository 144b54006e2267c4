"""Launchers and limits, on a silo without keys. The last test kills that silo."""

import dataclasses
import json
import os
import secrets
import shutil
import signal
import subprocess
import sys
import urllib.error
import urllib.request

import pytest
from script_tasks import Task, check_restricted_network, document, processes_with, until
from silos import ROOT, Silo

pytestmark = pytest.mark.skipif(not shutil.which("bwrap"), reason="needs bubblewrap")

# Stands in for docker and podman: records its arguments, and runs the entry point without a container.
# It cannot start a script that has the argument "outage" on the first attempt.
FAKE_ENGINE = f"""#!{sys.executable}
import json, os, sys
if sys.argv[1] == "info":
    print('["name=seccomp"]')
    sys.exit()
with open(sys.argv[0] + ".calls", "a") as calls:
    print(json.dumps(sys.argv[1:]), file=calls)
if sys.argv[-1] == "outage" and os.environ["OML_ATTEMPT"] == "1":
    print("docker: Cannot connect to the Docker daemon.", "See 'docker run --help'.", sep="\\n")
    sys.exit(125)
if sys.argv[1] == "run":
    os.chdir(sys.argv[sys.argv.index("--workdir") + 1])
    os.execv(sys.executable, [sys.executable, *sys.argv[sys.argv.index("--entrypoint") + 3 :]])
"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("isolation")


@pytest.fixture(scope="module")
def local(folder):
    for engine in ("docker", "podman"):
        (folder / engine).write_text(FAKE_ENGINE)
        (folder / engine).chmod(0o755)
    (folder / "work").mkdir()
    settings = {
        "Security:ApiKeys": "",
        "Silo:Slots": "cpu:0,cpu:1",
        "Code:WorkDirectory": str(folder / "work"),
        "Code:MaxProcesses": "20",
        "Code:MaxDiskBytes": str(8 << 20),
        "Code:MaxLogBytes": "10000",
        "Code:Environments:box:Launcher": "Bubblewrap",
        "Code:Environments:box:Python": sys.executable,
        "Code:Environments:closed:Launcher": "Bubblewrap",
        "Code:Environments:closed:Python": sys.executable,
        "Code:Environments:closed:Network": "Restricted",
        # The data folder and the other tasks stay hidden even inside a mounted folder.
        "Code:Environments:box:Mounts": str(folder),
        **{f"Code:Environments:{engine}:Launcher": engine for engine in ("docker", "podman")},
        **{f"Code:Environments:{engine}:Image": "example/python:3" for engine in ("docker", "podman")},
    }
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", f"{folder}:{os.environ['PATH']}")
        patch.setenv("DATABASE_PASSWORD", "only-for-the-silo")
        silo = dataclasses.replace(Silo.start(folder / "data", settings), key="")
    yield silo
    silo.stop()


@pytest.fixture(scope="module")
def predict(local):
    """Returns a function that checks one prediction of a model that the silo serves."""
    local.oml("model", "import", "points", ROOT / "tests/OrleansMl.Cases.Tests/Cases/docs/points.onnx")

    def check():
        request = {"inputs": [{"name": "x", "datatype": "FP32", "shape": [1, 2], "data": [1, 2]}]}
        status, response = local.http("POST", "/v2/models/points/infer", request)
        assert status == 200, response
        assert response["outputs"][0]["data"] == [3.5]

    return check


def test_a_sandboxed_script_cannot_read_the_data_folder_or_another_task(local, folder):
    other = Task.submit(local, "print(Path('main.py').resolve()); time.sleep(600)")
    paths = [str(folder / "data/oml.db"), other.wait_for_output("\n").strip(), __file__]
    source = """
        readable = [os.access(path, os.R_OK) for path in sys.argv[1:]]
        sees_silo = "only-for-the-silo" in str(os.environ)
        json.dump({"readable": readable, "sees_silo": sees_silo}, open(os.environ["OML_RESULTS_FILE"], "w"))
        os.symlink(sys.argv[1], os.environ["OML_OUTPUT_DIR"] + "/database")
        os.symlink(Path(sys.argv[1]).parent, os.environ["OML_CHECKPOINT_DIR"] + "/data")
        """

    plain = Task.submit(local, source, args=paths)
    boxed = Task.submit(local, source, args=paths, environment="box")

    assert plain.result()["results"] == {"readable": [True, True, True], "sees_silo": False}
    assert boxed.result()["results"] == {"readable": [False, False, False], "sees_silo": False}
    assert boxed.files() == ["logs/attempt-1.log"]
    assert "outputs/database is a symbolic link and is not stored" in boxed.log()
    other.post("cancel")


@pytest.mark.parametrize(
    ("source", "keys", "message"),
    [
        ("kept = b'x' * (150 << 20)", {"memory": "100MiB"}, "exceeded its memory limit of 100 MiB"),
        ("pass", {"timeout": "1s"}, "exceeded its time limit of 1s"),
        ("[subprocess.Popen(['sleep', '600']) for _ in range(25)]", {}, "exceeded the limit of 20 processes"),
        ("Path('/tmp/large').write_bytes(bytes(9 << 20))", {}, "exceeded the limit of 8 MiB"),
    ],
)
def test_a_script_that_exceeds_a_limit_is_ended_with_a_clear_message_while_predictions_continue(
    local, predict, source, keys, message
):
    submitted = Task.submit(local, f"{source}\ntime.sleep(600)", environment="box", **keys)

    def predict_and_find_end():
        task = submitted.get()
        predict()
        return task.get("endedAt") and task

    task = until(predict_and_find_end, "the end of the script")

    assert (task["phase"], task["attempt"]) == ("failed", 1)
    assert message in task["error"]


def test_a_long_output_keeps_its_beginning_and_its_end(local):
    task = Task.submit(local, "print('first'); time.sleep(0.2); print('ü' * 1_000_000); print('last')")

    task.result()
    log = task.log()
    assert (log[:6], log[-5:]) == ("first\n", "last\n")
    assert "Code:MaxLogBytes" in log
    assert len(log) < 30_000


def test_a_killed_worker_restarts_its_group(local):
    task = Task.submit(
        local,
        """
        if os.environ["OML_ATTEMPT"] == "1":
            os.kill(os.getpid(), 9) if os.environ["RANK"] == "1" else time.sleep(600)
        print(*(os.environ[name] for name in ("RANK", "LOCAL_RANK", "WORLD_SIZE", "MASTER_ADDR")))
        """,
        workers=2,
        environment="box",
    )

    task.result()
    assert "Rank 1 of main.py was killed by signal 9" in task.get()["attempts"][0]["error"]
    assert {"[rank 0] 0 0 2 127.0.0.1", "[rank 1] 1 1 2 127.0.0.1"} <= set(task.log().splitlines())


@pytest.mark.parametrize("engine", ["docker", "podman"])
def test_a_container_gets_limits_and_only_its_own_folders_and_is_removed(local, folder, engine):
    task = Task.submit(local, "print(sys.argv[1])", args=["$(id)"], environment=engine, memory="1GiB")

    task.result()
    assert task.log() == "$(id)\n"
    calls = folder / f"{engine}.calls"
    until(lambda: calls.read_text().count("\n") == 2, "the container's removal")
    run, removal = map(json.loads, calls.read_text().splitlines())
    assert removal == ["rm", "--force", "--volumes", run[run.index("--name") + 1]]
    assert run[-5:] == ["--entrypoint", "python3", "example/python:3", "main.py", "$(id)"]
    assert run[run.index("--memory") + 1] == str(1 << 30)
    volumes = [run[i + 1] for i, word in enumerate(run) if word == "--volume"]
    assert all(volume.startswith(str(folder / "work")) and volume.endswith((":z", ":ro,z")) for volume in volumes)
    assert run[run.index("--oom-score-adj") + 1] == "1000"
    assert engine == "podman" or int(run[run.index("--cpu-shares") + 1]) < 1024
    assert "omltask_" not in str(run)


def test_a_failure_of_the_container_engine_is_retried_and_not_blamed_on_the_script(local):
    task = Task.submit(local, "pass", args=["outage"], environment="docker")

    task.result()
    error = task.get()["attempts"][0]["error"]
    assert "container engine (Docker)" in error
    assert "Cannot connect to the Docker daemon" in error
    assert "main.py" not in error


def test_workers_get_the_silos_interface_and_the_gpu_order_of_nvidia_smi(local):
    names = ("GLOO_SOCKET_IFNAME", "NCCL_SOCKET_IFNAME", "CUDA_DEVICE_ORDER")
    task = Task.submit(local, f"print(*map(os.environ.get, {names}))", workers=1)

    task.result()
    assert task.log() == "lo lo PCI_BUS_ID\n"


def test_a_restricted_sandbox_reaches_only_the_gateway_and_its_own_ranks(local):
    check_restricted_network(local, "closed", open_environment="box")


def test_with_keys_code_gets_neither_the_silos_files_nor_the_network_by_default(tmp_path):
    (tmp_path / "secret").write_text("password")
    silo = Silo.start(tmp_path / "data", {"Code:Launcher": None})
    try:
        paths = [str(tmp_path / "secret"), str(tmp_path / "data/oml.db")]
        task = Task.submit(silo, "print(*map(os.path.exists, sys.argv[1:]))", args=paths)

        task.result()
        assert task.log() == "False False\n"
        check_restricted_network(silo, "default")
    finally:
        silo.stop()


@pytest.mark.parametrize(
    ("launcher", "network", "expected"), [("None", "Host", "warning"), ("Bubblewrap", "Restricted", "ok")]
)
def test_the_doctor_recommends_a_restricted_network_on_a_cluster_with_keys(local, folder, launcher, network, expected):
    settings = [f"--Security:ApiKeys=root:{'0' * 64}", "--Code:Enabled=true", "--roles=gateway,serve"]
    settings += [f"--Code:Launcher={launcher}", f"--Code:Environments:default:Network={network}"]

    report = local.oml("doctor", "--data", folder / "unused", "--", *settings).stdout

    assert f"{expected:7} code network" in report


def test_a_restricted_network_without_a_sandbox_is_rejected():
    silo = ROOT / "src/OrleansMl.Silo/bin/Release/net11.0/OrleansMl.Silo"
    arguments = [silo, "--check", "--Code:Environments:default:Network=Restricted"]

    done = subprocess.run(arguments, capture_output=True, text=True, check=False)

    assert done.returncode == 2
    assert "Restricted needs the launcher Bubblewrap, Podman or Docker" in done.stderr


@pytest.mark.parametrize("path", ["/api/v1/work/script", "/api/v1/code?name=a.py"])
def test_a_page_on_another_local_port_cannot_run_code(local, path):
    headers = {"Origin": "http://localhost:3000", "Content-Type": "text/plain"}
    request = urllib.request.Request(local.url + path, json.dumps(document("pass")).encode(), headers)

    with pytest.raises(urllib.error.HTTPError, match="403"):
        urllib.request.urlopen(request)


def test_a_killed_silo_leaves_no_process(local):
    marker = secrets.token_hex(8)
    source = f"subprocess.run(['setsid', '--fork', 'sh', '-c', 'sleep 600; : {marker}']); print('up'); time.sleep(600)"
    for environment in ("default", "box"):
        Task.submit(local, source, args=[marker], environment=environment).wait_for_output("up")
    assert len(processes_with(marker)) >= 4

    os.kill(local.process_id, signal.SIGKILL)

    until(lambda: not processes_with(marker), "the end of the scripts")
