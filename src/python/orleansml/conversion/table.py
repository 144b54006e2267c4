"""The columns that flow between the steps of a pipeline."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from itertools import groupby
from typing import Any

import numpy as np

from ..errors import ConversionError
from .graph import BOOL, DOUBLE, FLOAT, INT64, ML, STRING, Graph

UNSUPPORTED = 0


@dataclass(frozen=True)
class Block:
    """Adjacent columns in one tensor of shape [rows, width]. A missing number is NaN, and missing text is ""."""

    tensor: str
    dtype: int
    """FLOAT or DOUBLE, whichever the original computes in; STRING for one text column; or UNSUPPORTED."""
    width: int = 1
    name: str = "a derived column"
    categories: Sequence[Any] | None = None
    """The categories, if the sample's column has the dtype category."""
    fill: str | None = None
    """What an imputer puts in the place of missing text. The next step applies it."""
    source: Any = None
    """The sample's whole column, as long as no step has computed other values from it."""


@dataclass(frozen=True)
class Table:
    graph: Graph
    blocks: Sequence[Block]
    is_sparse: bool = False
    """Whether the original is a sparse matrix, whose zeros XGBoost treats as missing."""

    @property
    def width(self) -> int:
        return sum(block.width for block in self.blocks)

    @property
    def dtype(self) -> int:
        return FLOAT if all(block.dtype == FLOAT for block in self.blocks) else DOUBLE

    def with_matrix(self, tensor: str, dtype: int, width: int | None = None, is_sparse: bool = False) -> "Table":
        return Table(self.graph, [Block(tensor, dtype, self.width if width is None else width)], is_sparse)

    def matrix(self, dtype: int) -> str:
        """Returns all columns as one tensor of numbers."""
        for block in self.blocks:
            require_supported(block)
            if block.dtype == STRING:
                raise ConversionError(
                    f"Expected numbers, but {block.name} holds text. Encode it in a scikit-learn pipeline or, "
                    "if the model was trained with the dtype category, give the sample that dtype."
                )
        return self.graph.concat([self.graph.cast(block.tensor, dtype) for block in self.blocks])

    def select(self, positions: Iterable[int]) -> "Table":
        places = [(i, offset) for i, block in enumerate(self.blocks) for offset in range(block.width)]

        blocks = []
        for i, run in groupby((places[position] for position in positions), key=lambda place: place[0]):
            block, offsets = self.blocks[i], [offset for _, offset in run]
            if block.width == 1:
                blocks += [block] * len(offsets)
                continue
            tensor = self.graph.op("Gather", block.tensor, self.graph.constant(offsets, INT64), axis=1)
            blocks.append(Block(tensor, block.dtype, len(offsets)))
        return replace(self, blocks=blocks)

    def columns(self) -> list[Block]:
        return [self.select([position]).blocks[0] for position in range(self.width)]


def require_supported(block: Block) -> None:
    if block.dtype == UNSUPPORTED:
        raise ConversionError(
            f"Expected numbers, booleans or text, but the model reads {block.name}. "
            "Derive numbers from it before the pipeline, and train on those."
        )


def is_missing(graph: Graph, block: Block) -> str:
    if block.dtype != STRING:
        return graph.op("IsNaN", block.tensor)
    return graph.cast(lookup(graph, block.tensor, {"": 1}, 0), BOOL)


def lookup(graph: Graph, text: str, codes: dict[str, int], default: int) -> str:
    keys, values = list(codes), [int(code) for code in codes.values()]
    return graph.op("LabelEncoder", text, domain=ML, keys_strings=keys, values_int64s=values, default_int64=default)


def positions_in(graph: Graph, block: Block, categories: Sequence[Any], missing: int, unknown: int) -> str:
    """Returns the position of each value of one column among the categories, as integers of shape [rows, 1]."""
    require_supported(block)
    if any(isinstance(category, str) != (block.dtype == STRING) for category in categories):
        held = "text" if block.dtype == STRING else "numbers"
        raise ConversionError(
            f"The model was trained on categories such as {categories[0]!r}, but {block.name} holds {held}. "
            "Give the sample the dtypes of the training data."
        )

    if block.dtype == STRING:
        return lookup(graph, block.tensor, {str(c): i for i, c in enumerate(categories)} | {"": missing}, unknown)

    # The lookup operator has no 64-bit float keys in this version of ONNX.
    known = np.array([*categories, np.nan], float)
    matches = graph.op("Equal", graph.cast(block.tensor, DOUBLE), graph.constant(known, DOUBLE))
    candidates = graph.op("Where", matches, graph.constant(np.arange(len(known)), INT64), graph.constant(-1, INT64))
    found = graph.op("ReduceMax", candidates, graph.constant([1], INT64))

    is_unknown = graph.op("Less", found, graph.constant(0, INT64))
    found = graph.op("Where", is_unknown, graph.constant(unknown, INT64), found)
    return graph.op("Where", is_missing(graph, block), graph.constant(missing, INT64), found)


def category_codes(graph: Graph, block: Block, categories: Sequence[Any]) -> Block:
    """Returns the codes that boosting libraries use for a pandas category. Unseen categories are missing."""
    positions = positions_in(graph, block, categories, len(categories), len(categories))
    codes = graph.constant([*range(len(categories)), np.nan], FLOAT)
    return Block(graph.op("Gather", codes, positions), FLOAT)


def normalize_rows(graph: Graph, matrix: str, dtype: int, norm: str, least: float = 0) -> str:
    """Divides each row by its norm: l1, l2 or max. A row whose norm does not exceed `least` stays as it is."""
    terms = graph.op("Mul", matrix, matrix) if norm == "l2" else graph.op("Abs", matrix)
    norms = graph.op("ReduceMax" if norm == "max" else "ReduceSum", terms, graph.constant([1], INT64))
    norms = graph.op("Sqrt", norms) if norm == "l2" else norms

    is_scaled = graph.op("Greater", norms, graph.constant(least, dtype))
    return graph.op("Div", matrix, graph.op("Where", is_scaled, norms, graph.constant(1, dtype)))


def as_missing(graph: Graph, matrix: str, value: float, dtype: int) -> str:
    is_value = graph.op("Equal", matrix, graph.constant(value, dtype))
    return graph.op("Where", is_value, graph.constant(np.nan, dtype), matrix)
