"""Converts an example's raw columns to a task's tokens and labels, as the manifest's `encoding` describes."""

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from .._transport import Json
from ..errors import InvalidInputError
from ._spans import label_tokens
from ._text import TextTokenizer

IGNORED_LABEL = -100


class EncodedTokens(NamedTuple):
    """One example, without padding. All lists have the same length."""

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
    texts = ["" if prompt is None else prompt for prompt in values[:-1]] + [values[-1]]
    for column, text in zip(encoding["columns"], texts, strict=True):
        if not isinstance(text, str):
            raise InvalidColumnError(column, "a text")

    # The prompt is tokenized on its own, because that is how the model sees it when it generates.
    *prompts, completion = (tokenizer.encode(text, special_tokens=False).ids for text in texts)
    given = tokenizer.template[0] + (prompts[0] if prompts else [])
    learned = completion + ([] if encoding.get("endId") is None else [encoding["endId"]])
    if len(given) + len(learned) > tokenizer.max_tokens:
        tokenizer.warn_of_truncation()

    ids = (given + learned)[: tokenizer.max_tokens]
    return EncodedTokens(ids, ([IGNORED_LABEL] * len(given) + learned)[: len(ids)], [0] * len(ids))


def _token_classification(encoding: Json, tokenizer: TextTokenizer, values: Sequence[Any]) -> EncodedTokens:
    text = "" if values[0] is None else values[0]
    if not isinstance(text, str):
        raise InvalidColumnError(encoding["columns"][0], "a text")

    ids, ranges = tokenizer.encode_with_ranges(text)
    try:
        labels = label_tokens(text, ranges, values[1], encoding["tags"])
    except InvalidInputError as expected:
        raise InvalidColumnError(encoding["columns"][1], str(expected)) from None
    return EncodedTokens(ids, [labels.get(token, IGNORED_LABEL) for token in range(len(ids))], [0] * len(ids))


TASK_ENCODERS: dict[str, TaskEncoder] = {"causal_lm": _causal_lm, "token_classification": _token_classification}
