using System.Collections.Concurrent;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Worker.Training;

/// <summary>What the silo says to the training thread, which waits here; the thread that hears the silo passes it on.</summary>
internal sealed class SiloReplies(WorkerObserver observer) : IDisposable
{
    // The silo's watch takes a worker that tells nothing for stuck.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private readonly BlockingCollection<WorkerMessage> _heard = [];

    /// <summary>A message came.</summary>
    public void Add(WorkerMessage message) => _heard.Add(message, CancellationToken.None);

    /// <summary>Waits for the next message of a kind; others are for nobody any more.</summary>
    public T Take<T>(CancellationToken stop)
        where T : WorkerMessage
    {
        while (true)
        {
            _heard.TryTake(out var message, (int)Patience.TotalMilliseconds, stop);
            observer.Wait();
            if (message is T wanted)
                return wanted;
        }
    }

    public void Dispose() => _heard.Dispose();
}
