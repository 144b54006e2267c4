"""What differs between the libraries whose models can be deployed."""

import re
from collections.abc import Sequence
from typing import Any

import numpy as np

from ..errors import ConversionError
from . import catboost_models, lightgbm_models, xgboost_models
from .outputs import Outputs
from .table import Table

_BOOSTERS = {"lightgbm": lightgbm_models, "xgboost": xgboost_models, "catboost": catboost_models}


def library_of(model: Any) -> str:
    """Looks at the base classes, so that no library is imported that the model does not use."""
    packages = {base.__module__.partition(".")[0] for base in type(model).__mro__}
    for library in (*_BOOSTERS, "torch", "sklearn"):
        if library in packages:
            return library
    raise ConversionError(
        f"Expected a model of scikit-learn, LightGBM, XGBoost, CatBoost or PyTorch, got {type(model).__name__}. "
        "Export other models to ONNX, and register them with 'oml model import'."
    )


def is_booster(model: Any) -> bool:
    return library_of(model) in _BOOSTERS


def convert_booster(model: Any, table: Table) -> Outputs[str]:
    outputs: Outputs[str] = _BOOSTERS[library_of(model)].convert(model, table)
    return outputs


def training_columns(model: Any) -> Sequence[str] | None:
    """Returns the names of the columns that the model was trained on; None if it was trained on an array."""
    library = library_of(model)
    if library == "lightgbm" and hasattr(model, "feature_name"):
        names = model.feature_name()
    else:
        attributes = ("feature_names_in_", "feature_names_", "feature_names")
        names = next((found for a in attributes if (found := getattr(model, a, None)) is not None), [])

    # LightGBM and CatBoost make up names for the columns of an array.
    is_made_up = all(re.fullmatch(f"(Column_)?{i}", str(name)) for i, name in enumerate(names))
    return None if is_made_up else [str(name) for name in names]


def predict(model: Any, rows: Any) -> tuple[Any, Any]:
    """Returns the original's main prediction, and its probabilities if it has a separate method for them."""
    library = library_of(model)
    if library == "xgboost" and not hasattr(model, "get_booster"):
        import xgboost

        return model.predict(xgboost.DMatrix(rows, enable_categorical=True), validate_features=False), None
    if library == "catboost" and len(model.classes_):
        return model.predict(rows, "Class"), model.predict(rows, "Probability")

    if not hasattr(model, "predict"):
        transformed = model.transform(rows)
        return transformed.toarray() if hasattr(transformed, "toarray") else transformed, None
    return model.predict(rows), model.predict_proba(rows) if hasattr(model, "predict_proba") else None


def expected_outputs(model: Any, rows: Any, prediction: Any, probabilities: Any, graph: Outputs[str]) -> Outputs[Any]:
    """Arranges the original's predictions like the graph's outputs."""
    prediction = np.asarray(prediction)
    if graph.classes is None:
        distances = {"distances": np.asarray(model.transform(rows))} if "distances" in graph.values else {}
        return Outputs(values={"": prediction, **distances})

    if hasattr(model, "classes_"):
        if prediction.size != len(prediction):
            raise ConversionError("Multi-label classifiers are not supported. Deploy one model per label.")
        # CatBoost may return its labels as text.
        positions = {key: i for i, label in enumerate(graph.classes) for key in (str(label), label)}
        return Outputs(graph.classes, np.array([positions[label] for label in prediction.ravel()]), probabilities)

    # A native booster returns probabilities, except with XGBoost's multi:softmax.
    if prediction.ndim == 1 and _returns_classes(model):
        return Outputs(graph.classes, prediction.astype(int))
    if prediction.ndim == 1:
        prediction = np.column_stack([1 - prediction, prediction])
    return Outputs(graph.classes, prediction.argmax(axis=1), prediction)


def _returns_classes(booster: Any) -> bool:
    return hasattr(booster, "save_config") and '"multi:softmax"' in booster.save_config()
