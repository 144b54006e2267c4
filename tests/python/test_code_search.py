"""Hyperparameter searches over the parameters of scripts and notebooks."""

import json

# Logs through MLflow's REST API, because importing MLflow would take seconds in each trial.
# From the fourth trial on, it is worse than any earlier one, and ends only if it is pruned.
TRAIN = """
import json, os, sys, time, urllib.request

def call(route, **body):
    headers = {"Authorization": "Bearer " + os.environ["MLFLOW_TRACKING_TOKEN"], "Content-Type": "application/json"}
    url = os.environ["MLFLOW_TRACKING_URI"] + "/api/2.0/mlflow/runs/" + route
    return json.load(urllib.request.urlopen(urllib.request.Request(url, json.dumps(body).encode(), headers)))

width = float(sys.argv[sys.argv.index("--width") + 1])
is_hopeless = int(os.environ["OML_TASK_ID"].rpartition(".t")[2]) > 3
run = call("create", experiment_id="0", start_time=1)["run"]["info"]["run_id"]
for step in range(5):
    call("log-metric", run_id=run, key="gain", value=-1 if is_hopeless else width + step, step=step, timestamp=step)
    if is_hopeless and step == 2:
        time.sleep(600)
"""


def start(oml, tmp_path, code, document, **options):
    (tmp_path / "train.py").write_text(code)
    (tmp_path / "search.yaml").write_text(document)
    return oml("search", "create", tmp_path / "search.yaml", "--json", **options)


def test_a_search_ranks_trials_by_the_logged_metric_and_prunes_hopeless_ones(oml, project_key, tmp_path):
    document = """
        script:
          code: train.py
          parameters: { width: { from: 0.1, to: 10.0, scale: log }, fixed: "a b" }
        metric: gain
        direction: maximize
        trials: 5
        parallel: 1
        warmup_steps: 2
        """

    key = project_key("tuning", role="developer")
    search = json.loads(start(oml, tmp_path, TRAIN, document, key=key).stdout)

    trials = search["result"]["trials"]
    widths = [float(trial["values"]["width"]) for trial in trials[:3]]
    assert [(trial["phase"], trial["step"]) for trial in trials] == [("completed", 4)] * 3 + [("pruned", 2)] * 2
    assert [trial["score"] for trial in trials[:3]] == [width + 4 for width in widths]
    assert json.loads(oml("search", "best", search["id"]).stdout) == {"width": max(widths), "fixed": "a b"}
    assert json.loads(oml("task", "show", trials[3]["task"], "--json").stdout)["cancelRequested"]
    assert "pruned at step 2" in oml("search", "show", search["id"]).stdout


def test_a_search_whose_code_reports_another_metric_stops_early_and_names_it(oml, tmp_path):
    code = "import os\nopen(os.environ['OML_RESULTS_FILE'], 'w').write('{\"val_loss\": 1}')"
    document = """
        script: { code: train.py, parameters: { depth: { from: 1, to: 100 } } }
        metric: loss
        direction: minimize
        parallel: 1
        """

    search = json.loads(start(oml, tmp_path, code, document, check=False).stdout)

    assert "did not report a number for 'loss'; it reported val_loss" in search["error"]
    assert len(search["reached"]["trials"]) == 5
