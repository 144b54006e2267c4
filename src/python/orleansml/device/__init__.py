"""A device or site that takes part in federated jobs. It needs the extra `orleansml[device]`."""

from ._custom_training import FlowerTraining, TorchTraining
from ._device import Device, Outcome
from ._provider import ProviderStatus

__all__ = ["Device", "FlowerTraining", "Outcome", "ProviderStatus", "TorchTraining"]
