"""The guide's apps in .NET, Python, Node.js and Chromium train together, each installed from its package.

Their cluster also covers "High availability" in docs/operations/deploy.md: a key and a dataset outlive their silo.
"""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
from functools import partial
from pathlib import Path

import javascript_devices
import numpy as np
import pytest
import torch
from federated_jobs import TARGET, Convolutional, Recurrent, as_examples, enrolment_token, signals, snapshot, submit
from script_tasks import until
from silos import ROOT, SETTINGS, Silo
from test_devices import WORK, federated_average, weights
from test_install import run

import orleansml

APPS = {"dotnet": "dotnet/Program.cs", "python": "python/device.py", "typescript": "node/device.mjs"}
ROUNDS = 4


@pytest.mark.parametrize("language", APPS)
def test_the_guide_shows_the_whole_app(language):
    source = (ROOT / f"examples/federated-{APPS[language]}").read_text()

    assert source in (ROOT / f"docs/guides/federated/{language}-device.md").read_text()
    assert len(source.splitlines()) <= 30


def install_dotnet(app):
    app.mkdir()
    shutil.copy(ROOT / "examples/federated-dotnet/Program.cs", app)
    version = re.search("<Version>(.*)</Version>", (ROOT / "Directory.Build.props").read_text())[1]
    libraries = ";".join(
        f"{ROOT}/src/OrleansMl.{name}/*.csproj" for name in ("Contracts", "Updates", "Client", "Devices")
    )
    restored = os.environ.get("NUGET_PACKAGES", Path.home() / ".nuget/packages")
    (app / "app.csproj").write_text(f"""<Project Sdk="Microsoft.NET.Sdk">
      <PropertyGroup>
        <OutputType>Exe</OutputType><TargetFramework>net11.0</TargetFramework><ImplicitUsings>true</ImplicitUsings>
        <RestoreSources>feed</RestoreSources><RestorePackagesPath>packages</RestorePackagesPath>
        <RestoreFallbackFolders>{restored}</RestoreFallbackFolders>
      </PropertyGroup>
      <ItemGroup>
        <PackageReference Include="OrleansMl.Devices" Version="{version}" /><Library Include="{libraries}" />
      </ItemGroup>
      <Target Name="FillFeed">
        <MSBuild Projects="@(Library)" Targets="Pack"
          Properties="Configuration=Release;NoBuild=true;PackageOutputPath={app}/feed;NuspecOutputPath={app}/nuspec/" />
      </Target>
    </Project>""")

    run("dotnet", "msbuild", "-t:FillFeed", "-nodeReuse:false", cwd=app)
    run("dotnet", "build", "-o", "out", "-nodeReuse:false", cwd=app)
    return partial(start, app, ["dotnet", "out/app.dll"])


def install_python(app):
    shutil.copytree(ROOT / "src/python", app / "source", ignore=shutil.ignore_patterns("__pycache__", "build"))
    shutil.copy(ROOT / "examples/federated-python/device.py", app)
    offline = ["--no-index", "--no-deps", "--no-build-isolation", "--no-cache-dir"]
    run(sys.executable, "-m", "pip", "install", *offline, "--target", app, app / "source")
    return partial(start, app, [sys.executable, "-E", "-u", "device.py"])


def start(app, command, url, job, examples, folder, token, **options):
    environment = os.environ | {"OML_ENROLMENT_TOKEN": token}
    return subprocess.Popen([*command, url, job, examples, folder], cwd=app, env=environment, **options)


@pytest.mark.parametrize("three_silos", [SETTINGS | javascript_devices.BROWSER_SETTINGS], indirect=True)
def test_four_runtimes_train_two_architectures_exactly_through_two_kills(three_silos, tmp_path, request):
    javascript = javascript_devices.install(tmp_path / "javascript")
    apps = {
        "dotnet": install_dotnet(tmp_path / "dotnet"),
        "python": install_python(tmp_path / "python"),
        "node": partial(javascript_devices.start_node, javascript),
        "chromium": partial(javascript_devices.start_browser, javascript),
    }
    data = {name: signals(12 + 5 * index, seed=index) for index, name in enumerate(apps)}
    victim, silo, _ = three_silos
    key, token = victim.project_key("ward", "operator"), enrolment_token(silo, "ward")
    cluster = Silo(",".join(each.url for each in three_silos), key)
    client = orleansml.Client(cluster.url, key)

    assert len(re.findall(r"silo-\d .*\bactive\b", cluster.oml("status", key=silo.key).stdout, re.IGNORECASE)) == 3
    assert [each.http("GET", "/health/ready")[0] for each in three_silos] == [200, 200, 200]
    victim.oml("dataset", "import", "ward.parcels", ROOT / "examples/parcels.csv")
    victim.oml("dataset", "export", "ward.parcels", tmp_path / "before.csv")

    def launch(name, job):
        examples = tmp_path / f"{name}.json"
        examples.write_text(json.dumps(as_examples(data[name])))
        with open(tmp_path / f"{name}.log", "a") as log:
            process = apps[name](cluster.url, job, examples, tmp_path / f"{name}-store", token, stdout=log)
        request.addfinalizer(process.kill)
        return process

    for job, architecture in [("ward.cnn", Convolutional), ("ward.lstm", Recurrent)]:
        torch.manual_seed(0)
        module = architecture().eval()
        client.deploy(module, f"{job}-start", {"signal": data["node"][0]})
        model = {"start": f"{job}-start", "register_as": job, "output_features": TARGET, "freeze_statistics": False}
        secure = {"enabled": True, "ring_bits": 64, "levels": 2**24}
        submit(silo, key, job, len(apps), ROUNDS, model=model, work=WORK, secure=secure)
        devices = {name: launch(name, job) for name in apps}

        if architecture is Convolutional:
            until(partial(is_exchanging_secrets, silo, job, devices), "the secure aggregation of round 2")
            os.kill(victim.process_id, signal.SIGKILL)
            devices["dotnet"].kill()
            assert devices["dotnet"].wait() == -signal.SIGKILL
            devices["dotnet"] = launch("dotnet", job)

            cluster.oml("dataset", "export", "ward.parcels", tmp_path / "after.csv")
            assert (tmp_path / "after.csv").read_text() == (tmp_path / "before.csv").read_text() != ""
        assert {name: process.wait(400) for name, process in devices.items()} == dict.fromkeys(apps, 0)

        expected = federated_average(module, ROUNDS, data=list(data.values()))
        client.load_weights(f"{job}@1", module)
        torch.testing.assert_close(weights(module), weights(expected), atol=2e-5, rtol=0)
        for name in apps:
            printed = json.loads((tmp_path / f"{name}.log").read_text().splitlines()[-1])
            probabilities = expected(data[name][0]).softmax(1).detach()[0]
            np.testing.assert_allclose(printed["label_probabilities"], probabilities, atol=1e-4, err_msg=name)


def is_exchanging_secrets(silo, job, devices):
    assert [name for name, process in devices.items() if process.poll() is not None] == []
    state = snapshot(silo, job)
    return (state["round"], state["steps"].get("keys", 0)) >= (2, 1)
