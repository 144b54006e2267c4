"""Copies a query's rows from PostgreSQL to a Parquet file with pandas, and prints the time and the peak memory."""

import json
import resource
import sys
import tempfile
import time

import pandas as pd
import sqlalchemy

settings = dict(pair.split("=") for pair in sys.argv[1].split(";"))
engine = sqlalchemy.create_engine("postgresql+psycopg2://{Username}@{Host}:{Port}/{Database}".format(**settings))

with tempfile.TemporaryDirectory() as folder:
    pd.read_sql(f"{sys.argv[2]} LIMIT 10", engine).to_parquet(f"{folder}/warm-up.parquet")

    start = time.perf_counter()
    frame = pd.read_sql(sys.argv[2], engine)
    frame.to_parquet(f"{folder}/rows.parquet")
    seconds = time.perf_counter() - start

print(json.dumps({"seconds": seconds, "mebibytes": resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024}))
