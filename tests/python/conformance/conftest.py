"""Each scenario runs once for each SDK."""

import functools
import json
import os
import subprocess

import pytest

from .drivers import COMMANDS, DOTNET_DRIVER, Driver, command_of
from .network import Network
from .phones import Phone
from .scripted import ScriptedGateway


@pytest.fixture(params=COMMANDS)
def sdk(request):
    return request.param


@pytest.fixture(scope="package")
def network():
    with Network() as server:
        yield server
        server.shutdown()


@pytest.fixture(scope="package")
def drivers():
    """`drivers(sdk, number)` returns a process. Phones that wait for each other need one each."""
    started = []

    @functools.cache
    def get(sdk, _number):
        started.append(Driver(command_of(sdk)))
        return started[-1]

    yield get
    for driver in started:
        driver.kill()


@pytest.fixture(scope="package")
def backend(silo):
    if silo.data is None:
        pytest.skip("OML_TEST_DATA is not set")

    port = json.loads((silo.data / "silo.json").read_text())["gatewayPort"]
    options = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "env": os.environ | silo.environment()}
    with subprocess.Popen(["dotnet", DOTNET_DRIVER, "backend", str(port)], text=True, **options) as process:
        url = process.stdout.readline().strip()
        assert url
        yield url


@pytest.fixture
def gateway():
    return ScriptedGateway()


@pytest.fixture
def install(sdk, drivers, network, gateway, tmp_path_factory):
    """`install(examples, name="job", **options)` returns a new phone of the scripted gateway."""

    def create(examples=(), name="job", **options):
        folder = tmp_path_factory.mktemp("phone")
        return Phone(drivers(sdk, 0), network, gateway.respond, folder, name=name, examples=examples, **options)

    return create
