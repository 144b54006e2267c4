using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Federated.Core;

/// <summary>The aggregate result of a sealed leaf.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LeafResult")]
public sealed record LeafResult
{
    [Id(0)]
    public required int Leaf { get; init; }

    /// <summary>The number of updates included.</summary>
    [Id(1)]
    public required int Updates { get; init; }

    /// <summary>The updates' sum as 64-bit integer safetensors. Null if there are none or the rule needs individual updates.</summary>
    [Id(2)]
    public ArtifactId? Sum { get; init; }

    /// <summary>Exact, order-independent sums of the updates' scalars by name, such as <c>examples</c>.</summary>
    [Id(3)]
    public IReadOnlyDictionary<string, Int128> Scalars { get; init; } =
        new Dictionary<string, Int128>();

    /// <summary>The reason secure aggregation failed, which voids the leaf's updates; otherwise null.</summary>
    [Id(4)]
    public string? Failure { get; init; }

    /// <summary>The device count at each secure aggregation step, keyed by <see cref="Contracts.Federated.RoundSteps"/>. Empty without secure aggregation.</summary>
    [Id(5)]
    public IReadOnlyDictionary<string, int> Steps { get; init; } = new Dictionary<string, int>();
}
