namespace OrleansMl.Core.Federated;

/// <summary>A request to sample devices for a round.</summary>
public sealed record CohortDraw
{
    /// <summary>The maximum number of devices.</summary>
    public required int Count { get; init; }

    /// <summary>The same registry and seed give the same devices.</summary>
    public required long Seed { get; init; }

    /// <summary>The label sets that are eligible; null: all.</summary>
    public IReadOnlyList<int>? LabelSets { get; init; }

    /// <summary>Devices to exclude.</summary>
    public IReadOnlyCollection<long> Except { get; init; } = [];

    /// <summary>Devices that have spent more privacy budget than this are also excluded.</summary>
    public double MaxPrivacyRho { get; init; } = double.PositiveInfinity;
}
