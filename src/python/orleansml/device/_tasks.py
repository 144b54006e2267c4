"""Converts an example's raw columns to a task's tokens and labels, as the manifest's `encoding` describes."""

import numbers
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

import numpy as np

from .._transport import Json
from ..errors import InvalidInputError
from ._spans import joins, label_tokens
from ._text import TextTokenizer

IGNORED_LABEL = -100
_RELEVANCE_SCALE = 1_000_000


class EncodedTokens(NamedTuple):
    """One example, without padding. The labels of a pair of texts have their own length."""

    ids: list[int]
    labels: list[int]
    type_ids: list[int]


class InvalidColumnError(InvalidInputError):
    """One of the columns that a task reads does not fit it."""

    def __init__(self, column: str, expected: str) -> None:
        super().__init__(f"expected {expected}")
        self.column = column


TaskEncoder = Callable[[Json, TextTokenizer, Sequence[Any]], EncodedTokens]
"""Takes the `encoding`, the tokenizer, and the value of each of the encoding's columns, or None if it is missing."""


def _causal_lm(encoding: Json, tokenizer: TextTokenizer, values: Sequence[Any]) -> EncodedTokens:
    texts = _texts(encoding, ["" if prompt is None else prompt for prompt in values[:-1]] + [values[-1]])
    prompt, completion = "".join(texts[:-1]), texts[-1]

    def tokenize(text: str) -> list[int]:
        return list(tokenizer.encode(text, special_tokens=False).ids)

    # The prompt is tokenized on its own, because that is how the model sees it when it generates.
    prefix, given, learned = tokenizer.template[0], tokenize(prompt), tokenize(completion)
    if not (prompt and completion and joins(prompt[-1]) and joins(completion[0])):
        # On its own, a completion would get the space that SentencePiece puts before every text.
        pairs = ((tokenize(before), tokenize(before + completion)) for before in (prompt, "\n"))
        learned = next((both[len(own) :] for own, both in pairs if both[: len(own)] == own), learned)

    if (given or learned)[: len(prefix)] != prefix:
        given = prefix + given
    if encoding.get("endId") is not None and tokenize(completion.rstrip())[-1:] != [encoding["endId"]]:
        learned = [*learned, encoding["endId"]]
    if len(given) + len(learned) > tokenizer.max_tokens:
        tokenizer.warn_of_truncation()

    ids, ignored = (given + learned)[: tokenizer.max_tokens], max(len(prefix), len(given))
    return EncodedTokens(ids, [IGNORED_LABEL if i < ignored else token for i, token in enumerate(ids)], [0] * len(ids))


def encode_prompt(tokenizer: TextTokenizer, text: str) -> list[int]:
    """Returns the tokens from which a causal language model predicts, with the start token only once."""
    prefix, own = tokenizer.template[0], tokenizer.encode(text, special_tokens=False).ids
    return list(own if prefix and own[: len(prefix)] == prefix else tokenizer.encode(text).ids)


def _token_classification(encoding: Json, tokenizer: TextTokenizer, values: Sequence[Any]) -> EncodedTokens:
    text = "" if values[0] is None else values[0]
    if not isinstance(text, str):
        raise InvalidColumnError(encoding["columns"][0], "a text")

    ids, ranges = tokenizer.encode_with_ranges(text)
    try:
        labels = label_tokens(text, ranges, values[1], encoding)
    except InvalidInputError as expected:
        raise InvalidColumnError(encoding["columns"][1], str(expected)) from None
    return EncodedTokens(ids, [labels.get(token, IGNORED_LABEL) for token in range(len(ids))], [0] * len(ids))


def _reranking(encoding: Json, tokenizer: TextTokenizer, values: Sequence[Any]) -> EncodedTokens:
    query, passage = _texts(encoding, ["" if text is None else text for text in values[:2]])
    for relevance in values[2:]:
        if not isinstance(relevance, numbers.Real | np.bool_) or not 0 <= float(relevance) <= 1:
            raise InvalidColumnError(encoding["columns"][2], "true, false or a number from 0 to 1")

    pair = tokenizer.encode(query, passage)
    return EncodedTokens(pair.ids, [round(float(value) * _RELEVANCE_SCALE) for value in values[2:]], pair.type_ids)


def _text_embedding(encoding: Json, tokenizer: TextTokenizer, values: Sequence[Any]) -> EncodedTokens:
    anchor, positive = (tokenizer.encode(text).ids for text in _texts(encoding, values))
    return EncodedTokens(anchor, positive, [0] * len(anchor))


def _texts(encoding: Json, values: Sequence[Any]) -> Sequence[str]:
    for column, value in zip(encoding["columns"], values, strict=False):
        if not isinstance(value, str):
            raise InvalidColumnError(column, "a text")
    return values


TASK_ENCODERS: dict[str, TaskEncoder] = {
    "causal_lm": _causal_lm,
    "token_classification": _token_classification,
    "reranking": _reranking,
    "text_embedding": _text_embedding,
}


def for_prediction(encoding: Json | None) -> Json | None:
    """Returns the encoding that the inference graph takes, or None if it takes a plain text."""
    return encoding | {"columns": encoding["columns"][:2]} if encoding and encoding["type"] == "reranking" else None
