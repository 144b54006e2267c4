"""Opts out of ONNX Runtime's telemetry, which starts when that library is imported.

The package imports this module first, because converters such as skl2onnx import ONNX Runtime too.
"""

import os
import sys

VARIABLE = "ORT_DISABLE_TELEMETRY"
WAS_TOO_LATE = "onnxruntime" in sys.modules and VARIABLE not in os.environ

os.environ.setdefault(VARIABLE, "1")
