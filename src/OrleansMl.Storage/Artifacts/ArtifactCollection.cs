namespace OrleansMl.Storage.Artifacts;

/// <summary>The result of an artifact garbage collection or dry run.</summary>
/// <param name="Examined">Artifacts in the store.</param>
/// <param name="Young">Artifacts skipped because they are within the grace period.</param>
/// <param name="Deleted">Artifacts that were, or would be, deleted.</param>
/// <param name="DeletedBytes">The total size of the deleted artifacts.</param>
public sealed record ArtifactCollection(long Examined, long Young, long Deleted, long DeletedBytes);
