"""The results of a device's calls."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Outcome:
    """The result of one attempt to take part."""

    accepted: bool = False
    round: int | None = None
    reason: str | None = None
    """Why no update was accepted."""
    retry_after: float = 0.0
    """The seconds to wait before the next attempt."""
    ended: bool = False
    """Whether further attempts are useless: the job that the app named has ended, or the device was forgotten."""
    job: str | None = None
    """The job that accepted the update."""
    forgotten: bool = False
    """Whether the device was forgotten. It has erased its state, and stays out until `enrol_again`."""
    skipped: int = 0
    """The number of examples that the accepted update leaves out, because they do not fit the model."""
    warnings: tuple[str, ...] = ()
    """The first skipped example's error, and the optional columns that no example has."""


@dataclass(frozen=True)
class DeviceStatus:
    """A device's stored state."""

    version: int | None
    """The version that predicts. None if the device has none yet, or if the app named a job."""
    reason: str | None
    """Why the last refresh did not adopt the alias's version."""
    forgotten: bool


@dataclass(frozen=True)
class Personalization:
    """The result of fitting the personal weights. The losses are means over the device's examples."""

    loss_before: float
    loss_after: float
    skipped: int

    @property
    def improved(self) -> bool:
        """Whether the loss fell. Otherwise, the device keeps its earlier weights."""
        return self.loss_after < self.loss_before
