"""The shapes of tables. Each function draws one layout for a number of outputs."""

from dataclasses import dataclass, replace

import numpy as np
from numpy.random import Generator

from . import columns
from .columns import Sampler, category, number, with_missing
from .truth import ID, TARGET, TEXT


@dataclass(frozen=True)
class Layout:
    records: int
    columns: dict[str, Sampler]
    skewed: bool = False
    copies: int = 1
    sort_by: str | None = None
    padded: bool = False


def between(rng: Generator, low: int, high: int) -> int:
    """Draws log-uniformly, so that most tables are small."""
    return round(np.exp(rng.uniform(np.log(low), np.log(high))))


def mixed(rng: Generator, outputs: int, *, long_tail: bool = False, zeros: float = 0) -> Layout:
    numbers = {f"x{i}": number(rng, outputs, long_tail=long_tail, zeros=zeros) for i in range(between(rng, 2, 8))}
    factors = {f"kind{i}": category(rng, outputs, between(rng, 2, 30), skew=1) for i in range(rng.integers(3))}
    return Layout(between(rng, 400, 20_000), numbers | factors)


def repeated(rng: Generator, outputs: int) -> Layout:
    factors = {f"kind{i}": category(rng, outputs, between(rng, 4, 7), strength=0.4) for i in range(2)}
    return Layout(between(rng, 5_000, 20_000), factors)


def factorial(rng: Generator, outputs: int) -> Layout:
    """Ranges from two distinct inputs to combinations that seldom repeat."""
    factors = {f"kind{i}": category(rng, outputs, between(rng, 2, 12), skew=1) for i in range(rng.integers(1, 7))}
    return Layout(between(rng, 400, 20_000), factors)


def partly_repeated(rng: Generator, outputs: int) -> Layout:
    kind = category(rng, outputs, between(rng, 20, 40), strength=0.4)
    amount = number(rng, outputs, zeros=rng.uniform(0.4, 0.8))
    return Layout(between(rng, 8_000, 20_000), {"kind": kind, "x": amount})


def copied(rng: Generator, outputs: int) -> Layout:
    return replace(mixed(rng, outputs), records=between(rng, 1_000, 5_000), copies=between(rng, 2, 4))


def rare_class(rng: Generator, outputs: int) -> Layout:
    return replace(mixed(rng, outputs), records=between(rng, 3_000, 30_000), skewed=True)


def long_tails(rng: Generator, outputs: int) -> Layout:
    return replace(mixed(rng, outputs, long_tail=True), skewed=outputs == 1)


def many_zeros(rng: Generator, outputs: int) -> Layout:
    return mixed(rng, outputs, zeros=rng.uniform(0.7, 0.97))


def missing(rng: Generator, outputs: int) -> Layout:
    layout = mixed(rng, outputs)
    return replace(layout, columns={name: with_missing(rng, outputs, each) for name, each in layout.columns.items()})


def sorted_rows(rng: Generator, outputs: int) -> Layout:
    layout = mixed(rng, outputs)
    return replace(layout, sort_by=TARGET if rng.random() < 0.5 else list(layout.columns)[-1])


def categories(rng: Generator, outputs: int) -> Layout:
    count = between(rng, 2, 4_000)
    ids = category(
        rng, outputs, count, skew=rng.choice([0, 1]), strength=rng.uniform(0, 2), integers=rng.random() < 0.5
    )
    other = number(rng, outputs) if rng.random() < 0.7 else category(rng, outputs, 5)
    return Layout(500 + count * between(rng, 3, 20), {ID: ids, "x": other})


def text(rng: Generator, outputs: int) -> Layout:
    body = columns.text(rng, outputs, between(rng, 100, 2_000), length=between(rng, 6, 20), skew=rng.uniform(0.5, 1))
    others = {"x": number(rng, outputs)} if rng.random() < 0.5 else {}
    return Layout(between(rng, 1_000, 5_000), {TEXT: body} | others)


def text_ids(rng: Generator, outputs: int, *, integers: bool = False) -> Layout:
    count = between(rng, 10_500, 14_000)
    ids = category(rng, outputs, count, strength=1.5, integers=integers)
    return Layout(6 * count, {ID: ids, "x": number(rng, outputs)})


def integer_ids(rng: Generator, outputs: int) -> Layout:
    return text_ids(rng, outputs, integers=True)


def most_ids(rng: Generator, outputs: int) -> Layout:
    ids = category(rng, outputs, 100_000, skew=rng.uniform(0, 0.7), strength=1.5, integers=rng.random() < 0.5)
    return Layout(400_000, {ID: ids, "x": number(rng, outputs)})


def padded_text(rng: Generator, outputs: int) -> Layout:
    return Layout(12_000, {TEXT: columns.text(rng, outputs, 2_000, length=6, skew=0)}, padded=True)


def much_text(rng: Generator, outputs: int) -> Layout:
    return replace(padded_text(rng, outputs), records=270_000)


SMALL = [
    mixed,
    factorial,
    partly_repeated,
    copied,
    rare_class,
    long_tails,
    many_zeros,
    missing,
    sorted_rows,
    categories,
    text,
]
SPECIAL = [repeated, text_ids, integer_ids, most_ids, padded_text, much_text]
BY_NAME = {shape.__name__: shape for shape in SMALL + SPECIAL}
