"""OneHotEncoder, OrdinalEncoder and TargetEncoder, as tables of what the fitted encoder returns."""

from typing import Any

import numpy as np
import pandas as pd
from scipy import sparse

from .graph import DOUBLE, INT64, STRING, Graph
from .table import Block, Table, positions_in

_UNSEEN_TEXT = "\x01unseen"


def convert(encoder: Any, table: Table) -> Table:
    is_one_hot = type(encoder).__name__ == "OneHotEncoder"
    if is_one_hot:
        widths = encoder._n_features_outs
    else:
        widths = [len(encoder.get_feature_names_out()) // table.width] * table.width
    starts = np.cumsum([0, *widths])

    blocks = []
    for i, column in enumerate(table.columns()):
        if widths[i] > 0:
            blocks.append(_encode(table.graph, encoder, i, column, slice(starts[i], starts[i + 1]), is_one_hot))
    return Table(table.graph, blocks, is_one_hot and encoder.sparse_output)


def _encode(graph: Graph, encoder: Any, feature: int, column: Block, outputs: slice, is_one_hot: bool) -> Block:
    known = [category for category in encoder.categories_[feature] if not pd.isna(category)]
    rows = [_transform(encoder, feature, known)[:, outputs]]

    # A value that the encoder rejects gets a position beyond the table, so that the served model rejects it too.
    positions = []
    for value in (_missing_value(encoder.categories_[feature], column), _unseen_value(known, column)):
        try:
            rows.append(_transform(encoder, feature, [value])[:, outputs])
            positions.append(len(known) + len(rows) - 2)
        except (ValueError, TypeError):
            positions.append(len(known) + 2)

    encodings = sparse.vstack(rows).tocsr()
    codes = graph.reshape(positions_in(graph, column, known, *positions), -1)
    reason = f"{column.name} has a value that the encoder was not fitted on"
    width = outputs.stop - outputs.start

    if not is_one_hot:
        return Block(graph.op("Gather", graph.constant(encodings.toarray(), DOUBLE), codes, name=reason), DOUBLE, width)

    # The position of each row's 1, or -1: the dense table would be quadratic in the number of categories.
    hot = (encodings @ np.arange(1, width + 1) - 1).reshape(-1, 1)
    position = graph.op("Gather", graph.constant(hot, INT64), codes, name=reason)
    return Block(
        graph.cast(graph.op("Equal", position, graph.constant(np.arange(width), INT64)), DOUBLE), DOUBLE, width
    )


def _missing_value(categories: Any, column: Block) -> Any:
    # An imputer replaces NaN but not None, which then becomes a category of its own.
    if any(category is None for category in categories):
        return None
    return np.nan if column.fill is None else column.fill


def _unseen_value(known: list[Any], column: Block) -> Any:
    if column.dtype == STRING or any(isinstance(category, str) for category in known):
        return _UNSEEN_TEXT
    return 2 * max((abs(float(category)) for category in known), default=0) + 2


def _transform(encoder: Any, feature: int, values: list[Any]) -> Any:
    """Encodes values of one feature, next to a valid value of every other feature."""
    columns = [pd.Series(categories[:1].repeat(len(values))) for categories in encoder.categories_]
    columns[feature] = pd.Series(values, dtype=object if encoder.categories_[feature].dtype.kind in "OUS" else None)

    frame = pd.concat(columns, axis=1).set_axis(getattr(encoder, "feature_names_in_", range(len(columns))), axis=1)
    encoded = encoder.transform(frame)
    return sparse.csr_matrix(encoded if sparse.issparse(encoded) else np.asarray(encoded, float))
