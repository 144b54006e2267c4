using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Rounds;

namespace OrleansMl.Federated.Devices;

/// <summary>What a job's devices may download without a task.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PublishedModel")]
public sealed record PublishedModel
{
    /// <summary>The job's cohort, whose labels say which devices are eligible.</summary>
    [Id(0)]
    public required CohortSpec Cohort { get; init; }

    /// <summary>Whether the job has ended.</summary>
    [Id(1)]
    public bool Ended { get; init; }

    /// <summary>The latest model, or null if the job has not been prepared.</summary>
    [Id(2)]
    public CurrentModel? Current { get; init; }

    /// <summary>The manifest, its files and the recent weights.</summary>
    [Id(3)]
    public IReadOnlyList<ArtifactId> Files { get; init; } = [];

    /// <summary>Reads a job's model, or returns null if the job does not exist. The caller checks the device's access.</summary>
    public static Task<PublishedModel?> FindAsync(
        IGrainFactory grains,
        string job,
        CancellationToken cancellationToken
    ) => grains.GetGrain<IFederatedRounds>(job).GetModelAsync(cancellationToken);
}
