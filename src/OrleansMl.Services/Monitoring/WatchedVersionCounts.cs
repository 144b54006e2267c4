using OrleansMl.Contracts.Models;
using OrleansMl.Core.Monitoring;
using OrleansMl.Services.Serving;

namespace OrleansMl.Services.Monitoring;

/// <summary>A version that this silo counts. Only the thread that looks at calls changes it.</summary>
internal sealed class WatchedVersionCounts(ModelVersionId version)
{
    // While the profile is read, which takes some calls to grains.
    private const int MaxPending = 256;

    public ModelVersionId Version => version;

    /// <summary>The policy's revision that the profile is read for, or was.</summary>
    public long Revision { get; set; } = -1;

    /// <summary>The counter for that revision, while its profile is read and its detector is fitted.</summary>
    public Task<VersionCounter>? Loading { get; set; }

    /// <summary>Null until the first profile is there.</summary>
    public volatile VersionCounter? Counter;

    public Queue<QueuedCall> Pending { get; } = new();

    /// <summary>Whether nothing is lost with it: no call waits, and all that was counted is durable elsewhere.</summary>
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
