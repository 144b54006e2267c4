using System.Collections.Concurrent;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Worker.Training;

/// <summary>Passes silo messages from the receiving thread to the waiting training thread.</summary>
internal sealed class SiloReplies(WorkerObserver observer) : IDisposable
{
    // Signal activity at this interval, or the silo treats the worker as hung.
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);
    private readonly BlockingCollection<WorkerMessage> _inbox = [];

    public void Add(WorkerMessage message) => _inbox.Add(message, CancellationToken.None);

    /// <summary>Waits for the next message of a type, discarding others.</summary>
    public T Take<T>(CancellationToken stop)
        where T : WorkerMessage
    {
        while (true)
        {
            _inbox.TryTake(out var message, (int)ReplyTimeout.TotalMilliseconds, stop);
            observer.Wait();
            if (message is T wanted)
                return wanted;
        }
    }

    public void Dispose() => _inbox.Dispose();
}
