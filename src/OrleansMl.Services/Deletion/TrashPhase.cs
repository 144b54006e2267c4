namespace OrleansMl.Services.Deletion;

/// <summary>What remains to be done with a deletion. It is stored before its steps run, so that a sweep can finish them after a crash.</summary>
internal enum TrashPhase
{
    /// <summary>The deletion was not acknowledged, or a restore has begun. Either way, everything must be restored.</summary>
    Restoring,

    /// <summary>The resource waits in the trash.</summary>
    Trashed,

    /// <summary>A purge has begun, so the resource can no longer be restored.</summary>
    Purging,
}
