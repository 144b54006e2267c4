"""scikit-learn's transformers. Each computes in the original's precision, because trees amplify rounding errors."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any

import numpy as np
import pandas as pd
from sklearn.feature_selection import SelectorMixin
from sklearn.pipeline import Pipeline

from ..errors import ConversionError
from . import encoders, skl2onnx_steps, text
from .graph import DOUBLE, FLOAT, STRING, Graph
from .table import Block, Table, is_missing, normalize_rows, require_supported


def transform(step: Any, table: Table) -> Table:
    # Samplers of imbalanced-learn act only in training.
    if step is None or (isinstance(step, str) and step == "passthrough") or hasattr(step, "fit_resample"):
        return table
    if isinstance(step, Pipeline):
        for _, inner in step.steps:
            table = transform(inner, table)
        return table

    require_width(step, table)
    if isinstance(step, SelectorMixin):
        return table.select(step.get_support(indices=True))
    if type(step).__module__.startswith("sklearn.") and type(step).__name__ in _CONVERTERS:
        return _CONVERTERS[type(step).__name__](step, table)

    graph = table.graph
    result = skl2onnx_steps.convert(step, table)[-1]
    graph.may_be_undefined |= type(step).__name__ == "PowerTransformer"
    dtype = FLOAT if result.dtype == FLOAT else DOUBLE
    return table.with_matrix(graph.reshape(graph.cast(result.name, dtype), -1, result.width), dtype, result.width)


def require_width(estimator: Any, table: Table) -> None:
    expected = getattr(estimator, "n_features_in_", None)
    if expected and expected != table.width:
        raise ConversionError(f"{type(estimator).__name__} was fitted on {expected} column(s), but gets {table.width}.")


def apply_function(graph: Graph, function: Any, tensor: str, dtype: int) -> str:
    one = graph.constant(1, dtype)
    if function is None:
        return tensor
    if function is np.log1p:
        return graph.op("Log", graph.op("Add", tensor, one))
    if function is np.expm1:
        return graph.op("Sub", graph.op("Exp", tensor), one)
    if function is np.square:
        return graph.op("Mul", tensor, tensor)
    if operator := {np.log: "Log", np.exp: "Exp", np.sqrt: "Sqrt", np.abs: "Abs"}.get(function):
        return graph.op(operator, tensor)

    raise ConversionError(
        f"The function {getattr(function, '__name__', function)} is Python code, which the cluster does not run when "
        "it serves a model. Apply it before the pipeline, or use one of NumPy's log, log1p, exp, expm1, sqrt, square "
        "and abs."
    )


def _function(step: Any, table: Table) -> Table:
    if step.func is None:
        return table
    table.graph.may_be_undefined = True
    tensor = apply_function(table.graph, step.func, table.matrix(table.dtype), table.dtype)
    return table.with_matrix(tensor, table.dtype, is_sparse=table.is_sparse)


def _column_transformer(step: Any, table: Table) -> Table:
    positions = step._transformer_to_input_indices
    branches = [
        (name, transform(inner, table.select(positions[name])))
        for name, inner, _ in step.transformers_
        if not _is_dropped(inner) and len(positions[name]) > 0
    ]
    return Table(table.graph, _side_by_side(branches, step.transformer_weights), step.sparse_output_)


def _feature_union(step: Any, table: Table) -> Table:
    branches = [(name, transform(inner, table)) for name, inner in step.transformer_list if not _is_dropped(inner)]
    is_sparse = any(branch.is_sparse for _, branch in branches)
    return Table(table.graph, _side_by_side(branches, step.transformer_weights), is_sparse)


def _is_dropped(step: Any) -> bool:
    return isinstance(step, str) and step == "drop"


def _side_by_side(branches: Sequence[tuple[str, Table]], weights: dict[str, float] | None) -> list[Block]:
    weighted = (_arithmetic(t, Mul=weights[name]) if weights and name in weights else t for name, t in branches)
    return [block for branch in weighted for block in branch.blocks]


def _arithmetic(table: Table, **operands: Any) -> Table:
    """Applies operators in order, each with a constant. Those whose operand is None are skipped."""
    graph, dtype = table.graph, table.dtype
    tensor = table.matrix(dtype)
    for operator, operand in operands.items():
        if operand is not None:
            tensor = graph.op(operator, tensor, graph.constant(operand, dtype))
    return table.with_matrix(tensor, dtype, is_sparse=table.is_sparse)


def _min_max_scaler(step: Any, table: Table) -> Table:
    low, high = step.feature_range if step.clip else (None, None)
    return _arithmetic(table, Mul=step.scale_, Add=step.min_, Max=low, Min=high)


def _max_abs_scaler(step: Any, table: Table) -> Table:
    low, high = (-1, 1) if getattr(step, "clip", False) else (None, None)
    return _arithmetic(table, Div=step.scale_, Max=low, Min=high)


def _normalizer(step: Any, table: Table) -> Table:
    graph, dtype = table.graph, table.dtype
    # For dense data, scikit-learn leaves a row as it is if its norm is within rounding error of zero.
    least = 0 if table.is_sparse else 10 * np.finfo(np.float32 if dtype == FLOAT else np.float64).eps
    rows = normalize_rows(graph, table.matrix(dtype), dtype, step.norm, float(least))
    return table.with_matrix(rows, dtype, is_sparse=table.is_sparse)


def _simple_imputer(step: Any, table: Table) -> Table:
    graph = table.graph
    blocks, flags, start = [], [], 0
    for block in table.blocks:
        require_supported(block)
        fills = step.statistics_[start : start + block.width]
        start += block.width

        missing = _is_imputed(graph, block, step.missing_values)
        flags.append(Block(graph.cast(missing, table.dtype), table.dtype, block.width))
        if block.dtype == STRING:
            blocks.append(replace(block, fill=str(fills[0]), categories=None))
        elif any(isinstance(fill, str) for fill in fills):
            raise ConversionError(f"SimpleImputer fills {block.name}, which holds numbers, with the text {fills[0]!r}.")
        else:
            filled = graph.op("Where", missing, graph.constant(fills.astype(float), block.dtype), block.tensor)
            blocks.append(replace(block, tensor=filled, categories=None))

    # A column without any value in training is dropped.
    imputed = replace(table, blocks=blocks).select(np.flatnonzero(~pd.isna(step.statistics_)).tolist())
    if step.indicator_ is None:
        return imputed
    return replace(imputed, blocks=[*imputed.blocks, *Table(graph, flags).select(step.indicator_.features_).blocks])


def _is_imputed(graph: Graph, block: Block, marker: Any) -> str:
    if pd.isna(marker) or marker == "":
        return is_missing(graph, block)
    if block.dtype == STRING:
        raise ConversionError(f"SimpleImputer(missing_values={marker!r}) is not supported for text. Use np.nan.")
    return graph.op("Equal", block.tensor, graph.constant(marker, block.dtype))


_CONVERTERS: dict[str, Callable[[Any, Table], Table]] = {
    "ColumnTransformer": _column_transformer,
    "FeatureUnion": _feature_union,
    "FunctionTransformer": _function,
    "FrozenEstimator": lambda step, table: transform(step.estimator, table),
    "SimpleImputer": _simple_imputer,
    "StandardScaler": lambda step, table: _arithmetic(
        table, Sub=step.mean_ if step.with_mean else None, Div=step.scale_
    ),
    "RobustScaler": lambda step, table: _arithmetic(table, Sub=step.center_, Div=step.scale_),
    "MinMaxScaler": _min_max_scaler,
    "MaxAbsScaler": _max_abs_scaler,
    "Normalizer": _normalizer,
    "OneHotEncoder": encoders.convert,
    "OrdinalEncoder": encoders.convert,
    "TargetEncoder": encoders.convert,
    "CountVectorizer": text.convert_vectorizer,
    "TfidfVectorizer": text.convert_vectorizer,
    "TfidfTransformer": text.convert_tfidf,
}
