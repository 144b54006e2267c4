"""Splits text into lowercase words as a scikit-learn vectorizer does.

ONNX Runtime lowercases character by character. Python's str.lower differs in two letters: it turns a capital I with a
dot into an i and a combining dot, which ends the word, and a capital sigma at the end of a word into a final sigma.
"""

import re
from typing import Any

from ..errors import ConversionError
from .graph import BOOL, INT64, STRING, Graph
from .table import Table, is_missing, lookup

PADDING = " "

_SIGMA, _FINAL_SIGMA = "\u03c3", "\u03c2"
_DOTTED_I, _CAPITAL_SIGMA = r"\x{130}", r"\x{3A3}"

# ONNX Runtime's regular expressions are RE2, where \w, \d, \s and \b know only ASCII.
_CLASSES = {"w": r"\p{L}\p{N}_", "d": r"\p{Nd}", "s": r"\t-\r\x1c-\x1f\x85\p{Z}"}
_PIECES = re.compile(r"\\.|\[\^?\]?(?:\\.|[^\]\\])*\]|.", re.DOTALL)
_WHOLE_WORDS = re.compile(r"(\\b)?(?P<repeats>(?:\\w)+)(?:\+|\{(?P<least>[1-9]\d*),\})(\\b)?")


def to_ids(vectorizer: Any, table: Table, ids: dict[str, int], unknown: int) -> str:
    """Returns the ID of each token, with the shape [rows, n]. Shorter rows are filled with the ID of PADDING."""
    graph, [block] = table.graph, table.blocks
    text = block.tensor
    if block.fill is not None:
        text = graph.op("Where", is_missing(graph, block), graph.constant(block.fill, STRING), text)

    pattern = vectorizer.token_pattern.removeprefix("(?u)")
    words = _WHOLE_WORDS.fullmatch(pattern)
    if words is None:
        text = _lower(graph, text) if vectorizer.lowercase else text
        return lookup(graph, _split(graph, text, _translate(vectorizer, pattern, graph)), ids, unknown)

    shortest = words["repeats"].count("w") + int(words["least"] or 1) - 1
    if not vectorizer.lowercase:
        return lookup(graph, _split(graph, text, f"[{_CLASSES['w']}]{{{shortest},}}"), ids, unknown)

    letter = rf"(?:[^\P{{L}}{_DOTTED_I}]|[\p{{N}}_])"
    tokens = _split(graph, text, f"{letter}{{{shortest - 1},}}{_DOTTED_I}|{letter}{{{shortest},}}")
    return _lookup_lowercase(graph, tokens, ids, unknown)


def _split(graph: Graph, text: str, pattern: str) -> str:
    """Returns the matches in each string, padded to the most of them and by one more, because there may be none."""
    strings = graph.reshape(text, -1)
    matches = graph.op(
        "Tokenizer", strings, domain="com.microsoft", tokenexp=pattern, pad_value=PADDING, mark=0, mincharnum=1
    )
    shape = graph.op("Shape", graph.reshape(text, -1, 1))
    return graph.concat([matches, graph.op("Expand", graph.constant(PADDING, STRING), shape)])


def _lower(graph: Graph, text: str) -> str:
    lower = graph.op("StringNormalizer", graph.reshape(text, -1), case_change_action="LOWER", locale="C.UTF-8")
    return graph.op("Reshape", lower, graph.op("Shape", text))


def _lookup_lowercase(graph: Graph, tokens: str, ids: dict[str, int], unknown: int) -> str:
    lower = _lower(graph, tokens)
    found = lookup(graph, lower, ids, unknown)
    if not any(_SIGMA in word or _FINAL_SIGMA in word for word in ids):
        return found

    # Tokens with a final capital sigma are looked up in a second table, by the spelling that ONNX Runtime gives them.
    finals = {re.sub(f"{_FINAL_SIGMA}(?=[\\d_]|$)", _SIGMA, word): i for word, i in ids.items() if _FINAL_SIGMA in word}
    matches = _split(graph, tokens, rf"[\p{{Lu}}\p{{Ll}}\p{{Lt}}]{_CAPITAL_SIGMA}(?:[\p{{N}}_]|$)")
    first = graph.op("Gather", matches, graph.constant(0, INT64), axis=1)
    is_final = graph.op("Reshape", graph.cast(lookup(graph, first, {PADDING: 0}, 1), BOOL), graph.op("Shape", tokens))
    return graph.op("Where", is_final, lookup(graph, lower, finals | {PADDING: unknown}, unknown), found)


def _translate(vectorizer: Any, pattern: str, graph: Graph) -> str:
    """Returns another pattern in RE2's syntax, and records what cannot be translated."""
    option = f"{type(vectorizer).__name__}(token_pattern={vectorizer.token_pattern!r})"
    pieces = _PIECES.findall(pattern)
    if re.compile(pattern).groups and not (pieces[0] == "(" and pieces[-1] == ")"):
        raise ConversionError(f"{option} has a capturing group, which is not supported. Use (?:...) instead.")

    translated = [_translate_piece(piece) for piece in pieces]
    differences = []
    if any(re.search(r"(?<!\\)\\[bBWS]", piece) for piece in translated):
        differences.append(r"with letters or spaces outside ASCII, which \b, \B, [\W] and [\S] do not know there")
    if vectorizer.lowercase:
        differences.append("with a capital \u0130 or a final \u03a3")
    if differences:
        graph.caveats.append(
            f"{option}: the served model may find other tokens in text {', or '.join(differences)}. "
            r"Patterns for whole words, such as the default or \w+, do not have this limit."
        )
    return "".join(translated)


def _translate_piece(piece: str) -> str:
    if piece.startswith("["):
        inside = {rf"\{name}": members for name, members in _CLASSES.items()} | {r"\D": r"\P{Nd}"}
        return re.sub(r"\\.", lambda escape: inside.get(escape[0], escape[0]), piece)
    if piece.startswith("\\") and piece[1].lower() in _CLASSES:
        return f"[{'^' if piece[1].isupper() else ''}{_CLASSES[piece[1].lower()]}]"
    return piece
