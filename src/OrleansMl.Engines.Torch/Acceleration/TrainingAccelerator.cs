using System.Globalization;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Core.Work;
using OrleansMl.Platform;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Acceleration;

/// <summary>Opens the device that a slot names.</summary>
internal static class TrainingAccelerator
{
    /// <summary>Returns the device for <c>cpu:0</c> or <c>cuda:1</c>, set to compute in full precision.</summary>
    /// <exception cref="InvalidInputException">The name is not a device name.</exception>
    /// <exception cref="AcceleratorFailureException">This machine or build has no such device.</exception>
    public static torch.Device Open(string name)
    {
        if (
            name.Split(':') is not [("cpu" or "cuda") and var kind, var number]
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
        )
            throw new InvalidInputException(
                $"The device '{name}' is unknown; expected cpu:0, cuda:0, cuda:1, …"
            );

        LibTorch.Require($"the device '{name}' is to run a network");
        Tf32Scope.TurnOff();

        // The CPU is one device to LibTorch, however many slots a silo divides it into.
        if (kind == "cpu")
            return torch.CPU;

        if (!torch.cuda.is_available())
            throw new AcceleratorFailureException(
                $"The device '{name}' is not available: {ExplainMissingCuda()}"
            );
        if (index >= torch.cuda.device_count())
            throw new AcceleratorFailureException(
                $"The device '{name}' is not available: the last CUDA device is cuda:{torch.cuda.device_count() - 1}. Check Silo:Slots and CUDA_VISIBLE_DEVICES."
            );

        return torch.device(DeviceType.CUDA, index);
    }

    private static string ExplainMissingCuda()
    {
        if (LibTorchInstallation.SelectedFolder is { } folder)
        {
            if (!LibTorchInstallation.HasCudaIn(folder))
                return $"the LibTorch in '{folder}' has no CUDA support. Set Workers:LibTorch to a CUDA build.";
        }
        else if (NativeLibraries.Find("*torch_cuda.*") is null)
        {
            return $"the worker's LibTorch has no CUDA support. Set Workers:LibTorch to a CUDA build of PyTorch {LibTorchInstallation.Release}, or install the package orleansml-training-cuda (in a source tree, build with -p:Accelerator=cuda).";
        }

        var driver = OperatingSystem.IsWindows() ? "nvcuda.dll" : "libcuda.so.1";
        return NativeLibrary.TryLoad(driver, out _)
            ? "LibTorch found no CUDA device. Check that nvidia-smi lists one, that the driver supports LibTorch's CUDA version, and CUDA_VISIBLE_DEVICES."
            : $"the NVIDIA driver ({driver}) was not found. Install it; in a container, pass --gpus.";
    }
}
