using OrleansMl.Contracts;

namespace OrleansMl.Core.Operations;

/// <summary>
/// Limits how long a request waits for a grain or the database while a link is broken. In a healthy cluster it never expires, so imports
/// and long polls take as long as they need. Background work has no deadline, and waits for the outage to end.
/// </summary>
public sealed class OutageDeadline
{
    private static readonly AsyncLocal<OutageDeadline?> Ambient = new();
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(7);

    // A long request, such as an upload, may not need the broken link at all, so each of its waits gets some time.
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CleanupLimit = TimeSpan.FromMilliseconds(250);

    private readonly ClusterLinks _links;
    private readonly TimeProvider _time;
    private readonly long _started;
    private volatile bool _hasExpired;
    private volatile Task<string>? _earlierOutage;

    private OutageDeadline(ClusterLinks links, TimeProvider time)
    {
        _links = links;
        _time = time;
        _started = time.GetTimestamp();
    }

    /// <summary>The deadline of the request that the caller serves, or null.</summary>
    public static OutageDeadline? Current => Ambient.Value;

    /// <summary>Whether a wait was abandoned and the outage continues. A retry would only delay the response.</summary>
    public bool HasExpired => _hasExpired && _links.Status.Outage is not null;

    /// <summary>Starts a request's deadline, which lasts until the calling async method returns.</summary>
    public static void Begin(ClusterLinks links, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(time);
        Ambient.Value = new OutageDeadline(links, time);
    }

    /// <summary>Runs an operation that must complete even if its request is abandoned.</summary>
    public static async Task RunWithoutAsync(Func<Task> operation)
    {
        ArgumentNullException.ThrowIfNull(operation);
        Ambient.Value = null;
        await operation();
    }

    /// <summary>Awaits an operation, within the current request's deadline if there is one.</summary>
    /// <exception cref="UnavailableException">The wait was abandoned. The operation may still take effect.</exception>
    public static Task LimitAsync(Task operation)
    {
        ArgumentNullException.ThrowIfNull(operation);
        return !operation.IsCompleted && Current is { } deadline
            ? deadline.WaitAsync(operation)
            : operation;
    }

    private async Task WaitAsync(Task operation)
    {
        var began = _time.GetTimestamp();

        // A request that has lost time to one fault must not wait for a second one to be detected.
        var isYoung = _time.GetElapsedTime(_started) < RequestLimit + WaitLimit;
        var outage = (isYoung ? _earlierOutage : null) ?? _links.Outage;
        await Task.WhenAny(operation, outage);
        if (outage.IsCompleted)
            _earlierOutage = outage;

        // The deadline holds even if the link recovers, because TCP may not retransmit for many more seconds.
        if (!operation.IsCompleted && TimeLeft(began) is { Ticks: > 0 } left)
            await TimedWait.ForAsync(operation, left, _time, CancellationToken.None);
        if (operation.IsCompleted)
        {
            await operation;
            return;
        }

        _hasExpired = true;
        _ = operation.ContinueWith(ended => ended.Exception, TaskScheduler.Default);
        throw new UnavailableException(
            $"The request cannot be served now. {await outage} Retry the request. If you sent a command ID, use the same one. See GET /health for this silo's problems."
        )
        {
            IsOutage = true,
        };
    }

    private TimeSpan TimeLeft(long waitBegan)
    {
        var ofRequest = RequestLimit - _time.GetElapsedTime(_started);
        var ofWait = (_hasExpired ? CleanupLimit : WaitLimit) - _time.GetElapsedTime(waitBegan);
        return ofRequest > ofWait ? ofRequest : ofWait;
    }
}
