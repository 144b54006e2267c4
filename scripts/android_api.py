#!/usr/bin/env python3
"""Lists the platform classes and members that a jar uses, each with the Android API level that added it.

    python3 scripts/android_api.py artifacts/kotlin/orleansml-device.jar API_VERSIONS >src/kotlin/android-api.txt

API_VERSIONS is platforms/android-N/data/api-versions.xml of an Android SDK. A test compares the jar with the list.
"""

import io
import struct
import sys
import zipfile
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

HEADER = (
    "# What the SDK uses of the platform, by the API levels in Android's api-versions.xml. See scripts/android_api.py."
)
NEVER = 9999

# An app ships these libraries, and Android's compiler replaces the last two.
NOT_PLATFORM = (
    *("orleansml/", "kotlin/", "kotlinx/", "ai/onnxruntime/", "org/bouncycastle/"),
    *("java/lang/invoke/LambdaMetafactory", "java/lang/invoke/MethodHandles"),
)

# The constant pool, by section 4.4 of the JVM's specification.
POOL_OFFSET = 8
UTF8, CLASS, MEMBERS, TWO_SLOTS = 1, 7, (9, 10, 11), (5, 6)
FORMATS = {3: ">i", 4: ">f", 5: ">q", 6: ">d", 15: ">BH"} | dict.fromkeys((UTF8, CLASS, 8, 16), ">H")
TWO_INDICES = ">HH"


def used_by(jar: Path) -> set[str]:
    with zipfile.ZipFile(jar) as archive:
        classes = [archive.read(name) for name in archive.namelist() if name.endswith(".class")]
    return {name for content in classes for name in references(content) if not name.startswith(("[", *NOT_PLATFORM))}


def references(content: bytes) -> Iterator[str]:
    file = io.BytesIO(content[POOL_OFFSET:])

    def read(layout: str) -> tuple[int, ...]:
        return struct.unpack(layout, file.read(struct.calcsize(layout)))

    [count] = read(">H")
    pool: list[tuple[int, ...]] = [(0,)]
    texts = {}
    while len(pool) < count:
        [tag] = read("B")
        fields = read(FORMATS.get(tag, TWO_INDICES))
        if tag == UTF8:
            texts[len(pool)] = file.read(fields[0]).decode(errors="replace")
        pool += [(tag, *fields)] * (2 if tag in TWO_SLOTS else 1)

    for tag, *indices in pool:
        if tag == CLASS:
            yield texts[indices[0]]
        elif tag in MEMBERS:
            owner = texts[pool[indices[0]][1]]
            name, descriptor = (texts[index] for index in pool[indices[1]][1:])
            yield f"{owner}.{name}{descriptor if descriptor.startswith('(') else ''}"


def level_of(classes: dict[str, ElementTree.Element], owner: str, member: str = "") -> int:
    if owner not in classes:
        return NEVER

    levels = [NEVER if member else 1]
    for child in classes[owner]:
        since = int(child.get("since", 1))
        if child.tag in ("extends", "implements") and not member.startswith("<init>"):
            levels.append(max(since, level_of(classes, child.attrib["name"], member)))
        elif child.attrib["name"] == member and "removed" not in child.attrib:
            levels.append(since)
    return max(int(classes[owner].get("since", 1)), min(levels))


def main(jar: str, api_versions: str) -> None:
    classes = {element.attrib["name"]: element for element in ElementTree.parse(api_versions).iter("class")}
    print(HEADER)
    for name in sorted(used_by(Path(jar))):
        print(level_of(classes, *name.split(".")), name)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
