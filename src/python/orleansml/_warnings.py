import inspect
import os
import warnings
from collections.abc import Mapping
from typing import Any

from .errors import OrleansMlWarning

_PACKAGE = os.path.dirname(__file__) + os.sep


def warn(message: str, category: type[OrleansMlWarning]) -> None:
    """Attributes a warning to the first caller outside this package."""
    level, frame = 1, inspect.currentframe()
    while frame is not None and frame.f_code.co_filename.startswith(_PACKAGE):
        level, frame = level + 1, frame.f_back
    warnings.warn(message, category, stacklevel=level)


def warn_of_effects(result: Mapping[str, Any]) -> None:
    """Warns of each dependent that does not simply follow a change."""
    for effect in result.get("effects") or []:
        if effect["outcome"] != "follows":
            warn(f"{effect['dependent']}: {effect['message']}", OrleansMlWarning)
