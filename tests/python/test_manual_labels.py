import pandas as pd
import pytest

import orleansml


def test_a_data_frame_is_labeled_reviewed_and_exported(silo_environment, oml, tmp_path):
    client = orleansml.Client()
    client.import_dataset("py-manual", pd.DataFrame({"x": [i / 4 for i in range(60)], "word": ["NA", "=b", "c"] * 20}))
    (tmp_path / "labeling.yaml").write_text("{dataset: py-manual, classes: [low, high]}")
    oml("labeling", "create", "py-manual", tmp_path / "labeling.yaml")

    rows = client.next_rows("py-manual", 30)
    labels = (rows["x"].astype(float) > 7).map({False: "low", True: "high"})
    assert client.set_labels("py-manual", labels[:10]) == 10
    assert client.import_labels("py-manual", rows[10:].assign(label=labels)) == 20
    assert client.export_labels("py-manual").set_index("row_id")["label"].to_dict() == {
        f"row-{row}": label for row, label in labels.items()
    }

    partly_sorted = rows[:2].set_axis(rows.index[1::-1]).assign(label="low")
    with pytest.raises(orleansml.InvalidInputError, match="if you sort only some columns"):
        client.import_labels("py-manual", partly_sorted)

    wrong = pd.DataFrame({"x": [0.25], "word": ["=b"], "label": ["high"]})
    assert client.import_labels("py-manual", wrong) == 1
    review = client.review_labels("py-manual", 1)
    assert review[["x", "suggested_label"]].values.tolist() == [["0.25", "low"]]
    client.set_labels("py-manual", review["suggested_label"], decide=True)
    assert client.label_progress("py-manual")["reviewed"] == 1
    assert client.label_agreement("py-manual")["rows"] == 0

    with pytest.raises(orleansml.InvalidInputError, match="got 'middle'"):
        client.set_labels("py-manual", {rows.index[0]: "middle"})
