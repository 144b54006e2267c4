"""Tokenizes a text input as the cluster does."""

from functools import cached_property
from pathlib import Path
from typing import Any

from .._transport import Json
from .._warnings import warn
from ..errors import DataWarning

_NOT_A_TOKEN = 2**32 - 1


class TextTokenizer:
    def __init__(self, column: Json, file: Path) -> None:
        from tokenizers import Tokenizer

        self.max_tokens: int = column["maxTokens"]
        self._column = column
        self._has_warned = False
        self._tokenizer = Tokenizer.from_file(str(file))
        self._tokenizer.no_padding()
        direction = (self._tokenizer.truncation or {}).get("direction", "right")
        self._tokenizer.enable_truncation(self.max_tokens, direction=direction)

    @cached_property
    def template(self) -> tuple[list[int], list[int]]:
        """The special tokens before and after every text."""
        placeholder = self._tokenizer.encode("", add_special_tokens=False)
        placeholder.pad(1, pad_id=_NOT_A_TOKEN)
        ids = self._tokenizer.post_process(placeholder).ids
        position = ids.index(_NOT_A_TOKEN)
        return ids[:position], ids[position + 1 :]

    def encode(self, text: str, pair: str | None = None, *, special_tokens: bool = True) -> Any:
        """Returns a `tokenizers.Encoding` of at most `max_tokens` tokens."""
        texts = [(self._column.get("prompt") or "") + text, *([] if pair is None else [pair])]
        texts = [each.strip() for each in texts] if self._column.get("strip") else texts
        encoded = self._tokenizer.encode(*texts, add_special_tokens=special_tokens)
        if encoded.overflowing:
            self.warn_of_truncation()
        return encoded

    def encode_with_ranges(self, text: str) -> tuple[list[int], list[tuple[int, int]]]:
        """Returns the token IDs, and their ranges in the text. Those of special tokens and of the prompt are empty."""
        prompted = (self._column.get("prompt") or "") + text
        shift = len(text) - len(prompted.lstrip() if self._column.get("strip") else prompted)
        encoded = self.encode(text)
        return encoded.ids, [
            (0, 0) if sequence is None else (max(0, start + shift), max(0, end + shift))
            for sequence, (start, end) in zip(encoded.sequence_ids, encoded.offsets, strict=True)
        ]

    def warn_of_truncation(self) -> None:
        if not self._has_warned:
            self._has_warned = True
            name = self._column["name"]
            warn(f"Texts in {name!r} are truncated to the model's limit of {self.max_tokens} tokens.", DataWarning)
