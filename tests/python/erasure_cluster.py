"""A silo whose storage a test can search without the product's help."""

import gzip
import io
import os
import socket
import subprocess
import tempfile
import zipfile
import zlib
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import pyarrow.parquet as pq
import stored_predictions
from silos import ROOT


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


@contextmanager
def postgres_and_s3(bucket_folder):
    """Yields the settings of a silo with both servers, and a function that dumps the database."""
    with ExitStack() as stack:
        # PostgreSQL may run as another user, who cannot enter pytest's folders.
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        os.chmod(folder, 0o755)
        port = free_port()
        subprocess.run([ROOT / "scripts/postgres", "start", f"{folder}/data", str(port)], check=True)
        stack.callback(subprocess.run, [ROOT / "scripts/postgres", "stop", f"{folder}/data"])
        database = f"Host=127.0.0.1;Port={port};Database=oml;Username=oml"

        bucket_folder.mkdir(parents=True)
        script = subprocess.check_output([ROOT / "scripts/s3rver"], text=True).strip()
        port = free_port()
        options = ["-s", "-d", bucket_folder, "-a", "127.0.0.1", "-p", str(port), "--configure-bucket", "oml-test"]
        server = stack.enter_context(subprocess.Popen(["node", script, *options], stdout=subprocess.PIPE, text=True))
        stack.callback(server.kill)
        next(line for line in server.stdout if "listening" in line)

        settings = {
            "Storage:Database:Provider": "PostgreSql",
            "Storage:Database:ConnectionString": database,
            "Storage:Artifacts:Kind": "S3",
            "Storage:Artifacts:S3:Bucket": "oml-test",
            "Storage:Artifacts:S3:Endpoint": f"http://127.0.0.1:{port}/",
        }
        yield settings, lambda: subprocess.check_output([ROOT / "scripts/with-database", database, "pg_dump"])


def forms(content):
    """Yields the raw bytes, and whatever they decompress to."""
    yield content
    if content.startswith(b"PAR1"):
        yield str(pq.read_table(io.BytesIO(content)).to_pydict()).encode()
    elif content.startswith(b"PK\x03\x04"):
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            for name in archive.namelist():
                yield from forms(archive.read(name))
    elif content.startswith(b"\x1f\x8b\x08"):
        yield from forms(gzip.decompress(content))
    elif stored_predictions.is_compressed(content):
        yield stored_predictions.decompress(content)
    else:
        with suppress(zlib.error):
            yield zlib.decompress(content)


def find(needle: bytes, folder: Path, dump=bytes):
    """Returns the files that contain some bytes in any letter case, and the database if its dump does."""
    contents = {"PostgreSQL": dump()}
    for path in folder.rglob("*"):
        with suppress(FileNotFoundError):
            contents[str(path)] = path.read_bytes() if path.is_file() else b""

    spellings = [needle.lower(), needle.hex().encode()]
    return [
        name
        for name, content in contents.items()
        if any(spelling in form.lower() for form in forms(content) for spelling in spellings)
    ]
