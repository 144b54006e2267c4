"""Imports ONNX Runtime with its telemetry turned off."""

import sys

import onnxruntime

from . import _telemetry
from ._warnings import warn
from .errors import OrleansMlWarning

__all__ = ["onnxruntime"]

# Earlier versions have telemetry only on Windows.
_FIRST_WITH_UPLOADER = (1, 29)


def _has_uploader() -> bool:
    version = tuple(int(number) for number in onnxruntime.__version__.split(".")[:2])
    return sys.platform != "win32" and version >= _FIRST_WITH_UPLOADER


# Windows ignores the environment variable. This call stops most events, but not an uploader that has started.
if sys.platform == "win32" or _telemetry.WAS_TOO_LATE:
    onnxruntime.disable_telemetry_events()

if _telemetry.WAS_TOO_LATE and _has_uploader():
    warn(
        "onnxruntime was imported before orleansml, so its telemetry has already started and may still send data. "
        f"Import orleansml first, or set the environment variable {_telemetry.VARIABLE}=1.",
        OrleansMlWarning,
    )
