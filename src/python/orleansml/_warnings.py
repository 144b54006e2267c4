import inspect
import os
import warnings

from .errors import OrleansMlWarning

_PACKAGE = os.path.dirname(__file__) + os.sep


def warn(message: str, category: type[OrleansMlWarning]) -> None:
    """Attributes a warning to the first caller outside this package."""
    level, frame = 1, inspect.currentframe()
    while frame is not None and frame.f_code.co_filename.startswith(_PACKAGE):
        level, frame = level + 1, frame.f_back
    warnings.warn(message, category, stacklevel=level)
