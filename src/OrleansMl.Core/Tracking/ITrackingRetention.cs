namespace OrleansMl.Core.Tracking;

/// <summary>Permanently removes experiments and runs, after notifying each <see cref="ITrackingPurgeListener"/>.</summary>
public interface ITrackingRetention
{
    /// <summary>Purges the runs and experiments that were deleted at or before a time.</summary>
    Task PurgeAsync(DateTimeOffset deletedBy, CancellationToken cancellationToken);

    /// <summary>Purges everything that a deleted project tracked.</summary>
    Task PurgeProjectAsync(string project, CancellationToken cancellationToken);
}
