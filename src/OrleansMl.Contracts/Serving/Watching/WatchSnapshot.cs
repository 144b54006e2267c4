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
    /// The prediction quality of each version, newest first. Additional entries group the predictions by how the request named the
    /// version. For example, one entry covers all requests for <c>champion</c>, whichever version served them.
    /// </summary>
    [Id(3)]
    public IReadOnlyList<WatchedQuality> Quality { get; init; } = [];
}
