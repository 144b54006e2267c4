"""What each kind of model can do. test_task_contract.py checks every cell; running this file writes the manual's page."""

from pathlib import Path
from typing import NamedTuple

PAGE = Path(__file__).resolve().parents[2] / "docs/reference/models/capabilities.md"


class Kind(NamedTuple):
    title: str
    search_metric: str = ""


class Limit(NamedTuple):
    """Cells that the product declines. `error` is a pattern for the message, and `reason` is the manual's text."""

    kinds: list[str]
    capabilities: list[str]
    error: str
    reason: str
    cell: str = "no"


KINDS = {
    "classification": Kind("classification of tables", "log_loss"),
    "regression": Kind("regression", "rmse"),
    "text": Kind("classification of text", "log_loss"),
    "photos": Kind("classification of photos", "log_loss"),
    "imported": Kind("imported ONNX", "rmse"),
    "ranking": Kind("`ranking`", "ndcg_at_10"),
    "anomaly": Kind("`anomaly`", "roc_auc"),
    "forecast": Kind("`forecast`"),
    "recommendation": Kind("`recommendation`"),
    "loss": Kind("own `loss`", "loss"),
    "causal_lm": Kind("`causal_lm`", "loss"),
    "token_classification": Kind("`token_classification`", "entity_f1"),
    "semantic_segmentation": Kind("`semantic_segmentation`", "mean_iou"),
    "reranking": Kind("`reranking`", "ndcg_at_10"),
    "text_embedding": Kind("`text_embedding`", "ndcg_at_10"),
    "online": Kind("online run"),
    "federated": Kind("federated job"),
    "learner": Kind("learner"),
}

TABLES = {
    "Evaluation": {
        "evaluate": "evaluate",
        "compare": "compare",
        "slices": "slices",
        "gate": "`if: better`",
        "report": "report",
        "live_quality": "live quality",
    },
    "Training and packaging": {
        "search": "search",
        "folds": "cross-validation",
        "feature_views": "feature views",
        "bundle": "bundle",
    },
    "Predictions": {
        "http": "HTTP",
        "python": "Python",
        "grpc": "gRPC",
        "grains": "grains",
        "typed": "`IPredictor`",
        "subscription": "subscription",
        "batch": "batch job",
        "explain": "explain",
    },
}
CAPABILITIES = [capability for columns in TABLES.values() for capability in columns]

LIMITS = [
    Limit(
        ["causal_lm", "semantic_segmentation", "text_embedding"],
        ["live_quality"],
        "quality",
        "The metric cannot be computed from a served prediction and a label. Compare versions on a labeled dataset.",
    ),
    Limit(
        ["learner"],
        ["evaluate", "compare", "slices", "gate", "report", "bundle", "grpc", "subscription", "batch"],
        "not found|[Nn]o model|no version",
        "A learner belongs to a topic, and is not a model with versions. Use its shared model. "
        "A subscription waits for a model of that name, and its status says so.",
    ),
    Limit(
        ["forecast", "recommendation", "online", "federated", "learner"],
        ["search", "folds"],
        "cross.validation|unknown key|defines a learner",
        "There are no folds, which searches need too. A forecast is backtested, a recommender is tested on its newest "
        "events, online runs and learners score each event before they learn it, and devices keep their rows.",
    ),
    Limit(
        ["forecast", "recommendation", "federated"],
        ["feature_views"],
        "features: this setting does not apply|unknown key 'features'",
        "A forecast reads its history and its `known` columns, a recommender its own view of the histories, and a device "
        "its own rows.",
    ),
    Limit(["photos", "semantic_segmentation"], ["feature_views"], "holds images", "A feature view cannot hold images."),
    Limit(
        ["imported", "loss", "text_embedding"],
        ["feature_views"],
        "requests must include",
        "Requests must include an imported graph's numbers and an encoder's text. A note of the run names them.",
        "training only",
    ),
    Limit(["forecast"], ["explain"], "history of a series", "A forecast depends on its series' history."),
    Limit(
        ["token_classification", "semantic_segmentation", "recommendation"],
        ["explain"],
        "no numeric output",
        "Spans, masks and lists of items are not numbers.",
    ),
    Limit(
        ["causal_lm", "text_embedding"],
        ["typed"],
        "do not match a label",
        "A prediction holds one label or number. Use `IInferenceClient` for tensors.",
    ),
    Limit(
        ["recommendation"],
        ["report"],
        "has learned all of its rows",
        "A recommender has learned all of its rows. Use its run's scores, or evaluate it on newer events.",
        "no scores",
    ),
]

INTRODUCTION = """# What each kind of model supports

<!-- Generated from tests/python/task_matrix.py by scripts/docs. -->

A test runs every cell. A request that is marked "no" is rejected when you send it, and the number refers to the \
[reason](#reasons).

An imported model is searched, cross-validated and joined with feature views by fine-tuning it. An anomaly model needs \
labels for everything that scores it, except its report. A forecast's bundle holds no history. Live quality scores an own loss \
by the error of its numeric output. `IPredictor` returns spans as JSON, and a mask as a data URL.
"""


def find_limit(kind, capability):
    return next((limit for limit in LIMITS if kind in limit.kinds and capability in limit.capabilities), None)


def describe(kind, capability):
    limit = find_limit(kind, capability)
    return f"{limit.cell} ({LIMITS.index(limit) + 1})" if limit else "yes"


def render():
    lines = [INTRODUCTION]
    for heading, columns in TABLES.items():
        lines += [f"## {heading}\n", f"| model | {' | '.join(columns.values())} |", "|---" * (len(columns) + 1) + "|"]
        for key, kind in KINDS.items():
            lines.append(f"| {kind.title} | {' | '.join(describe(key, column) for column in columns)} |")
        lines.append("")

    reasons = [f"{number}. {limit.reason}" for number, limit in enumerate(LIMITS, 1)]
    return "\n".join([*lines, "## Reasons\n", *reasons, ""])


if __name__ == "__main__":
    PAGE.write_text(render())
