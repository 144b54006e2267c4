namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The monitoring statistics of a model's live requests.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WatchSnapshot")]
public sealed record WatchSnapshot
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>The monitoring statistics of each model version that received requests, newest first.</summary>
    [Id(1)]
    public required IReadOnlyList<WatchedVersion> Versions { get; init; }

    /// <summary>The active alerts.</summary>
    [Id(2)]
    public IReadOnlyList<AlertSnapshot> Alerts { get; init; } = [];

    /// <summary>
    /// The prediction quality of each version, newest first. The list also has entries that group predictions by the alias or version
    /// that callers requested, instead of by the version that served them.
    /// </summary>
    [Id(3)]
    public IReadOnlyList<WatchedQuality> Quality { get; init; } = [];
}
