namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The status of a canary.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.CanaryStatus")]
public sealed record CanaryStatus
{
    /// <summary>The canary's phase.</summary>
    [Id(0)]
    public required CanaryPhase Phase { get; init; }

    /// <summary>The old version.</summary>
    [Id(1)]
    public required int Stable { get; init; }

    /// <summary>The new version.</summary>
    [Id(2)]
    public required int Candidate { get; init; }

    /// <summary>
    /// The zero-based index of the current step. After the canary is promoted, the step index equals the number of steps.
    /// </summary>
    [Id(3)]
    public required int Step { get; init; }

    /// <summary>The fraction of requests that the new version currently receives, 0 to 1.</summary>
    [Id(4)]
    public required double Share { get; init; }

    /// <summary>When the current phase and step started.</summary>
    [Id(5)]
    public required DateTimeOffset Since { get; init; }

    /// <summary>The reason for the status, with the supporting metrics.</summary>
    [Id(6)]
    public string Reason { get; init; } = "";
}
