"""The Python client in `scripts/bench matrix`. A line of JSON prepares a call, and an empty line runs the oldest."""

import json
import sys
import warnings
from collections import deque

import pandas as pd

import orleansml

warnings.simplefilter("ignore")
client = orleansml.Client(sys.argv[1])
prepared = deque()
for line in sys.stdin:
    try:
        if line.strip():
            statement, file, name = json.loads(line)
            rows = pd.read_csv(file)
            if "Booked" in rows:
                rows["Booked"] = pd.to_datetime(rows["Booked"])
            names = {"client": client, "rows": rows, "row": rows.iloc[0].to_dict(), "name": name}
            prepared.append((compile(statement, "call", "exec"), names))
        else:
            exec(*prepared.popleft())  # noqa: S102 - The benchmark sends its own statements.
        print(flush=True)
    except orleansml.OrleansMlError as error:
        print(repr(error), flush=True)
