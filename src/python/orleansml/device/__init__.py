"""A device or site that takes part in federated jobs. It needs the extra `orleansml[device]`."""

from ._custom_training import FlowerTraining, TorchTraining
from ._device import Device, Outcome

__all__ = ["Device", "FlowerTraining", "Outcome", "TorchTraining"]
