"""Converts the stored state of a learner's key to the plain format, in which tests can search for values."""

import io
import struct
from collections.abc import Callable

PLAIN = b"\x01"
# After the format: the number of events, the gain and the arrival time.
HEAD_BYTES = 24
# Before the samples: the base version, the layout, the first events and the tolerance.
EXTENSION_BYTES = 37
SAMPLE_NUMBERS = 5


def to_plain(state: bytes) -> bytes:
    if state.startswith(PLAIN):
        return state

    source = io.BytesIO(state[1:])
    plain = bytearray(PLAIN + source.read(HEAD_BYTES))

    def copy_length() -> int:
        plain.extend(source.read(2))
        return int.from_bytes(plain[-2:], "little")

    count, width = copy_length(), source.read(1)[0]
    numbers = [0] * width
    for _ in range(count // width):
        plain += _read_numbers(source.read, numbers)

    sums = copy_length()
    plain += source.read(8 * sums + 1)
    if sums:
        plain += source.read(EXTENSION_BYTES + 1)
        source.seek(2, io.SEEK_CUR)
        row, numbers = b"", [0] * SAMPLE_NUMBERS
        for _ in range(plain[-1]):
            row = _read_text(source.read, copy_length(), row)
            plain += row + _read_numbers(source.read, numbers)
    return bytes(plain + source.read())


def _read_numbers(read: Callable[[int], bytes], numbers: list[int]) -> bytes:
    """Replaces the previous record's numbers by the next one's."""
    for index in range(len(numbers)):
        skipped, length = divmod(read(1)[0], 16)
        numbers[index] ^= int.from_bytes(read(length), "little") << 8 * skipped
    return struct.pack(f"<{len(numbers)}Q", *numbers)


def _read_text(read: Callable[[int], bytes], length: int, previous: bytes) -> bytes:
    text = b""
    while len(text) < length:
        equal = read(1)[0]
        text += previous[:equal]
        previous = previous[equal:].partition(b",")[2]
        while len(text) < length:
            text += read(1)
            if text.endswith(b","):
                break
    return text
