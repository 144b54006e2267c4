"""Reads the blocks in which a silo stores predictions and outcomes, without the product's help."""

import io
import struct

import pyarrow as pa

ZSTANDARD = b"\x28\xb5\x2f\xfd"
# The bits of a row's outcome that announce a field.
LABEL, ACTUAL, KNOWN_AT, NEW_WINDOW, REPORTS, QUERY = (1 << bit for bit in (6, 7, 8, 9, 13, 15))


class Reader(io.BytesIO):
    def integer(self):
        value, shift = 0, 0
        while (byte := self.read(1)[0]) & 0x80:
            value, shift = value | (byte & 0x7F) << shift, shift + 7
        return value | byte << shift

    def flag(self):
        return self.read(1) == b"\x01"

    def string(self):
        return self.read(self.integer()).decode()


def is_compressed(content):
    return content[4:8] == ZSTANDARD


def decompress(body):
    return pa.decompress(body[4:], struct.unpack("<i", body[:4])[0], "zstd", asbytes=True)


def read_outcomes(content):
    """Returns the label or the number of each row, or None."""
    reader = Reader(content[1:])
    texts = [reader.string() for _ in range(reader.integer())]
    outcomes = []
    for _ in range(reader.integer()):
        bits, outcome = reader.integer(), None
        if bits & LABEL:
            outcome = texts[reader.integer()]
        if bits & ACTUAL:
            (outcome,) = struct.unpack("<f", reader.read(4)) if reader.flag() else struct.unpack("<d", reader.read(8))
        for field in (QUERY, KNOWN_AT, NEW_WINDOW, NEW_WINDOW):
            if bits & field:
                reader.integer()
        if bits & REPORTS:
            reader.read(8 * reader.integer())
        outcomes.append(outcome)
    return outcomes


def read_rows(body, outcomes):
    """Returns the inputs, the key and the outcome of each row."""
    reader = Reader(decompress(body) if body else b"")
    return [(*[reader.string() if reader.flag() else None for _ in range(2)], each) for each in read_outcomes(outcomes)]
