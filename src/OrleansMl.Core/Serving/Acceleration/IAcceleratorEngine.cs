using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Serving.Acceleration;

/// <summary>Loads models onto GPUs, which are named like <c>cuda:0</c> or <c>webgpu:0</c>. Implemented by Engines.Onnx. Thread-safe.</summary>
public interface IAcceleratorEngine
{
    /// <summary>Checks that an accelerator's libraries and driver are installed, and describes the accelerator.</summary>
    /// <exception cref="AcceleratorException">The accelerator is not available; the message names the fix.</exception>
    string Describe(string accelerator);

    /// <summary>Returns why a GPU is not worth using for a model, or null if it may be.</summary>
    string? FindCpuPreference(string path);

    /// <summary>Loads a model and checks that its outputs on the accelerator match the CPU's. Blocks; call it off the thread pool.</summary>
    /// <exception cref="AcceleratorException">The accelerator failed, or cannot run the model as the CPU does.</exception>
    /// <exception cref="Contracts.InvalidInputException">The CPU cannot load the model either.</exception>
    IAcceleratorSession Load(string path, ModelSignature signature, AcceleratorLoadOptions options);
}
