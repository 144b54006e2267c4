namespace OrleansMl.Federated.Core;

/// <summary>The conditions that a device must meet to be sampled for a round.</summary>
public sealed record CohortDraw
{
    /// <summary>The label sets that are eligible; null: all.</summary>
    public IReadOnlyList<int>? LabelSets { get; init; }

    /// <summary>Devices to exclude.</summary>
    public IReadOnlyCollection<long> Except { get; init; } = [];

    /// <summary>Devices that have spent more privacy budget than this are also excluded.</summary>
    public double MaxPrivacyRho { get; init; } = double.PositiveInfinity;

    /// <summary>Whether to include the devices that have sent no request for days.</summary>
    public bool IncludesSilent { get; init; }
}
