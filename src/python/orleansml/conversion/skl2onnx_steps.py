"""The scikit-learn estimators that skl2onnx converts, one at a time."""

from typing import Any, NamedTuple

import numpy as np
import onnx
import onnxruntime
from skl2onnx import convert_sklearn
from skl2onnx.common.data_types import DoubleTensorType, FloatTensorType
from skl2onnx.common.exceptions import MissingConverter, MissingShapeCalculator

from ..errors import ConversionError
from .graph import DOUBLE, FLOAT, OPSETS
from .table import Table

_FATAL = 4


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
            results = _test_run(model, dtype, table.width)
        except (MissingConverter, MissingShapeCalculator) as error:
            raise ConversionError(
                f"{name}, or an estimator inside it, has no ONNX converter. Replace it, apply it before the model, "
                "or register a converter with skl2onnx.update_registered_converter."
            ) from error
        except Exception as error:  # noqa: BLE001 (converters and ONNX Runtime raise many unrelated types)
            failure = error
            continue

        tensors = table.graph.embed(model, [matrix])
        return [_describe(tensor, result) for tensor, result in zip(tensors, results, strict=True)]
    raise ConversionError(f"skl2onnx cannot convert this {name}: {failure}") from failure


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


def _test_run(model: onnx.ModelProto, dtype: int, width: int) -> list[Any]:
    """Returns the outputs for two rows, because the declared types and shapes are not reliable."""
    for output in model.graph.output:
        output.ClearField("type")

    options = onnxruntime.SessionOptions()
    options.log_severity_level = _FATAL
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession(model.SerializeToString(), options, ["CPUExecutionProvider"])
    return list(session.run(None, {"X": np.ones((2, width), np.float64 if dtype == DOUBLE else np.float32)}))


def _describe(tensor: str, result: Any) -> Tensor:
    return Tensor(tensor, int(onnx.helper.np_dtype_to_tensor_dtype(result.dtype)), result.size // len(result))
