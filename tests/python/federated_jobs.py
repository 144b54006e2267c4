"""Models, examples and jobs for the tests of devices."""

import json
import tempfile

import numpy as np
import torch
from script_tasks import until
from torch import nn

CLASSES = ["low", "middle", "high"]
TARGET = [{"name": "label", "type": "category", "classes": CLASSES}]
UNMASKED = {"secure": {"enabled": False}}


class Convolutional(nn.Module):
    def __init__(self):
        super().__init__()
        self.trunk = nn.Sequential(nn.Conv1d(3, 5, 3), nn.BatchNorm1d(5), nn.Tanh(), nn.Conv1d(5, 5, 3, groups=5))
        self.head = nn.Linear(5, len(CLASSES))

    def forward(self, signal):
        return self.head(self.trunk(signal).mean(2))


class Recurrent(nn.Module):
    def __init__(self):
        super().__init__()
        self.lstm = nn.LSTM(3, 6, batch_first=True)
        self.head = nn.Linear(6, len(CLASSES))

    def forward(self, signal):
        return self.head(self.lstm(signal.transpose(1, 2))[0][:, -1])


def signals(count, seed):
    """The label is the channel with the highest mean."""
    random = np.random.default_rng(seed)
    labels = random.integers(0, len(CLASSES), count)
    values = random.normal(size=(count, 3, 8)) + 2 * np.eye(3)[labels][:, :, None]
    return torch.tensor(values, dtype=torch.float32), torch.tensor(labels)


def as_examples(data):
    return [{"signal": values.tolist(), "label": CLASSES[label]} for values, label in zip(*data, strict=True)]


def enrolment_token(silo, project):
    status, created = silo.http("POST", "/api/v1/federated/enrolments", {"project": project})
    assert status < 300, created
    return created["token"]


def snapshot(silo, job):
    status, found = silo.http("GET", f"/api/v1/federated/jobs/{job}")
    assert status == 200 and found["phase"] != "failed", found["error"]
    return found


def submit(silo, key, job, devices, rounds, **sections):
    """Starts a job whose every round needs all devices, and waits for its training graph. Masks need `secure`."""
    cohort = {"size": devices, "quorum": devices, "overprovision": 1}
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
        json.dump({"name": job, "cohort": cohort, "stop": {"rounds": rounds}} | UNMASKED | sections, file)
        file.flush()
        silo.oml("federated-job", "create", file.name, key=key)
    until(lambda: snapshot(silo, job).get("graph"), "the training graph")
