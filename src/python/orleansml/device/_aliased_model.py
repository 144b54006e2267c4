"""The version of a model that an alias gives this device."""

import json
from collections.abc import Collection
from pathlib import Path

from safetensors import SafetensorError, safe_open
from safetensors.numpy import load, save

from .._transport import Json
from ..errors import InvalidInputError, NotFoundError, UnavailableError
from ._connection import Connection
from ._examples import required_columns
from ._graphs import Graphs
from ._interruption import Declined
from ._local_model import LocalModel, Resources, files_of
from ._provider import Provider
from ._training import Tensors

_BUNDLE_FORMAT = "oml-device-model/1"
_KEPT_VERSIONS = 8
_KEPT_JOBS = 4


class AliasedModel(LocalModel):
    """Each version has its own copy of the personal weights, so that a job changes no prediction until its promotion."""

    def __init__(self, name: str, resources: Resources, bundle: Path | None) -> None:
        super().__init__(name, resources, "models")
        self._bundle = bundle
        self._has_read_bundle = False
        self._pinned = self.store.child("personal")
        self._trained = self.store.child("trained")

    def refresh(self, connection: Connection, columns: Collection[str]) -> Json:
        """Adopts the alias's version, or records why not. Returns the cluster's response."""
        try:
            current = connection.call("GET", self.route).json()
        except NotFoundError as error:
            self._set_reason(str(error))
            raise

        reason = current.get("reason")
        try:
            if current.get("version"):
                self._download(current, columns)
        except Declined as declined:
            reason = f"This device cannot run version {current['version']} of {self.name!r}. {declined}"
        except NotFoundError:
            if connection.call("GET", self.route).json().get("version") == current["version"]:
                raise UnavailableError(f"The files of {self.name!r} are not available yet.") from None
            return self.refresh(connection, columns)

        self._set_reason(reason)
        return current

    def stored(self) -> Json | None:
        with self._resources.lock:
            record = super().stored()
            # An update of the app may have brought another file.
            if self._bundle and (record is None or (record["bundled"] and not self._has_read_bundle)):
                self._import(self._bundle)
                self._has_read_bundle = True
                return super().stored()
            return record

    def state(self) -> Tensors:
        return self._pinned_to(self._record())

    def keep_personal(self, state: Tensors) -> None:
        super().keep_personal(state)
        self._pinned.write(self._record()["weights"]["sha256"], save(state))

    def restore_personal(self, current: Json, previous_job: str | None) -> None:
        """Replaces the personal weights of the previous job, which may have been rejected, with the version's."""
        held = self.stored()
        # Unless the cluster links versions to jobs, the latest weights may belong to a version that has yet to arrive.
        if current.get("trainedBy") is None and (held is None or held["version"] != current.get("version")):
            return

        if previous_job:
            self._set_aside(previous_job)
        if held:
            super().keep_personal(self._pinned_to(held))

    def _set_aside(self, job: str) -> None:
        """Keeps a job's weights from later jobs, but not from its own version, which may yet be promoted."""
        trained = LocalModel(job, self._resources).stored()
        if trained is None or not (latest := self._personal_of(trained)):
            return

        earlier = self.store.read_json("jobs") or []
        recent = list(dict.fromkeys([job, *earlier]))[:_KEPT_JOBS]
        # After an interruption, the latest weights may already be the version's.
        if earlier[:1] != [job]:
            self._trained.write(job, save(latest))
        self.store.write_json("jobs", recent)
        for name in set(earlier) - set(recent):
            self._trained.remove(name)
        self._personal.remove(self._lineage_of(trained))

    def _choose_personal(self, record: Json) -> Tensors:
        """Returns the personal weights that were trained with a version, or else those of the version that it replaces."""
        current_job = self.store.read_json("job")
        if record.get("trainedBy") is None or current_job is None:
            return self._personal_of(record)

        for job in record["trainedBy"]:
            if job == current_job:
                return self._personal_of(record)
            if self._trained.has(job):
                return load(self._trained.read(job))

        held = super().stored()
        if held is None or self._lineage_of(held) != self._lineage_of(record):
            return {}
        return self._pinned_to(held)

    def _pinned_to(self, record: Json) -> Tensors:
        entry = record["weights"]["sha256"]
        return load(self._pinned.read(entry)) if self._pinned.has(entry) else {}

    def _set_reason(self, reason: str | None) -> None:
        if self.store.read_json("reason") != reason:
            self.store.write_json("reason", reason)

    def _download(self, current: Json, columns: Collection[str]) -> None:
        held = self.stored()
        is_held = held and all(held[field] == current[field] for field in ("version", "model", "weights"))
        if held and is_held and not held["bundled"] and self.holds(current["model"]):
            return

        graph = current["model"]["graph"]
        if lacking := self._resources.lacking_operators(graph):
            raise Declined(f"It lacks the operators {', '.join(lacking)}.")

        manifest = self._fetch_manifest(graph)
        if held:
            needed = required_columns(manifest) - required_columns(held["manifest"])
            if lacking := sorted(needed - set(columns)):
                advice = "Name them in the option 'columns' if it supplies them."
                raise Declined(f"The app lacks the columns {', '.join(lacking)}. {advice}")

        record = self._fetch_record(current["model"], current["weights"])
        graphs = Graphs(manifest, self._files.path, self._resources.threads, Provider())
        graphs.load("inference")

        with self._resources.lock:
            self._adopt(
                record | {"version": current["version"], "trainedBy": current.get("trainedBy"), "bundled": False}
            )
            self._graphs["prediction"] = graphs
            self.evict()

    def _import(self, path: Path) -> None:
        try:
            with safe_open(path, "numpy") as bundle:  # type: ignore[no-untyped-call, unused-ignore]
                metadata = bundle.metadata() or {}
                if metadata.get("format") != _BUNDLE_FORMAT:
                    raise InvalidInputError(f"expected the format {_BUNDLE_FORMAT}, got {metadata.get('format')!r}")

                version = json.loads(metadata["model"])
                if (name := f"{version['name']}@{version['alias']}") != self.name:
                    raise InvalidInputError(f"expected the model {self.name!r}, got {name!r}")

                first = version["model"]["graph"]["manifest"]
                manifest = json.loads(bundle.get_tensor(first["sha256"]).tobytes())
                files = [first, *files_of(manifest), version["weights"]]
                for file in files:
                    if not self._files.has(file):
                        self._files.add(file, bundle.get_tensor(file["sha256"]).tobytes())
        except (SafetensorError, ValueError, FileNotFoundError) as error:
            raise InvalidInputError(f"The bundled model {path} cannot be used: {error}.") from error

        record = version | {"manifest": manifest, "files": files, "bundled": True}
        if record != super().stored():
            self._adopt(record)

    def _adopt(self, record: Json) -> None:
        entry = record["weights"]["sha256"]
        if not self._pinned.has(entry):
            self._pinned.write(entry, save(self._choose_personal(record)))

        # A rollback finds the personal weights of the versions adopted last.
        recent = list(dict.fromkeys([entry, *(self.store.read_json("recent") or [])]))[:_KEPT_VERSIONS]
        self.store.write_json("recent", recent)
        self.store.write_json("model", record)
        for path in self._pinned.folder.iterdir():
            if path.name not in recent:
                path.unlink()
