import pandas as pd
import pytest

import orleansml

ROWS = pd.DataFrame({"text": ["win a prize", "lunch today?", "a prize for lunch", "hello"] * 30, "n": range(120)})


def test_a_project_shares_its_functions_without_its_rows(url, project_key):
    owner = orleansml.Client(url, project_key("lfown", role="admin"))
    other = orleansml.Client(url, project_key("lfuse", role="trainer"))
    owner.import_dataset("lfown.rows", ROWS)
    other.import_dataset("lfuse.rows", ROWS)
    prize = {"name": "prize", "keywords": ["prize"], "vote": "spam"}
    owner.save_labeling("lfown.rules", {"dataset": "lfown.rows", "classes": ["ham", "spam"], "functions": [prize]})
    lunch = {"name": "lunch", "sql": "text LIKE 'lunch%' OR text = 'hello'", "vote": "ham"}
    definition = {"dataset": "lfuse.rows", "classes": ["ham", "spam"], "functions": [{"use": "lfown.rules"}, lunch]}

    with pytest.raises(orleansml.PermissionDeniedError, match="does not share"):
        other.save_labeling("lfuse.spam", definition)
    owner._transport.send("PUT", "/api/v1/shares/labeling/lfown.rules/lfuse")
    labeling = other.save_labeling("lfuse.spam", definition)

    assert labeling.functions["version"].tolist() == ["lfown.rules:prize@1", "lfuse.spam:lunch@1"]
    assert other.analyze_labeling(labeling).functions["coverage"].tolist() == [0.5, 0.5]
    assert other.apply_labeling(labeling).to_pandas()["label"].tolist() == ["spam", "ham"] * 60
    with pytest.raises(orleansml.PermissionDeniedError):
        other.analyze_labeling("lfown.rules")
    with pytest.raises(orleansml.PermissionDeniedError):
        other.analyze_labeling("lfuse.spam", "lfown.rows")
