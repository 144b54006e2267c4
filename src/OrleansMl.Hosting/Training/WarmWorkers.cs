namespace OrleansMl.Hosting.Training;

/// <summary>
/// Keeps the CPU workers of finished jobs for the next job. Starting a process, compiling its code and loading LibTorch take longer
/// than most training runs on a small table.
/// </summary>
internal sealed class WarmWorkers(TimeProvider time) : IAsyncDisposable
{
    /// <summary>The fraction of its memory limit that an idle worker may hold, because its slot can start another worker.</summary>
    private const double MaxIdleMemoryFraction = 0.25;

    /// <summary>Well below the 30 seconds after which a worker without a job exits.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly List<IdleWorker> _idle = [];

    /// <summary>Takes the most recently used worker of a priority; null if none is idle.</summary>
    /// <param name="lowPriority">Whether the job runs at low priority. An unprivileged silo cannot raise a worker's priority again.</param>
    public LinkedWorker? Take(bool lowPriority)
    {
        lock (_lock)
        {
            var last = _idle.FindLast(idle =>
                idle.Worker.Process is { Exited.IsCompleted: false } process
                && process.HasLowPriority == lowPriority
            );
            if (last is null)
                return null;

            _idle.Remove(last);
            // The next job may belong to another project.
            last.Worker.Process.ClearLogTail();
            return last.Worker;
        }
    }

    /// <summary>Takes ownership of a worker that finished its job, unless it holds too much memory.</summary>
    public bool TryKeep(LinkedWorker worker, long memoryLimitBytes)
    {
        if (worker.Process.ResidentBytes > MaxIdleMemoryFraction * memoryLimitBytes)
            return false;

        var idle = new IdleWorker(worker);
        lock (_lock)
            _idle.Add(idle);
        _ = ExpireAsync(idle);
        return true;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        while ((Take(lowPriority: true) ?? Take(lowPriority: false)) is { } worker)
            await worker.DisposeAsync();
    }

    private async Task ExpireAsync(IdleWorker idle)
    {
        await Task.Delay(IdleTimeout, time, CancellationToken.None);
        lock (_lock)
        {
            if (!_idle.Remove(idle))
                return;
        }

        await idle.Worker.DisposeAsync();
    }

    /// <summary>One idle period. It is compared by reference, so an earlier period's timeout cannot end a later one.</summary>
    private sealed class IdleWorker(LinkedWorker worker)
    {
        public LinkedWorker Worker => worker;
    }
}
