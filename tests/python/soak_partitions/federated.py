"""Devices whose updates can be counted in the weights: each device changes only its own weight, by 1."""

import hashlib
import json
import struct
from collections import defaultdict
from dataclasses import dataclass
from typing import Any

from .history import Api, Request, SetupError, Verdict, wait_until

JOB = "devices"
DEVICES = 3
MIN_ROUNDS = 3


@dataclass
class Upload:
    device: int
    round: int
    # The devices' weights at the start of the round.
    base: tuple[float, ...]
    request: Request


def check_rounds(uploads: list[Upload], counted: dict[int, int]) -> Verdict:
    """Compares the uploads with the change of the weights. `counted` is the number of updates of each finished round."""
    verdict, by_round, checked = Verdict("federated updates"), defaultdict(list), 0
    for upload in uploads:
        by_round[upload.round].append(upload)

    for number, own in sorted(by_round.items()):
        evidence = [f"device {each.device}, from weights {each.base}; {each.request}" for each in own]
        if len({each.base for each in own}) > 1:
            verdict.violate(f"round {number} started from different weights", *evidence)
        if number not in counted or number + 1 not in by_round:
            continue

        checked += 1
        after = by_round[number + 1][0].base
        counts = [round((new - old) * counted[number], 2) for old, new in zip(own[0].base, after, strict=True)]
        for device, count in enumerate(counts):
            requests = [each.request for each in own if each.device == device]
            if any(request.succeeded for request in requests):
                allowed = [1]
            else:
                allowed = [0, 1] if any(request.is_uncertain for request in requests) else [0]
            if count not in allowed:
                claim = f"round {number} counted the update of device {device} {count:g} times"
                verdict.violate(claim, *evidence, f"{counted[number]} updates gave the weights {after}")

    verdict.require(checked, MIN_ROUNDS, "rounds")
    verdict.require(sum(upload.request.is_uncertain for upload in uploads), 0, "uploads of unknown outcome")
    return verdict


class Federation:
    def __init__(self, api: Api) -> None:
        self._api = api
        self._tokens: list[str] = []
        self._uploads: list[Upload] = []
        self._unconfirmed: dict[int, tuple[Upload, bytes]] = {}

    def create(self, rows: str) -> None:
        api = self._api
        api.import_dataset("points", rows)
        config = {
            "model": "start",
            "dataset": "points",
            "input_features": [{"name": "x", "type": "number"}],
            "output_features": [{"name": "y", "type": "binary"}],
            "combiner": {"hidden": [4]},
            "trainer": {"epochs": 1, "max_steps": 1},
        }
        api.require("POST", "runs", {"config": json.dumps(config), "runId": "start"})
        if not wait_until(lambda: api.require("GET", "runs/start")["phase"] == "succeeded", 240):
            raise SetupError(f"The initial model was not trained: {api.require('GET', 'runs/start')}")

        job = {
            "name": JOB,
            "model": {"start": "start", "register_as": "federated", "register_every": 0, "graph": False},
            # These devices check in at every silo, and each silo that admits one counts it.
            "cohort": {"size": DEVICES, "quorum": DEVICES, "overprovision": 2 * DEVICES, "deadline_seconds": 600},
            "secure": {"enabled": False},
            "stop": {"rounds": 10_000},
        }
        api.require("POST", "federated/jobs", json.dumps(job).encode(), content_type="application/yaml")
        self._tokens = [
            each["token"] for each in api.require("POST", "federated/devices", {"count": DEVICES})["devices"]
        ]

    def act(self, silo: str, device: int) -> None:
        """Sends the device's update for the open round, or repeats the one that got no response."""
        token = self._tokens[device]
        if device in self._unconfirmed:
            earlier, update = self._unconfirmed.pop(device)
            number, base, path = earlier.round, earlier.base, earlier.request.path
        else:
            offer = self._api.send(silo, "POST", "/fl/v1/check-in", {"protocol": 1, "job": JOB}, key=token)
            if not offer.succeeded or not offer.body.get("task"):
                return
            task = f"/fl/v1/tasks/{offer.body['task']}"
            weights = self._api.send(silo, "GET", f"{task}/weights", key=token)
            if not weights.succeeded:
                return
            number, (base, update) = offer.body["round"], _train(weights.body, device)
            path = f"{task}/update?sha256={hashlib.sha256(update).hexdigest()}"

        request = self._api.send(silo, "PUT", path, update, key=token, content_type="application/octet-stream")
        self._uploads.append(upload := Upload(device, number, base, request))
        if request.status <= 0 or request.status >= 500:
            self._unconfirmed[device] = upload, update

    def finishes_a_round(self, seconds: float) -> bool:
        first = max((upload.round for upload in self._uploads), default=1)

        def advance() -> bool:
            for device, silo in enumerate(self._api.silos):
                self.act(silo, device)
            return any(upload.round > first for upload in self._uploads)

        return wait_until(advance, seconds)

    def check(self) -> Verdict:
        rounds: list[Any] = []
        path = f"federated/jobs/{JOB}/rounds?limit=200&from="
        while page := self._api.require("GET", f"{path}{rounds[-1]['round'] + 1 if rounds else 1}"):
            rounds += page
        counted = {each["round"]: each["result"]["updates"] for each in rounds if each["phase"] == "done"}
        return check_rounds(self._uploads, counted)


def _train(weights: bytes, device: int) -> tuple[tuple[float, ...], bytes]:
    """Returns the devices' weights in a safetensors file, and the device's update."""
    (length,) = struct.unpack_from("<Q", weights)
    tensors = json.loads(weights[8 : 8 + length])
    tensors.pop("__metadata__", None)
    ranges = [tensors[name]["data_offsets"] for name in sorted(tensors)]
    offset = next(start for start, end in ranges if end - start >= 4 * DEVICES)

    changes = bytearray(len(weights) - 8 - length)
    struct.pack_into("<f", changes, offset + 4 * device, 1)
    header = json.dumps(tensors | {"__metadata__": {"examples": "1"}}).encode()
    base = struct.unpack_from(f"<{DEVICES}f", weights, 8 + length + offset)
    return base, struct.pack("<Q", len(header)) + header + changes
