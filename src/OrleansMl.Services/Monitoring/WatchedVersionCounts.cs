using OrleansMl.Contracts.Models;
using OrleansMl.Core.Monitoring;
using OrleansMl.Services.Serving;

namespace OrleansMl.Services.Monitoring;

/// <summary>A monitored version's state on this silo. Only the draining thread modifies it.</summary>
internal sealed class WatchedVersionCounts(ModelVersionId version)
{
    // Limits the requests buffered while the profile loads, which takes several grain calls.
    private const int MaxPending = 256;

    public ModelVersionId Version => version;

    /// <summary>The policy revision of the loading or loaded profile.</summary>
    public long Revision { get; set; } = -1;

    /// <summary>The counter for that revision, while its profile is read and its detector is fitted.</summary>
    public Task<VersionCounter>? Loading { get; set; }

    /// <summary>Null until the first profile has loaded.</summary>
    public volatile VersionCounter? Counter;

    public Queue<QueuedCall> Pending { get; } = new();

    /// <summary>Whether the entry can be evicted: no requests are pending and all counts are persisted.</summary>
    public bool IsIdle =>
        Loading is null && Pending.Count == 0 && Counter is null or { IsEmpty: true };

    public bool TryHold(QueuedCall call)
    {
        if (Pending.Count >= MaxPending)
            return false;
        Pending.Enqueue(call);
        return true;
    }
}
