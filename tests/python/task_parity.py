"""Compares the cluster's training of a task with a PyTorch loop, centrally and in a round of FedAvg.

Every step takes all rows, so both sides see the same batches whatever their order. A device has more rows than the
SDKs put into one run, so a batch that was wrongly split shows too.
"""

import copy
import json
from collections.abc import Callable
from dataclasses import dataclass, field

import pandas as pd
import torch

STEPS = 20
TOLERANCE = 1e-3
DEVICE_ROWS = (40, 24)
ROWS = sum(DEVICE_ROWS)
SITES = [site for site, count in enumerate(DEVICE_ROWS) for _ in range(count)]


@dataclass
class Task:
    """A deployed module without dropout, its raw rows, and its loss in PyTorch."""

    start: str
    module: torch.nn.Module
    rows: pd.DataFrame
    """`ROWS` raw examples."""
    loss: Callable[[torch.nn.Module, pd.DataFrame], torch.Tensor]
    output: dict
    """The entry of `output_features`."""
    inputs: list[str]
    target: str
    rate: float = 0.05
    job_keys: dict = field(default_factory=dict)
    """Further keys of a job's `model`."""
    name: str = ""
    """The prefix of its dataset and models, if several tasks share a start."""

    def __post_init__(self):
        self.name = self.name or self.start

    @property
    def dataset(self):
        return f"{self.name}-rows"

    def store(self, client):
        client.import_dataset(self.dataset, self.rows.assign(site=SITES), validation=0, test=0)
        return self


def descend(task, rows):
    module = copy.deepcopy(task.module)
    optimizer = torch.optim.SGD([value for value in module.parameters() if value.requires_grad], task.rate)
    for _ in range(STEPS):
        optimizer.zero_grad()
        task.loss(module, rows).backward()
        optimizer.step()
    return module


def federated_average(task, sites=SITES):
    parts = [rows for _, rows in task.rows.groupby(sites)]
    states = [(descend(task, rows).state_dict(), len(rows) / ROWS) for rows in parts]
    module = copy.deepcopy(task.module)
    module.load_state_dict({name: sum(state[name] * share for state, share in states) for name in states[0][0]})
    return module


def train_centrally(client, task, **keys):
    trainer = {
        "batch_size": ROWS,
        "evaluation_batch_size": ROWS,
        "epochs": STEPS,
        "optimizer": {"type": "sgd", "learning_rate": task.rate, "momentum": 0, "weight_decay": 0},
        "schedule": {"type": "constant"},
        "gradient_clipping": {"norm": 1e6},
    }
    defaults = {"model": f"{task.name}-central", "start_from": task.start, "trainer": trainer}
    defaults |= {"input_features": "all", "output_features": [task.output]}
    return client.train(dataset=task.dataset, progress=False, **defaults | keys)


def job_of(task, name):
    """Returns the sections of a job that trains one round."""
    return {
        "model": {"start": task.start, "register_as": name, "output_features": [task.output]} | task.job_keys,
        "work": {"steps": STEPS, "batch": 0, "learning_rate": task.rate, "max_examples": ROWS},
    }


def simulate_round(silo, task, folder, **sections):
    """Trains one round on .NET devices, and returns the version."""
    name, count = f"{task.name}-simulated", len(DEVICE_ROWS)
    cohort = {"size": count, "quorum": count, "overprovision": 1}
    job = {"name": name, "cohort": cohort, "stop": {"rounds": 1}} | job_of(task, name) | sections
    data = {"type": "dataset", "name": task.dataset, "inputs": task.inputs, "target": task.target}
    simulation = {"job": "job.yaml", "devices": count, "data": data, "partition": {"type": "column", "column": "site"}}

    (folder / "job.yaml").write_text(json.dumps(job))
    (folder / "simulation.yaml").write_text(json.dumps(simulation))
    silo.oml("federated-job", "simulate", folder / "simulation.yaml")
    return f"{name}@1"


def update_error(client, version, task, expected):
    """Returns the error of a version's weights, relative to the change that PyTorch made."""
    actual = copy.deepcopy(task.module)
    client.load_weights(version, actual)

    start, expected, actual = (
        torch.nn.utils.parameters_to_vector(module.parameters()).detach() for module in (task.module, expected, actual)
    )
    return float((actual - expected).norm() / (expected - start).norm())
