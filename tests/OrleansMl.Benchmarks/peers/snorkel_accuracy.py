"""Fits Snorkel's label model with its defaults and prints its accuracy in percent.

The file has the true class, then a column of votes per function (-1 abstains). A tie of n classes counts 1/n.
"""

import json
import sys

import numpy as np
from snorkel.labeling.model import LabelModel

table = np.loadtxt(sys.argv[1], delimiter=",", dtype=int)
truth, votes = table[:, 0], table[:, 1:]
model = LabelModel(cardinality=int(truth.max()) + 1, verbose=False)
model.fit(votes, seed=1, progress_bar=False)

probabilities = model.predict_proba(votes)
best = probabilities >= probabilities.max(axis=1, keepdims=True) - 1e-9
accuracy = (best[np.arange(len(truth)), truth] / best.sum(axis=1)).mean()
print(json.dumps({"accuracy": 100 * float(accuracy)}))
