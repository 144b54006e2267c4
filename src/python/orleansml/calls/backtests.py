import uuid
from collections.abc import Sequence
from datetime import date
from typing import Any, Literal

import pandas as pd

from .. import _kept_columns, _references
from .._bodies import Document, document_body, given, listed
from ..backtest_task import Backtest
from ..dataset import Dataset
from ..errors import InvalidInputError
from .datasets import DatasetCalls, dataset_id
from .models import Model, model_id
from .retraining import Duration, seconds_of

_MAX_DIGITS = 6


class BacktestCalls(DatasetCalls):
    def backtest(
        self,
        model: Model | None = None,
        data: pd.DataFrame | Dataset | str | None = None,
        *,
        target: str | None = None,
        exclude: str | Sequence[str] | None = None,
        config: Document | None = None,
        time: str | None = None,
        known_at: str | None = None,
        delay: Duration | None = None,
        rule: str | None = None,
        start: str | date | None = None,
        period: Duration | None = None,
        every: Duration | None = None,
        retrain: bool = True,
        outcome_wait: Duration | None = None,
        default_outcome: str | float | bool | None = None,
        min_outcomes: int | None = None,
        project: str | None = None,
        wait: bool = True,
        progress: bool | None = None,
    ) -> Backtest:
        """Replays a table through continuous training, as `oml model backtest` does. It changes no model.

        Pass an existing `model`, a training `config`, or the `target` column of `data`. `data` defaults to the model's
        or the configuration's dataset. A DataFrame is uploaded, and deleted when the backtest ends; `project` says
        where, if there is no `model`.

        `time` is the column with each row's time of prediction. Its label is known at the column `known_at`, or after
        `delay`, such as "3d". The first training is at `start`, cycles run `every` so often, and each `period` is
        scored. `retrain=False` leaves out the comparison with trainings from scratch. `outcome_wait`,
        `default_outcome` and `min_outcomes` replace the model's settings.

        `rule` is a column with the predictions of the rule that the application uses today. The rule serves until a
        model clearly beats it, and is scored in every period. With a rule, `start` may precede all rows.
        """
        if len(given(model=model, config=config, target=target)) != 1:
            raise InvalidInputError("Expected exactly one of model, config and target.")
        if known_at is not None and delay is not None:
            raise InvalidInputError("Expected either known_at or delay, not both.")

        name = None if model is None else _references.split(model_id(model))[0]
        durations = given(delay=delay, period=period, every=every, wait=outcome_wait)
        document: dict[str, Any] = given(
            model=name,
            training=None if config is None else b"".join(document_body(config).chunks()).decode(),
            target=target,
            time=time,
            known_at=known_at,
            rule=rule,
            start=start,
            retrain=retrain,
            default_outcome=_kept_columns.text_of(default_outcome),
            min_outcomes=min_outcomes,
            **{"except": listed(exclude) or None},
            **{key: _format(key, value) for key, value in durations.items()},
        )
        if isinstance(data, pd.DataFrame):
            # The cluster deletes a dataset with such a name.
            prefix = name or (f"{project}.table" if project else "table")
            dates: dict[str, Literal["date"]] = {column: "date" for column in (time, known_at) if column}
            data = self.import_dataset(f"{prefix[:48]}-backtest-{uuid.uuid4().hex}", data, kinds=dates or None)
        if data is not None:
            document["dataset"] = dataset_id(data)

        backtest = Backtest(self._transport, self._submit("backtest", document))
        return backtest.wait(progress=progress) if wait else backtest


def _format(key: str, duration: Duration) -> str:
    seconds = seconds_of(duration, key)
    return f"{seconds}s" if len(str(seconds)) <= _MAX_DIGITS else f"{seconds // 60}m"
