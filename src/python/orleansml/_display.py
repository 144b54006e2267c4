"""The text and HTML forms of results."""

from abc import ABC, abstractmethod
from collections.abc import Sequence
from html import escape

import pandas as pd

_MAX_ROWS = 60


class Displayed(ABC):
    """Shows a title, tables and notes: as HTML in Jupyter, otherwise as text."""

    @abstractmethod
    def _title(self) -> str:
        """Returns the first line of the result."""

    def _tables(self) -> Sequence[pd.DataFrame]:
        return []

    def _remarks(self) -> Sequence[str]:
        return []

    def __repr__(self) -> str:
        tables = [
            table.to_string(max_rows=_MAX_ROWS, na_rep="", float_format=_number)
            for table in self._tables()
            if not table.empty
        ]
        return "\n".join([self._title(), *tables, *self._remarks()])

    def _repr_html_(self) -> str:
        tables = "".join(
            table.to_html(max_rows=_MAX_ROWS, na_rep="", float_format=_number, escape=True, border=0)
            for table in self._tables()
            if not table.empty
        )
        remarks = "".join(f"<li>{escape(remark)}</li>" for remark in self._remarks())
        # The classes keep MathJax from typesetting names that contain dollar signs.
        return (
            '<div class="tex2jax_ignore mathjax_ignore">'
            f"<p><strong>{escape(self._title())}</strong></p>{tables}<ul>{remarks}</ul></div>"
        )


def _number(value: float) -> str:
    return f"{value:,.0f}" if abs(value) >= 1000 else f"{value:.4g}"
