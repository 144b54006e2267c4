"""Scripts in real Podman containers. The image is built from this machine's own Python."""

import re
import secrets
import shutil
import subprocess
import tarfile
from pathlib import Path

import pytest
from script_tasks import Task, check_restricted_network, until
from silos import Silo

PYTHON = Path("/usr/bin/python3").resolve()
IMAGE = "localhost/oml-test-python"

pytestmark = pytest.mark.skipif(
    not (PYTHON.exists() and all(map(shutil.which, ["podman", "runc", "catatonit"]))),
    reason="needs Podman, runc, catatonit and the system's Python",
)

# These work without systemd, with any version of control groups, and without the right to raise limits.
ENGINE_SETTINGS = """
[containers]
default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "none"
"""


def podman(*arguments):
    return subprocess.run(["podman", *arguments], capture_output=True, text=True, check=False)


def build_root_file_system(path):
    library = Path("/usr/lib", PYTHON.name)
    linked = subprocess.check_output(["ldd", PYTHON, *library.glob("lib-dynload/*.so")], text=True)
    with tarfile.open(path, "w", dereference=True) as archive:
        for file in {str(PYTHON), str(library), *re.findall(r"(/\S+) \(0x", linked)}:
            archive.add(file, filter=lambda entry: None if re.search("/(config-3|test$)", entry.name) else entry)


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return tmp_path_factory.mktemp("podman")


@pytest.fixture(scope="module")
def local(folder):
    (folder / "containers.conf").write_text(ENGINE_SETTINGS)
    (folder / "storage.conf").write_text(
        f'[storage]\ndriver = "overlay"\ngraphroot = "{folder}/graph"\nrunroot = "{folder}/run"\n'
    )
    build_root_file_system(folder / "root.tar")
    (folder / "cache").mkdir()
    settings = {"Code:MaxDiskBytes": str(8 << 20)}
    for name, image in {"box": IMAGE, "closed": IMAGE, "broken": "localhost/NOT-A-NAME"}.items():
        keys = {"Launcher": "Podman", "Image": image, "Python": str(PYTHON), "Network": "Host"}
        settings |= {f"Code:Environments:{name}:{key}": value for key, value in keys.items()}
    settings["Code:Environments:closed:Network"] = "Restricted"

    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("CONTAINERS_CONF", str(folder / "containers.conf"))
        patch.setenv("CONTAINERS_STORAGE_CONF", str(folder / "storage.conf"))
        patch.setenv("CACHE_DIRECTORY", str(folder / "cache"))
        podman("import", folder / "root.tar", IMAGE)
        probe = podman("run", "--rm", "--pull", "never", "--network", "none", IMAGE, PYTHON, "-V")
        if probe.returncode != 0:
            pytest.skip(f"Podman cannot run here: {probe.stderr}")

        silo = Silo.start(folder / "data", settings)
        yield silo
        silo.stop()
        until(lambda: not podman("ps", "--all", "--quiet").stdout, "the removal of all containers")
        podman("rmi", IMAGE)


def test_each_process_gets_sigterm_once_so_that_a_handler_can_save(local):
    source = """
        import signal
        def save(*_):
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
            time.sleep(0.5)
            Path(os.environ["OML_CHECKPOINT_DIR"], "parent" if child else "child").write_text("saved")
            if child:
                os.wait()
            os._exit(0)
        signal.signal(signal.SIGTERM, save)
        if child := os.fork():
            print("waiting")
        time.sleep(600)
        """
    task = Task.submit(local, source, environment="box")
    task.wait_for_output("waiting")

    task.post("cancel")

    task.wait()
    assert {"checkpoint/parent", "checkpoint/child"} <= set(task.files())


def test_ranks_share_memory_have_a_low_priority_and_write_only_to_their_folders(local, folder):
    marker = secrets.token_hex(4)
    source = f"""
        Path("/dev/shm/{marker}" + os.environ["RANK"]).touch()
        while len(os.listdir("/dev/shm")) < 2:
            time.sleep(0.05)
        writable = [path for path in ("/", "/usr", "/run", "/tmp", "/var/tmp") if os.access(path, os.W_OK)]
        print(os.nice(0) >= 10, Path("/proc/self/oom_score_adj").read_text().strip(), *writable)
        assert os.getcwd().startswith("{folder}/cache/")
        """
    task = Task.submit(local, source, environment="box", workers=2, timeout="2m")

    task.result()
    assert sorted(task.log().splitlines()) == [f"[rank {rank}] True 1000 /tmp /var/tmp" for rank in (0, 1)]
    until(lambda: not list(folder.glob("cache/*/*/tmp")), "the removal of the task's folders")


@pytest.mark.parametrize(
    ("environment", "source", "attempts", "message"),
    [
        ("box", "kept = b'x' * (400 << 20); time.sleep(600)", 1, "exceeded its memory limit of 100 MiB"),
        ("box", "Path('/tmp/large').write_bytes(bytes(9 << 20))", 1, "exceeded the limit of 8 MiB"),
        ("box", "sys.exit(125)", 1, "main.py exited with code 125"),
        ("broken", "pass", 4, "The cluster could not run the code: The container engine (Podman)"),
    ],
)
def test_a_failure_names_its_cause(local, environment, source, attempts, message):
    task = Task.submit(local, source, environment=environment, memory="100MiB").wait()

    assert (task["phase"], task["attempt"]) == ("failed", attempts)
    assert message in task["error"]


def test_a_restricted_container_reaches_only_the_gateway_and_its_own_ranks(local):
    check_restricted_network(local, "closed")
