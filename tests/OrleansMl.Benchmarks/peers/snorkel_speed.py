"""Times Snorkel's PandasLFApplier and LabelModel on a CSV file, with the functions of a labeling in JSON."""

from __future__ import annotations

import json
import re
import sys
import time
from pathlib import Path
from typing import Any

import pandas as pd
from snorkel.labeling import LabelingFunction, PandasLFApplier
from snorkel.labeling.model import LabelModel

ABSTAIN = -1


def translate(function: dict[str, Any], classes: list[str]) -> Any:
    vote = classes.index(function["vote"])
    if "sql" in function:
        limit = int(function["sql"].split("<")[1])
        return LabelingFunction(function["name"], lambda row: vote if len(row.text) < limit else ABSTAIN)

    pattern = function.get("regex") or rf"\b(?:{'|'.join(function['keywords'])})\b"
    search = re.compile(pattern, re.IGNORECASE).search
    return LabelingFunction(function["name"], lambda row: vote if search(row.text) else ABSTAIN)


frame = pd.read_csv(sys.argv[1], keep_default_na=False)
labeling = json.loads(Path(sys.argv[2]).read_text())
functions = [translate(function, labeling["classes"]) for function in labeling["functions"]]

started = time.perf_counter()
votes = PandasLFApplier(functions).apply(frame, progress_bar=False)
model = LabelModel(cardinality=len(labeling["classes"]), verbose=False)
model.fit(votes, seed=1, progress_bar=False)
model.predict_proba(votes)
seconds = time.perf_counter() - started

print(json.dumps({"seconds": seconds, "votes": (votes != ABSTAIN).sum(axis=0).tolist()}))
