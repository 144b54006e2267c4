"""How a raw value becomes a category, number, boolean or date, as docs/reference/values.md defines it."""

import datetime
import math
import re
import unicodedata
from collections.abc import Sequence

_PADDING = "\t\n\v\f\r \x85\xa0\u1680\u2028\u2029\u202f\u205f\u3000\ufeff" + "".join(map(chr, range(0x2000, 0x200B)))
_SPACES = str.maketrans("\xa0\u202f", "  ")
_NUMBER_LETTERS = "0123456789.,+-/:%"
_NARROW = {ord(letter) + 0xFEE0: letter for letter in _NUMBER_LETTERS} | {0x3000: " "}
_WIDE_DIGIT = re.compile("[\uff10-\uff19]")
_DECIMAL = re.compile(r"[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?", re.ASCII | re.IGNORECASE)
_DATE = re.compile(r"\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d(:?\d\d)?)?)?", re.ASCII)
_TRUE = ("true", "yes", "y", "t", "on", "ja", "j", "oui", "sí", "si", "wahr", "vrai", "verdadero")
_FALSE = ("false", "no", "n", "f", "off", "nein", "nee", "non", "falsch", "faux", "falso")
_WORDS = dict.fromkeys(_TRUE, True) | dict.fromkeys(_FALSE, False)
_BOOLEAN_CLASSES = _WORDS | {"1": True, "1.0": True, "0": False, "0.0": False}


def normalize(text: str) -> str:
    text = text.strip(_PADDING).translate(_SPACES)
    if _WIDE_DIGIT.search(text) and not text.translate(_NARROW).strip(_NUMBER_LETTERS + " "):
        text = text.translate(_NARROW)
    return unicodedata.normalize("NFC", text)


def to_key(text: str) -> str:
    return re.sub(r"^(-?[0-9]+)\.0+\Z", r"\1", normalize(text))


def to_number(text: str) -> float | None:
    text = normalize(text)
    if _DECIMAL.fullmatch(text):
        return float(text) if math.isfinite(float(text)) else None
    return {"true": 1.0, "false": 0.0}.get(text.lower())


def to_integer(text: str) -> int | None:
    text = normalize(text)
    if re.fullmatch("[+-]?[0-9]{1,64}", text) and -(2**63) <= int(text) < 2**63:
        return int(text)

    number = to_number(text)
    return int(number) if number is not None and number.is_integer() and abs(number) < 2**53 else None


def to_boolean(text: str) -> bool | None:
    number = to_number(text)
    return number == 1 if number in (0, 1) else _WORDS.get(normalize(text).lower())


def to_date(text: str) -> datetime.datetime | None:
    """Returns the time in UTC, without a time zone."""
    text = normalize(text)
    if not _DATE.fullmatch(text):
        return None

    try:
        moment = datetime.datetime.fromisoformat(text)
        return moment.replace(tzinfo=None) - (moment.utcoffset() or datetime.timedelta())
    except (ValueError, OverflowError):
        return None


def format_date(moment: datetime.datetime) -> str:
    """Writes a date as a category or key, without the time at midnight."""
    return moment.isoformat(" ", "microseconds").rstrip("0").removesuffix(".").removesuffix(" 00:00:00")


class Vocabulary:
    """Finds the category or class that a value stands for, however either of them is spelled."""

    def __init__(self, values: Sequence[str]) -> None:
        self.values = values
        numbered = list(enumerate(values))[::-1]
        self._levels = [(form, {form(value): i for i, value in numbered}) for form in (str, normalize, to_key)]

        booleans = [_BOOLEAN_CLASSES.get(normalize(value).lower()) for value in values[:3]]
        is_boolean = None not in booleans and len(set(booleans)) == len(booleans)
        self._booleans = {flag: index for index, flag in enumerate(booleans)} if is_boolean else {}

    def index(self, value: str) -> int | None:
        """Returns a value's position, or None if it is unknown. The closest spelling wins."""
        for form, indices in self._levels:
            if (index := indices.get(form(value))) is not None:
                return index

        moment = to_date(value)
        return self._levels[-1][1].get(format_date(moment)) if moment else self._booleans.get(to_boolean(value))
