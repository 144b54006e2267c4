"""Labels a text's tokens from its spans, as the `encoding` of the type `token_classification` describes."""

import json
import re
import unicodedata
from collections.abc import Sequence
from numbers import Integral
from typing import Any, NamedTuple

from .._transport import Json
from ..errors import InvalidInputError

_SCRIPTS_WITHOUT_SPACES = ((0xE00, 0xEFF), (0x3000, 0x9FFF), (0xF900, 0xFAFF), (0x20000, 0x3FFFF))
_COMPOUND = re.compile(r"(?<=a)[!-&(-`{-~]+(?=a)|[@#$](?=a)")
_SYNONYMS = {"L": "E", "U": "S"}
_PREFIXES = {(True, True): "SBIE", (True, False): "BISE", (False, True): "EIBS", (False, False): "IBSE"}
"""The prefixes to try, by whether a word is the first and the last of its entity."""

Span = tuple[int, int, str]


class _Word(NamedTuple):
    token: int
    start: int
    end: int


def label_tokens(text: str, ranges: Sequence[tuple[int, int]], value: Any, encoding: Json) -> dict[int, int]:
    """Returns the tag index of each labeled token. An InvalidInputError says what `value` was expected to be."""
    tags: list[str] = encoding["tags"]
    indexes = {_split(tag, "I" if "O" in tags else "S"): i for i, tag in reversed(list(enumerate(tags)))}
    words = _find_words(text, ranges, _find_joints(text, compounds=bool(encoding.get("joinsCompounds"))))
    labels = {word.token: tags.index("O") for word in words} if "O" in tags else {}

    types = list(dict.fromkeys(label for prefix, label in reversed(indexes) if prefix != "O"))
    for start, end, label in _read_spans(value, text, types):
        own = [word for word in words if word.start < end and word.end > start]
        words = [word for word in words if word.start >= end]
        for word in own:
            prefixes = _PREFIXES[word is own[0], word is own[-1]]
            labels[word.token] = next(indexes[prefix, label] for prefix in prefixes if (prefix, label) in indexes)
    return labels


def _split(tag: str, plain: str) -> tuple[str, str]:
    if tag == "O":
        return "O", ""
    has_prefix = len(tag) > 2 and tag[0] in "BIESLU" and tag[1] == "-"
    return (_SYNONYMS.get(tag[0], tag[0]), tag[2:]) if has_prefix else (plain, tag)


def _find_joints(text: str, *, compounds: bool) -> list[bool]:
    """Returns for each character whether it continues a word."""
    shape = "".join("a" if joins(letter) else letter if letter.isascii() else " " for letter in text)
    if compounds:
        shape = _COMPOUND.sub(lambda match: "a" * len(match[0]), shape)
    return [letter == "a" for letter in shape]


def _find_words(text: str, ranges: Sequence[tuple[int, int]], joints: list[bool]) -> list[_Word]:
    words: list[_Word] = []
    for token, (first, last) in enumerate(ranges):
        start, end = last - len(text[first:last].lstrip()), first + len(text[first:last].rstrip())
        if start >= end:
            continue

        # A tokenizer that strips accents leaves them out of its ranges.
        while end < len(text) and unicodedata.category(text[end])[0] == "M":
            end += 1

        if words and (start < words[-1].end or (joints[start - 1] and joints[start])):
            words[-1] = words[-1]._replace(end=max(words[-1].end, end))
        else:
            words.append(_Word(token, start, end))
    return words


def joins(letter: str) -> bool:
    """Returns whether a character belongs to a word of a script that has spaces."""
    is_spaced = not any(low <= ord(letter) <= high for low, high in _SCRIPTS_WITHOUT_SPACES)
    return is_spaced and unicodedata.category(letter).startswith(("L", "M", "Nd"))


def _read_spans(value: Any, text: str, types: list[str]) -> list[Span]:
    try:
        spans = sorted(_read_span(item, text) for item in (json.loads(value) if isinstance(value, str) else value))
    except (TypeError, json.JSONDecodeError):
        raise InvalidInputError("a list of spans with start, end and label") from None

    previous = 0
    for start, end, label in spans:
        if not previous <= start < end <= len(text):
            raise InvalidInputError(f"spans that do not overlap, within the text's {len(text)} code points")
        if label not in types:
            raise InvalidInputError(f"spans with the labels {', '.join(types)}")
        previous = end
    return spans


def _read_span(item: Any, text: str) -> Span:
    match item:
        case {"start": Integral(), "end": Integral(), "label": str()}:
            start, end = int(item["start"]), int(item["end"])
            if item.get("text") not in (None, text[start:end]):
                raise InvalidInputError(f"a span whose offsets, in code points, cover its text {item['text']!r}")
            return start, end, item["label"]
        case {"start_offset": start, "end_offset": end, "label": label}:
            return _read_span([start, end, label], text)
        case {"start": start, "end": end, "labels": [label]}:
            return _read_span([start, end, label], text)
        case [Integral(), Integral(), str()]:
            return int(item[0]), int(item[1]), item[2]
    raise TypeError
