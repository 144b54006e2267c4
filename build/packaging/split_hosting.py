"""Splits the packed hosting library into OrleansMl.Hosting.Core, one package per integration, and OrleansMl.Hosting, which has them all.

Usage: split_hosting.py FOLDER VERSION. Our code for an integration stays in its assembly, and its package brings the third-party
libraries that this code needs (ADR 0045).
"""

import re
import sys
import zipfile
from pathlib import Path

# Package suffix: its subject, and the prefixes of the dependencies that move to it.
INTEGRATIONS = {
    "Kafka": ("Kafka bridges", ("Confluent.", "librdkafka.")),
    "Nats": ("NATS bridges", ("NATS.",)),
    "Aws": ("S3 storage and buckets", ("AWSSDK.",)),
    "Azure": ("Azure Blob Storage and Microsoft Entra", ("Azure.",)),
    "SqlServer": ("SQL Server connections", ("Microsoft.Data.SqlClient",)),
    "MySql": ("MySQL and MariaDB connections", ("MySqlConnector",)),
    "Excel": ("Excel workbooks", ("DocumentFormat.",)),
}
PARTS = ("Storage", "Bridges", "Connectors", "Data", "Hosting", "Testing")
HOSTING = "OrleansMl.Hosting"
CORE = f"{HOSTING}.Core"
DEPENDENCY = re.compile(r' *<dependency id="([^"]+)"[^>]*/>\r?\n')

Files = dict[str, bytes]


def read(path: Path) -> Files:
    with zipfile.ZipFile(path) as package:
        return {name: package.read(name) for name in package.namelist()}


def write(path: Path, files: Files) -> None:
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as package:
        for name, content in files.items():
            package.writestr(name, content)


def rename(files: Files, name: str) -> Files:
    """Returns the files of the hosting package under another ID."""
    renamed = {re.sub(rf"{HOSTING}(?=\.(nuspec|props)$)", name, path): content for path, content in files.items()}
    for path in (f"{name}.nuspec", "_rels/.rels"):
        renamed[path] = re.sub(rf"{HOSTING}(?=</id>|\.nuspec)", name, renamed[path].decode()).encode()
    return renamed


def take_integrations(files: Files, moved: dict[str, dict[str, str]]) -> None:
    """Moves the dependencies of integrations from a package's manifest to `moved`."""

    def take(line: re.Match[str]) -> str:
        for suffix, (_, prefixes) in INTEGRATIONS.items():
            if line[1].startswith(prefixes):
                moved[suffix][line[1]] = line[0]
                return ""
        return line[0].replace(f'id="{HOSTING}"', f'id="{CORE}"')

    manifest = next(path for path in files if path.endswith(".nuspec"))
    files[manifest] = DEPENDENCY.sub(take, files[manifest].decode()).encode()


def bundle(hosting: Files, name: str, description: str, dependencies: list[str]) -> Files:
    """Returns a package that has only dependencies."""
    files = {path: content for path, content in rename(hosting, name).items() if not path.startswith(("lib/", "build"))}
    manifest = DEPENDENCY.sub("", files[f"{name}.nuspec"].decode())
    manifest = manifest.replace("      </group>", "".join(dependencies) + "      </group>", 1)
    files[f"{name}.nuspec"] = re.sub("(?<=<description>)[^<]*", description, manifest).encode()
    return files


def main(folder: Path, version: str) -> None:
    def path_of(name: str, extension: str = "nupkg") -> Path:
        return folder / f"{name}.{version}.{extension}"

    def depend(name: str) -> str:
        return f'        <dependency id="{name}" version="{version}" include="All" />\n'

    moved: dict[str, dict[str, str]] = {suffix: {} for suffix in INTEGRATIONS}
    for part in PARTS:
        files = read(path_of(f"OrleansMl.{part}"))
        take_integrations(files, moved)
        write(path_of(f"OrleansMl.{part}"), files)

    hosting = read(path_of(HOSTING))
    write(path_of(CORE), rename(hosting, CORE))
    write(path_of(CORE, "snupkg"), rename(read(path_of(HOSTING, "snupkg")), CORE))
    path_of(HOSTING, "snupkg").unlink()

    for suffix, (subject, _) in INTEGRATIONS.items():
        if not moved[suffix]:
            sys.exit(f"No package depends on the libraries of OrleansMl.{suffix}. Update INTEGRATIONS.")
        name = f"OrleansMl.{suffix}"
        write(path_of(name), bundle(hosting, name, f"Adds {subject} to {CORE}.", [depend(CORE), *moved[suffix].values()]))

    everything = [depend(CORE), *(depend(f"OrleansMl.{suffix}") for suffix in INTEGRATIONS)]
    write(path_of(HOSTING), bundle(hosting, HOSTING, "Adds OrleansMl with all integrations to your own Orleans silo.", everything))


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2])
