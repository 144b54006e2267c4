"""CatBoost's models, through its own ONNX export."""

import tempfile
from pathlib import Path
from typing import Any

import onnx

from ..errors import ConversionError
from .graph import DOUBLE, FLOAT
from .outputs import Outputs, classifier
from .table import Table


def convert(model: Any, table: Table) -> Outputs[str]:
    _require_numeric_features(model)
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "model.onnx")
        model.save_model(str(path), format="onnx")
        exported = onnx.load(path)

    graph = table.graph
    scores = graph.cast(graph.embed(exported, [table.matrix(FLOAT)])[-1], DOUBLE)
    if len(model.classes_):
        return classifier(graph, scores, list(model.classes_))

    loss = model.get_all_params()["loss_function"]
    is_exponential = type(model).__name__ == "CatBoostRegressor" and loss.startswith(("Poisson", "Tweedie"))
    return Outputs(values={"": graph.op("Exp", scores) if is_exponential else scores})


def _require_numeric_features(model: Any) -> None:
    indices = model.get_cat_feature_indices() + model.get_text_feature_indices() + model.get_embedding_feature_indices()
    if indices:
        names = [model.feature_names_[i] for i in indices]
        raise ConversionError(
            f"CatBoost cannot export categorical, text or embedding features to ONNX, and the model has {names}. "
            "Encode them in a scikit-learn pipeline instead, for example with TargetEncoder or OneHotEncoder."
        )
