"""Tables for the tests of data lakes, and a comparison of rows that ignores their order."""

import datetime
import json
import math
import string
import struct
import uuid
import zlib
from collections import Counter
from decimal import Decimal

import pyarrow as pa
from deltalake import DeltaTable, QueryBuilder, write_deltalake


def orders(start, end, **more):
    ids = range(start, end)
    columns = {"id": ids, "amount": [i * 1.5 for i in ids], "region": ["north" if i % 2 else "south" for i in ids]}
    return pa.table(columns | {name: [value] * len(ids) for name, value in more.items()})


def write_changed_orders(path, partition_by=None):
    """Writes 1,200 rows, deletes 200, updates 100 and compacts the table."""
    for start in (0, 400, 800):
        write_deltalake(path, orders(start, start + 400), mode="append", partition_by=partition_by)
    table = DeltaTable(path)
    table.delete("id < 200")
    table.update({"amount": "0.5"}, predicate="id >= 1100")
    table.optimize.compact()
    return table


def read_delta(path):
    """Unlike `to_pyarrow_table`, a query applies deletion vectors and column mapping."""
    table = pa.table(QueryBuilder().register("t", DeltaTable(path)).execute("SELECT * FROM t").read_all())
    return table.cast(pa.schema(f.with_type(pa.string()) if f.type == pa.string_view() else f for f in table.schema))


def commit(path, *actions):
    version = max(int(file.stem) for file in (path / "_delta_log").glob("*.json")) + 1
    (path / "_delta_log" / f"{version:020}.json").write_text("\n".join(map(json.dumps, actions)))


def require_feature(path, feature):
    features = {"readerFeatures": [feature], "writerFeatures": [feature]}
    commit(path, {"protocol": {"minReaderVersion": 3, "minWriterVersion": 7} | features})


def delete_by_vector(path, rows, *, inline):
    """Replaces the deletion vector of a table's only file, which deltalake can read but not write."""
    lines = [line for log in sorted((path / "_delta_log").glob("*.json")) for line in log.read_text().splitlines()]
    add = [action["add"] for action in map(json.loads, lines) if "add" in action][-1]
    bitmap = struct.pack("<iqi", 1681511377, 1, 0) + _roaring(rows)
    vector = {"sizeInBytes": len(bitmap), "cardinality": len(rows)}
    if inline:
        vector |= {"storageType": "i", "pathOrInlineDv": _z85(bitmap)}
    else:
        name = uuid.uuid4()
        vector |= {"storageType": "u", "pathOrInlineDv": "ab" + _z85(name.bytes), "offset": 1}
        (path / "ab").mkdir(exist_ok=True)
        content = struct.pack(">bi", 1, len(bitmap)) + bitmap + struct.pack(">I", zlib.crc32(bitmap))
        (path / "ab" / f"deletion_vector_{name}.bin").write_bytes(content)
    commit(path, {"add": add | {"deletionVector": vector}}, {"remove": add | {"deletionTimestamp": 1}})


def count_rows(table, columns=None):
    """Returns the multiset of rows, with values in the forms that a dataset can hold."""
    return Counter(zip(*(map(_plain, table[name].to_pylist()) for name in columns or sorted(table.column_names))))


def _plain(value):
    if isinstance(value, list):
        return tuple(map(_plain, value))
    if isinstance(value, datetime.datetime):
        return value.astimezone(datetime.UTC).replace(tzinfo=None) if value.tzinfo else value
    if isinstance(value, datetime.date):
        return datetime.datetime.combine(value, datetime.time())
    if isinstance(value, bytes):
        return value.decode()
    if isinstance(value, Decimal):
        return int(value) if value == int(value) else float(value)
    return None if isinstance(value, float) and not math.isfinite(value) else value


def _z85(content):
    digits = string.digits + string.ascii_letters + ".-:+=^!/*?&<>()[]{}@%$#"
    words = struct.iter_unpack(">I", content + bytes(-len(content) % 4))
    return "".join(digits[word // 85**power % 85] for (word,) in words for power in range(4, -1, -1))


def _roaring(rows):
    """Uses all three kinds of containers: runs for consecutive rows, bitmaps for many, and arrays."""
    keys = sorted({row >> 16 for row in rows})
    assert len(keys) < 4, "more containers need offsets"
    header, body, runs = b"", b"", 0
    for index, key in enumerate(keys):
        values = sorted(row & 0xFFFF for row in rows if row >> 16 == key)
        header += struct.pack("<HH", key, len(values) - 1)
        if values[-1] - values[0] + 1 == len(values):
            runs |= 1 << index
            body += struct.pack("<HHH", 1, values[0], len(values) - 1)
        elif len(values) > 4096:
            body += sum(1 << value for value in values).to_bytes(8192, "little")
        else:
            body += struct.pack(f"<{len(values)}H", *values)
    return struct.pack("<HHB", 12347, len(keys) - 1, runs) + header + body
