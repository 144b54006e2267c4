using System.Collections.Concurrent;
using System.Globalization;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>A thread that loads models, and is kept for the next one.</summary>
/// <remarks>
/// glibc takes memory from an arena of the thread that asks, and keeps up to 64 MiB of what is freed at its end. Loaded on a new thread each,
/// versions that come and go would leave that in every arena, eight a processor; so the thread that loaded last loads next.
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

    /// <summary>Does the work on such a thread and waits for it; as many run side by side as are asked for.</summary>
    public static T Run<T>(Func<T> load)
    {
        if (!s_idle.TryPop(out var thread))
            thread = new LoadingThread();
        try
        {
            var work = new Task<T>(load);
            thread.Give(work);
            return work.GetAwaiter().GetResult();
        }
        finally
        {
            s_idle.Push(thread);
        }
    }

    private void Give(Task work)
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
