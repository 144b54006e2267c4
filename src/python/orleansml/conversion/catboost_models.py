"""CatBoost's models, from their JSON form: its own ONNX export rejects categorical features and boolean labels."""

from functools import partial
from typing import Any, NamedTuple

from ..errors import ConversionError
from .catboost_categories import Categories, export_json, signed
from .graph import DOUBLE, FLOAT
from .outputs import Outputs, classifier, logit_probabilities
from .table import Block, Table
from .trees import Ensemble, Leaf, Split


class _Condition(NamedTuple):
    """A column exceeds a border, or equals the hash in a list."""

    column: int
    test: float | list[int]
    holds_if_missing: bool = False

    def split(self, if_false: Any, if_true: Any) -> Split:
        if isinstance(self.test, list):
            return Split(self.column, self.test, if_true, if_false, False)
        return Split(self.column, self.test, if_false, if_true, not self.holds_if_missing)


def convert(model: Any, table: Table) -> Outputs[str]:
    if indices := model.get_text_feature_indices() + model.get_embedding_feature_indices():
        raise ConversionError(
            f"CatBoost's text and embedding features are not supported: {[model.feature_names_[i] for i in indices]}. "
            "Turn them into numbers in a scikit-learn pipeline, for example with TfidfVectorizer."
        )

    graph, columns = table.graph, table.columns()
    exported = export_json(model, columns)
    scale, bias = exported["scale_and_bias"]
    blocks, conditions = _read_features(exported, table, columns)

    ensemble = Ensemble(len(bias))
    for tree in exported.get("oblivious_trees", []):
        ensemble.add((0, 0), partial(_describe_symmetric, tree, conditions, len(bias)))
    for tree in exported.get("trees", []):
        ensemble.add(tree, partial(_describe_nested, conditions))

    sums = ensemble.sum(graph, Table(graph, blocks).matrix(DOUBLE))
    scores = graph.op("Add", graph.op("Mul", sums, graph.constant(scale, DOUBLE)), graph.constant(bias, DOUBLE))

    loss = model.get_all_params()["loss_function"]
    if loss.startswith("MultiClassOneVsAll"):
        return classifier(graph, graph.op("Sigmoid", scores), list(model.classes_))
    if len(model.classes_):
        return classifier(graph, logit_probabilities(graph, scores, len(bias)), list(model.classes_))

    is_exponential = type(model).__name__ == "CatBoostRegressor" and loss.startswith(("Poisson", "Tweedie"))
    return Outputs(values={"": graph.op("Exp", scores) if is_exponential else scores})


def _read_features(exported: Any, table: Table, columns: list[Block]) -> tuple[list[Block], list[_Condition]]:
    """Returns the columns that the trees test, and the conditions in the order in which splits number them."""
    graph, features = table.graph, exported["features_info"]
    blocks: list[Block] = []
    conditions: list[_Condition] = []

    for feature in features.get("float_features") or []:
        holds_if_missing = feature["nan_value_treatment"] == "AsTrue"
        conditions += [_Condition(len(blocks), border, holds_if_missing) for border in feature["borders"] or []]
        blocks.append(Block(Table(graph, [columns[feature["flat_feature_index"]]]).matrix(FLOAT), FLOAT))

    categories = Categories(graph, exported, columns, list(blocks))
    for feature in features.get("categorical_features") or []:
        if values := feature.get("values"):
            conditions += [_Condition(len(blocks), [signed(value)]) for value in values]
            blocks.append(Block(graph.cast(categories.hashes(feature["feature_index"]), DOUBLE), DOUBLE))

    for statistic in features.get("ctrs") or []:
        conditions += [_Condition(len(blocks), border) for border in statistic["borders"]]
        blocks.append(Block(categories.statistic(statistic), FLOAT))
    return blocks, conditions


def _describe_symmetric(tree: Any, conditions: list[_Condition], outputs: int, node: tuple[int, int]) -> Split | Leaf:
    """Each level has one condition, which sets one bit of the leaf's number."""
    depth, leaf = node
    splits = tree["splits"] or []
    if depth == len(splits):
        return dict(enumerate(tree["leaf_values"][leaf * outputs : (leaf + 1) * outputs]))
    return conditions[int(splits[depth]["split_index"])].split((depth + 1, leaf), (depth + 1, leaf | 1 << depth))


def _describe_nested(conditions: list[_Condition], node: Any) -> Split | Leaf:
    if "split" in node:
        return conditions[int(node["split"]["split_index"])].split(node["left"], node["right"])
    return dict(enumerate(node["value"] if isinstance(node["value"], list) else [node["value"]]))
