using OrleansMl.Services.Features;

namespace OrleansMl.Grains.Features;

/// <summary>The persistent state of the feature snapshot grain.</summary>
[GenerateSerializer]
[Alias("oml.FeatureSnapshotState")]
internal sealed record FeatureSnapshotState
{
    [Id(0)]
    public FeatureSnapshot Snapshot { get; init; } = new(0, []);

    /// <summary>The ID of the latest publishing task; null if none was submitted.</summary>
    [Id(1)]
    public string? Work { get; init; }

    /// <summary>Stale views for which a notification has been sent.</summary>
    [Id(2)]
    public IReadOnlyList<string> Stale { get; init; } = [];
}
