"""Stochastic gradient descent with the gradients of the job's training graph."""

import itertools
from collections.abc import Collection, Iterator
from dataclasses import dataclass

import numpy as np

from .._transport import Json
from ..errors import InvalidInputError
from ._checkpoint import Checkpoint
from ._examples import Examples
from ._graphs import Graphs
from ._random import shuffle
from ._training import Array, LocalTask, Tensors, Trained

ALL_STRATEGIES = ["control", "clusters"]

# A full batch is computed in parts, so that memory does not grow with the number of examples.
_FULL_BATCH_PART = 32


@dataclass(frozen=True)
class GraphTraining:
    graphs: Graphs
    examples: Examples
    checkpoint: Checkpoint
    frozen: Collection[str] = ()

    def capabilities(self) -> list[str]:
        return ALL_STRATEGIES

    def evaluate(self, task: LocalTask) -> dict[str, float]:
        scores = self._mean("evaluation", task, task.base, np.arange(len(self.examples)))
        return {name: float(score.item()) for name, score in scores.items()}

    def train(self, task: LocalTask) -> Trained:
        weights = {name: values.copy() for name, values in (self.checkpoint.weights or task.base).items()}
        rate, proximal = task.work["learningRate"], task.work.get("proximal", 0)

        parameters = [name for name in self.graphs.manifest["parameters"] if name not in self.frozen]
        statistics = [name for name in self.graphs.manifest.get("statistics", []) if name not in self.frozen]

        steps = self.checkpoint.progress.get("steps", 0)
        for batch in itertools.islice(self._batches(task.work), steps, task.work.get("steps")):
            outputs = self._mean("training", task, weights, batch)
            for name in parameters:
                gradient = outputs[f"gradient/{name}"]
                if proximal:
                    gradient = gradient + proximal * (weights[name] - task.base[name])
                if name in task.correction:
                    gradient = gradient + task.correction[name]
                weights[name] -= rate * gradient

            weights |= {name: outputs[f"statistic/{name}"] for name in statistics}
            steps += 1
            self.checkpoint.weights = weights
            self.checkpoint.progress["steps"] = steps
            self.checkpoint.save_if_due()
        return Trained(weights, len(self.examples), steps)

    def _batches(self, work: Json) -> Iterator[Array]:
        order = list(range(len(self.examples)))
        for epoch in range(work.get("steps") or work["epochs"]):
            shuffle(order, work.get("seed", 0), epoch)
            yield from self._split(np.array(order), work["batch"] or len(order))

    def _mean(self, graph: str, task: LocalTask, weights: Tensors, indices: Array) -> Tensors:
        mean: Tensors = {}
        is_whole = self.graphs.manifest.get("batchLoss")
        size = len(indices) if is_whole and graph == "training" else task.work["batch"] or _FULL_BATCH_PART
        for rows in self._split(indices, size):
            for part, outputs in self.graphs.run(graph, weights, self.examples, rows, task.interruption):
                if is_whole and len(part) < len(rows):
                    raise InvalidInputError(
                        "The model's loss is computed for a whole batch, but the examples have different shapes. "
                        "Pad them, or set the inputs' pad_value in the job."
                    )
                if len(part) == len(indices):
                    return outputs
                for name, values in outputs.items():
                    mean[name] = mean.get(name, 0) + values * (len(part) / len(indices))
        return mean

    def _split(self, indices: Array, size: int) -> list[Array]:
        """Batch normalization and batch-level losses need several rows, so a single one joins the last batch."""
        manifest = self.graphs.manifest
        end = len(indices) - bool(manifest.get("statistics") or (manifest.get("batchLoss") and size > 1))
        return np.split(indices, range(size, end, size))
