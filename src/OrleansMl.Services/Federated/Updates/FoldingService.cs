using System.Globalization;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;

namespace OrleansMl.Services.Federated.Updates;

/// <summary>
/// The silo's threads for loops over updates: they are checked here when they come and folded into their leaf's sum. Such loops
/// never run on the pool, where the silo's calls would wait behind them. Started with the first work, ended with the silo.
/// </summary>
internal sealed class FoldingService(IOptions<FederatedOptions> options) : IDisposable
{
    /// <summary>Models below this are done with sooner than a thread is woken: the caller does their loops.</summary>
    public const long LeastElements = 16_384;

    private readonly FoldingQueue _queue = new();
    private readonly Lock _gate = new();
    private bool _started;
    private int _checks;

    /// <summary>Runs a check of an update that its device waits for.</summary>
    /// <param name="elements">Of the update.</param>
    /// <param name="check">The loop.</param>
    /// <exception cref="OverloadedException">Too many wait.</exception>
    public Task<T> CheckAsync<T>(long elements, Func<T> check)
    {
        var most = options.Value.FoldingQueue;
        if (elements < LeastElements)
            return RunAsync(elements, check);
        if (Interlocked.Increment(ref _checks) > most)
        {
            Interlocked.Decrement(ref _checks);
            throw new OverloadedException(
                $"{most} updates are already queued for validation on this silo; send the update again shortly."
            );
        }
        return RunAsync(
            elements,
            () =>
            {
                Interlocked.Decrement(ref _checks);
                return check();
            }
        );
    }

    /// <summary>Runs a loop over a model's elements.</summary>
    /// <param name="elements">How many.</param>
    /// <param name="loop">Its exception is the task's.</param>
    public Task<T> RunAsync<T>(long elements, Func<T> loop)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (elements < LeastElements)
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

    /// <summary>Gives work to the threads.</summary>
    /// <param name="work">Must not throw.</param>
    /// <exception cref="UnavailableException">The silo stops.</exception>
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

    /// <summary>The threads end when nothing waits any more.</summary>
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
