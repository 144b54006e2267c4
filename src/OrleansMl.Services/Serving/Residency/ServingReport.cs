using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Serving.Residency;

/// <summary>A serving silo's loaded versions and queue length.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ServingReport")]
internal sealed record ServingReport
{
    [Id(0)]
    public required long Revision { get; init; }

    /// <summary>The loaded versions, or null if unchanged since the caller's revision.</summary>
    [Id(1)]
    public IReadOnlyList<ModelVersionId>? Warm { get; init; }

    /// <summary>The number of queued requests.</summary>
    [Id(2)]
    public required int Waiting { get; init; }
}
