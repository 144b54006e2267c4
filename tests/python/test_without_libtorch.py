"""A worker as OrleansMlIncludeLibTorch=false packages it: everything but networks and kernel models works, and those say what they need."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from silos import ROOT, Silo

import orleansml

pytestmark = pytest.mark.filterwarnings("ignore::orleansml.DataWarning", "ignore::orleansml.TrainingWarning")

BUILT = ROOT / "src/OrleansMl.Worker/bin/Release/net11.0"
FIX = "Remove OrleansMlIncludeLibTorch=false from the application's project, or set Workers:LibTorch."


@pytest.fixture(scope="module")
def worker(tmp_path_factory):
    """The files that the package's targets would copy from this checkout's worker."""
    package = tmp_path_factory.mktemp("package")
    (package / "worker").symlink_to(BUILT)
    (package / "build").mkdir()
    targets = package / "build/OrleansMl.Training.linux-x64.targets"
    shutil.copy(ROOT / "build/packaging/OrleansMl.Training.targets", targets)
    properties = ["-p:RuntimeIdentifier=linux-x64", "-p:OrleansMlIncludeLibTorch=false"]
    listing = subprocess.check_output(["dotnet", "msbuild", targets, *properties, "-getItem:_OrleansMlWorker"])

    folder = tmp_path_factory.mktemp("worker")
    for item in json.loads(listing)["Items"]["_OrleansMlWorker"]:
        source = Path(item["FullPath"]).resolve()
        copy = folder / source.relative_to(BUILT.resolve())
        copy.parent.mkdir(parents=True, exist_ok=True)
        # The runtime finds a program's files by its real path, so a symbolic link would lead back to LibTorch.
        (os.link if source.stat().st_dev == folder.stat().st_dev else shutil.copy)(source, copy)
    return folder / "OrleansMl.Worker.dll"


@pytest.fixture(scope="module")
def slim(worker, tmp_path_factory):
    silo = Silo.start(tmp_path_factory.mktemp("data"), {"Workers:Path": worker, "Silo:Slots": "cpu:0"})
    yield silo
    silo.stop()


def rows(count, seed):
    random = np.random.default_rng(seed)
    a, b = random.normal(size=(2, count))
    day = pd.Timestamp("2025-01-01") + pd.to_timedelta(np.arange(count) // 10, unit="D")
    return pd.DataFrame(
        {"day": day, "a": a, "b": b, "y": np.where(2 * a - b + random.normal(size=count) > 0, "yes", "no")}
    )


def import_table(silo, name):
    client = orleansml.Client(silo.url, silo.key)
    client.import_dataset(name, rows(400, 0))
    outputs = [{"name": "y", "type": "category"}]
    return client, {"model": name, "dataset": name, "input_features": {"except": ["day"]}, "output_features": outputs}


def test_the_worker_is_at_least_450_mb_smaller(worker):
    def size(folder):
        return sum(file.stat().st_size for file in folder.rglob("*") if file.is_file())

    assert size(BUILT) - size(worker.parent) >= 450e6


@pytest.mark.parametrize(("name", "keys"), [("auto", {"model_type": "auto"}), ("linear", {})])
def test_trees_and_linear_models_train_update_and_predict(slim, name, keys):
    client, config = import_table(slim, name)
    client.train(config | keys, progress=False)
    client.append_dataset(name, rows(200, 1))

    run = client.train(config | keys | {"start_from": f"{name}@latest", "rows": "new"}, progress=False)

    fresh = rows(200, 2)
    assert any(note.startswith("The update learned") for note in run.notes)
    assert (client.get_model(run.model).predict(fresh[["a", "b"]]).prediction == fresh.y).mean() > 0.75


def test_a_full_report_skips_only_the_gradients(slim):
    client, config = import_table(slim, "reported")
    client.train(config, progress=False)

    report = slim.oml("model", "report", "reported", "--full", "--json", check=False).stdout

    assert "gradients need LibTorch" in report
    assert "section_failed" not in report


def test_a_backtest_replays_the_updates(slim):
    import_table(slim, "replayed")

    slim.oml("model", "backtest", "--dataset", "replayed", "--target", "y", "--time", "day", "--every", "10d")


def test_a_network_fails_at_once_and_names_the_fix(slim):
    client, config = import_table(slim, "network")

    with pytest.raises(orleansml.OrleansMlError, match="LibTorch is needed because the model is a network") as error:
        client.train(config | {"combiner": {"hidden": [8]}}, progress=False)

    assert FIX in str(error.value)


def test_the_doctor_warns_but_passes(slim, worker, tmp_path):
    result = slim.oml("doctor", "--json", "--data", tmp_path, "--", "--Workers:Path", worker, "--Silo:Slots", "cpu:0")

    checks = {check["name"]: check for check in json.loads(result.stdout)["checks"]}
    assert checks["LibTorch"]["isWarning"]
    assert "does not include LibTorch" in checks["LibTorch"]["detail"]
    assert checks["slot cpu:0"]["detail"] == "trained boosted trees in the worker"
