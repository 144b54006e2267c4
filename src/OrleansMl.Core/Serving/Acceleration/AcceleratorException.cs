namespace OrleansMl.Core.Serving.Acceleration;

/// <summary>A GPU could not load or run a model, through no fault of the caller's inputs.</summary>
/// <param name="fault">The scope of the problem.</param>
/// <param name="message">The accelerator and the reason.</param>
/// <param name="innerException">The native library's error, if any.</param>
public sealed class AcceleratorException(
    AcceleratorFault fault,
    string message,
    Exception? innerException = null
) : Exception(message, innerException)
{
    public AcceleratorFault Fault => fault;

    /// <summary>With <see cref="AcceleratorFault.MemoryLimit"/>, the size of the allocation that failed; 0 if it is unknown.</summary>
    public long RequestedBytes { get; init; }
}
