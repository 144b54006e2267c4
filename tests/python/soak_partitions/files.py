"""Imports model versions and predicts with them, while the store fails and stored copies get flipped bits."""

import hashlib
import itertools
import random
import struct
from typing import NamedTuple

from .cluster import Cluster
from .history import Api, Request, SetupError, Verdict
from .registry import scaling_model
from .schedule import Fault

MIN_PREDICTIONS = 10
# The trigger stays in place, because creating it would wait for the transactions of a paused silo.
_STORE_FAULTS = """
CREATE SCHEMA soak;
CREATE TABLE soak.fault (condition text);
CREATE FUNCTION soak.fail() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE found text := (SELECT condition FROM soak.fault);
BEGIN
    IF found IS NOT NULL THEN RAISE EXCEPTION 'injected %', found USING ERRCODE = found; END IF;
    RETURN NULL;
END $$;
CREATE TRIGGER soak BEFORE INSERT ON oml_artifact_chunk EXECUTE FUNCTION soak.fail();
"""


class Version(NamedTuple):
    """A model version that multiplies its input by a factor of its own."""

    model: str
    number: int
    factor: int


def import_version(api: Api, silo: str, model: str, factor: int) -> Version | None:
    path, content = f"models/{model}/import?commandId=times-{factor}", scaling_model(factor)
    request = api.send(silo, "POST", path, content, content_type="application/octet-stream")
    return Version(model, int(request.body["id"].split("@")[1]), factor) if request.succeeded else None


def predict(api: Api, silo: str, version: Version) -> Request:
    tensor = {"name": "x", "datatype": "FP32", "shape": [1], "data": [1]}
    return api.send(silo, "POST", f"/v2/models/{version.model}/versions/{version.number}/infer", {"inputs": [tensor]})


def check_predictions(verdict: Verdict, predictions: list[tuple[Version, Request]]) -> None:
    served = [(version, request) for version, request in predictions if request.succeeded]
    for version, request in served:
        if (found := request.body["outputs"][0]["data"]) != [version.factor]:
            verdict.violate(f"{version.model}@{version.number} predicted {found} instead of {version.factor}", request)
    verdict.require(len(served), MIN_PREDICTIONS, "predictions")


class Files:
    def __init__(self, api: Api, cluster: Cluster) -> None:
        self._api, self._cluster = api, cluster
        self._factors = itertools.count(1000)
        self._versions: list[Version] = []
        self._predictions: list[tuple[Version, Request]] = []
        self._spares: dict[Fault, Version] = {}
        self._flipped: list[Version] = []

    def create(self, schedule: list[Fault]) -> None:
        """Imports a version for each flip. No silo loads it before the flip, and only the flip's silo has it in its cache."""
        self._cluster.database.sql(_STORE_FAULTS)
        for fault in schedule:
            if fault.kind != "flip":
                continue
            factor = next(self._factors)
            if not (version := import_version(self._api, fault.silos[0], f"flipped-{factor}", factor)):
                raise SetupError(str(self._api.requests[-1]))
            self._spares[fault] = version

    def act(self, silo: str, generator: random.Random) -> None:
        if self._versions and generator.random() < 0.8:
            # Recent versions are the ones that this silo may still have to load.
            self._predict(silo, generator.choice(self._versions[-3:] + self._flipped))
        elif version := import_version(self._api, silo, "files", next(self._factors)):
            self._versions.append(version)

    def fail_store(self, condition: str | None) -> None:
        """Makes every write to the store fail with a PostgreSQL condition, or work again."""
        insert = f"INSERT INTO soak.fault VALUES ('{condition}')" if condition else ""
        self._cluster.database.sql(f"DELETE FROM soak.fault; {insert}")

    def flip(self, fault: Fault) -> None:
        """Flips a bit of the factor, so that the file still loads and predicts something else."""
        version = self._spares[fault]
        content = bytearray(scaling_model(version.factor))
        name = hashlib.sha256(content).hexdigest()
        content[content.index(struct.pack("<f", version.factor)) + 2] ^= 1

        if fault.variant == "cache":
            copy = next(self._cluster.data_of(fault.silos[0]).rglob(name))
            copy.write_bytes(content)
        elif not self._cluster.database.sql(
            f"UPDATE oml_artifact_chunk SET data = '\\x{content.hex()}' "
            f"WHERE upload = (SELECT upload FROM oml_artifact WHERE artifact = '{name}') RETURNING 1"
        ):
            raise SetupError(f"The store lacks the file of {version}.")
        self._flipped.append(version)

    def check(self) -> Verdict:
        """Repairs the files. Each has an intact copy, so every silo must then serve every flipped version."""
        verdict = Verdict("model files")
        self._verify("repair=true")
        if damaged := self._verify("repair=false"):
            verdict.violate("files are still damaged after a repair", *damaged)

        for version, silo in itertools.product(self._flipped + self._versions[-3:], self._api.silos):
            if not (request := self._predict(silo, version)).succeeded:
                verdict.violate(f"{silo} does not serve {version.model}@{version.number}", request)
        check_predictions(verdict, self._predictions)
        verdict.require(len(self._versions), 1, "imports")
        verdict.require(len(self._flipped), 0, "flipped bits")
        return verdict

    def _predict(self, silo: str, version: Version) -> Request:
        request = predict(self._api, silo, version)
        self._predictions.append((version, request))
        return request

    def _verify(self, query: str) -> list[object]:
        page = self._api.require("POST", f"storage/verify?{query}")
        damaged: list[object] = page["damaged"]
        while page.get("next"):
            page = self._api.require("POST", f"storage/verify?{query}&after={page['next']}")
            damaged += page["damaged"]
        return damaged
