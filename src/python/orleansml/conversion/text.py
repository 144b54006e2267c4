"""CountVectorizer and TF-IDF weighting."""

from typing import Any

from ..errors import ConversionError
from . import tokens
from .graph import DOUBLE, STRING
from .table import Table, normalize_rows

_REQUIRED = {"analyzer": "word", "tokenizer": None, "preprocessor": None, "strip_accents": None, "input": "content"}
_SKIPPED, _UNKNOWN = 0, 1


def convert_vectorizer(vectorizer: Any, table: Table) -> Table:
    name = type(vectorizer).__name__
    for option, required in _REQUIRED.items():
        if (value := getattr(vectorizer, option)) != required:
            raise ConversionError(f"{name}({option}={value!r}) is not supported. Train with {option}={required!r}.")
    if [block.dtype for block in table.blocks] != [STRING]:
        raise ConversionError(f"{name} needs one column of text. Pass the sample as a Series or a list of strings.")

    graph = table.graph
    counts = graph.cast(_count_ngrams(vectorizer, table), DOUBLE)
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
        weights = normalize_rows(graph, weights, DOUBLE, tfidf.norm)
    return table.with_matrix(weights, DOUBLE, is_sparse=True)


def _count_ngrams(vectorizer: Any, table: Table) -> str:
    graph = table.graph
    ngrams = {tuple(term.split(" ")): int(column) for term, column in vectorizer.vocabulary_.items()}
    words = sorted({word for ngram in ngrams for word in ngram})
    ids = {word: _UNKNOWN + 1 + i for i, word in enumerate(words)}

    stop_words = vectorizer.get_stop_words() or ()
    ids_and_skipped = ids | dict.fromkeys([*sorted(stop_words), tokens.PADDING], _SKIPPED)
    sequence = tokens.to_ids(vectorizer, table, ids_and_skipped, _UNKNOWN)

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
