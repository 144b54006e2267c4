"""The app's users, each with one phone that runs the Python SDK."""

import math
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import pandas as pd
from bench_federated.tables import TARGET, USER, Table

from orleansml.device import Device

from .clock import Clock

MODEL = "fleet"
DAYS = 90
HELD_OUT = 0.25
LAST_INSTALL_DAY = 70
MEAN_LIFETIME_DAYS = 240
EXODUS_DAY, EXODUS = 55, 0.5
RELEASE_DAY, MEAN_UPDATE_DAYS = 20, 15


@dataclass
class Phone:
    folder: Path
    examples: pd.DataFrame
    held_out: pd.DataFrame
    installs: float
    updates: float
    uninstalls: float
    due: float = 0
    """The end of the wait that the SDK last returned."""
    updates_sent: int = 0

    def is_installed(self, day: int) -> bool:
        return self.installs <= day < self.uninstalls

    def open(self, url: str, token: str, day: int, new_column: str) -> Device:
        """Starts the app, which collects the new column only after its update."""
        lacking = [] if day >= self.updates else [new_column]
        device = Device(url, f"{MODEL}@champion", self.folder, enrolment_token=token, threads=1)
        device.examples = self.examples.drop(columns=lacking)
        device.held_out_examples = self.held_out.drop(columns=lacking)
        return device

    def wake(self, device: Device, clock: Clock) -> None:
        outcome = device.take_part()
        self.updates_sent += outcome.accepted
        self.due = clock.now() + outcome.retry_after


def draw_phones(table: Table, folder: Path, rng: np.random.Generator) -> list[Phone]:
    """Half of the people have the app on the first day. Some leave all the time, and half of the rest on one day."""
    phones = []
    for number, (_, person) in enumerate(table.train.groupby(USER)):
        rows = person[[*table.inputs, TARGET]].sample(frac=1, random_state=rng)
        held_out = min(len(rows) - 1, math.ceil(HELD_OUT * len(rows)))

        installs = 0 if rng.random() < 0.5 else rng.uniform(1, LAST_INSTALL_DAY)
        updates = installs if installs >= RELEASE_DAY else RELEASE_DAY + rng.exponential(MEAN_UPDATE_DAYS)
        uninstalls = installs + 1 + rng.exponential(MEAN_LIFETIME_DAYS)
        if installs < EXODUS_DAY and rng.random() < EXODUS:
            uninstalls = min(uninstalls, EXODUS_DAY)

        examples = (rows.iloc[held_out:], rows.iloc[:held_out])
        phones.append(Phone(folder / str(number), *examples, installs, updates, uninstalls))
    return phones
