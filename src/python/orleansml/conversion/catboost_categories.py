"""CatBoost's categorical features.

A model knows categories only by their hashes, and ONNX cannot hash strings. The graph therefore looks up the hashes
of the sample's categories, which must include all that the model knows.
"""

import json
import math
import tempfile
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from ..errors import ConversionError
from .graph import FLOAT, INT64, ML, STRING, Graph
from .table import Block, positions_in

_MULTIPLIER = 0x4906BA494954CB65
_EMPTY_KEY = 2**64 - 1
_UNSEEN_HASH = 2**31 - 1
_MAX_COMBINATIONS = 20_000_000


def signed(category_hash: int) -> int:
    return (category_hash + 2**31) % 2**32 - 2**31


def export_json(model: Any, columns: list[Block]) -> Any:
    """Returns the model's JSON, with the hashes of the sample's categories."""
    import catboost

    categorical = model.get_cat_feature_indices()
    names = {i: pd.Series([str(category) for category in _categories_of(columns[i])]) for i in categorical}

    pool = None
    if categorical:
        frame = pd.DataFrame(names).ffill().reindex(columns=range(len(columns)), fill_value=0.0)
        pool = catboost.Pool(frame.set_axis(model.feature_names_, axis=1), cat_features=categorical)

    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "model.json")
        model.save_model(str(path), format="json", pool=pool)
        return json.loads(path.read_bytes())


class Categories:
    """Computes the hashes of categorical features, and the target statistics of them and their combinations."""

    def __init__(self, graph: Graph, exported: Any, columns: list[Block], numbers: list[Block]) -> None:
        self._graph = graph
        self._numbers = numbers
        self._tables = exported.get("ctr_data") or {}
        self._rows: dict[str, str] = {}

        info = exported["features_info"]
        features = info.get("categorical_features") or []
        by_name = {entry["value"]: signed(entry["hash"]) for entry in info.get("cat_features_hash") or []}

        self._columns = [columns[feature["flat_feature_index"]] for feature in features]
        self._known = [[by_name[str(category)] for category in _categories_of(column)] for column in self._columns]
        self._hashes = [self._look_up(column, known) for column, known in zip(self._columns, self._known, strict=True)]
        for index, feature in enumerate(features):
            self._require_all_categories(index, feature.get("values") or [], info.get("ctrs") or [])

    def hashes(self, feature: int) -> str:
        return self._hashes[feature]

    def statistic(self, ctr: Any) -> str:
        """Returns one target statistic, which CatBoost calls a CTR, as floats of shape [rows, 1]."""
        keys, counts = self._table(ctr)
        if ctr["identifier"] not in self._rows:
            self._rows[ctr["identifier"]] = self._graph.op(
                "LabelEncoder",
                self._combined_hash(ctr["elements"]),
                domain=ML,
                keys_int64s=keys.view(np.int64).tolist(),
                values_int64s=list(range(len(keys))),
                default_int64=len(keys),
            )

        # The last row is for combinations that training did not see.
        good, total = self._counts(ctr, np.vstack([counts, np.zeros_like(counts[:1])]))
        prior, weight = np.float32(ctr["prior_numerator"]), np.float32(ctr["prior_denomerator"])
        values = ((good + prior) / (total + weight) + np.float32(ctr["shift"])) * np.float32(ctr["scale"])
        return self._graph.op("Gather", self._graph.constant(values, FLOAT), self._rows[ctr["identifier"]])

    def _look_up(self, column: Block, known: list[int]) -> str:
        categories = _categories_of(column)
        missing = categories.index(column.fill or "") if column.dtype == STRING else len(categories)
        positions = positions_in(self._graph, column, categories, missing, len(categories))
        return self._graph.op("Gather", self._graph.constant([*known, _UNSEEN_HASH], INT64), positions)

    def _table(self, ctr: Any) -> tuple[Any, Any]:
        data = self._tables[ctr["identifier"]]
        entries = np.array(data["hash_map"], object).reshape(-1, data["hash_stride"])
        keys = np.array([int(key) for key in entries[:, 0]], np.uint64)
        is_used = keys != np.uint64(_EMPTY_KEY)
        return keys[is_used], entries[is_used, 1:].astype(np.float32)

    def _counts(self, ctr: Any, counts: Any) -> tuple[Any, Any]:
        kind, border = ctr["ctr_type"], ctr["target_border_idx"]
        if kind in ("Counter", "FeatureFreq"):
            return counts[:, 0], np.float32(self._tables[ctr["identifier"]]["counter_denominator"])
        if kind == "Buckets":
            return counts[:, border], counts.sum(axis=1)
        if kind == "Borders":
            return counts[:, border + 1 :].sum(axis=1), counts.sum(axis=1)
        return counts[:, 0], counts[:, 1]

    def _combined_hash(self, elements: list[Any]) -> str:
        graph = self._graph
        multiplier, combined = graph.constant(_MULTIPLIER, INT64), graph.constant(0, INT64)
        for element in elements:
            term = graph.op("Mul", multiplier, self._element(element))
            combined = graph.op("Mul", multiplier, graph.op("Add", combined, term))
        return combined

    def _element(self, element: Any) -> str:
        graph = self._graph
        if element["combination_element"] == "float_feature":
            number = self._numbers[element["float_feature_index"]].tensor
            return graph.cast(graph.op("Greater", number, graph.constant(element["border"], FLOAT)), INT64)

        hashes = self.hashes(element["cat_feature_index"])
        if element["combination_element"] == "cat_feature_value":
            return hashes
        return graph.cast(graph.op("Equal", hashes, graph.constant(signed(element["value"]), INT64)), INT64)

    def _require_all_categories(self, feature: int, one_hot: list[int], ctrs: list[Any]) -> None:
        """A category that the sample lacks would be served as if training had never seen it."""
        element = {"cat_feature_index": feature, "combination_element": "cat_feature_value"}
        using = [ctr for ctr in ctrs if element in ctr["elements"]]

        is_complete = {signed(value) for value in one_hot} <= set(self._known[feature])
        if using and is_complete:
            simplest = min(using, key=self._combinations)
            is_complete = bool(np.isin(self._table(simplest)[0], self._possible_keys(simplest)).all())

        if not is_complete:
            raise ConversionError(
                f"The sample lacks categories that the model was trained on, in or combined with "
                f"{self._columns[feature].name}. CatBoost stores only their hashes: pass the training rows as the sample."
            )

    def _choices(self, element: Any) -> list[int]:
        is_category = element["combination_element"] == "cat_feature_value"
        return self._known[element["cat_feature_index"]] if is_category else [0, 1]

    def _combinations(self, ctr: Any) -> int:
        return math.prod(len(self._choices(element)) for element in ctr["elements"])

    def _possible_keys(self, ctr: Any) -> Any:
        if self._combinations(ctr) > _MAX_COMBINATIONS:
            raise ConversionError("The model has too many combinations of categories. Train with max_ctr_complexity=1.")

        multiplier, keys = np.uint64(_MULTIPLIER), np.zeros(1, np.uint64)
        for element in ctr["elements"]:
            terms = multiplier * np.array(self._choices(element), np.int64).view(np.uint64)
            keys = multiplier * np.add.outer(keys, terms).ravel()
        return keys


def _categories_of(column: Block) -> list[Any]:
    if column.source is None:
        raise ConversionError(
            "CatBoost's categorical features must be columns of a DataFrame, which earlier steps may only impute."
        )

    values = list(column.source.dropna().unique() if column.categories is None else column.categories)
    if column.dtype == STRING:
        return list(dict.fromkeys([*values, column.fill or ""]))
    return [int(value) for value in values]
