using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Core.Operations;

/// <summary>A connection's receive and send times, exposed as a feature of requests that a <see cref="RequestThread"/> reads.</summary>
public interface ISocketTimes
{
    /// <summary>The time since the most recently read bytes arrived from the network, or zero if unknown.</summary>
    TimeSpan SinceArrival { get; }

    /// <summary>
    /// The clock timestamp just before the last send. It is taken first because the system call may wake the peer and return only after the
    /// peer yields the core.
    /// </summary>
    long SentAt { get; }

    /// <summary>Runs an action once the written bytes reach the kernel, or immediately if the peer is not accepting data.</summary>
    void AfterSending(Action<object?> action, object? state);
}
