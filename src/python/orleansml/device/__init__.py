"""A device or site that takes part in federated jobs. It needs the extra `orleansml[device]`."""

from ._custom_training import FlowerTraining, TorchTraining
from ._device import Device
from ._provider import ProviderStatus
from ._results import DeviceStatus, Outcome, Personalization

__all__ = ["Device", "DeviceStatus", "FlowerTraining", "Outcome", "Personalization", "ProviderStatus", "TorchTraining"]
