"""Checks a package tree for a platform on which the build machine cannot run it.

usage: check_native_libraries.py win-x64|osx-arm64 TREE

Each program must have its launcher and its libraries. Each native file must have the platform's format and
architecture, and may depend only on its own folder and on the system. No assembly may be precompiled for Linux.
"""

import re
import struct
import sys
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

REQUIRED = {
    "cli/oml": "onnxruntime libSkiaSharp libsodium",
    "silo/OrleansMl.Silo": "onnxruntime libSkiaSharp libsodium e_sqlite3 ParquetSharpNative librdkafka",
    "silo/worker/OrleansMl.Worker": "onnxruntime libSkiaSharp ParquetSharpNative LibTorchSharp torch_cpu lib_lightgbm",
}
UNAVAILABLE = {("osx-arm64", "lib_lightgbm")}

# On Windows, the last three belong to the Visual C++ Redistributable, for which the silo checks at startup.
SYSTEM = {
    "win-x64": r"(api-ms-win-.*|advapi32|bcrypt|crypt32|dbghelp|dxgi|fontsub|imagehlp|iphlpapi|kernel32|ncrypt|ntdll"
    r"|ole32|oleaut32|psapi|rpcrt4|secur32|setupapi|shell32|shlwapi|user32|userenv|version|winmm|wintrust|wldap32"
    r"|sspicli|winhttp|ws2_32|msvcp140(_1|_atomic_wait)?|vcomp140|vcruntime140(_1)?)\.dll",
    "osx-arm64": r"/(usr/lib|System/Library)/.*",
}

# TorchOpenMp loads the packaged copy first, whose install name is this path.
PRELOADED = "/opt/homebrew/opt/libomp/lib/libomp.dylib"
OLDEST_MACOS = 15

# A ReadyToRun image has its operating system's number XORed into the machine type.
PE_MACHINES = {0x8664: "win-x64", 0xAA64 ^ 0x4644: "osx-arm64", 0x8664 ^ 0x7B79: "linux-x64"}
PE_I386, PE_32, PE_IMPORTS, PE_CLR_HEADER = 0x14C, 0x10B, 1, 14
MACH_64, MACH_FAT, MACH_ARM64 = b"\xcf\xfa\xed\xfe", b"\xca\xfe\xba\xbe", 0x0100000C
LC_LOAD_DYLIB, LC_CODE_SIGNATURE, LC_BUILD_VERSION = 0xC, 0x1D, 0x32


@dataclass
class Binary:
    runtime: str
    dependencies: list[str] = field(default_factory=list)
    lacks_signature: bool = False
    oldest_macos: int = 0


def integer(data: bytes, offset: int, layout: str = "<I") -> int:
    return int(struct.unpack_from(layout, data, offset)[0])


def string(data: bytes, offset: int) -> str:
    return data[offset : data.index(0, offset)].decode()


def read_pe(data: bytes) -> Binary | None:
    """Returns None for an assembly that runs anywhere."""
    header = integer(data, 0x3C)
    machine, section_count, optional_size = struct.unpack_from("<HH12xH", data, header + 4)
    optional = header + 24
    directories = optional + (96 if integer(data, optional, "<H") == PE_32 else 112)
    binary = Binary(PE_MACHINES.get(machine, f"PE machine {machine:#x}"))
    if integer(data, directories + 8 * PE_CLR_HEADER):
        return None if machine == PE_I386 else binary

    sections = [struct.unpack_from("<12xIII", data, optional + optional_size + 40 * i) for i in range(section_count)]

    def locate(address: int) -> int:
        return next(int(raw + address - start) for start, size, raw in sections if start <= address < start + size)

    entry = integer(data, directories + 8 * PE_IMPORTS)
    while entry and (name := integer(data, locate(entry) + 12)):
        binary.dependencies.append(string(data, locate(name)).lower())
        entry += 20
    return binary


def read_mach(data: bytes) -> Binary:
    start = 0
    if data.startswith(MACH_FAT):
        slices = dict(struct.unpack_from(">I4xI", data, 8 + 20 * i) for i in range(integer(data, 4, ">I")))
        start = slices.get(MACH_ARM64, 0)
    if integer(data, start + 4) != MACH_ARM64:
        return Binary("Mach-O without arm64")

    binary, offset = Binary("osx-arm64", lacks_signature=True), start + 32
    for _ in range(integer(data, start + 16)):
        command = integer(data, offset)
        if command == LC_LOAD_DYLIB:
            binary.dependencies.append(string(data, offset + integer(data, offset + 8)))
        elif command == LC_CODE_SIGNATURE:
            binary.lacks_signature = False
        elif command == LC_BUILD_VERSION:
            binary.oldest_macos = integer(data, offset + 12) >> 16
        offset += integer(data, offset + 4)
    return binary


def read(path: Path) -> Binary | None:
    data = path.read_bytes()
    if data.startswith(b"MZ"):
        return read_pe(data)
    if data.startswith((MACH_64, MACH_FAT)):
        return read_mach(data)
    if data.startswith(b"\x7fELF"):
        return Binary("ELF")
    return Binary("an unknown format") if path.suffix in (".dll", ".dylib", ".exe") else None


def check_binary(runtime: str, path: Path, binary: Binary) -> Iterator[str]:
    if binary.runtime != runtime:
        yield f"{path}: expected {runtime}, got {binary.runtime}"
        return

    if binary.lacks_signature:
        yield f"{path}: has no code signature"
    if binary.oldest_macos > OLDEST_MACOS:
        yield f"{path}: needs macOS {binary.oldest_macos}, but the manual promises {OLDEST_MACOS}"

    siblings = {sibling.name.lower() for sibling in path.parent.iterdir()}
    for name in binary.dependencies:
        is_packaged = Path(name).name.lower() in siblings and (not name.startswith("/") or name == PRELOADED)
        if not is_packaged and not re.fullmatch(SYSTEM[runtime], name):
            yield f"{path}: depends on {name}, which is neither in its folder nor part of the system"


def find_missing(runtime: str, tree: Path) -> Iterator[str]:
    for program, libraries in REQUIRED.items():
        launcher = tree / (f"{program}.exe" if runtime == "win-x64" else program)
        if not launcher.is_file():
            yield f"{launcher}: not found"

        folder = launcher.parent / "runtimes" / runtime / "native"
        present = {path.stem for path in folder.glob("*")}
        for name in libraries.split():
            if present.isdisjoint({name, f"lib{name}"}) and (runtime, name) not in UNAVAILABLE:
                yield f"{folder}: {name} not found"


def main() -> None:
    if len(sys.argv) != 3 or sys.argv[1] not in SYSTEM:
        sys.exit(__doc__)

    runtime, tree = sys.argv[1], Path(sys.argv[2])
    binaries = {path: binary for path in sorted(tree.rglob("*")) if path.is_file() and (binary := read(path))}
    problems = list(find_missing(runtime, tree))
    for path, binary in binaries.items():
        problems += check_binary(runtime, path, binary)

    if problems:
        sys.exit("\n".join(problems))
    print(f"{runtime}: checked {len(binaries)} native and precompiled files")


if __name__ == "__main__":
    main()
