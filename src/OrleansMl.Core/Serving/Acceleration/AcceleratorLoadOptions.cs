using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving.Acceleration;

/// <summary>How to load a model onto a GPU.</summary>
/// <param name="Device">The accelerator, such as <c>cuda:0</c> or <c>webgpu:0</c>.</param>
public sealed record AcceleratorLoadOptions(string Device)
{
    /// <summary>
    /// The most rows of one run. Fewer rows are padded to one of the <see cref="PaddedSizes"/>, and more are split. The default, 0, runs each
    /// call as it is, which is required unless the model's rows are independent.
    /// </summary>
    public int MaxRows { get; init; }

    /// <summary>The accelerator memory that the model may allocate, in bytes; 0 for no limit. Only CUDA enforces it.</summary>
    public long MemoryLimit { get; init; }

    /// <summary>Real inputs on which to compare the accelerator with the CPU, in addition to synthetic ones.</summary>
    public IReadOnlyList<InferenceTensor>? Sample { get; init; }
}
