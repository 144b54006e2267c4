using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Core.Training;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Devices;

/// <summary>Opens the device that a slot names.</summary>
internal static class TrainingDevice
{
    /// <summary>Returns the device for <c>cpu:0</c> or <c>cuda:1</c>, set to compute in full precision.</summary>
    /// <exception cref="InvalidInputException">The name is not a device name.</exception>
    /// <exception cref="DeviceFailureException">This machine or build has no such device.</exception>
    public static torch.Device Open(string name)
    {
        if (
            name.Split(':') is not [("cpu" or "cuda") and var kind, var number]
            || !int.TryParse(number, NumberStyles.None, null, out var index)
        )
            throw new InvalidInputException(
                $"The device '{name}' is unknown; expected cpu:0, cuda:0, cuda:1, …"
            );

        DisableTf32();

        // The CPU is one device to LibTorch, however many slots a silo divides it into.
        if (kind == "cpu")
            return torch.CPU;

        if (!torch.cuda.is_available())
            throw new DeviceFailureException(
                $"The device '{name}' is not available: LibTorch found no CUDA device. CUDA requires an NVIDIA driver and the CUDA build of the worker (scripts/package --accelerator cuda, or -p:Accelerator=cuda)."
            );
        if (index >= torch.cuda.device_count())
            throw new DeviceFailureException(
                $"The device '{name}' is not available: the last CUDA device is cuda:{torch.cuda.device_count() - 1}. Check Silo:Slots and CUDA_VISIBLE_DEVICES."
            );

        return torch.device(DeviceType.CUDA, index);
    }

    // cuDNN rounds factors to 10 bits by default. Golden outputs and metrics computed that way differ from the
    // served model's by more than registration tolerates.
    private static void DisableTf32()
    {
        torch.backends.cuda.matmul.allow_tf32 = false;
        torch.backends.cudnn.allow_tf32 = false;
    }
}
