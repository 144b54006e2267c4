"""Notebooks as tasks. The installed Papermill is the reference."""

import json
import subprocess
import sys

import pytest

pytest.importorskip("ipykernel")
nbformat = pytest.importorskip("nbformat")

MARKER = "papermill-error-cell-tag"
TRICKY = 'He said "hi"\\ ü\n\t$(touch pwned) `x` ${HOME} \'); import os #\u2028😀'


def write_notebook(path, *cells):
    """A cell is its source, or a tuple of its source and tags."""
    notebook = nbformat.v4.new_notebook()
    notebook.metadata.kernelspec = {"name": "python3", "display_name": "Python 3", "language": "python"}
    for cell in cells:
        source, *tags = cell if isinstance(cell, tuple) else (cell,)
        create = nbformat.v4.new_markdown_cell if MARKER in tags else nbformat.v4.new_code_cell
        notebook.cells.append(create(source, metadata={"tags": tags}))
    nbformat.write(notebook, path)
    return path


def describe(path):
    """What must be the same as Papermill's: everything but times, IDs, tracebacks and the markers' wording."""
    notebook = nbformat.read(path, as_version=4)
    nbformat.validate(notebook)

    cells = []
    for cell in notebook.cells:
        outputs = []
        for output in cell.get("outputs", []):
            output.pop("traceback", None)
            if outputs and "text" in output and outputs[-1].get("name") == output.name:
                outputs[-1].text += output.text
            else:
                outputs.append(output)

        record = cell.metadata.get("papermill", {})
        source = None if MARKER in cell.metadata.tags else cell.source
        cells.append(
            (
                source,
                cell.metadata.tags,
                cell.get("execution_count"),
                outputs,
                record.get("status"),
                record.get("exception"),
            )
        )

    record = notebook.metadata.papermill
    return cells, record.parameters, record.exception, notebook.metadata.language_info


RICH_OUTPUTS = [
    ("text = raw = ''\nnumber, flag = 1, False", "parameters"),
    "print(text)\nprint(repr(raw), repr(number), repr(flag))\n1 + 1",
    "from IPython.display import HTML, clear_output, display\nshown = display(HTML('<b>1</b>'), display_id=True)",
    "shown.update(HTML('<b>2</b>'))\nprint('gone', flush=True)\nclear_output(wait=True)\nprint('kept')",
    "print('kept too', flush=True)\nclear_output(wait=True)",
    ("raise ValueError", "skip-execution"),
    "",
]
TYPED_PARAMETERS = [
    *("-y", "{nested: {a: [1, 2.0, null, no], day: 2026-12-01}, number: 0, count: 1_000}"),
    *("-r", "raw", "007", "-p", "text", TRICKY, "-p", "number", "-1e-7", "-p", "flag", "True", "-p", "lower", "true"),
    *("-p", "big", "12345678901234567890123", "-p", "zeros", "007", "-p", "none", "None", "-p", "half", ".5"),
]
CASES = {
    "parameters and rich outputs": (RICH_OUTPUTS, TYPED_PARAMETERS, 0),
    "an error, after an earlier failed run": (
        [("old", MARKER), ("a = 0", "injected-parameters"), "print(a)", "assert a == 0, 'no'", "print('never')"],
        ["-p", "a", "1"],
        1,
    ),
    "no parameters cell, and exit code 0": (["import sys\nsys.exit(0)", "print('never')"], ["-p", "a", "1"], 0),
    "another exit code": (["import sys\nsys.exit(3)", "print('never')"], [], 1),
}


@pytest.mark.parametrize("case", CASES)
def test_the_executed_notebook_and_the_exit_code_are_papermills(oml, tmp_path, case):
    pytest.importorskip("papermill")
    cells, arguments, exit_code = CASES[case]
    notebook = write_notebook(tmp_path / "in.ipynb", *cells)
    # With Black installed, Papermill would reformat the injected cell.
    reference = "import sys; sys.modules['black'] = None; from papermill.cli import papermill; papermill()"

    ours = oml("notebook", "run", notebook, *arguments, "--output", tmp_path / "ours.ipynb", check=False)
    theirs = subprocess.run(
        [sys.executable, "-c", reference, notebook, tmp_path / "theirs.ipynb", *arguments],
        capture_output=True,
        check=False,
    )

    assert (ours.returncode, theirs.returncode) == (exit_code, exit_code), ours.stdout + ours.stderr
    assert describe(tmp_path / "ours.ipynb") == describe(tmp_path / "theirs.ipynb")
    if cells is RICH_OUTPUTS:
        assert TRICKY in ours.stdout
        assert "unknown parameter 'zeros'" in ours.stdout
        assert "unknown parameter 'flag'" not in ours.stdout


@pytest.mark.parametrize(
    ("cell", "options", "exit_code", "error"),
    [
        ("import os\nos.kill(os.getpid(), 9)", [], 138, "The kernel died in cell In [2]"),
        ("import time\ntime.sleep(600)", ["--cell-timeout", "5s"], 1, "longer than its timeout of 5 seconds"),
    ],
)
def test_a_notebook_that_is_cut_short_keeps_its_earlier_outputs(oml, tmp_path, cell, options, exit_code, error):
    notebook = write_notebook(tmp_path / "in.ipynb", "print('first')", cell, "print('never')")

    done = oml("notebook", "run", notebook, *options, "-o", tmp_path / "out.ipynb", check=False)

    assert done.returncode == exit_code
    assert error in done.stderr
    cells = describe(tmp_path / "out.ipynb")[0]
    assert [cell[4] for cell in cells] == [None, "completed", None, "failed", "pending"]
    assert cells[1][3][0].text == "first\n"


@pytest.mark.parametrize(
    ("cells", "name", "error"),
    [
        (["day = 1  # the day", "print(day)"], "day", "would overwrite the parameter 'day'"),
        ([("day = 1", "parameters"), "print(day)"], "dya", "unknown parameter 'dya'"),
    ],
)
def test_a_notebook_does_not_run_with_its_default_in_place_of_a_given_value(oml, tmp_path, cells, name, error):
    done = oml("notebook", "run", write_notebook(tmp_path / "in.ipynb", *cells), "-p", name, "2", check=False)

    assert done.returncode == 1
    assert error in done.stderr


def test_unusable_notebooks_and_parameter_names_are_rejected_at_submission(silo):
    notebook = {"entry": "a.ipynb", "source": '{"nbformat": 4, "cells": []}'}

    for change, error in [
        ({"parameters": {"import os; x": 1}}, "expected the name of a Python variable"),
        ({"source": '{"nbformat": 3}'}, "not in notebook format 4"),
        ({"source": "<<<<<<< HEAD"}, "not a Jupyter notebook"),
    ]:
        status, problem = silo.http("POST", "/api/v1/work/notebook", {**notebook, **change})
        assert (status, error in json.dumps(problem)) == (400, True), problem


def test_the_python_client_runs_notebooks_and_folders(silo_environment, tmp_path, capsys):
    oml = pytest.importorskip("orleansml")
    notebook = write_notebook(tmp_path / "in.ipynb", ("x = 0", "parameters"), "print(repr(x))", "1 / 0")
    (tmp_path / "project").mkdir()
    (tmp_path / "project/.env").write_text("secret")
    (tmp_path / "project/main.py").write_text(
        "import json, os, sys\n"
        "json.dump({'args': sys.argv[1:], 'files': os.listdir()}, open(os.environ['OML_RESULTS_FILE'], 'w'))"
    )

    with pytest.raises(oml.TaskFailedError, match=r"In \[4\] with ZeroDivisionError") as failure:
        oml.run_notebook(notebook, {"x": [1.0, TRICKY]}, output="out.ipynb")
    with pytest.raises(oml.TaskFailedError, match="The kernel 'ir' is not installed.*python3"):
        oml.run_notebook(notebook, kernel="ir")
    script = oml.run_script("project", [TRICKY], parameters={"lr": 0.5})

    assert capsys.readouterr().out.count(repr([1.0, TRICKY])) == 1
    assert repr([1.0, TRICKY]) in failure.value.task.logs()
    assert describe("out.ipynb")[1] == {"x": [1.0, TRICKY]}
    assert script.results == {"args": [TRICKY, "--lr", "0.5"], "files": ["main.py"]}


def test_a_backfill_runs_the_pinned_notebook_once_for_each_day(silo, oml, tmp_path):
    write_notebook(
        tmp_path / "daily.ipynb",
        ("day = None", "parameters"),
        "import json, os\njson.dump({'day': day}, open(os.environ['OML_RESULTS_FILE'], 'w'))",
    )
    (tmp_path / "publish.py").write_text("import sys\nprint('published', sys.argv[1])")
    (tmp_path / "flow.yaml").write_text(
        """
        schedule: { cron: "30 0 * * *", time_zone: Asia/Tokyo }
        steps:
          report:
            do: notebook
            cache: true
            with:
              code: daily.ipynb
              parameters: { day: "${date}" }
          publish:
            do: script
            with: { code: publish.py, args: ["${report.results.day}"] }
        """
    )
    backfill = ["flow", "backfill", "notebooks-daily", "--from", "2020-03-01T00:00+09:00", "--parallel", 2, "--until"]
    days = [f"2020-03-0{day}" for day in range(1, 6)]

    def executed(step):
        tasks = [task["id"] for task in json.loads(oml("task", "list", "--json", "--limit", 200).stdout)]
        return [task for task in tasks if task.startswith("notebooks-daily.") and task.endswith(f".{step}")]

    oml("flow", "create", "notebooks-daily", tmp_path / "flow.yaml")
    oml("flow", "pause", "notebooks-daily")
    (tmp_path / "daily.ipynb").rename(tmp_path / "moved")
    oml(*backfill, "2020-03-03T00:00+09:00")
    oml(*backfill, "2020-03-06T00:00+09:00")

    logs = [silo.http("GET", f"/api/v1/work/{task}/logs")[1]["text"] for task in executed("publish")]
    assert sorted(logs) == [f"published {day}\n" for day in days]
    assert len(executed("report")) == 5

    # A new revision has new runs, but only its step without a cache executes again.
    (tmp_path / "moved").rename(tmp_path / "daily.ipynb")
    (tmp_path / "flow.yaml").write_text((tmp_path / "flow.yaml").read_text() + "parallel: 3")
    oml("flow", "create", "notebooks-daily", tmp_path / "flow.yaml")
    oml(*backfill, "2020-03-02T00:00+09:00")
    assert (len(executed("report")), len(executed("publish"))) == (5, 6)

    denied = silo.http("POST", "/api/v1/keys", {"name": "notebooks-operator", "roles": ["operator", "trainer"]})[1]
    for command in (["create", "notebooks-other", tmp_path / "flow.yaml"], ["run", "notebooks-daily"]):
        assert "developer" in oml("flow", *command, key=denied["secret"], check=False).stderr
    oml("flow", "delete", "notebooks-daily")


def test_a_flow_searches_a_notebook_whose_trials_only_their_project_sees_in_the_console(silo, project_key, tmp_path):
    key, other = project_key("tuner", role="admin"), project_key("onlooker", role="admin")
    html = "<b onclick='steal()'>bold</b><script>steal()</script>"
    write_notebook(
        tmp_path / "fit.ipynb",
        ("depth = 0", "parameters"),
        "import json, os\njson.dump({'gain': depth * 10}, open(os.environ['OML_RESULTS_FILE'], 'w'))",
        f"from IPython.display import HTML\nHTML({html!r})",
    )
    (tmp_path / "flow.yaml").write_text(
        """
        steps:
          tune:
            do: code-search
            with:
              notebook: { code: fit.ipynb, parameters: { depth: { choices: [2, 4] } } }
              metric: gain
              direction: maximize
              trials: 2
          use:
            do: script
            with:
              entry: use.py
              source: "import sys; print(*sys.argv[1:])"
              parameters: { depth: "${tune.parameters.depth}", gain: "${tune.best.score}" }
        """
    )

    silo.oml("flow", "create", "tuner.search", tmp_path / "flow.yaml", key=key)
    run = json.loads(silo.oml("flow", "run", "tuner.search", "--json", key=key).stdout)

    tasks = {step["name"]: step["by"].removeprefix("work/") for step in run["result"]["steps"]}
    search = silo.http("GET", f"/api/v1/work/{tasks['tune']}", key=key)[1]["result"]
    assert sorted((trial["values"]["depth"], trial["score"]) for trial in search["trials"]) == [("2", 20), ("4", 40)]
    assert silo.http("GET", f"/api/v1/work/{tasks['use']}/logs")[1]["text"] == "--depth 4 --gain 40\n"
    # Only the trials have parameter values.
    inputs = silo.http("GET", f"/api/v1/lineage/work/{tasks['tune']}")[1]["steps"][0]["inputs"]
    assert [node.split("/")[0] for node in inputs] == ["file", "environment"]

    path = f"/console/work/{search['best']['task']}/notebook"
    status, page = silo.http("GET", path, key=key)
    assert status == 200
    assert b"depth = 4" in page
    assert b"<b>bold</b>" in page
    assert b"<script>steal" not in page

    status, download = silo.http("GET", f"{path}/download", key=key)
    assert status == 200
    assert nbformat.reads(download.decode(), as_version=4).cells[-1].outputs[0].data["text/html"] == html
    assert [silo.http("GET", each, key=other)[0] for each in (path, f"{path}/download")] == [403, 403]
