using OrleansMl.Contracts.Documents;

namespace OrleansMl.Storage.Artifacts;

/// <summary>Garbage collection of unreferenced artifacts.</summary>
public sealed class ArtifactCollectorOptions
{
    /// <summary>Whether silos automatically delete unreferenced artifacts (garbage collection). Default true.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>
    /// Minutes between garbage collections. Default 60; a smaller value frees space sooner and lists the store more often.
    /// </summary>
    [Range(1, 10_080)]
    public int IntervalMinutes { get; set; } = 60;

    /// <summary>
    /// Hours for which an unreferenced artifact is kept after its last write. Default 24: longer than any import or training run takes
    /// between writing its first shard and recording a reference to that shard.
    /// </summary>
    [Range(1, 8_760)]
    public int GraceHours { get; set; } = 24;
}
