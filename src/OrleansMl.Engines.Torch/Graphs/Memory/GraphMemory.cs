using System.Collections.Frozen;

namespace OrleansMl.Engines.Torch.Graphs.Memory;

/// <summary>How a compiled graph trades time for memory. By default it does not.</summary>
internal sealed record GraphMemory
{
    /// <summary>Constants that are not held in FP32: a pass reads each from the model's file when it needs it.</summary>
    public IReadOnlySet<string> Streamed { get; init; } = FrozenSet<string>.Empty;

    /// <summary>Whether <see cref="Streamed"/> constants are held in BF16, which training passes use instead of the file.</summary>
    public bool HoldsBf16 { get; init; }

    /// <summary>Repeats parts of a training pass instead of keeping their activations; null keeps them.</summary>
    public Recomputation? Recomputation { get; init; }
}
