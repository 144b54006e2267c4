"""Takes one model through a table's windows."""

import argparse
import random
import signal
import time
from collections import Counter
from dataclasses import dataclass
from typing import Any

import numpy as np
import pandas as pd
from bench_increments.tables import POSITION, TARGET, Table
from bench_monitoring.faults import Fault

import orleansml
from orleansml._predictions import columns_read_by

from ..api import Api
from ..cluster import Cluster
from .application import IDS, Application, Batch, find_wrong_rows
from .costs import CYCLE_ROWS, Costs
from .loop import Loop
from .tables import KEY, PERSON, rarer_class
from .timeline import KNOWN, TIME, Timeline

PERSONS = 25
AFTER_PREDICTION = "after a prediction"
IN_CYCLE = "in a cycle"


@dataclass
class Setup:
    """What the replays share. `application` has only the role `backend`."""

    options: argparse.Namespace
    cluster: Cluster
    client: orleansml.Client
    operator: Api
    application: Api


class Restarts:
    """Stops silos at seeded moments. One of several stays down for the rest of the window."""

    def __init__(self, setup: Setup, windows: int, generator: random.Random) -> None:
        self.done: Counter[str] = Counter()
        self._setup = setup
        self._random = generator
        chosen = sorted(generator.sample(range(windows - 1), setup.options.restarts))
        self._planned = [(window, [AFTER_PREDICTION, IN_CYCLE][turn % 2]) for turn, window in enumerate(chosen)]
        self._last_window = -1

    def after_prediction(self, window: int) -> None:
        if self._is_due(window, AFTER_PREDICTION):
            self._stop(window, self._setup.cluster.urls.index(self._setup.application.last_url))

    def after_report(self, window: int, loop: Loop) -> None:
        if self._is_due(window, IN_CYCLE) and loop.wait_for_start():
            time.sleep(self._random.uniform(0, 1))
            self._stop(window, self._random.randrange(len(self._setup.cluster.urls)))

    def _is_due(self, window: int, moment: str) -> bool:
        return window > self._last_window and any(at <= window and when == moment for at, when in self._planned[:1])

    def _stop(self, window: int, silo: int) -> None:
        cluster = self._setup.cluster
        is_alone = len(cluster.urls) == 1
        stop = signal.SIGTERM if is_alone and self.done.total() % 3 == 2 else signal.SIGKILL
        what = f"{stop.name} {self._planned.pop(0)[1]}"
        self._setup.operator.log(f"window {window}: silo-{silo} gets {what}")
        (cluster.restart if is_alone else cluster.stop)(silo, stop)
        self.done[what] += 1
        self._last_window = window


class Replay:
    """`delays` has the number of windows by which each of the table's outcomes is late, or NaN for never."""

    def __init__(
        self,
        setup: Setup,
        table: Table,
        model: str,
        windows: list[pd.DataFrame],
        delays: pd.Series,
        faults: dict[int, Fault],
    ):
        self.table, self.model, self.windows, self.faults = table, model, windows, faults
        self.failures: list[str] = []
        self.notes: list[str] = []
        self.held = pd.DataFrame(columns=["window", "held_cause"])
        self._setup, self._options = setup, setup.options
        self._application = Application(setup.application, model, table)
        self._restarts = Restarts(setup, len(windows), random.Random(f"{setup.options.seed} {model}"))
        self._costs = Costs(setup.cluster, setup.operator) if setup.options.cycles else None
        self._has_default = bool(setup.options.positives or setup.options.block)
        self._columns = table.inputs + [KEY] * setup.options.positives + [PERSON] * setup.options.erase
        self._delays = delays
        self._steps = len(windows) + int(delays.fillna(0).max())
        self._timeline = Timeline(table, delays, len(windows[0]), setup.options.pace) if setup.options.backtest else None
        self._dropped: list[str] = []
        self._served: list[pd.DataFrame] = []
        self._predicted: list[np.ndarray] = []
        self._erased = f"{model}-person-0"
        self._erased_outcomes = 0
        self._last_old_version: int | None = None
        self._parents: dict[int, int | None] = {}

    def run(self) -> "Replay":
        self._train()
        loop = Loop(self._setup.operator, self.model, self._choose_policy())
        for step in range(self._steps):
            self._take_step(step, loop)

        if self._has_default:
            time.sleep(self._choose_policy()["waitSeconds"])
        loop.run_now()
        self._verify(loop)
        return self

    def predictions(self) -> tuple[pd.DataFrame, np.ndarray]:
        """Returns the true rows of the last eight periods with their `window`, and what was served for them."""
        rows = pd.concat([window.assign(window=number) for number, window in enumerate(self.windows)])
        is_scored = rows.index >= self.table.periods()[2].index[0]
        return rows[is_scored], np.concatenate(self._predicted)[is_scored]

    def measure_backtest(self) -> float:
        """Returns the loss of a backtest on the rows of `predictions`."""
        assert self._timeline
        rows = self.predictions()[0]
        served = self._timeline.backtest(self._setup.client, self.model).loc[rows.index, "served"]
        if self.table.classes is None:
            return self.table.loss_on(rows, served.to_numpy())
        if len(self.table.classes) == 2:
            # The positive class is the one whose probability agrees with the live one.
            live = self.predictions()[1]
            positive = self.table.classes[np.abs(live - served.to_numpy()[:, None]).mean(axis=0).argmin()]
            served = served.where(rows[TARGET] == positive, 1 - served)
        return float(-np.log(served.clip(1e-15)).mean())

    def _train(self) -> None:
        kept = [PERSON] * self._options.erase
        first = self._identify(self.table.periods()[0])[[*self.table.inputs, *kept, TARGET]]
        times: dict[str, Any] = {}
        if self._timeline:
            first, kept = self._timeline.first_table(), [TIME]
            times = {"time": TIME, "outcomes": {"known_at": KNOWN}}
        self._setup.client.import_dataset(self.model, first)
        config = times | {
            "model": self.model,
            "dataset": self.model,
            "model_type": "trees",
            "input_features": {"except": kept},
            "output_features": [{"name": TARGET, "type": "category" if self.table.classes else "number"}],
        }
        version = self._setup.client.get_model(self._setup.client.train(config, progress=False))
        self._dropped = [name for name in self.table.inputs if name not in columns_read_by(version.raw)]
        if self._dropped:
            self.notes.append(f"not compared, because the first training dropped them: {', '.join(self._dropped)}")

    def _choose_policy(self) -> dict[str, Any]:
        options, policy = self._options, {}
        if self._has_default:
            (common,) = set(self.table.classes) - {rarer_class(self.table)}
            policy |= {"defaultOutcome": common, "waitSeconds": int(np.ceil((options.delay + 0.7) * options.pace))}
        if options.positives:
            policy["key"] = KEY
        if options.erase:
            policy["keep"] = [PERSON]
        if options.cycles:
            policy["minOutcomes"] = CYCLE_ROWS
        return policy

    def _identify(self, rows: pd.DataFrame) -> pd.DataFrame:
        """Adds keys and persons. The erased person does not return."""
        numbers = rows.index % PERSONS
        if self._last_old_version is not None:
            numbers = numbers.where(numbers != 0, PERSONS)
        persons = [f"{self.model}-person-{number}" for number in numbers]
        return rows.drop(columns=POSITION).assign(**{KEY: rows.index.astype(str), PERSON: persons})

    def _take_step(self, step: int, loop: Loop) -> None:
        start = time.monotonic()
        if step < len(self.windows):
            self._predict(step)
            self._restarts.after_prediction(step)
        if self._options.erase and step == len(self.windows) // 2:
            self._erase()
        if len(due := self._find_due(step)):
            self._report(due)
            self._restarts.after_report(step, loop)

        if self._has_default:
            # The waiting time is real, so these windows cannot wait for a cycle.
            loop.count_cycles()
            time.sleep(max(0, start + self._options.pace - time.monotonic()))
        else:
            loop.settle()
        if self._timeline:
            time.sleep(max(0, start + self._options.pace - time.monotonic()))
        self._setup.cluster.start_missing()
        self._note_parents()
        if self._costs and step >= self._options.delay:
            self._costs.note_cycle(loop, is_last=step == self._steps - 1)

    def _find_due(self, step: int) -> pd.DataFrame:
        recent = pd.concat(self._served[max(0, step - (self._steps - len(self.windows))) :])
        delays = self._delays.to_numpy()[recent.index % len(self._delays)]
        return recent[recent["window"] + delays == step]

    def _predict(self, window: int) -> None:
        rows = self._identify(self.windows[window]).assign(window=window, blocked=False)
        if window in self.faults:
            rows = self.faults[window].apply(rows)
        served, predicted = self._application.predict(rows, self._columns)
        if self._timeline:
            self._timeline.note(TIME, rows)
        if self._options.block:
            risk = pd.Series(predicted[:, self.table.classes.index(rarer_class(self.table))], served.index)
            served["blocked"] = risk.rank(method="first", ascending=False) <= self._options.block * len(served)
            self._application.report(served[served.blocked], by_key=self._options.positives, unobservable=True)
        self._served.append(served)
        self._predicted.append(predicted)

    def _report(self, rows: pd.DataFrame) -> None:
        rows = rows[~rows.blocked]
        if self._options.erase:
            self._report_of_erased(rows[rows[PERSON] == self._erased])
            rows = rows[rows[PERSON] != self._erased]
        if self._options.positives:
            silent = rows[rows[TARGET] != rarer_class(self.table)]
            self._application.batches.append(Batch(silent, len(silent)))
            rows = rows.drop(silent.index)
        self._application.report(rows, by_key=self._options.positives)
        if self._timeline:
            self._timeline.note(KNOWN, rows)

    def _report_of_erased(self, rows: pd.DataFrame) -> None:
        unknown = self._application.report(rows)
        if self._last_old_version is not None:
            self._erased_outcomes += unknown
            if unknown < len(rows):
                self.failures.append(f"{len(rows) - unknown} outcomes of the erased person were acknowledged")

    def _erase(self) -> None:
        self._setup.cluster.start_missing()
        receipt = self._setup.client.erase(PERSON, self._erased)
        self.failures += [f"the erasure left {place}" for place in receipt.raw["remaining"]]
        self._last_old_version = self._setup.operator.get(f"models/{self.model}")["latestVersion"]
        for batch in self._application.batches:
            if (batch.rows[PERSON] == self._erased).all():
                batch.expected = 0

    def _note_parents(self) -> None:
        """Reads the lineage of the versions after the erasure before they are pruned."""
        if self._last_old_version is None:
            return
        latest = self._setup.operator.get(f"models/{self.model}")["latestVersion"]
        for version in range(max(self._parents, default=self._last_old_version) + 1, latest + 1):
            parent = self._setup.operator.get(f"models/{self.model}/versions/{version}")["lineage"].get("parent")
            self._parents[version] = int(parent.rpartition("@")[2]) if parent else None

    def _verify(self, loop: Loop) -> None:
        status, client = loop.status(), self._setup.client
        names = [status["dataset"], status["heldDataset"]][: 2 if status["heldRows"] else 1]
        everything = pd.concat([client.export_dataset(name) for name in names], ignore_index=True)
        stored = everything.dropna(subset=IDS[0])
        compared = [name for name in [*self._columns, TARGET] if name not in self._dropped]
        # The last outcomes may be a selection, which waits for others that never come.
        waiting = status["pendingOutcomes"] + status.get("waitingOutcomes", 0) if self._options.is_drawn else 0
        self.failures += loop.errors + find_wrong_rows(self._application.batches, stored, compared, waiting)
        if len(stored) != status["rows"] + status["heldRows"] or status["pendingOutcomes"] > waiting:
            self.failures.append(f"the datasets have {len(stored):,} outcome rows, but the status is {status}")

        served = pd.concat(self._served)
        if "held_cause" in stored:
            self.held = stored.dropna(subset="held_cause")[[*IDS, "held_cause"]].merge(served, on=IDS)
        self._describe(loop, len(stored))
        self._verify_unknown(loop, status["unknownOutcomes"])
        if self._options.block:
            learned = len(stored.merge(served[served.blocked], on=IDS))
            self.notes.append(f"blocked: {served.blocked.sum():,} rows, of which {learned:,} became rows")
        if self._options.erase:
            self._verify_erasure([everything, client.export_dataset(self.model)], status["champion"])
        if self._costs:
            self._costs.judge(self.notes, self.failures)

    def _describe(self, loop: Loop, rows: int) -> None:
        alerts = self._setup.operator.get(f"models/{self.model}/alerts")
        causes = Counter(f"{each.get('kind') or 'rule'}/{each.get('cause') or each['rule']}" for each in alerts)
        self.notes += [
            f"{list_counts(loop.counts)}, outcome rows {rows:,}",
            f"held rows: {list_counts(Counter(self.held['held_cause']))}",
            f"alerts: {list_counts(causes)}",
        ]
        if self._restarts.done:
            self.notes.append(f"restarts: {list_counts(self._restarts.done)}; missed starts {loop.missed_starts}")

    def _verify_unknown(self, loop: Loop, counted: int) -> None:
        unknown = self._application.unknown
        if unknown or counted:
            self.notes.append(f"unknown outcomes: {unknown:,}, in the status {counted:,}")
        if counted < unknown:
            self.failures.append(f"{unknown:,} outcomes were unknown, but the status counts {counted:,}")
        if unknown > self._erased_outcomes and not self._restarts.done:
            advice = "; a slow machine needs a longer --pace" if self._has_default else ""
            self.failures.append(f"{unknown - self._erased_outcomes:,} outcomes were unknown without a kill{advice}")
        if loop.missed_starts and not self._restarts.done:
            self.failures.append(f"{loop.missed_starts} times, a cycle was due but did not start")

    def _verify_erasure(self, datasets: list[pd.DataFrame], champion: int) -> None:
        self._note_parents()
        old = self._last_old_version
        self.notes.append(
            f"erasure after version {old}: {self._erased_outcomes} late outcomes were unknown, "
            f"{len(self._parents)} versions followed, and the champion is {champion}"
        )
        if remaining := sum((rows[PERSON] == self._erased).sum() for rows in datasets):
            self.failures.append(f"{remaining} rows of the erased person remain")
        if heirs := [version for version, parent in self._parents.items() if parent and parent <= old]:
            self.failures.append(f"versions {heirs} descend from one that was trained before the erasure")
        if not self._parents or not self._erased_outcomes:
            self.failures.append("inconclusive: no version or no late outcome followed the erasure")


def list_counts(counts: Counter[str]) -> str:
    return ", ".join(f"{name} {count:,}" for name, count in counts.items()) or "none"
