"""Writes this folder's ONNX files with skl2onnx. Both take the columns km and weight of the combination test's table."""

from pathlib import Path

import numpy as np
from skl2onnx import to_onnx
from skl2onnx.common.data_types import FloatTensorType
from sklearn.linear_model import LogisticRegression, Ridge

folder = Path(__file__).parent
random = np.random.default_rng(0)
rows = random.integers(1, [100, 10], size=(300, 2)).astype(np.float32)

late = LogisticRegression().fit(rows, rows @ [1, 5] + random.normal(0, 25, 300) > 75)
(folder / "late.onnx").write_bytes(to_onnx(late, rows[:1]).SerializeToString())

fare = Ridge().fit(rows, rows @ [1, 3] + 4)
one_row = [("X", FloatTensorType([1, 2]))]
(folder / "fare-batch-of-one.onnx").write_bytes(to_onnx(fare, initial_types=one_row).SerializeToString())
