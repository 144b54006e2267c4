"""CountVectorizer and TF-IDF weighting."""

from typing import Any

import numpy as np

from ..errors import ConversionError
from .graph import DOUBLE, INT64, STRING, Graph
from .table import Table, is_missing, lookup

# ONNX Runtime's regular expressions are RE2, where \w and \b know only ASCII.
_TOKEN_PATTERNS = {r"(?u)\b\w\w+\b": r"[\p{L}\p{N}_]{2,}", r"(?u)\b\w+\b": r"[\p{L}\p{N}_]+"}
_REQUIRED = {"analyzer": "word", "tokenizer": None, "preprocessor": None, "strip_accents": None, "input": "content"}
_PADDING = " "
_SKIPPED, _UNKNOWN = 0, 1


def convert_vectorizer(vectorizer: Any, table: Table) -> Table:
    name = type(vectorizer).__name__
    for option, required in _REQUIRED.items():
        if (value := getattr(vectorizer, option)) != required:
            raise ConversionError(f"{name}({option}={value!r}) is not supported. Train with {option}={required!r}.")
    if [block.dtype for block in table.blocks] != [STRING]:
        raise ConversionError(f"{name} needs one column of text. Pass the sample as a Series or a list of strings.")

    graph = table.graph
    counts = graph.cast(_count_ngrams(graph, vectorizer, _tokenize(vectorizer, table)), DOUBLE)
    if vectorizer.binary:
        counts = graph.op("Sign", counts)

    counted = table.with_matrix(counts, DOUBLE, len(vectorizer.vocabulary_), is_sparse=True)
    return convert_tfidf(vectorizer, counted) if hasattr(vectorizer, "use_idf") else counted


def convert_tfidf(tfidf: Any, table: Table) -> Table:
    graph, weights = table.graph, table.matrix(DOUBLE)
    one = graph.constant(1, DOUBLE)

    if tfidf.sublinear_tf:
        logarithms = graph.op("Log", graph.op("Max", weights, one))
        weights = graph.op("Add", logarithms, graph.op("Sign", weights))
    if tfidf.use_idf:
        weights = graph.op("Mul", weights, graph.constant(tfidf.idf_, DOUBLE))

    if tfidf.norm is not None:
        terms = graph.op("Mul", weights, weights) if tfidf.norm == "l2" else weights
        norms = graph.op("ReduceSum", terms, graph.constant([1], INT64))
        norms = graph.op("Sqrt", norms) if tfidf.norm == "l2" else norms
        weights = graph.op("Div", weights, graph.op("Max", norms, graph.constant(np.finfo(float).tiny, DOUBLE)))
    return table.with_matrix(weights, DOUBLE, is_sparse=True)


def _tokenize(vectorizer: Any, table: Table) -> str:
    """Returns the tokens of shape [rows, n], padded to the longest row."""
    graph, [block] = table.graph, table.blocks
    text = block.tensor
    if block.fill is not None:
        text = graph.op("Where", is_missing(graph, block), graph.constant(block.fill, STRING), text)

    documents = graph.reshape(text, -1)
    if vectorizer.lowercase:
        documents = graph.op("StringNormalizer", documents, case_change_action="LOWER", locale="C.UTF-8")

    pattern = _TOKEN_PATTERNS.get(vectorizer.token_pattern, vectorizer.token_pattern.removeprefix("(?u)"))
    tokens = graph.op(
        "Tokenizer", documents, domain="com.microsoft", tokenexp=pattern, pad_value=_PADDING, mark=0, mincharnum=1
    )

    # One more column of padding, because a batch may have no tokens at all.
    padding = graph.op("Expand", graph.constant(_PADDING, STRING), graph.op("Shape", text))
    return graph.concat([tokens, padding])


def _count_ngrams(graph: Graph, vectorizer: Any, tokens: str) -> str:
    ngrams = {tuple(term.split(" ")): int(column) for term, column in vectorizer.vocabulary_.items()}
    words = sorted({word for ngram in ngrams for word in ngram})
    ids = {word: _UNKNOWN + 1 + i for i, word in enumerate(words)}

    stop_words = vectorizer.get_stop_words() or ()
    sequence = lookup(graph, tokens, ids | dict.fromkeys([*sorted(stop_words), _PADDING], _SKIPPED), _UNKNOWN)

    shortest, longest = vectorizer.ngram_range
    if stop_words and longest > 1:
        # N-grams span stop words, so the other tokens move to the front. TopK keeps the order of equal values.
        is_kept = graph.op("Sign", sequence)
        order = graph.largest_positions(is_kept, graph.op("Shape", sequence, start=1))
        sequence = graph.op("GatherElements", sequence, order, axis=1)

    pool: list[int] = []
    starts, columns = [], []
    for length in range(1, longest + 1):
        starts.append(len(pool))
        for ngram, column in ngrams.items():
            if len(ngram) == length:
                pool += [ids[word] for word in ngram]
                columns.append(column)

    return graph.op(
        "TfIdfVectorizer",
        sequence,
        mode="TF",
        min_gram_length=shortest,
        max_gram_length=longest,
        max_skip_count=0,
        pool_int64s=pool,
        ngram_counts=starts,
        ngram_indexes=columns,
    )
