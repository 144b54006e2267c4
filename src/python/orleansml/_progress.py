"""A progress bar for terminals and Jupyter."""

import shutil
import sys
from html import escape
from typing import Any

_WIDTH = 20


class ProgressBar:
    """With `enabled=None`, the bar is shown only in a terminal or a notebook, so that logs stay clean."""

    def __init__(self, enabled: bool | None) -> None:
        self._is_notebook = _is_notebook()
        self._is_terminal = sys.stderr is not None and sys.stderr.isatty()
        self._enabled = self._is_notebook or self._is_terminal if enabled is None else enabled
        self._shown: tuple[str, float | None] | None = None
        self._handle: Any = None

    def show(self, text: str, fraction: float | None) -> None:
        if fraction is not None:
            fraction = round(min(max(fraction, 0), 1), 2)
        if not self._enabled or self._shown == (text, fraction):
            return

        self._shown = (text, fraction)
        if self._is_notebook:
            self._show_html(text, fraction)
        else:
            self._show_line(text, fraction)

    def close(self) -> None:
        if self._shown is not None and self._is_terminal and not self._is_notebook:
            print(file=sys.stderr)

    def _show_line(self, text: str, fraction: float | None) -> None:
        line = "".join(c if c.isprintable() else " " for c in text)
        if fraction is not None:
            line = f"[{'#' * round(fraction * _WIDTH):-<{_WIDTH}}] {fraction:4.0%} {line}"

        if self._is_terminal:
            width = shutil.get_terminal_size().columns - 1
            print(f"\r{line[:width]:<{width}}", end="", file=sys.stderr, flush=True)
        else:
            print(line, file=sys.stderr, flush=True)

    def _show_html(self, text: str, fraction: float | None) -> None:
        from IPython.display import display

        value = "" if fraction is None else f' value="{fraction}"'
        content = {"text/html": f"<progress{value}></progress> {escape(text)}", "text/plain": text}
        if self._handle is None:
            self._handle = display(content, raw=True, display_id=True)
        else:
            self._handle.update(content, raw=True)


def _is_notebook() -> bool:
    ipython = sys.modules.get("IPython")
    return ipython is not None and hasattr(ipython.get_ipython(), "kernel")
