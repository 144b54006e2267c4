"""Runs an OrleansMl model with ONNX Runtime. MLflow imports this module in `mlflow.pyfunc.load_model`."""

import json
import os
import re
from pathlib import Path
from typing import Any

# ONNX Runtime starts its telemetry when it is imported.
os.environ.setdefault("ORT_DISABLE_TELEMETRY", "1")

import numpy as np
import onnxruntime
import pandas as pd

FLOATS = {"FP16": "float16", "FP32": "float32", "FP64": "float64"}
MISSING_INTEGER = np.iinfo(np.int64).min


class Model:
    """Maps columns to the graph's inputs, and returns labels or values as `invocations` does."""

    def __init__(self, path: Path) -> None:
        self.signature = json.loads(path.with_name("signature.json").read_text(encoding="utf-8"))
        if names := [spec["name"] for spec in self.signature["inputs"] if spec.get("preprocessed")]:
            raise NotImplementedError(
                f"pyfunc cannot run this model, because OrleansMl decodes or tokenizes its inputs {names}. "
                "Send images and text to the cluster's invocations endpoint. The ONNX file itself takes preprocessed "
                "tensors (resized pixels or token IDs), as its metadata 'orleansml.preprocessing' describes."
            )
        self.session = onnxruntime.InferenceSession(str(path), providers=["CPUExecutionProvider"])

    def predict(self, data: Any, params: Any = None) -> Any:
        feed = {
            spec["name"]: read_input(spec, data, len(self.signature["inputs"])) for spec in self.signature["inputs"]
        }
        names = [spec["name"] for spec in self.signature["outputs"] if not spec.get("auxiliary")]
        outputs = {
            name: values.ravel() if values.ndim == 2 and values.shape[1] == 1 else values
            for name, values in zip(names, self.run(names, feed), strict=True)
        }

        if label := self.find_label(names):
            return self.read_labels(outputs[label])
        return outputs[names[0]] if len(names) == 1 else outputs

    def run(self, names: list[str], feed: dict[str, Any]) -> Any:
        if not self.signature.get("rowByRow"):
            return self.session.run(names, feed)

        count = len(next(iter(feed.values())))
        rows = [self.session.run(names, {name: feed[name][i : i + 1] for name in feed}) for i in range(count)]
        return [np.concatenate(output) for output in zip(*rows, strict=True)]

    def find_label(self, names: list[str]) -> str | None:
        if len(names) > 2:
            return None
        paired = (name for name in names if f"{name}_probabilities" in names or f"{name}_probability" in names)
        return self.signature.get("labelOutput") or next(paired, None)

    def read_labels(self, values: Any) -> Any:
        classes = self.signature["classLabels"]
        if renamed := self.signature.get("classValues"):
            values = np.array([classes[renamed.index(str(value))] for value in values])
        elif values.dtype == bool and len(classes) == 2:
            values = np.array(classes)[values.astype(int)]

        if values.dtype.kind in "OU" and classes and all(re.fullmatch(r"0|-?[1-9]\d*|true|false", c) for c in classes):
            return np.array([json.loads(value) for value in values])
        return values


def read_input(spec: dict[str, Any], data: Any, input_count: int) -> Any:
    name = spec.get("column") or spec["name"]
    is_frame = isinstance(data, pd.DataFrame)
    if is_frame and spec.get("columns"):
        values = data[spec["columns"]].to_numpy()
    elif (is_frame or isinstance(data, dict)) and (name in data or spec["name"] in data):
        values = np.asarray(data[name if name in data else spec["name"]])
    elif input_count == 1 and not isinstance(data, dict) and not (is_frame and "kind" in spec):
        values = np.asarray(data)
    else:
        raise ValueError(f"The input has no column '{name}'. Pass a DataFrame with the model's columns.")

    if values.dtype == object and values.size and np.ndim(values.flat[0]):
        values = np.stack(list(values))
    values = convert(spec, name, values)
    return values.reshape(-1, 1) if values.ndim == 1 and len(spec["shape"]) == 2 else values


def convert(spec: dict[str, Any], name: str, values: Any) -> Any:
    datatype, missing = spec["datatype"], pd.isna(values)
    if missing.any() and not spec.get("allowsMissing"):
        raise ValueError(f"The column '{name}' has missing values, which the model does not accept. Fill them in.")

    if datatype == "BYTES":
        known = set(spec.get("values", []))
        strings = ["" if gap else to_text(value, known) for value, gap in zip(values.flat, missing.flat, strict=True)]
        return np.array(strings, dtype=object).reshape(values.shape)
    if spec.get("kind") == "date":
        dates = pd.to_datetime(values.ravel(), format="mixed", utc=True).as_unit("us")
        return dates.asi8.reshape(values.shape)
    if datatype in FLOATS:
        return np.where(missing, np.nan, values).astype(FLOATS[datatype])

    filled = np.where(missing, 0, values) if missing.any() else values
    converted = filled.astype(datatype.lower())
    if (converted != filled).any():
        raise ValueError(f"The column '{name}' has values that are not of the type {datatype}.")
    return np.where(missing, MISSING_INTEGER, converted) if missing.any() else converted


def to_text(value: Any, known: set[str]) -> str:
    """Spells a category as in training: pandas turns 1 into 1.0 in a column with missing values, and true into True."""
    text = str(value)
    if text in known:
        return text
    if isinstance(value, float | np.floating) and float(value).is_integer():
        return str(int(value))
    return text.lower() if isinstance(value, bool | np.bool_) else text


def _load_pyfunc(path: str) -> Model:
    return Model(Path(path))
