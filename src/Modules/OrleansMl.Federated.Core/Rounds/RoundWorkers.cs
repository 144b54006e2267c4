using System.Globalization;
using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds;

/// <summary>Dedicated threads that run a round's loops together with the calling thread. Concurrent calls are serialized.</summary>
public sealed class RoundWorkers : IWorkers, IDisposable
{
    private readonly Thread[] _threads;
    private readonly Lock _turn = new();
    private readonly SemaphoreSlim _begin = new(0);
    private readonly SemaphoreSlim _end = new(0);
    private Loop? _loop;

    /// <summary>Starts the threads.</summary>
    /// <param name="threads">The degree of parallelism, including the calling thread; at least 1.</param>
    public RoundWorkers(int threads, string name)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(threads, 1);
        _threads = new Thread[threads - 1];
        for (var i = 0; i < _threads.Length; i++)
        {
            _threads[i] = new Thread(Work)
            {
                IsBackground = true,
                CurrentCulture = CultureInfo.InvariantCulture,
                Name = $"{name} {i + 1}",
            };
            _threads[i].Start();
        }
    }

    /// <inheritdoc/>
    public void ForEach(long count, Action<long> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        lock (_turn)
        {
            var loop = new Loop(count, work);
            var helpers = (int)Math.Min(_threads.Length, Math.Max(0, count - 1));
            _loop = loop;
            if (helpers > 0)
                _begin.Release(helpers);
            loop.Run();
            for (var i = 0; i < helpers; i++)
                _end.Wait();
            loop.ThrowIfFailed();
        }
    }

    /// <summary>Ends the threads. No loop may be running.</summary>
    public void Dispose()
    {
        lock (_turn)
        {
            _loop = null;
            if (_threads.Length > 0)
                _begin.Release(_threads.Length);
            foreach (var thread in _threads)
                thread.Join();
        }
        _begin.Dispose();
        _end.Dispose();
    }

    private void Work()
    {
        while (true)
        {
            _begin.Wait();
            if (_loop is not { } loop)
                return;
            loop.Run();
            _end.Release();
        }
    }

    private sealed class Loop(long count, Action<long> work)
    {
        private long _next = -1;
        private Exception? _error;

        public void Run()
        {
            try
            {
                while (
                    Volatile.Read(ref _error) is null
                    && Interlocked.Increment(ref _next) is var i
                    && i < count
                )
                    work(i);
            }
            catch (Exception error)
            {
                Interlocked.CompareExchange(ref _error, error, null);
            }
        }

        public void ThrowIfFailed()
        {
            if (_error is not null)
                System.Runtime.ExceptionServices.ExceptionDispatchInfo.Throw(_error);
        }
    }
}
