using OrleansMl.Core.Federated.Rounds.Robust;
using OrleansMl.Core.Federated.Rounds.Strategies;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Services.Federated.Aggregation;

/// <summary>What a round's end is computed from: files on this machine.</summary>
public sealed record RoundInput
{
    /// <summary>The weights that the round began with, safetensors. Tensors that aren't in the layout stay as they are.</summary>
    public required string Base { get; init; }

    /// <summary>The shared tensors.</summary>
    public required UpdateLayout Layout { get; init; }

    /// <summary>What the leaves made of the updates, in any order. Not read where a robust rule combines them.</summary>
    public IReadOnlyList<PartialSum> Sums { get; init; } = [];

    /// <summary>The scale of the sums: units of <c>2^−bits</c>.</summary>
    public int ScaleBits { get; init; }

    /// <summary>The updates one by one, for a robust rule.</summary>
    public IUpdateWindows? Updates { get; init; }

    /// <summary>The strategy's state after the last round, safetensors; null in the first one, and where it keeps none.</summary>
    public string? State { get; init; }

    /// <summary>The round in numbers.</summary>
    public required RoundTotals Totals { get; init; }

    /// <summary>Where the layout has several models: the share of the round's weight that came from the devices of each. Empty: the mean is over all devices.</summary>
    public IReadOnlyList<double> Shares { get; init; } = [];

    /// <summary>An existing folder that gets the results.</summary>
    public required string Folder { get; init; }

    /// <summary>The tensors that bypass the strategy's optimizer, or null if there are none.</summary>
    public BatchNormStatistics? Statistics { get; init; }

    /// <summary>Whether the devices or the server add privacy noise.</summary>
    public bool IsNoisy { get; init; }
}
