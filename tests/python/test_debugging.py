"""Findings, the TensorBoard export and screening, as a project's trainer uses them."""

import numpy as np
import pandas as pd
import pytest
from tensorboard.backend.event_processing.event_accumulator import EventAccumulator

import orleansml

# One input determines the label on purpose.
pytestmark = pytest.mark.filterwarnings("ignore:Possible target leakage")

WRONG = [7, 58, 121, 190, 243, 282]


@pytest.fixture(scope="module")
def key(project_key):
    return project_key("debugging", role="trainer")


@pytest.fixture(scope="module")
def client(url, key):
    client = orleansml.Client(url, key)
    frame = pd.DataFrame(np.random.default_rng(0).uniform(-1, 1, (300, 4)), columns=list("abcd"))
    frame["a"] += 0.5 * np.sign(frame["a"])
    frame["side"] = np.where((frame["a"] > 0) != frame.index.isin(WRONG), "right", "left")
    client.import_dataset("debugging.points", frame)
    return client


def test_tensorboard_reads_the_export_of_a_run_that_has_findings(client, oml, key, tmp_path):
    with pytest.warns(orleansml.TrainingWarning, match="learning_rate_too_high"):
        run = client.train(
            model="debugging.sides",
            dataset="debugging.points",
            input_features="all",
            output_features=[{"name": "side", "type": "category"}],
            combiner={"hidden": [16]},
            trainer={"epochs": 8, "batch_size": 16, "optimizer": {"learning_rate": 1}},
        )

    oml("run", "export", run.id, "--tensorboard", str(tmp_path / "cli"), key=key)
    events = EventAccumulator(str(tmp_path / "cli" / run.id), size_guidance={"histograms": 0}).Reload()

    curve = run.history().query("series == 'validation'")
    scalars = events.Scalars("validation/loss")
    assert [point.step for point in scalars] == list(curve["step"])
    assert [point.value for point in scalars] == pytest.approx(list(curve["loss"]), rel=1e-6)
    weights = events.Histograms("weights/combiner.0")[-1].histogram_value
    assert weights.num == sum(weights.bucket) == 4 * 16
    assert weights.bucket_limit[-1] == pytest.approx(weights.max)
    graph = {node.name: (node.op, list(node.input)) for node in events.Graph().node}
    assert graph["combiner/1"] == ("Relu", ["combiner/0"])
    assert run.findings["code"][0] == "learning_rate_too_high"
    [exported] = run.export_tensorboard(tmp_path / "python").iterdir()
    assert exported.read_bytes() == (tmp_path / "cli" / run.id / exported.name).read_bytes()


def test_a_cleaned_dataset_lacks_the_flagged_training_rows_and_keeps_the_held_out_ones(client):
    screening = client.screen("debugging.points", "side", save_as="debugging.cleaned")

    rows = screening.rows()
    assert sorted(rows["row"][: len(WRONG)]) == WRONG
    before = client.get_dataset("debugging.points").to_pandas(split_column="split")
    removed = rows.query("flagged and split == 'train'")["row"]
    after = client.get_dataset(screening.saved).to_pandas(split_column="split")
    pd.testing.assert_frame_equal(after, before.drop(removed).reset_index(drop=True))
    with pytest.raises(orleansml.InvalidInputError, match="would replace"):
        client.screen("debugging.cleaned", "side", save_as="debugging.points")
    with pytest.raises(orleansml.PermissionDeniedError):
        client.screen("debugging.points", "side", save_as="elsewhere")
