using System.Collections.Concurrent;
using System.Globalization;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>A reusable thread for loading models.</summary>
/// <remarks>
/// glibc allocates from per-thread arenas (eight per core), each of which retains up to 64 MiB of freed memory. Loading each version on a new
/// thread would leave that much in every arena, so the most recently used thread is reused.
/// </remarks>
internal sealed class LoadingThread
{
    private static readonly ConcurrentStack<LoadingThread> s_idle = new();

    private readonly object _gate = new();
    private Task? _next;

    private LoadingThread() =>
        new Thread(Work)
        {
            IsBackground = true,
            CurrentCulture = CultureInfo.InvariantCulture,
            Name = "oml-load",
        }.Start();

    /// <summary>Runs a load on a loading thread and waits for it. Concurrency is unlimited.</summary>
    public static T Run<T>(Func<T> load)
    {
        if (!s_idle.TryPop(out var thread))
            thread = new LoadingThread();
        try
        {
            var work = new Task<T>(load);
            thread.Enqueue(work);
            return work.GetAwaiter().GetResult();
        }
        finally
        {
            s_idle.Push(thread);
        }
    }

    private void Enqueue(Task work)
    {
        lock (_gate)
        {
            _next = work;
            Monitor.Pulse(_gate);
        }
    }

    private Task Take()
    {
        lock (_gate)
        {
            while (_next is null)
                Monitor.Wait(_gate);
            var work = _next;
            _next = null;
            return work;
        }
    }

    private void Work()
    {
        while (true)
            Take().RunSynchronously(TaskScheduler.Default);
    }
}
