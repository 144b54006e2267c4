"""A backtest serves what a live model serves."""

import uuid

import numpy as np
import pandas as pd
import pytest
from bench_increments.tables import TARGET, numbered
from soak_lifecycle.api import Api
from soak_lifecycle.retraining import tables
from soak_lifecycle.retraining.application import Application
from soak_lifecycle.retraining.loop import Loop
from soak_lifecycle.retraining.timeline import KNOWN, MAX_DIFFERENCE, TIME, Timeline

import orleansml

ROWS = 6_000
WINDOWS = 6


def test_a_backtest_has_the_loss_of_a_live_replay(silo, tmp_path):
    """The labels are prompt. Late ones mature on the silo's clock, so `scripts/soak lifecycle` compares those."""
    random = np.random.default_rng(1)
    x = random.normal(size=ROWS)
    slope = np.linspace(1, -1, ROWS)
    table = numbered(f"live-{uuid.uuid4().hex[:8]}", pd.DataFrame({"x": x, TARGET: slope * x + random.normal(size=ROWS)}))
    windows = tables.cut(table, WINDOWS)
    timeline = Timeline(table, pd.Series(0, table.rows.index), window_rows=200, pace=1)
    client, api = orleansml.Client(silo.url, silo.key), Api([silo.url], silo.key, tmp_path / "api.log", [])
    client.import_dataset(table.name, timeline.first_table())
    config = {"model": table.name, "dataset": table.name, "model_type": "trees", "time": TIME}
    columns = {"input_features": {"except": [TIME]}, "output_features": [{"name": TARGET, "type": "number"}]}
    client.train(config | columns | {"outcomes": {"known_at": KNOWN}}, progress=False)
    loop, application = Loop(api, table.name, {}), Application(api, table.name, table)

    live = []
    for window in windows:
        rows, predicted = application.predict(window, table.inputs)
        timeline.note(TIME, rows)
        live.append(predicted)
        application.report(rows)
        timeline.note(KNOWN, rows)
        loop.settle()

    rows = pd.concat(windows)
    backtest = timeline.backtest(client, table.name)
    loss = table.loss_on(rows, np.concatenate(live))
    assert table.loss_on(rows, backtest["served"].to_numpy()) == pytest.approx(loss, rel=MAX_DIFFERENCE)
    assert table.loss_on(rows, backtest["never_updated"].to_numpy()) > 1.1 * loss
    assert not loop.errors
