"""Turns a round's weights into an update, and into the state that the device keeps if the update is accepted."""

import math

import numpy as np
from safetensors.numpy import save

from .._transport import Json
from .._warnings import warn
from ..errors import InvalidInputError, TrainingWarning
from ._checkpoint import Checkpoint
from ._encodings import encode, flatten, unflatten
from ._interruption import Declined, Interruption
from ._privacy import add_noise, clip
from ._training import EVALUATED, Array, LocalTask, Tensors, Trained, Training

PERSONAL = "personal/"

_CONTROL = "control/"
_CLUSTER = "cluster/"


def local_weights(received: Tensors, state: Tensors, cluster: int) -> Tensors:
    """Returns one of the job's models, with the device's personal weights."""
    names = [name for name in received if not name.startswith((_CONTROL, _CLUSTER, "optimizer."))]
    return {name: state.get(PERSONAL + name, received[_prefix(cluster) + name]) for name in names}


def train_update(
    assignment: Json,
    received: Tensors,
    state: Tensors,
    training: Training,
    interruption: Interruption,
    checkpoint: Checkpoint,
    metadata: dict[str, str],
) -> tuple[bytes, Tensors]:
    """Returns the update and the next state. Under secure aggregation, the update has yet to be masked."""
    plan = assignment["plan"]
    layout = plan["model"]["tensors"]
    correction = {}
    if plan.get("control"):
        correction = unflatten(layout, flatten(layout, received, _CONTROL) - state.get("control", 0))

    tasks = [
        LocalTask(assignment["round"], plan["work"], local_weights(received, state, cluster), correction, interruption)
        for cluster in range(plan.get("clusters", 1))
    ]
    if "choice" not in checkpoint.progress:
        checkpoint.progress["choice"] = _choose(plan, tasks, training)
    cluster, scores = checkpoint.progress["choice"]
    trained = training.train(tasks[cluster])
    if not all(np.isfinite(values).all() for values in trained.weights.values()):
        raise Declined("Training diverged: the weights are infinite or NaN. Lower the job's work.learning_rate.")

    changes = {_prefix(cluster) + name: trained.weights[name] - base for name, base in tasks[cluster].base.items()}
    delta = flatten(layout, changes)
    if plan.get("privacy"):
        delta = clip(delta, plan["privacy"])

    shared = {tensor["name"] for tensor in layout}
    kept = {PERSONAL + name: values for name, values in trained.weights.items() if name not in shared}
    kept["cluster"] = np.array(cluster)
    if plan.get("secure"):
        return _for_masking(plan, delta, trained), kept

    is_noisy = bool((plan.get("privacy") or {}).get("noise"))
    if is_noisy:
        delta = add_noise(delta, plan["privacy"])

    owed = delta + state.get("residual", 0)
    file, sent = encode(plan["update"], layout, owed)
    if plan["update"]["encoding"] == "topK":
        kept["residual"] = owed - sent

    if plan.get("control"):
        change = -flatten(layout, received, _CONTROL) - delta / (max(1, trained.steps) * plan["work"]["learningRate"])
        controls, sent = encode(plan["update"], layout, change)
        file |= {_CONTROL + name: values for name, values in controls.items()}
        kept["control"] = state.get("control", 0) + sent

    # Real counts and scores would weaken local differential privacy.
    return save(file, {"examples": "1"} if is_noisy else metadata | _metadata(trained, scores)), kept


def _choose(plan: Json, tasks: list[LocalTask], training: Training) -> tuple[int, dict[str, float]]:
    """Returns the model with the lowest loss, and its scores if the plan asks for them."""
    needs_loss = len(tasks) > 1 or plan["strategy"] == "qfedavg"
    if not needs_loss and not plan.get("evaluate"):
        return 0, {}

    scores = [training.evaluate(task) for task in tasks]
    if not scores[0]:
        if needs_loss:
            raise InvalidInputError("The job needs each site's loss, but this site's training has no `evaluate`.")
        warn("This site reports no scores, because its training has no `evaluate`.", TrainingWarning)
        return 0, {}
    return min(enumerate(scores), key=lambda each: (math.isnan(each[1]["loss"]), each[1]["loss"]))


def _for_masking(plan: Json, delta: Array, trained: Trained) -> bytes:
    if plan["update"]["encoding"] == "randomMask":
        delta = encode(plan["update"], plan["model"]["tensors"], delta)[0]["values"]

    if np.abs(delta).max() > (limit := plan["secure"]["valueRange"]):
        warn(f"Weight changes beyond the job's secure.value_range of {limit} are clipped.", TrainingWarning)

    weight = 1 if plan.get("privacy") else min(trained.examples, plan["work"]["maxExamples"])
    if not plan.get("privacy") and weight < trained.examples:
        warn(
            f"This site's {trained.examples} examples count as the job's work.max_examples, {weight}.", TrainingWarning
        )
    return save({"values": delta, "weight": np.array(weight)})


def _metadata(trained: Trained, scores: dict[str, float]) -> dict[str, str]:
    values = {f"metric.{name}": value for name, value in trained.metrics.items()}
    for name in scores.keys() - {EVALUATED}:
        values[name if name == "loss" else f"metric.{name}"] = scores[name]
        if EVALUATED in scores:
            values[f"examples.{name}"] = scores[EVALUATED]

    values |= {"examples": trained.examples, "steps": trained.steps}
    return {name: repr(value) for name, value in values.items()}


def _prefix(cluster: int) -> str:
    return f"{_CLUSTER}{cluster}/" if cluster else ""
