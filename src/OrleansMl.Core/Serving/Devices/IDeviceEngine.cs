using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Serving.Devices;

/// <summary>Loads models onto GPUs, which are named like <c>cuda:0</c> or <c>webgpu:0</c>. Implemented by Engines.Onnx. Thread-safe.</summary>
public interface IDeviceEngine
{
    /// <summary>Checks that a device's libraries and driver are installed, and describes the device.</summary>
    /// <exception cref="DeviceException">The device is not available; the message names the fix.</exception>
    string Describe(string device);

    /// <summary>Returns why a GPU is not worth using for a model, or null if it may be.</summary>
    string? FindCpuPreference(string path);

    /// <summary>Loads a model and checks that its outputs on the device match the CPU's. Blocks; call it off the thread pool.</summary>
    /// <exception cref="DeviceException">The device failed, or cannot run the model as the CPU does.</exception>
    /// <exception cref="Contracts.InvalidInputException">The CPU cannot load the model either.</exception>
    IDeviceSession Load(string path, ModelSignature signature, DeviceLoadOptions options);
}
