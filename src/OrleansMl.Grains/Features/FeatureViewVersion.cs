using OrleansMl.Contracts.Features;

namespace OrleansMl.Grains.Features;

[GenerateSerializer, Immutable]
[Alias("oml.FeatureViewVersion")]
internal sealed record FeatureViewVersion
{
    [Id(0)]
    public required int Version { get; init; }

    [Id(1)]
    public required string Document { get; init; }

    [Id(2)]
    public required IReadOnlyList<string> Keys { get; init; }

    [Id(3)]
    public required IReadOnlyList<FeatureDescription> Features { get; init; }

    [Id(4)]
    public required DateTimeOffset SavedAt { get; init; }

    [Id(5)]
    public required string SavedBy { get; init; }

    /// <summary>The view or model version from which this view is derived.</summary>
    [Id(6)]
    public string? Of { get; init; }
}
