"""Silos with default settings, and the jobs that a user runs on them."""

import json
import os
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from silos import Silo
from soak_lifecycle.cluster import Cluster

import orleansml

from .meter import SAMPLE_SECONDS, Meter
from .table import AMOUNT, KEY, TARGET, TIME, WINDOW_DAYS

WINDOW = {"value": AMOUNT, "window": f"{WINDOW_DAYS}d"}
FEATURES = [{"name": f"{AMOUNT}_{kind}", "aggregation": kind} | WINDOW for kind in ("count", "mean", "max")]


class PinnedCluster(Cluster):
    """Silos on PostgreSQL that each run on one core, and share it if there are too few."""

    def _needs_database(self) -> bool:
        return True

    def _launch(self, silo: int) -> None:
        cores = sorted(os.sched_getaffinity(0))
        os.sched_setaffinity(0, {cores[silo % len(cores)]})
        try:
            super()._launch(silo)
        finally:
            os.sched_setaffinity(0, cores)


@contextmanager
def start(options, silos: int | None = None, defaults: dict[str, str] | None = None) -> Iterator[Cluster]:
    """Starts one silo on SQLite, or a number of pinned ones."""
    with ExitStack() as cleanup:
        settings = (defaults or {}) | dict(setting.split("=", 1) for setting in options.set)
        cluster = (PinnedCluster if silos else Cluster)(options.checkout, options.logs, silos or 1, cleanup, settings)
        print(f"silo processes: {' '.join(map(str, cluster.process_ids))}", flush=True)
        yield cluster


def start_meter(cluster: Cluster, period: float = SAMPLE_SECONDS) -> Meter:
    meter = Meter(cluster.process_ids, cluster.database_process_id, period)
    meter.measure_idle()
    return meter


class Steps:
    """The jobs on one dataset. Its view, its training set and its model are named after it."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        self.name = name
        # A run with features stores its training set under this name too.
        self.joined = f"{name}-rows"
        self.scored = f"{name}-scored"
        self.model: str | None = None
        self.auc: float | None = None
        self._silo = Silo(cluster.urls[0], cluster.key)
        self._client = orleansml.Client(cluster.urls[0], cluster.key)

    def import_files(self, files: list[Path], by_time: bool = False) -> None:
        self._silo.oml("dataset", "import", self.name, *files, *(["--time", TIME] if by_time else []))

    def append(self, file: Path) -> None:
        self._silo.oml("dataset", "append", self.name, file)

    def create_view(self) -> None:
        view = {"dataset": self.name, "keys": [KEY], "time": TIME, "features": FEATURES}
        self._client.save_feature_view(self.name, view, progress=False)

    def refresh_view(self) -> None:
        self._silo.oml("feature-view", "publish", self.name)

    def join(self, rows: str | None = None) -> None:
        self._client.training_set(self.joined, rows or self.name, [self.name], time=TIME, progress=False)

    def train(self, **keys) -> None:
        config = {
            "model": self.name,
            "model_type": "trees",
            # Any setting selects LightGBM's 100 trees, which the peers train too.
            "trees": {"num_leaves": 31},
            "dataset": self.name,
            "input_features": {"except": [TIME]},
            "output_features": [{"name": TARGET, "type": "binary"}],
        }
        run = self._client.train(config | keys, progress=False)
        self.model = run.model
        self.auc = float(run.metrics.loc["roc_auc", "test"])

    def evaluate(self) -> None:
        self._client.evaluate(self.model, self.name, progress=False)

    def score(self, **keys) -> int:
        """Returns the number of rows that the job scored."""
        job = {"model": self.model, "dataset": self.name, "keep": [KEY], "prefix": "predicted_", "output": self.scored}
        with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
            json.dump(job | keys, file)
            file.flush()
            done = self._silo.oml("job", "create", file.name, "--follow", "--json")
        return json.loads(done.stdout.splitlines()[-1])["rowsDone"]

    def list_shards(self, dataset: str) -> list[str]:
        """Returns the hashes of a dataset's files, which hold its rows and splits."""
        return [shard["artifact"] for shard in self._client.get_dataset(dataset).raw["shards"]]
