"""The execution provider that an app requests, and its checks."""

import logging
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

import numpy as np

from .._onnx_runtime import onnxruntime
from ._training import Array, Tensors

CPU = "CPUExecutionProvider"

_log = logging.getLogger("orleansml.device")

_TOLERANCE = 1e-3
# A gradient that is zero in theory, such as that of a bias before a normalization, consists of rounding errors.
_NEGLIGIBLE_FRACTION = 0.01
_NEGLIGIBLE_NORM = 1e-3
# TF32 rounds too coarsely to pass the check.
_DEFAULT_OPTIONS = {"CUDAExecutionProvider": {"use_tf32": "0"}}


@dataclass(frozen=True)
class ProviderStatus:
    """Where a device trains."""

    name: str = CPU
    """The CPU's name until the requested provider has passed its check, and after a fallback."""
    difference: float | None = None
    """The largest relative difference from the CPU's results in the provider's checks."""
    fallback_reason: str | None = None
    """Why the device does not use the requested provider."""


class ProviderError(Exception):
    """The provider is missing, or failed a check."""


class Provider:
    """Decides whether a device may use a provider. A fallback lasts as long as the device."""

    def __init__(self, name: str = CPU, options: Mapping[str, str] | None = None) -> None:
        self.status = ProviderStatus()
        self._name = name
        self._options = _DEFAULT_OPTIONS.get(name, {}) | {key: str(value) for key, value in (options or {}).items()}

    @property
    def is_usable(self) -> bool:
        return self._name != CPU and self.status.fallback_reason is None

    def open(self, model: str | bytes, options: Any) -> Any:
        """Creates a session in which the provider runs at least one node."""
        if not hasattr(onnxruntime.InferenceSession, "get_provider_graph_assignment_info"):
            raise ProviderError(f"providers need ONNX Runtime 1.24 or later, got {onnxruntime.__version__}")

        options.add_session_config_entry("session.record_ep_graph_assignment_info", "1")
        available, providers = onnxruntime.get_available_providers(), None
        # A plug-in is selected by its device. By its name, it would be ignored.
        if devices := [
            device
            for device in onnxruntime.get_ep_devices()
            if device.ep_name == self._name and "library_path" in device.ep_metadata
        ]:
            options.add_provider_for_devices(devices[:1], self._options)
        elif self._name in available:
            providers = [(self._name, self._options), CPU]
        else:
            raise ProviderError(f"this ONNX Runtime has only {', '.join(available)}")

        # By default, the runtime replaces a provider that fails with the CPU.
        session = onnxruntime.InferenceSession(model, options, providers, enable_fallback=0)
        if self._name not in session.get_providers():
            raise ProviderError("ONNX Runtime could not load its libraries")
        if all(part.ep_name == CPU for part in session.get_provider_graph_assignment_info()):
            raise ProviderError("it ran none of the graph's operators")
        return session

    def approve(self, expected: Tensors, actual: Tensors) -> None:
        """Raises unless each of the provider's outputs agrees with the CPU's, relative to its L2 norm."""
        sizes = {name: _norm(values) for name, values in expected.items()}
        largest = max((size for name, size in sizes.items() if name.startswith("gradient/")), default=0)
        difference = self.status.difference or 0.0

        for name, size in sizes.items():
            if not np.isfinite(size):
                raise ProviderError(f"it cannot be checked, because {name!r} is not finite on the CPU")
            if actual[name].shape != expected[name].shape:
                raise ProviderError(f"{name!r} has the shape {actual[name].shape}, expected {expected[name].shape}")

            error = _norm(actual[name] - expected[name]) / max(size, _NEGLIGIBLE_FRACTION * largest, _NEGLIGIBLE_NORM)
            # The negated comparison also rejects NaN.
            if not error <= _TOLERANCE:
                raise ProviderError(f"{name!r} differs from the CPU's by {error:.2g}, expected at most {_TOLERANCE}")
            difference = max(difference, error)
        self.status = ProviderStatus(self._name, difference)

    def fall_back(self, cause: Exception) -> None:
        self.status = ProviderStatus(fallback_reason=f"The device trains on the CPU instead of {self._name}: {cause}")
        _log.warning("%s", self.status.fallback_reason)


def require_finite(outputs: Tensors) -> Tensors:
    for name, values in outputs.items():
        if not np.isfinite(values).all():
            raise ProviderError(f"{name!r} is infinite or NaN")
    return outputs


def zeros_of(outputs: Tensors) -> set[str]:
    return {name for name, values in outputs.items() if not values.any()}


def _norm(values: Array) -> float:
    return float(np.linalg.norm(values.astype(np.float64).ravel()))
