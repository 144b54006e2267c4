using OrleansMl.Contracts.Models;
using OrleansMl.Services.Serving.Acceleration;

namespace OrleansMl.Services.Serving.Residency;

/// <summary>A silo's loaded versions and load.</summary>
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

    /// <summary>Whether the silo is still loading the models that the cluster serves.</summary>
    [Id(3)]
    public bool IsWarmingUp { get; init; }

    /// <summary>The recent rate of calls to the silo's movable grains; null from a release that does not measure it.</summary>
    [Id(4)]
    public double? CallsPerSecond { get; init; }

    /// <summary>The state of the silo's GPUs; null if it has none.</summary>
    [Id(5)]
    public GpuReport? Gpus { get; init; }
}
