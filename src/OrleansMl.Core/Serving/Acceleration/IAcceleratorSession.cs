using OrleansMl.Core.Inference;

namespace OrleansMl.Core.Serving.Acceleration;

/// <summary>A model on a GPU, whose outputs matched the CPU's. A run throws <see cref="AcceleratorException"/> if the accelerator fails.</summary>
public interface IAcceleratorSession : IInferenceSession
{
    /// <summary>The number of graph nodes that the accelerator leaves to the CPU, by operator type.</summary>
    IReadOnlyDictionary<string, int> CpuNodes { get; }

    /// <summary>The largest difference from the CPU's outputs, as measured by <see cref="AcceleratorParity"/>.</summary>
    double Difference { get; }
}
