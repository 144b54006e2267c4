"""Checks that each ELF file of a package finds the libraries that it links.

usage: check_linux_libraries.py TREE

A library must be in the folder of the file that needs it, or be one that the package expects on the machine. What is
installed on the build machine does not count.
"""

import mmap
import re
import struct
import sys
from collections.abc import Iterator
from pathlib import Path

# What the Debian packages depend on. zlib is part of every installation.
SYSTEM = (
    r"ld-linux-x86-64\.so\.2|lib(c|m|stdc\+\+)\.so\.6|libdl\.so\.2|libpthread\.so\.0|lib(gcc_s|gomp|rt|util|z)\.so\.1"
)
DRIVER = r"lib(cuda|nvidia-ml)\.so\.1"

# What else the files whose names match a pattern may need.
EXPECTED = {
    # The CUDA serving package uses the node's CUDA libraries. The CUDA worker brings its own.
    r"libonnxruntime_providers_cuda\.so": rf"{DRIVER}|lib(cudart|cublas|cublasLt)\.so\.13|libcurand\.so\.10",
    r"lib(torch|c10|caffe2|cu|nv|nccl).*": DRIVER,
    # The Kafka client tries its builds in turn, and .NET skips a tracing library that does not load.
    r"librdkafka\.so": r"libsasl2\.so\.3",
    r"alpine-librdkafka\.so": r"libc\.musl-x86_64\.so\.1",
    r"libcoreclrtraceptprovider\.so": r"liblttng-ust\.so\.0",
}

ELF_64_LITTLE_ENDIAN = b"\x7fELF\x02\x01"
PT_LOAD, PT_DYNAMIC = 1, 2
DT_NEEDED, DT_STRTAB = 1, 5


def is_elf(path: Path) -> bool:
    with path.open("rb") as file:
        return file.read(len(ELF_64_LITTLE_ENDIAN)) == ELF_64_LITTLE_ENDIAN


def read_dependencies(path: Path) -> list[str]:
    # CUDA's libraries have up to a gigabyte.
    with path.open("rb") as file, mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as data:
        table, entry_size, count = struct.unpack_from("<Q14xHH", data, 0x20)
        segments = [struct.unpack_from("<I4xQQ8xQ", data, table + entry_size * i) for i in range(count)]
        entries = [
            entry
            for kind, offset, _, size in segments
            if kind == PT_DYNAMIC
            for entry in struct.iter_unpack("<qQ", data[offset : offset + size])
        ]

        def read_name(position: int) -> str:
            address = dict(entries)[DT_STRTAB] + position
            start = next(
                offset + address - first
                for kind, offset, first, size in segments
                if kind == PT_LOAD and first <= address < first + size
            )
            return data[start : data.find(b"\0", start)].decode()

        return [read_name(value) for tag, value in entries if tag == DT_NEEDED]


def find_missing(path: Path) -> Iterator[str]:
    expected = [SYSTEM, *(libraries for name, libraries in EXPECTED.items() if re.fullmatch(name, path.name))]
    for name in read_dependencies(path):
        is_packaged = "/" not in name and (path.parent / name).is_file()
        if not is_packaged and not any(re.fullmatch(pattern, name) for pattern in expected):
            yield f"{path}: needs {name}, which is neither in its folder nor expected on the machine"


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)

    files = [path for path in sorted(Path(sys.argv[1]).rglob("*")) if path.is_file() and is_elf(path)]
    if not files:
        sys.exit(f"{sys.argv[1]}: has no native files")
    if problems := [problem for path in files for problem in find_missing(path)]:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
