using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Services.Serving.Acceleration;

/// <summary>What a silo can currently run on its GPUs.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.GpuReport")]
internal sealed record GpuReport
{
    /// <summary>The kinds of its GPUs that have not failed.</summary>
    [Id(0)]
    public required ServingDevice[] Working { get; init; }

    /// <summary>By version, the values of the policy's <c>device</c> with which the silo would fall back to the CPU.</summary>
    [Id(1)]
    public Dictionary<ModelVersionId, ServingDevice[]> Declined { get; init; } = [];

    /// <summary>Checks whether the silo would run a version on a GPU.</summary>
    public bool Accepts(ModelVersionId version, ServingDevice requested) =>
        Array.Exists(Working, kind => ServingGpu.Satisfies(kind, requested))
        && Declined.GetValueOrDefault(version)?.Contains(requested) != true;
}
