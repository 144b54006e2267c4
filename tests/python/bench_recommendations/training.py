"""The CPU time and memory of a training on one and on ten million events, and of an update with 1% more."""

import argparse
import tempfile
from dataclasses import asdict
from pathlib import Path

import numpy as np
import pandas as pd
from bench_scale.meter import Cost, Meter
from silos import Silo

import orleansml

ITEMS = 100_000
GROUPS = 100
EVENTS_PER_USER = 50
SECONDS_PER_EVENT = 3
MAX_MIB = 2_048
MAX_GROWTH = 12
MAX_UPDATE_FRACTION = 0.2
WARM_UP_EVENTS = 50_000


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--events", nargs=2, type=int, default=[1_000_000, 10_000_000], help="of `training`")


def draw(first: int, count: int, users: int) -> pd.DataFrame:
    """Users are active all the time. Half of their items are from their group's, and popularity has a long tail."""
    random = np.random.default_rng(first)
    user = random.integers(0, users, count)
    rank = (ITEMS * random.random(count) ** 2).astype(int)
    item = np.where(random.random(count) < 0.5, rank, rank // GROUPS * GROUPS + user % GROUPS)
    time = pd.to_datetime(1_700_000_000 + SECONDS_PER_EVENT * (first + np.arange(count)), unit="s")
    return pd.DataFrame({"user": user, "item": item, "time": time})


def train_and_update(client: orleansml.Client, meter: Meter, events: int) -> tuple[Cost, Cost]:
    name, users = f"events-{events}", events // EVENTS_PER_USER
    output = {"name": "item", "type": "recommendation", "user": "user"}
    config = {"model": name, "dataset": name, "time": "time", "output_features": [output]}

    client.import_dataset(name, draw(0, events, users))
    meter.measure_idle()
    training = meter.measure(lambda: client.train(config, progress=False))

    client.append_dataset(name, draw(events, events // 100, users))
    meter.measure_idle()
    update = meter.measure(lambda: client.train(config | {"start_from": f"{name}@1", "rows": "new"}, progress=False))
    return training, update


def measure(options: argparse.Namespace) -> tuple[list[dict[str, object]], bool]:
    with tempfile.TemporaryDirectory() as folder:
        silo = Silo.start(Path(folder))
        try:
            assert silo.process_id is not None
            client, meter = orleansml.Client(silo.url, silo.key), Meter([silo.process_id])
            train_and_update(client, meter, WARM_UP_EVENTS)
            (small, _), (large, update) = (train_and_update(client, meter, events) for events in options.events)
        finally:
            silo.stop()

    costs = {f"{options.events[0]:,} events": small, f"{options.events[1]:,} events": large, "1% more": update}
    for name, cost in costs.items():
        print(
            f"{name}: {cost.cpu:.1f} CPU s, {cost.worker_cpu:.1f} of them in the worker; "
            f"worker {cost.worker_mib:.0f} MiB, silo {cost.silo_mib:.0f} MiB"
        )
    growth, fraction = large.cpu / small.cpu, update.cpu / large.cpu
    print(f"growth {growth:.1f} (goal {MAX_GROWTH}); update {fraction:.2f} (goal {MAX_UPDATE_FRACTION})")
    is_met = large.worker_mib < MAX_MIB and growth <= MAX_GROWTH and fraction <= MAX_UPDATE_FRACTION
    return [{"job": name, **asdict(cost)} for name, cost in costs.items()], is_met
