"""examples/federated-backend/Backend.cs, on this checkout's Release build instead of the packages."""

import contextlib
import hashlib
import hmac
import shutil
import socket
import subprocess

from script_tasks import until
from silos import ROOT, Silo

KEY, SECRET = "the-backends-administrator-key", "the-backends-secret"
LIBRARIES = ROOT / "src/OrleansMl.Silo/bin/Release/net11.0"
WORKER = ROOT / "src/OrleansMl.Worker/bin/Release/net11.0/OrleansMl.Worker.dll"
PROJECT = f"""<Project Sdk="Microsoft.NET.Sdk.Web">
  <PropertyGroup>
    <TargetFramework>net11.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
    <ServerGarbageCollection>false</ServerGarbageCollection>
    <RunAnalyzers>false</RunAnalyzers>
  </PropertyGroup>
  <ItemGroup>
    <Compile Include="{ROOT}/examples/federated-backend/Backend.cs" />
    <Reference Include="{LIBRARIES}/Orleans*.dll" Exclude="{LIBRARIES}/OrleansMl.Silo.dll" Private="false" />
    <Using Include="Orleans;Orleans.Hosting" />
  </ItemGroup>
</Project>"""


def build(folder):
    """Returns the program, which uses the standalone silo's libraries."""
    output = folder / "out"
    output.mkdir(parents=True)
    (folder / "backend.csproj").write_text(PROJECT)
    subprocess.run(["dotnet", "build", folder, "--output", output, "--disable-build-servers"], check=True)
    for library in [*LIBRARIES.glob("*.dll"), LIBRARIES / "runtimes"]:
        (output / library.name).symlink_to(library)
    shutil.copy(LIBRARIES / "OrleansMl.Silo.deps.json", output / "backend.deps.json")
    return output / "backend.dll"


def sign_in(phone):
    """Returns the headers by which the backend recognizes a phone."""
    return {"Phone-Id": phone, "Phone-Signature": hmac.digest(SECRET.encode(), phone.encode(), "sha256").hex().upper()}


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


@contextlib.contextmanager
def start(program, database_port):
    """Yields the operators' API and the phones' URL of one instance."""
    url = f"http://127.0.0.1:{free_port()}"
    settings = {
        "urls": url,
        "PhoneSecret": SECRET,
        "ConnectionStrings:ml": f"Host=127.0.0.1;Port={database_port};Database=oml;Username=oml",
        "Logging:LogLevel:Default": "Warning",
        "Orleans:Endpoints:AdvertisedIPAddress": "127.0.0.1",
        "Orleans:Endpoints:SiloPort": free_port(),
        "Orleans:Endpoints:GatewayPort": 0,
        "OrleansMl:Security:ApiKeys": f"root:{hashlib.sha256(KEY.encode()).hexdigest()}",
        "OrleansMl:Workers:Path": WORKER,
        "OrleansMl:Reports:Automatic": "false",
        "OrleansMl:Federated:Devices:IdleSeconds": 2,
    }
    arguments = [f"--{name}={value}" for name, value in settings.items()]
    silo = Silo(f"{url}/ml", KEY)

    def is_ready():
        assert process.poll() is None, "The backend has ended."
        try:
            return silo.http("GET", "/health/ready")[0] == 200
        except OSError:
            return False

    with subprocess.Popen(["dotnet", program, *arguments], cwd=program.parents[1]) as process:
        try:
            until(is_ready, "the backend")
            yield silo, f"{url}/phones"
        finally:
            process.kill()
