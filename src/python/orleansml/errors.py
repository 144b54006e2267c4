"""The exceptions and warnings of this package."""

from typing import Any


class OrleansMlError(Exception):
    """The base of all exceptions. `code` and `status` are those of the HTTP API, if the cluster responded."""

    def __init__(self, message: str, code: str | None = None, status: int | None = None) -> None:
        super().__init__(message)
        self.code = code
        self.status = status
        self.retry_after: int | None = None
        """The seconds that the cluster asks the caller to wait."""
        self.reason: str | None = None
        """A refinement of `code`, such as `invalid_encoding` or `forgotten`."""


class InvalidInputError(OrleansMlError, ValueError):
    """The data, configuration or arguments cannot be used."""


class AuthenticationError(OrleansMlError):
    """The API key is missing, unknown, expired or revoked."""


class PermissionDeniedError(OrleansMlError):
    """The API key lacks a role in the resource's project."""


class NotFoundError(OrleansMlError, LookupError):
    """The dataset, model, version, view or task does not exist."""


class ConflictError(OrleansMlError):
    """The resource's state does not allow the change."""


class RateLimitError(OrleansMlError):
    """A queue is full, or a rate limit or quota is reached."""


class UnavailableError(OrleansMlError):
    """The cluster did not respond, even after retries. A change may or may not have been made."""


class TaskFailedError(OrleansMlError):
    """A task or training run failed or was cancelled. `task` is its handle."""

    def __init__(self, message: str, code: str | None = None, task: Any = None) -> None:
        super().__init__(message, code)
        self.task = task


class ConversionError(OrleansMlError):
    """A model cannot be converted to ONNX."""


class PredictionMismatchError(ConversionError):
    """The converted model's predictions differ from the original's."""


class OrleansMlWarning(UserWarning):
    """The base of all warnings."""


class DataWarning(OrleansMlWarning):
    """Values were converted, imputed or left out, or they violate a dataset's expectations."""


class TrainingWarning(OrleansMlWarning):
    """A model's scores may be misleading, for example because of data leakage."""


class DeploymentWarning(OrleansMlWarning):
    """A version is not served, or not exactly as expected."""
