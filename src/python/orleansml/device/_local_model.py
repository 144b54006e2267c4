"""The device's copy of a model."""

import hashlib
import json
import threading
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote

from safetensors.numpy import load, save

from .._transport import Json
from ..errors import InvalidInputError, NotFoundError
from ._checkpoint import Checkpoint
from ._examples import Examples
from ._files import FileCache
from ._graph_training import GraphTraining
from ._graphs import Graphs
from ._interruption import Declined, Interruption
from ._provider import Provider
from ._results import Personalization
from ._screening import UsableExamples
from ._store import Store
from ._tasks import TASK_ENCODERS
from ._training import LocalTask, Tensors
from ._update import PERSONAL, local_weights

_MANIFEST_FORMATS = (1, 2, 3, 4, 5)
_INPUT_TYPES = ("tensor", "text", "image", "mask")
_PREDICTION_BATCH = 16


@dataclass(frozen=True)
class Resources:
    """The storage and the limits that a device's models share."""

    root: Store
    files: FileCache
    threads: int | None
    provider: Provider
    memory_bytes: int | None
    operators: list[str] | None
    lock: "threading.RLock" = field(default_factory=threading.RLock)
    """Keeps a round on another thread from evicting the files of a running prediction."""

    def lacking_operators(self, graph: Json) -> list[str]:
        return [] if self.operators is None else sorted(set(graph.get("operators", [])) - set(self.operators))

    def can_train(self, graph: Json) -> bool:
        has_memory = self.memory_bytes is None or graph.get("memoryBytes", 0) <= self.memory_bytes
        return has_memory and not self.lacking_operators(graph)


class LocalModel:
    def __init__(self, name: str, resources: Resources, kind: str = "jobs") -> None:
        self.name = name
        self.route = f"{kind}/{quote(name, safe='@')}"
        self.store = resources.root.child(self.route)
        self._resources = resources
        self._files = resources.files
        self._personal = resources.root.child("personal")
        self._graphs: dict[str, Graphs] = {}

    def stored(self) -> Json | None:
        record: Json | None = self.store.read_json("model")
        return record

    def update(self, model: Json, weights: Json, weights_route: str | None = None) -> None:
        """Downloads what is missing. The previous model stays usable until the new one is complete."""
        record = self._fetch_record(model, weights, weights_route)
        with self._resources.lock:
            previous = self.stored()
            if previous == record:
                return
            if previous and previous["model"]["tensors"] != model["tensors"]:
                # The name now belongs to another job.
                self.store.clear()
            self.store.write_json("model", record)
            self.evict()

    def evict(self) -> None:
        """Deletes the files that none of the folder's models needs."""
        with self._resources.lock:
            root = self._resources.root.folder
            paths = [*root.glob("jobs/*/model"), *root.glob("models/*/model")]
            self._files.keep_only({file["sha256"] for path in paths for file in json.loads(path.read_bytes())["files"]})

    def unload(self) -> None:
        self._graphs.clear()

    def holds(self, model: Json) -> bool:
        record = self.store.read_json("model")
        return bool(record and record["model"] == model and all(map(self._files.has, record["files"])))

    def received(self) -> Tensors:
        return load(self._files.path(self._record()["weights"]).read_bytes())

    def fetch_weights(self, file: Json) -> Tensors:
        """Downloads weights other than the job's current ones. The next update evicts them."""
        return load(self._files.fetch(file, self._route_of(file)).read_bytes())

    def state(self) -> Tensors:
        state = load(self.store.read("state")) if self.store.has("state") else {}
        # Earlier releases kept the personal weights in the job's state.
        return state | self._personal_of(self._record())

    def keep(self, state: Tensors) -> None:
        """Stores the state of an accepted round."""
        personal = {name: values for name, values in state.items() if name.startswith(PERSONAL)}
        if personal:
            self.keep_personal(personal)
        self.store.write("state", save({name: values for name, values in state.items() if name not in personal}))

    def keep_personal(self, state: Tensors) -> None:
        self._personal.write(self._lineage_of(self.store.read_json("model")), save(state))

    def personalize(self, examples: Examples, work: Json, interruption: Interruption) -> Personalization:
        graphs = self.graphs("training")
        shared = _shared_names(self._record())
        before = LocalTask(0, work, local_weights(self.received(), self.state(), cluster=0), {}, interruption)
        if set(before.base) <= shared:
            raise InvalidInputError(f"{self.name!r} has no personal weights. List them under its job's model.personal.")

        checkpoint = Checkpoint()
        usable = UsableExamples(graphs.encoder, examples, checkpoint, interruption)
        training = GraphTraining(graphs, usable, checkpoint, frozen=shared)
        after = LocalTask(0, work, training.train(before).weights, {}, interruption)

        result = Personalization(training.evaluate(before)["loss"], training.evaluate(after)["loss"], usable.skipped)
        if result.improved:
            self.keep_personal({PERSONAL + name: values for name, values in after.base.items() if name not in shared})
        return result

    def graphs(self, purpose: str) -> Graphs:
        manifest = self._record()["manifest"]
        if manifest is None:
            raise Declined(f"Job {self.name!r} has no graph for {purpose}. 'oml federated-job show' says why.")
        if purpose not in self._graphs or self._graphs[purpose].manifest != manifest:
            provider = self._resources.provider if purpose == "training" else Provider()
            self._graphs[purpose] = Graphs(manifest, self._files.path, self._resources.threads, provider)
        return self._graphs[purpose]

    def predict(self, examples: Examples) -> list[dict[str, Any]]:
        predictions: list[dict[str, Any]] = [{} for _ in range(len(examples))]
        with self._resources.lock:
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
        record = self.stored()
        if record is None or not all(map(self._files.has, record["files"])):
            advice = self.store.read_json("reason") or "Call refresh() while online."
            raise NotFoundError(f"This device has no intact model of {self.name!r}. {advice}")
        return record

    def _fetch_manifest(self, graph: Json) -> Json:
        manifest: Json = json.loads(
            self._files.fetch(graph["manifest"], self._route_of(graph["manifest"])).read_bytes()
        )
        _require_support(manifest)
        return manifest

    def _fetch_record(self, model: Json, weights: Json, weights_route: str | None = None) -> Json:
        manifest = self._fetch_manifest(model["graph"]) if model.get("graph") else None
        files = [model["graph"]["manifest"], *files_of(manifest)] if manifest else []
        for file in files:
            self._files.fetch(file, self._route_of(file))
        self._files.fetch(weights, weights_route or self._route_of(weights))

        record = {"model": model, "manifest": manifest, "weights": weights, "files": [*files, weights]}
        return record | {"lineage": self._lineage_of(record)}

    def _personal_of(self, record: Json) -> Tensors:
        lineage = self._lineage_of(record)
        return load(self._personal.read(lineage)) if self._personal.has(lineage) else {}

    def _lineage_of(self, record: Json) -> str:
        """Versions keep the initial values of personal tensors, so these identify a model across its jobs."""
        if "lineage" in record:
            return str(record["lineage"])

        targets = record["manifest"]["targets"] if record["manifest"] else []
        digest = hashlib.sha256(json.dumps([[target["name"], target.get("classes")] for target in targets]).encode())
        initial = local_weights(load(self._files.path(record["weights"]).read_bytes()), {}, cluster=0)
        for name in sorted(set(initial) - _shared_names(record)):
            digest.update(name.encode() + initial[name].tobytes())
        return digest.hexdigest()

    def _route_of(self, file: Json) -> str:
        return f"{self.route}/files/{file['sha256']}"


def _shared_names(record: Json) -> set[str]:
    return {tensor["name"] for tensor in record["model"]["tensors"]}


def _require_support(manifest: Json) -> None:
    if manifest["format"] not in _MANIFEST_FORMATS:
        raise Declined(f"The model has format {manifest['format']}, expected 1 to 5. Upgrade orleansml.")
    for column in manifest["inputs"]:
        if column["type"] not in _INPUT_TYPES:
            raise Declined(f"The input {column['name']!r} has the unknown type {column['type']}. Upgrade orleansml.")
        if (encoding := column.get("encoding")) and encoding["type"] not in TASK_ENCODERS:
            known = ", ".join(TASK_ENCODERS)
            raise Declined(f"The model's task is {encoding['type']}, expected one of: {known}. Upgrade orleansml.")


def files_of(manifest: Json) -> list[Json]:
    _require_support(manifest)
    graphs = [manifest.get(name) for name in ("training", "evaluation", "inference", "features")]
    tokenizers = [column.get("tokenizer") for column in manifest["inputs"]]
    return [file for file in (*graphs, *tokenizers, *manifest.get("frozen", [])) if file]
