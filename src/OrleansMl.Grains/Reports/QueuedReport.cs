using OrleansMl.Contracts.Models;

namespace OrleansMl.Grains.Reports;

/// <summary>A version that waits for its automatic report.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.QueuedReport")]
internal sealed record QueuedReport
{
    [Id(0)]
    public required ModelVersionId Version { get; init; }

    [Id(1)]
    public int Attempts { get; init; }

    /// <summary>Until when a silo is assumed to work on it.</summary>
    [Id(2)]
    public DateTimeOffset LeasedUntil { get; init; }
}
