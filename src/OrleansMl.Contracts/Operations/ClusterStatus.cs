namespace OrleansMl.Contracts.Operations;

/// <summary>An overview of the cluster.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ClusterStatus")]
public sealed record ClusterStatus
{
    /// <summary>The cluster's id.</summary>
    [Id(0)]
    public required string ClusterId { get; init; }

    /// <summary>The software's version.</summary>
    [Id(1)]
    public required string Version { get; init; }

    /// <summary>All silos, except those that have been dead for a long time.</summary>
    [Id(2)]
    public required IReadOnlyList<SiloSnapshot> Silos { get; init; }

    /// <summary>The cluster's compute slots and the queue of tasks that are waiting for a slot.</summary>
    [Id(3)]
    public required Training.TrainingPoolSnapshot Pool { get; init; }

    /// <summary>The number of training runs in each phase.</summary>
    [Id(4)]
    public required IReadOnlyDictionary<string, long> Runs { get; init; }

    /// <summary>The number of datasets.</summary>
    [Id(5)]
    public required long Datasets { get; init; }

    /// <summary>The number of models.</summary>
    [Id(6)]
    public required long Models { get; init; }

    /// <summary>The number of model versions.</summary>
    [Id(7)]
    public required long ModelVersions { get; init; }

    /// <summary>
    /// Whether an upgrade is in progress. During an upgrade, the cluster writes only data that silos of the previous release can read.
    /// </summary>
    [Id(8)]
    public bool Upgrading { get; init; }

    /// <summary>
    /// The links that are down, as far as the responding silo knows, and those for which a silo was removed within the last hour and has not
    /// returned.
    /// </summary>
    [Id(9)]
    public IReadOnlyList<BrokenLink> BrokenLinks { get; init; } = [];

    /// <summary>The database's latest rollback, if it was detected within the last day.</summary>
    [Id(10)]
    public DatabaseRollback? Rollback { get; init; }
}
