"""Submits more private training runs than the datasets' privacy budgets allow."""

import itertools
import json
from typing import Any

from .history import Api, Request, Verdict

DATASETS = ["private-0", "private-1", "private-2"]
# Each run costs an epsilon of 1.
BUDGET = 4


def check_ledger(verdict: Verdict, dataset: str, admitted: dict[str, Request], ledger: Any) -> None:
    """`admitted` holds the submission of each run that was acknowledged or exists."""
    charged = [charge["run"] for charge in ledger["charges"]]
    summary = f"the ledger has spent {ledger['spentEpsilon']} on {charged}"
    if max(len(admitted), len(charged), ledger["spentEpsilon"]) > BUDGET:
        evidence = (f"{run}: {request}" for run, request in admitted.items())
        verdict.violate(f"{dataset} has exceeded its budget of {BUDGET}", *evidence, summary)
    for run, request in admitted.items():
        if charged.count(run) != 1:
            verdict.violate(f"{run} was charged to {dataset} {charged.count(run)} times", request, summary)


class Budgets:
    def __init__(self, api: Api) -> None:
        self._api = api
        self._numbers = itertools.count()
        self._submissions: dict[str, dict[str, Request]] = {dataset: {} for dataset in DATASETS}

    def create(self, rows: str) -> None:
        for dataset in DATASETS:
            policy = {"epsilon": BUDGET, "delta": 0.001, "rows": 200, "columns": {"x": {"min": 0, "max": 1}}}
            self._api.require("PUT", f"datasets/{dataset}/privacy", policy)
            self._api.import_dataset(dataset, rows)

    def act(self, silo: str, progress: float) -> Request:
        """Submits a run. The datasets take turns, so that budgets run out under different faults."""
        dataset = DATASETS[min(int(progress * len(DATASETS)), len(DATASETS) - 1)]
        run = f"private-run-{next(self._numbers)}"
        config = {
            "model": "private",
            "dataset": dataset,
            "input_features": [{"name": "x", "type": "number"}],
            "output_features": [{"name": "y", "type": "binary"}],
            "trainer": {"epochs": 1, "batch_size": 256},
            "privacy": {"epsilon": 1},
            # A run is charged when it is submitted. No silo has this label, so it never uses a CPU.
            "compute": {"labels": {"pool": "none"}},
        }
        request = self._api.send(silo, "POST", "runs", {"config": json.dumps(config), "runId": run})
        self._submissions[dataset][run] = request
        return request

    def exhaust(self) -> None:
        """Spends what is left, so that a lost charge would admit one run too many."""
        for index in range(len(DATASETS)):
            for attempt in range(BUDGET + 1):
                if not self.act(self._api.silos[attempt % 3], (index + 0.5) / len(DATASETS)).succeeded:
                    break

    def check(self) -> Verdict:
        verdict, admissions = Verdict("privacy budgets"), 0
        for dataset, submissions in self._submissions.items():
            admitted = {run: request for run, request in submissions.items() if self._was_admitted(run, request)}
            check_ledger(verdict, dataset, admitted, self._api.require("GET", f"datasets/{dataset}/privacy"))
            admissions += len(admitted)

        requests = [request for submissions in self._submissions.values() for request in submissions.values()]
        verdict.require(admissions, BUDGET, "runs admitted")
        verdict.require(sum("The privacy budget of" in request.error for request in requests), 1, "rejected")
        return verdict

    def _was_admitted(self, run: str, submission: Request) -> bool:
        if submission.is_uncertain:
            return self._api.send(self._api.silos[0], "GET", f"runs/{run}").succeeded
        return submission.succeeded
