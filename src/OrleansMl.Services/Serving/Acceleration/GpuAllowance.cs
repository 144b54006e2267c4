using OrleansMl.Core.Serving.Acceleration;

namespace OrleansMl.Services.Serving.Acceleration;

/// <summary>The memory that a version may use on a GPU.</summary>
/// <param name="Weights">The estimate for its weights, in bytes.</param>
/// <param name="Bytes">The limit for its weights and its activations.</param>
/// <param name="Budget">The GPU's budget, up to which the limit can grow.</param>
internal readonly record struct GpuAllowance(long Weights, long Bytes, long Budget)
{
    /// <summary>Checks whether an allocation would fail with any limit, so that loading the version again is pointless.</summary>
    public bool CannotSatisfy(AcceleratorException error) =>
        error.Fault == AcceleratorFault.MemoryLimit
        && (Bytes == Budget || error.RequestedBytes > Budget - Weights);
}
