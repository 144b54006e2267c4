"""The scikit-learn estimators that skl2onnx converts, one at a time."""

from collections.abc import Callable
from typing import Any, NamedTuple

import numpy as np
import onnx
from skl2onnx import convert_sklearn
from skl2onnx.common.data_types import DoubleTensorType, FloatTensorType
from skl2onnx.common.exceptions import MissingConverter, MissingShapeCalculator

from .._onnx_runtime import onnxruntime
from ..errors import ConversionError
from .graph import DOUBLE, FLOAT, OPSETS
from .table import Table

_FATAL = 4

# Far above the rounding errors of 32-bit arithmetic.
_PROBE_TOLERANCE = 1e-3

_Run = Callable[[Any], list[Any]]


class Tensor(NamedTuple):
    name: str
    dtype: int
    width: int


def convert(estimator: Any, table: Table) -> list[Tensor]:
    """Adds the estimator to the graph in 64-bit arithmetic if the original uses it and ONNX Runtime has it."""
    # scikit-learn's trees compare 32-bit values, so a 64-bit graph would take other branches.
    has_trees = type(estimator).__module__.startswith(("sklearn.tree", "sklearn.ensemble"))
    dtypes = [FLOAT] if has_trees or table.dtype == FLOAT else [DOUBLE, FLOAT]
    name = type(estimator).__name__

    failure = None
    for dtype in dtypes:
        matrix = table.matrix(dtype)
        try:
            model = _export(estimator, dtype, table.width)
            run = _load(model, dtype)
            # The declared types and shapes are not reliable.
            results = run(np.ones((2, table.width)))
        except (MissingConverter, MissingShapeCalculator) as error:
            raise ConversionError(
                f"{name}, or an estimator inside it, has no ONNX converter. Replace it, apply it before the model, "
                "or register a converter with skl2onnx.update_registered_converter."
            ) from error
        except Exception as error:  # noqa: BLE001 (converters and ONNX Runtime raise many unrelated types)
            failure = error
            continue

        if difference := _probe(estimator, run, table.width):
            table.graph.caveats.append(
                f"The converted {name} differs from the original outside the sample: {difference}. "
                "Replace this step, or compare the predictions on more of your data before you rely on them."
            )

        # The original raises an error, whereas ONNX's operators turn NaN into some class or branch.
        if table.graph.may_be_undefined and not _accepts_nan(estimator):
            reason = f"an earlier step produced NaN or infinity, which {name} does not accept"
            matrix = table.graph.require_finite(matrix, dtype, reason)

        tensors = table.graph.embed(model, [matrix])
        return [_describe(tensor, result) for tensor, result in zip(tensors, results, strict=True)]
    raise ConversionError(f"skl2onnx cannot convert this {name}: {failure}") from failure


def _accepts_nan(estimator: Any) -> bool:
    if hasattr(estimator, "__sklearn_tags__"):
        return bool(estimator.__sklearn_tags__().input_tags.allow_nan)
    return bool(estimator._get_tags()["allow_nan"]) if hasattr(estimator, "_get_tags") else False


def _export(estimator: Any, dtype: int, width: int) -> onnx.ModelProto:
    tensor_type = DoubleTensorType if dtype == DOUBLE else FloatTensorType
    model: onnx.ModelProto = convert_sklearn(
        estimator, initial_types=[("X", tensor_type([None, width]))], target_opset=dict(OPSETS)
    )

    # Probabilities must stay a tensor, and not every classifier accepts skl2onnx's option for that.
    for node in model.graph.node:
        if node.op_type == "ZipMap":
            node.CopyFrom(onnx.helper.make_node("Identity", list(node.input), list(node.output)))
    return model


def _load(model: onnx.ModelProto, dtype: int) -> _Run:
    for output in model.graph.output:
        output.ClearField("type")

    options = onnxruntime.SessionOptions()
    options.log_severity_level = _FATAL
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession(model.SerializeToString(), options, ["CPUExecutionProvider"])
    return lambda rows: list(session.run(None, {"X": rows.astype(np.float64 if dtype == DOUBLE else np.float32)}))


def _probe(estimator: Any, run: _Run, width: int) -> str | None:
    """Describes the first unusual row for which the conversion gives other numbers than the estimator."""
    if hasattr(estimator, "predict_proba"):
        method, output = estimator.predict_proba, 1
    elif hasattr(estimator, "predict") and not hasattr(estimator, "transform"):
        method, output = estimator.predict, 0
    elif hasattr(estimator, "transform"):
        method, output = estimator.transform, -1
    else:
        return None

    spread = np.random.default_rng(0).normal(size=(3, width))
    probes = {"zeros": np.zeros(width), "small": abs(spread[0]), "signed": spread[1], "large": 100 * abs(spread[2])}
    for kind, row in probes.items():
        try:
            original = method(row[None])
            expected = np.ravel(original.toarray() if hasattr(original, "toarray") else original).astype(float)
            converted = np.ravel(run(row[None])[output]).astype(float)
        except Exception:  # noqa: BLE001, S112 (a row that either rejects, or a text label, gives no wrong number)
            continue

        allowed = _PROBE_TOLERANCE * max(1, np.abs(expected[np.isfinite(expected)]).max(initial=0))
        if expected.shape == converted.shape and not np.allclose(converted, expected, 0, allowed, equal_nan=True):
            values = kind if kind == "zeros" else f"{kind} numbers"
            return f"for a row of {values}, the step gives {converted[:4].round(4)} instead of {expected[:4].round(4)}"
    return None


def _describe(tensor: str, result: Any) -> Tensor:
    return Tensor(tensor, int(onnx.helper.np_dtype_to_tensor_dtype(result.dtype)), result.size // len(result))
