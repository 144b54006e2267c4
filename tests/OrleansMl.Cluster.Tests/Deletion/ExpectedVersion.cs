using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Cluster.Tests.Deletion;

/// <summary>What the property test expects of a model or dataset version.</summary>
internal sealed class ExpectedVersion(
    string kind,
    string name,
    int number,
    IReadOnlyList<ArtifactId> files
)
{
    public ResourceRef Resource { get; } = new(kind, $"{name}@{number}");

    public int Number => number;

    public IReadOnlyList<ArtifactId> Files => files;

    public ExpectedVersion? TrainedOn { get; init; }

    public bool IsPinned { get; set; }

    /// <summary>The entry of the trash that holds the version; null unless it is in the trash.</summary>
    public ResourceRef? TrashedAs { get; set; }

    public bool IsPurged { get; set; }

    public bool IsLive => TrashedAs is null && !IsPurged;
}
