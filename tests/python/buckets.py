"""Private SeaweedFS and Azurite servers on loopback, which the tests fill and inspect with pyarrow's clients."""

import base64
import contextlib
import json
import os
import secrets
import socket
import subprocess
import time
from pathlib import Path

import pytest
from silos import ROOT

ACCESS_KEY_ID = "oml-test-access-key"
ACCOUNT = "omltest"
NO_INSTALLER = 3


class Store:
    """`files` is the folder `lake/team`, to which the connection is confined. No error may show a text of `private`."""

    def put(self, key, content):
        with self.files.open_output_stream(key, compression=None) as file:
            file.write(content)

    def read(self, key):
        return pytest.importorskip("pyarrow.parquet").read_table(key, filesystem=self.files)


class Bucket(Store):
    connection, denied = "lake", "403 SignatureDoesNotMatch"

    def __init__(self, folder):
        fs = pytest.importorskip("pyarrow.fs")
        installed = subprocess.run([ROOT / "scripts/seaweedfs"], capture_output=True, text=True, check=False)
        if installed.returncode == NO_INSTALLER:
            pytest.skip(installed.stderr)
        assert installed.returncode == 0, installed.stderr

        self.folder = folder
        self.secret = secrets.token_hex(16)
        (folder / "secret").write_text(self.secret)
        credentials = [{"accessKey": ACCESS_KEY_ID, "secretKey": self.secret}]
        identity = {"name": "test", "credentials": credentials, "actions": ["Admin"]}
        (folder / "s3.json").write_text(json.dumps({"identities": [identity]}))

        self._ports = ports = _choose_ports()
        self.endpoint = f"http://127.0.0.1:{ports['s3.port']}"
        self.private = [ACCESS_KEY_ID, self.endpoint]
        options = {
            **ports,
            "ip": "127.0.0.1",
            "ip.bind": "127.0.0.1",
            "dir": folder,
            "master.telemetry": "false",
            "master.peers": "none",
            "master.electionTimeout": "500ms",
            "master.volumeSizeLimitMB": 256,
            "volume.max": 32,
            "volume.minFreeSpace": "100MiB",
            "filer.localSocket": "filer.sock",
            "s3": "true",
            "s3.config": "s3.json",
            "s3.localSocket": "s3.sock",
            "s3.port.iceberg": 0,
        }
        with (folder / "server.log").open("w") as log:
            arguments = [f"-{name}={value}" for name, value in options.items()]
            command = [installed.stdout.strip(), "-logtostderr", "server", *arguments]
            self._process = subprocess.Popen(command, cwd=folder, stdout=log, stderr=log)

        # With explicit credentials and a region, the client has nothing to look up elsewhere.
        self._s3 = fs.S3FileSystem(
            access_key=ACCESS_KEY_ID,
            secret_key=self.secret,
            region="us-east-1",
            endpoint_override=self.endpoint,
            allow_bucket_creation=True,
            # The default of 3 seconds is too short on a busy machine.
            request_timeout=120,
        )
        self.files = fs.SubTreeFileSystem("lake/team", self._s3)

    def wait_until_ready(self):
        while True:
            assert self._process.poll() is None, (self.folder / "server.log").read_text()
            with contextlib.suppress(OSError):
                self._s3.create_dir("lake")
                with self._s3.open_output_stream("lake/team-other/private.csv") as file:
                    file.write(b"a,b\n1,2\n")
                return
            time.sleep(0.2)

    def stop(self):
        self._process.kill()
        self._process.wait()
        for name, port in self._ports.items():
            Path(f"/tmp/seaweedfs-{name.split('.')[0]}-grpc-{port}.sock").unlink(missing_ok=True)

    @property
    def options(self):
        return {
            "Type": "S3",
            "Endpoint": self.endpoint,
            "Bucket": "lake",
            "Prefix": "team",
            "AccessKeyId": ACCESS_KEY_ID,
            "Secret": f"file:{self.folder / 'secret'}",
        }

    def secret_with(self, key):
        return key


class Container(Store):
    connection, denied = "blobs", "403 Authorization"

    def __init__(self, folder, endpoint, key):
        fs = pytest.importorskip("pyarrow.fs")
        self._endpoint, self.private = endpoint, [endpoint, key]
        (folder / "secret").write_text(self.secret_with(key))
        self.options = {
            "Type": "AzureBlob",
            "Container": "lake",
            "Prefix": "team",
            "Secret": f"file:{folder / 'secret'}",
        }

        # With a key and both addresses, the client has nothing to look up elsewhere.
        host = endpoint.split("/")[2]
        addresses = {"blob_storage_authority": host, "dfs_storage_authority": host}
        account = fs.AzureFileSystem(
            ACCOUNT, account_key=key, **addresses, blob_storage_scheme="http", dfs_storage_scheme="http"
        )
        account.create_dir("lake")
        self.files = fs.SubTreeFileSystem("lake/team", account)

    def secret_with(self, key):
        return f"BlobEndpoint={self._endpoint};AccountName={ACCOUNT};AccountKey={key}"


@contextlib.contextmanager
def azurite(folder, *options, key="unused00"):
    """Runs Microsoft's Blob Storage emulator, and returns its account's address."""
    script = subprocess.check_output([ROOT / "scripts/azurite"], text=True).strip()
    fixed = "--disableTelemetry --silent --skipApiVersionCheck --inMemoryPersistence --blobHost 127.0.0.1 --blobPort 0"
    command, variables = (
        ["node", script, *fixed.split(), *options],
        {**os.environ, "AZURITE_ACCOUNTS": f"{ACCOUNT}:{key}"},
    )
    with subprocess.Popen(command, cwd=folder, env=variables, stdout=subprocess.PIPE, text=True) as server:
        try:
            yield next(f"{line.split()[-1]}/{ACCOUNT}" for line in server.stdout if "listens on" in line)
        finally:
            server.kill()


def _choose_ports():
    """Ports below the ephemeral range, which outgoing connections could take before the server binds them."""
    names = [f"{part}.port{kind}" for part in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")]
    ports = set()
    while len(ports) < len(names):
        port = 12_000 + secrets.randbelow(2_000)
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            ports.add(port)
    return dict(zip(names, ports, strict=True))


@pytest.fixture(scope="session")
def bucket(connections, tmp_path_factory):
    """Its connection is `lake`, and allows writes."""
    server = Bucket(tmp_path_factory.mktemp("bucket"))
    try:
        server.wait_until_ready()
        connections.add("lake", **server.options, AllowWrites=True)
        yield server
    finally:
        server.stop()


@pytest.fixture(scope="session")
def container(connections, tmp_path_factory):
    """Its connection is `blobs`, and allows writes."""
    folder, key = tmp_path_factory.mktemp("container"), base64.b64encode(secrets.token_bytes(32)).decode()
    with azurite(folder, key=key) as endpoint:
        server = Container(folder, endpoint, key)
        connections.add("blobs", **server.options, AllowWrites=True)
        yield server


@pytest.fixture(params=["bucket", "container"])
def store(request):
    """S3 and Blob Storage in turn."""
    return request.getfixturevalue(request.param)
