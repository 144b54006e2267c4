namespace OrleansMl.Core.Tracking;

/// <summary>Removes what depends on a deleted run or experiment, just before its rows are purged. Calls may be repeated.</summary>
public interface ITrackingPurgeListener
{
    /// <summary>Removes what depends on a run.</summary>
    Task PurgeRunAsync(TrackedRunInfo run, CancellationToken cancellationToken);

    /// <summary>Removes what depends on an experiment, after all its runs were purged.</summary>
    Task PurgeExperimentAsync(Experiment experiment, CancellationToken cancellationToken);
}
