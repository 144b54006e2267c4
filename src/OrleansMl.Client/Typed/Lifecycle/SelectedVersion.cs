using OrleansMl.Client.Serving;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>A class's binding to a version, and the options whose requests reach that version.</summary>
/// <param name="Classes">The model's classes; null if it has none, or if the caller named a version.</param>
internal sealed record SelectedVersion<TBinding>(
    TBinding Binding,
    InferenceCallOptions Options,
    RowClasses? Classes
)
{
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(5);

    private long _checkedAt = TimeProvider.System.GetTimestamp();

    /// <summary>Whether the version is a former champion.</summary>
    public bool IsEarlier => Classes is not null && Options.Reference is not null;

    /// <summary>
    /// Returns true to one caller per interval if the version is a former champion. A restored database has a lower revision, so the cluster
    /// would never report that the reference has expired.
    /// </summary>
    public bool TryBeginRecheck()
    {
        var time = TimeProvider.System;
        var checkedAt = Volatile.Read(ref _checkedAt);
        return IsEarlier
            && time.GetElapsedTime(checkedAt) >= RecheckInterval
            && Interlocked.CompareExchange(ref _checkedAt, time.GetTimestamp(), checkedAt)
                == checkedAt;
    }

    /// <summary>Returns options that reach a version on every silo, whether or not that silo has seen the latest promotion.</summary>
    public InferenceCallOptions Pin(int version) =>
        Options with
        {
            Reference = new RowClasses { Revision = int.MaxValue }.ReferenceTo(version),
        };
}
