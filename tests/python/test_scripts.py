"""Scripts as tasks, on the shared silo with API keys."""

import hashlib
import json
import os
import secrets
import shutil

import pytest
from script_tasks import Task, document, processes_with, until
from silos import ROOT

TEXTS = ["it's", 'a "b"', "two\nlines", "$(touch x) `id` $HOME", "", "--json", "größe 😀", "007"]


def test_a_folder_runs_with_its_arguments_as_text_and_returns_its_exit_code(oml, tmp_path):
    (tmp_path / "code/lib").mkdir(parents=True)
    (tmp_path / "code/lib/answer.py").write_text("CODE = 7")
    (tmp_path / "code/.env").write_text("SECRET=1")
    (tmp_path / "code/big.csv").write_text("1")
    (tmp_path / "code/.omlignore").write_text("*.csv")
    (tmp_path / "code/main.py").write_text(
        "import json, os, sys\nfrom lib.answer import CODE\n"
        "print(json.dumps([sys.argv[1:], sorted(os.listdir())]))\n"
        "os.makedirs(os.environ['OML_OUTPUT_DIR'] + '/plots')\n"
        "open(os.environ['OML_OUTPUT_DIR'] + '/plots/100% ü.txt', 'w').write('kept')\n"
        "open('model.pt', 'w').close()\n"
        "sys.exit(CODE)"
    )

    done = oml("script", "run", "code", "--output-dir", "out", "--", *TEXTS, check=False, cwd=tmp_path)

    assert done.returncode == 7, done.stderr
    printed, note = done.stdout.splitlines()
    assert json.loads(printed) == [TEXTS, ["lib", "main.py"]]
    assert "model.pt, are not kept" in note
    assert "main.py exited with code 7" in done.stderr
    assert (tmp_path / "out/plots/100% ü.txt").read_text() == "kept"


@pytest.mark.skipif(not shutil.which("dotnet"), reason="needs the .NET SDK")
def test_a_csharp_program_runs(silo):
    program = {"entry": "hello.cs", "source": 'Console.WriteLine($"Hello, {args[0]}");', "args": ["$(id)"]}
    task = Task(silo, silo.http("POST", "/api/v1/work/script", program)[1]["id"])

    task.result()
    assert "Hello, $(id)" in task.log()


def test_the_code_gets_its_datasets_and_parameters_and_they_become_its_lineage(silo):
    parquet = pytest.importorskip("pyarrow.parquet")
    silo.oml("dataset", "import", "script-parcels", ROOT / "examples/parcels.csv")

    source = """
        Path(os.environ["OML_OUTPUT_DIR"], "copy").write_bytes(Path(os.environ["OML_DATA_DIR"], "rows.parquet").read_bytes())
        json.dump({"argv": sys.argv[1:], "gpus": os.environ["CUDA_VISIBLE_DEVICES"]}, open(os.environ["OML_RESULTS_FILE"], "w"))
        """
    parameters = {"rate": 1.0, "shift": -2, "note": TEXTS[3], "sizes": [1, 2]}

    def inputs_of(task):
        task.result()
        return silo.http("GET", f"/api/v1/lineage/work/{task.id}")[1]["steps"][0]["inputs"]

    task = Task.submit(silo, source, datasets={"rows": "script-parcels"}, split_column="part", parameters=parameters)

    result = task.result()
    argv = ["--rate", "1.0", "--shift=-2", "--note", TEXTS[3], "--sizes", "[1,2]"]
    assert result["results"] == {"argv": argv, "gpus": ""}
    assert result["datasets"] == {"rows": "script-parcels@1"}
    table = parquet.read_table(pytest.importorskip("pyarrow").BufferReader(task.read("outputs/copy")))
    assert table.num_rows == len((ROOT / "examples/parcels.csv").read_text().splitlines()) - 1
    assert "train" in table["part"].to_pylist()
    *inputs, values = inputs_of(task)
    code = hashlib.sha256(document(source)["source"].encode()).hexdigest()
    assert inputs == ["data/script-parcels@1", f"file/{code}", "environment/default"]
    assert values.startswith("parameters/")
    assert values in inputs_of(Task.submit(silo, "pass", parameters=dict(reversed(parameters.items()))))
    assert values not in inputs_of(Task.submit(silo, "pass", parameters={**parameters, "shift": 2}))
    assert values not in inputs_of(Task.submit(silo, "pass", parameters=parameters, args=["a"]))


def test_the_token_acts_for_its_owner_in_one_project_and_ends_with_the_task(silo):
    owner = silo.project_key("scripts", "admin")
    task = Task.submit(silo, "print(os.environ['OML_API_KEY']); time.sleep(600)", key=owner)
    token = task.wait_for_output("\n").strip()

    status, created = silo.http("POST", "/api/2.0/mlflow/runs/create", {}, token)
    assert status == 200
    assert {"key": "oml.task", "value": task.id} in created["run"]["data"]["tags"]
    assert silo.http("GET", "/api/v1/datasets/elsewhere", key=token)[0] == 403
    assert silo.http("GET", "/api/v1/keys", key=token)[0] == 403
    assert silo.http("POST", "/api/v1/cluster-tokens", {}, token)[0] == 403
    assert silo.http("POST", "/api/v1/work/script", document("pass"), token)[0] == 403
    assert silo.http("GET", "/api/v1/work", key=token[:-1] + "x")[0] == 401

    task.post("cancel")
    task.wait()
    assert silo.http("GET", "/api/v1/work", key=token)[0] == 401

    def get_run():
        return silo.http("GET", f"/api/2.0/mlflow/runs/get?run_id={created['run']['info']['run_id']}", key=owner)[1]

    # A task can be reported as cancelled while its attempt is still being stopped.
    until(lambda: get_run()["run"]["info"]["status"] == "KILLED", "the end of the run")
    environment = {"key": "oml.task.environment", "value": "default"}
    until(lambda: environment in get_run()["run"]["data"]["tags"], "the lineage tag")


def test_every_way_to_start_code_needs_the_permission(silo):
    developer, operator = (silo.project_key("scripts", role) for role in ("developer", "operator"))
    admin = silo.project_key("scripts", "admin")
    flow = {"steps": {"hello": {"do": "script", "cache": False, "with": document("print('ran')")}}}
    path = f"/api/v1/flows/scripts.{secrets.token_hex(4)}"

    assert silo.http("POST", "/api/v1/code?name=a.py", "pass", operator)[0] == 403
    assert silo.http("POST", "/api/v1/work/script", document("pass"), operator)[0] == 403
    assert silo.http("PUT", path, flow, operator)[0] == 403
    assert silo.http("PUT", path, flow, admin)[0] == 200
    assert silo.http("POST", f"{path}/run", {}, operator)[0] == 403
    assert silo.http("POST", f"{path}/backfill", {}, operator)[0] == 403
    Task(silo, silo.http("POST", f"{path}/run", {}, developer)[1]["job"]).result()

    failed = Task.submit(silo, "sys.exit(1)", key=developer)
    failed.wait()
    assert failed.post("resume", operator) == 403
    assert failed.post("resume", developer) == 200

    # The flow's code stops with its author's key.
    assert silo.http("DELETE", f"/api/v1/keys/{admin.split('_')[1]}")[0] == 200
    run = Task(silo, silo.http("POST", f"{path}/run", {}, developer)[1]["job"]).wait()
    assert "revoked" in run["error"]


@pytest.mark.parametrize("seconds_open", [0, 2])
def test_a_retry_gets_the_last_complete_checkpoint_and_never_a_half_written_file(silo, tmp_path, seconds_open):
    task = Task.submit(
        silo,
        """
        state = Path(os.environ["OML_CHECKPOINT_DIR"], "state")
        if state.exists():
            sys.exit(print("restored", state.read_text()))
        state.write_text("complete")
        while not Path(sys.argv[1]).exists():
            time.sleep(0.05)
        half = state.open("w")
        print("half", file=half, flush=True)
        time.sleep(int(sys.argv[2]))
        os._exit(3)
        """,
        args=[str(tmp_path / "go"), str(seconds_open)],
        retries=1,
    )

    until(lambda: "checkpoint/state" in task.files(), "the checkpoint")
    (tmp_path / "go").touch()

    task.result()
    assert "restored complete\n" in task.log()


def test_a_large_checkpoint_is_saved_while_the_script_locks_it(silo):
    task = Task.submit(
        silo,
        """
        import fcntl
        state = Path(os.environ["OML_CHECKPOINT_DIR"], "state")
        state.write_bytes(bytes(65 << 20))
        locked = state.open()
        fcntl.flock(locked, fcntl.LOCK_EX)
        time.sleep(600)
        """,
    )

    until(lambda: "checkpoint/state" in task.files(), "the checkpoint")
    task.post("cancel")
    assert task.wait()["files"][0]["bytes"] == 65 << 20


def test_a_checkpoint_that_is_rewritten_many_times_a_second_is_saved(silo):
    task = Task.submit(
        silo,
        """
        for step in range(1, 20_000):
            Path(os.environ["OML_CHECKPOINT_DIR"], "state").write_text(f"{step:08}" * 10_000)
            time.sleep(0.05)
        """,
    )

    until(lambda: "checkpoint/state" in task.files(), "the checkpoint")
    task.post("cancel")
    task.wait()

    state = task.read("checkpoint/state")
    assert state == state[:8] * 10_000 != b""


def test_cancelling_ends_every_process_including_daemons(silo):
    marker = secrets.token_hex(8)
    task = Task.submit(
        silo,
        f"""
        import signal
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        subprocess.run(["setsid", "--fork", "sh", "-c", "sleep 600; : {marker}"])
        subprocess.Popen(["/bin/sh", "-c", "sleep 600; : {marker}"], env={{}}, start_new_session=True)
        print("started")
        time.sleep(600)
        """,
    )
    task.wait_for_output("started")
    until(lambda: len(processes_with(marker)) == 2, "both processes")

    task.post("cancel")

    assert task.wait()["phase"] == "cancelled"
    until(lambda: not processes_with(marker), "the end of both processes")


@pytest.mark.parametrize(
    ("keys", "reason"),
    [({"environment": "absent"}, "has the environment 'absent'"), ({"workers": 200}, "needs 200 cpu slots")],
)
def test_a_task_that_cannot_be_placed_says_why(silo, keys, reason):
    task = Task.submit(silo, "pass", **keys)

    assert reason in task.get()["waitingReason"]
    task.post("cancel")


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ({"entry": "../main.py"}, "expected a relative path"),
        ({"entry": "main.sh"}, "expected a Python script"),
        ({"code": "sha256:" + os.urandom(32).hex()}, "got both"),
        ({"memory": "lots"}, "expected a size"),
        ({"datasets": ["absent"]}, "was not found"),
    ],
)
def test_an_invalid_document_is_rejected_at_submission(silo, keys, message):
    status, error = silo.http("POST", "/api/v1/work/script", document("pass", **keys))

    assert status in (400, 404)
    assert message in error["error"]
