from collections.abc import Sequence

import pandas as pd

from .._bodies import listed
from .._transport import Json, Transport, api
from .._warnings import warn
from ..errors import OrleansMlWarning

_DEFAULT_LIMIT = 1000


class ExperimentCalls:
    _transport: Transport

    def compare_runs(
        self,
        experiment: str | Sequence[str] | None = None,
        *,
        runs: Sequence[str] | None = None,
        filter: str | None = None,
        order_by: str | Sequence[str] | None = None,
        limit: int | None = None,
        all_params: bool = False,
    ) -> pd.DataFrame:
        """Returns a row per run, whether MLflow logged it or the cluster trained it. The index holds the runs' IDs.

        Select runs by `experiment` and a `filter` such as "metrics.rmse < 3", or name them in `runs`.
        The columns are `metrics.NAME` and `params.NAME`, the latter only where the runs differ unless `all_params`
        is set. `order_by` is a key such as "metrics.rmse ASC"; by default, the newest run comes first.
        """
        query = {"experiment": listed(experiment), "run": listed(runs), "orderBy": listed(order_by)}
        table = self._transport.get(
            api("experiments", "runs"), filter=filter, limit=None if runs else limit or _DEFAULT_LIMIT, **query
        )

        for note in table.get("notes", []):
            warn(note, OrleansMlWarning)
        if limit is None and table.get("next") is not None:
            warn(f"Only the first {_DEFAULT_LIMIT:,} runs are shown. Pass a filter or a limit.", OrleansMlWarning)
        return _to_frame(table, all_params)


def _to_frame(table: Json, all_params: bool) -> pd.DataFrame:
    runs = table["runs"]
    params = sorted({name for run in runs for name in run["params"]}) if all_params else table["differingParams"]

    columns = {key: [run[key] for run in runs] for key in ("name", "experiment", "status")}
    columns["started"] = list(pd.to_datetime([run.get("startedAt") for run in runs], utc=True, format="ISO8601"))
    # JSON has "NaN" and "Infinity" as strings.
    columns |= {f"metrics.{m}": [float(run["metrics"].get(m, "NaN")) for run in runs] for m in table["metrics"]}
    columns |= {f"params.{name}": [run["params"].get(name) for run in runs] for name in params}
    return pd.DataFrame(columns, index=pd.Index([run["id"] for run in runs], name="id"))
