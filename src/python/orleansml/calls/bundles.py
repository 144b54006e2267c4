import json
import os
import tempfile
import zipfile
from pathlib import Path

from .._bodies import Body
from .._transport import api, new_id
from .._warnings import warn
from ..errors import DeploymentWarning
from ..model_version import ModelVersion
from .models import Model, ModelCalls

_NOTE_PREFIX = "Bundle: "


class BundleCalls(ModelCalls):
    def export_bundle(self, model: Model, path: str | os.PathLike[str]) -> Path:
        """Saves a version or pipeline as one file, with its input checks, scores, reports, drift reference and weights.

        A DeploymentWarning reports each part that was left out, and samples of training data that were included.
        """
        file = self._download_bundle(model, Path(path))

        with zipfile.ZipFile(file) as archive:
            manifest = json.loads(archive.read("bundle.json"))
        for entry in manifest["versions"]:
            for note in entry["notes"]:
                warn(note, DeploymentWarning)
        return file

    def import_bundle(self, name: str, path: str | os.PathLike[str], *, dataset: str | None = None) -> ModelVersion:
        """Registers a bundle as a model's next version. A damaged bundle raises InvalidInputError and changes nothing.

        A DeploymentWarning reports each difference from the original, such as a feature view that is missing here.
        A forecast reads its history from `dataset`.
        """
        body = Body("application/octet-stream", [Path(path)])
        route = api("models", name, "bundle")
        registered = self._transport.send("POST", route, body, commandId=new_id(), dataset=dataset)

        for note in registered["notes"]:
            if note.startswith(_NOTE_PREFIX) and " was imported " not in note:
                warn(note.removeprefix(_NOTE_PREFIX), DeploymentWarning)
        return ModelVersion(self._transport, registered)

    def copy_model(
        self, model: Model, name: str, *, to: "BundleCalls | None" = None, dataset: str | None = None
    ) -> ModelVersion:
        """Copies a version or pipeline as a bundle. `to` is the Client of another cluster, or one with another key."""
        with tempfile.TemporaryDirectory() as folder:
            file = self._download_bundle(model, Path(folder, "model.omlbundle"))
            return (to or self).import_bundle(name, file, dataset=dataset)

    def _download_bundle(self, model: Model, target: Path) -> Path:
        version = self.get_model(model)
        return self._transport.download(api("models", version.name, "versions", version.version, "bundle"), target)
