using OrleansMl.Contracts.Documents;

namespace OrleansMl.Storage.Artifacts;

/// <summary>Garbage collection of unreferenced artifacts.</summary>
public sealed class ArtifactCollectorOptions
{
    /// <summary>Whether silos automatically delete unreferenced artifacts (garbage collection). Default true.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>
    /// Minutes between garbage collections. A shorter interval frees space sooner, but the artifact store is scanned more often. Default
    /// 60.
    /// </summary>
    [Range(1, 10_080)]
    public int IntervalMinutes { get; set; } = 60;

    /// <summary>
    /// Hours for which an unreferenced artifact is kept after its last write. The grace period protects files that an import or training
    /// run has written but not yet registered. Default 24, which is longer than any import or run takes to register its files.
    /// </summary>
    [Range(1, 8_760)]
    public int GraceHours { get; set; } = 24;
}
