"""What a backend that relays one-row devices can learn from their uploads."""

import json
import struct
import time
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import safetensors.numpy
from federated_jobs import UNMASKED, enrolment_token, snapshot

from orleansml.device import Device
from orleansml.device._connection import Connection

MODEL = {
    "input_features": [
        {"name": "anger", "type": "number", "min": 0, "max": 50},
        {"name": "act", "type": "category", "values": ["curse", "scold", "shout"]},
    ],
    "output_features": [{"name": "did", "type": "binary"}],
}
ROWS = [
    {"anger": 39, "act": "shout", "did": True},
    {"anger": 11, "act": "scold", "did": False},
    {"anger": 24, "act": "curse", "did": True},
]
ROUNDS = {1: "statistics", 2: "training", 3: "evaluation"}


def run_job(silo, folder, monkeypatch, name, **sections):
    """Gives each row to two devices. Returns the job, and the values and metadata of each upload by round and device."""
    job, count = f"{name}.anger", 2 * len(ROWS)
    definition = {"name": job, "model": MODEL, "cohort": {"size": count, "quorum": count, "overprovision": 1}}
    definition |= {"evaluation": {"source": "devices"}, "stop": {"rounds": 1}} | sections
    (folder / "job.json").write_text(json.dumps(definition))
    silo.oml("federated-job", "create", folder / "job.json", key=silo.project_key(name, "operator"))

    uploads, upload = {}, Connection.upload

    def relay(connection, task, file):
        plan = connection.call("GET", f"tasks/{task}/plan").json()
        tensors = safetensors.numpy.load(file)
        names = list(tensors) if len(tensors) == 1 else [tensor["name"] for tensor in plan["model"]["tensors"]]
        values = np.concatenate([tensors[each].ravel() for each in names]).astype(float)
        header = json.loads(file[8 : 8 + struct.unpack_from("<Q", file)[0]])
        device = numbers.index(connection.registration()["device"])
        uploads[plan["revision"], device] = values[:-1] if "ring" in tensors else values, header.get("__metadata__")
        upload(connection, task, file)

    def take_part(device):
        while not device.take_part().ended:
            time.sleep(0.1)

    token = enrolment_token(silo, name)
    devices = [Device(silo.url, job, folder / f"{name}{i}", enrolment_token=token, threads=1) for i in range(count)]
    numbers = [device.enrol() for device in devices]
    for index, device in enumerate(devices):
        device.examples = device.held_out_examples = [ROWS[index % len(ROWS)]]

    with monkeypatch.context() as patch, ThreadPoolExecutor(count) as pool:
        patch.setattr(Connection, "upload", relay)
        list(pool.map(take_part, devices))
    return snapshot(silo, job), uploads


def decode(values, known):
    """Returns the row whose known upload is proportional to the values, whatever their scale and weight, or None."""
    cosines = [values @ each / np.linalg.norm(values) / np.linalg.norm(each) for each in known]
    return ROWS[np.argmax(cosines)] if max(cosines) > 0.9 else None


def test_no_upload_of_a_default_job_reveals_a_row_and_every_unmasked_one_does(silo, tmp_path, monkeypatch):
    plain_job, plain = run_job(silo, tmp_path, monkeypatch, "readable", **UNMASKED)
    default_job, masked = run_job(silo, tmp_path, monkeypatch, "hidden")

    for number, kind in ROUNDS.items():
        # The backend can compute these itself, since it gets the same tasks and graphs.
        known = [plain[number, device][0] for device in range(len(ROWS))]
        victims = range(len(ROWS), 2 * len(ROWS))

        assert [decode(plain[number, device][0], known) for device in victims] == ROWS, kind
        assert [decode(masked[number, device][0], known) for device in victims] == [None] * len(ROWS), kind

    assert not any(metadata for _, metadata in masked.values())
    assert (plain_job["phase"], default_job["phase"]) == ("succeeded", "succeeded")
    assert "the row itself" in plain_job["notes"][0]
    assert "the row itself" not in " ".join(default_job.get("notes", []))
