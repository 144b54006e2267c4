using System.Globalization;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;

namespace OrleansMl.Federated.Updates;

/// <summary>
/// Dedicated threads that validate incoming updates and add them to their leaf's sum. These loops stay off the thread pool, where they would
/// delay grain calls. The threads start on first use and stop with the silo.
/// </summary>
internal sealed class FoldingService(IOptions<FederatedOptions> options) : IDisposable
{
    /// <summary>Smaller models are processed inline, which is faster than waking a thread.</summary>
    public const long MinElements = 16_384;

    private readonly FoldingQueue _queue = new();
    private readonly Lock _gate = new();
    private bool _started;
    private int _checks;

    /// <summary>Validates an update while its device waits.</summary>
    /// <param name="elements">The update's element count.</param>
    /// <exception cref="OverloadedException">The queue is full.</exception>
    public Task<T> CheckAsync<T>(long elements, Func<T> check)
    {
        var max = options.Value.FoldingQueue;
        if (elements < MinElements)
            return RunAsync(elements, check);
        if (Interlocked.Increment(ref _checks) > max)
        {
            Interlocked.Decrement(ref _checks);
            throw new OverloadedException(
                $"{max} updates are already queued for validation on this silo; send the update again shortly."
            );
        }
        return RunAsync(elements, () =>
        {
            Interlocked.Decrement(ref _checks);
            return check();
        });
    }

    /// <summary>Runs a loop over a model's elements.</summary>
    /// <param name="loop">The loop to run. An exception faults the returned task.</param>
    public Task<T> RunAsync<T>(long elements, Func<T> loop)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (elements < MinElements)
            Run();
        else
            Enqueue(Run);
        return done.Task;

        void Run()
        {
            try
            {
                done.SetResult(loop());
            }
            catch (Exception error)
            {
                done.SetException(error);
            }
        }
    }

    /// <summary>Queues work for the threads.</summary>
    /// <param name="work">Must not throw.</param>
    /// <exception cref="UnavailableException">The silo is stopping.</exception>
    public void Enqueue(Action work)
    {
        lock (_gate)
        {
            if (!_started)
                Start();
        }
        if (!_queue.Add(work))
            throw new UnavailableException("This silo is stopping; send the update again.");
    }

    /// <summary>Lets the threads exit once the queue is drained.</summary>
    public void Dispose() => _queue.Close();

    private void Start()
    {
        _started = true;
        var threads = options.Value.FoldingThreads;
        if (threads == 0)
            threads = Math.Max(1, Environment.ProcessorCount - 1);
        for (var i = 0; i < threads; i++)
            new Thread(Work)
            {
                IsBackground = true,
                CurrentCulture = CultureInfo.InvariantCulture,
                Name = $"folding-{i}",
            }.Start();
    }

    private void Work()
    {
        while (_queue.Take() is { } work)
            work();
    }
}
