"""Vectors are stored as 32-bit floats, so nothing may use a list's large integers without saying so."""

import onnx
import onnx.parser
import pandas as pd
import pytest

import orleansml

MODEL = """
<ir_version: 8, opset_import: ["" : 17]>
parity (int64[N, 1] ids) => (float[N, 1] y) <int64 two = {2}> {
    rest = Mod(ids, two)
    y = Cast<to = 1>(rest)
}
"""


def test_rounded_ids_are_reported_by_the_import_and_left_out_of_an_evaluation(start_silo, tmp_path):
    silo = start_silo()
    client = orleansml.Client(silo.url, silo.key)
    onnx.save(onnx.parser.parse_model(MODEL), tmp_path / "parity.onnx")
    silo.oml("model", "import", "parity", tmp_path / "parity.onnx", "--target", "y")
    ids = [1, 2, 3, 2**24 + 1]
    rows = pd.DataFrame({"ids": [[each] for each in ids], "y": [float(each % 2) for each in ids]})

    with pytest.warns(orleansml.DataWarning, match="integers that were rounded"):
        client.import_dataset("some", rows)
    with pytest.warns(orleansml.DataWarning, match="integers that were rounded"):
        client.import_dataset("only", rows.tail(1))

    with pytest.warns(orleansml.DataWarning, match="cannot score 1 row.*32-bit floats"):
        client.evaluate("parity@1", "some", split="all")
    with pytest.raises(orleansml.TaskFailedError, match="cannot score 1 row.*32-bit floats"):
        client.evaluate("parity@1", "only", split="all")
