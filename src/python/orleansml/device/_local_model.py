"""The device's copy of a job's model."""

import json
import threading
from typing import Any
from urllib.parse import quote

from safetensors.numpy import load

from .._transport import Json
from ..errors import NotFoundError
from ._examples import Examples
from ._files import FileCache
from ._graphs import Graphs
from ._interruption import Declined, Interruption
from ._provider import Provider
from ._store import Store
from ._tasks import TASK_ENCODERS
from ._training import Tensors
from ._update import local_weights

_MANIFEST_FORMATS = (1, 2, 3, 4, 5)
_PREDICTION_BATCH = 16


class LocalModel:
    def __init__(self, job: str, root: Store, files: FileCache, threads: int | None, provider: Provider) -> None:
        self.route = f"jobs/{quote(job, safe='')}"
        self.store = root.child(self.route)
        self._job = job
        self._files = files
        self._threads = threads
        self._provider = provider
        self._graphs: dict[str, Graphs] = {}
        # A round on another thread must not evict the files of a running prediction.
        self._lock = threading.Lock()

    def update(self, model: Json, weights: Json, weights_route: str | None = None) -> None:
        """Downloads what is missing. The previous model stays usable until the new one is complete."""
        files, manifest = [], None
        if graph := model.get("graph"):
            manifest = json.loads(self._files.fetch(graph["manifest"], self._route_of(graph["manifest"])).read_bytes())
            files = [graph["manifest"], *_files_of(manifest)]
        for file in files:
            self._files.fetch(file, self._route_of(file))
        self._files.fetch(weights, weights_route or self._route_of(weights))

        with self._lock:
            previous = self.store.read_json("model")
            if previous and previous["model"]["tensors"] != model["tensors"]:
                # The name now belongs to another job.
                self.store.clear()
            record = {"model": model, "manifest": manifest, "weights": weights, "files": [*files, weights]}
            self.store.write_json("model", record)

            records = [json.loads(path.read_bytes()) for path in self.store.folder.parent.glob("*/model")]
            self._files.keep_only({file["sha256"] for record in records for file in record["files"]})

    def holds(self, model: Json) -> bool:
        record = self.store.read_json("model")
        return bool(record and record["model"] == model and all(map(self._files.has, record["files"])))

    def received(self) -> Tensors:
        return load(self._files.path(self._record()["weights"]).read_bytes())

    def fetch_weights(self, file: Json) -> Tensors:
        """Downloads weights other than the job's current ones. The next update evicts them."""
        return load(self._files.fetch(file, self._route_of(file)).read_bytes())

    def state(self) -> Tensors:
        return load(self.store.read("state")) if self.store.has("state") else {}

    def graphs(self, purpose: str) -> Graphs:
        manifest = self._record()["manifest"]
        if manifest is None:
            raise Declined(f"Job {self._job!r} has no graph for {purpose}. 'oml federated-job show' says why.")
        if purpose not in self._graphs or self._graphs[purpose].manifest != manifest:
            provider = self._provider if purpose == "training" else Provider()
            self._graphs[purpose] = Graphs(manifest, self._files.path, self._threads, provider)
        return self._graphs[purpose]

    def predict(self, examples: Examples) -> list[dict[str, Any]]:
        predictions: list[dict[str, Any]] = [{} for _ in range(len(examples))]
        with self._lock:
            graphs, state = self.graphs("prediction"), self.state()
            weights = local_weights(self.received(), state, int(state.get("cluster", 0)))

            for start in range(0, len(examples), _PREDICTION_BATCH):
                batch = range(len(examples))[start : start + _PREDICTION_BATCH]
                for part, outputs in graphs.run("inference", weights, examples, batch, Interruption()):
                    for name, values in outputs.items():
                        rows = values[:, 0] if values.shape[1:] == (1,) else values
                        for position, value in zip(part, rows.tolist(), strict=True):
                            predictions[start + position][name] = value
        return predictions

    def _record(self) -> Json:
        record: Json | None = self.store.read_json("model")
        if record is None or not all(map(self._files.has, record["files"])):
            raise NotFoundError(f"This device has no intact model of job {self._job!r}. Call refresh() while online.")
        return record

    def _route_of(self, file: Json) -> str:
        return f"{self.route}/files/{file['sha256']}"


def _files_of(manifest: Json) -> list[Json]:
    if manifest["format"] not in _MANIFEST_FORMATS:
        raise Declined(f"The model has format {manifest['format']}, expected 1 to 5. Upgrade orleansml.")
    for column in manifest["inputs"]:
        if (encoding := column.get("encoding")) and encoding["type"] not in TASK_ENCODERS:
            known = ", ".join(TASK_ENCODERS)
            raise Declined(f"The model's task is {encoding['type']}, expected one of: {known}. Upgrade orleansml.")

    graphs = [manifest.get(name) for name in ("training", "evaluation", "inference", "features")]
    tokenizers = [column.get("tokenizer") for column in manifest["inputs"]]
    return [file for file in (*graphs, *tokenizers, *manifest.get("frozen", [])) if file]
