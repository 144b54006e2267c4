namespace OrleansMl.Federated.Core;

/// <summary>The offers that a silo's selector works from. Always replaced as a whole.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.OfferBook")]
public sealed record OfferBook
{
    /// <summary>Grows with each change.</summary>
    [Id(0)]
    public required long Revision { get; init; }

    /// <summary>The open rounds.</summary>
    [Id(1)]
    public IReadOnlyList<OfferShare> Offers { get; init; } = [];

    /// <summary>The jobs that a restarted directory has heard from so far; null once every job has had time to publish.</summary>
    [Id(2)]
    public IReadOnlyList<string>? KnownJobs { get; init; }

    /// <summary>Returns whether a job's rounds that the book lacks have closed.</summary>
    public bool Covers(string job) => KnownJobs?.Contains(job, StringComparer.Ordinal) ?? true;
}
