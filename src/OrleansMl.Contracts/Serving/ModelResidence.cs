using System.ComponentModel;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Serving;

/// <summary>The state of a model version on one silo: loading, loaded or failed.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelResidence")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ModelResidence
{
    /// <summary>The version.</summary>
    [Id(0)]
    public required ModelVersionId Version { get; init; }

    /// <summary>The silo's name.</summary>
    [Id(1)]
    public required string Silo { get; init; }

    /// <summary>Whether the version is ready to serve.</summary>
    [Id(2)]
    public required ModelResidenceState State { get; init; }

    /// <summary>The reason why the version is not ready to serve, or an empty string if the version is ready.</summary>
    [Id(3)]
    public string Reason { get; init; } = "";

    /// <summary>How much of the silo's memory budget this version takes up, in bytes.</summary>
    [Id(4)]
    public long MemoryBytes { get; init; }

    /// <summary>The maximum number of rows per batch, or 1 if the version is never batched.</summary>
    [Id(5)]
    public int MaxBatchSize { get; init; } = 1;

    /// <summary>The reason why batching is off for this version, or an empty string if batching is on.</summary>
    [Id(6)]
    public string Unbatched { get; init; } = "";

    /// <summary>The number of queued requests.</summary>
    [Id(7)]
    public int Waiting { get; init; }

    /// <summary>When the version was last called, or null if it has not been called since loading.</summary>
    [Id(8)]
    public DateTimeOffset? UsedAt { get; init; }

    /// <summary>The device that runs the version, or null if it is not loaded or its serving policy requests no GPU.</summary>
    [Id(9)]
    public ModelPlacement? Placement { get; init; }

    /// <summary>The engine that runs the version, or null if it is not loaded.</summary>
    [Id(10)]
    public ServingEngine? Engine { get; init; }
}
