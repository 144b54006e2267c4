using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Aggregation;

/// <summary>The local files that a round is aggregated from.</summary>
public sealed record RoundInput
{
    /// <summary>The round's initial weights, as safetensors. Tensors outside the layout are left unchanged.</summary>
    public required string Base { get; init; }

    /// <summary>The shared tensors.</summary>
    public required UpdateLayout Layout { get; init; }

    /// <summary>The leaves' partial sums, in any order. Unused with a robust rule.</summary>
    public IReadOnlyList<PartialSum> Sums { get; init; } = [];

    /// <summary>The scale of the sums: units of <c>2^−bits</c>.</summary>
    public int ScaleBits { get; init; }

    /// <summary>The individual updates, for a robust rule.</summary>
    public IUpdateWindows? Updates { get; init; }

    /// <summary>The strategy's state after the previous round, as safetensors. Null in the first round or for a stateless strategy.</summary>
    public string? State { get; init; }

    public required RoundTotals Totals { get; init; }

    /// <summary>For a multi-model layout, the fraction of the round's total weight from each model's devices. If empty, the mean is over all devices.</summary>
    public IReadOnlyList<double> Shares { get; init; } = [];

    /// <summary>The output directory, which must exist.</summary>
    public required string Folder { get; init; }

    /// <summary>The tensors that bypass the strategy's optimizer, or null if there are none.</summary>
    public BatchNormStatistics? Statistics { get; init; }

    /// <summary>Whether the devices or the server add privacy noise.</summary>
    public bool IsNoisy { get; init; }

    /// <summary>The noise of DP-FTRL, or null for none. Its buffers are part of <see cref="State"/>.</summary>
    public CorrelatedSumNoise? Correlated { get; init; }
}
