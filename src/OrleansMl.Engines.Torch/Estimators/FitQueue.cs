using System.Runtime.ExceptionServices;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>
/// Fits the models of one training, such as folds and ensemble members, on several threads. The training thread takes the results in
/// its own order, so they are the same on any number of threads. With one thread, a fit runs when its result is taken.
/// </summary>
/// <param name="observer">The training's observer.</param>
/// <param name="threads">The number of threads, including the training thread.</param>
internal sealed class FitQueue(ITrainingObserver observer, int threads) : IDisposable
{
    private readonly CancellationTokenSource _stop =
        CancellationTokenSource.CreateLinkedTokenSource(observer.Stop);
    private readonly object _gate = new();
    private readonly List<Fit> _waiting = [];
    private readonly List<Fit> _unclaimed = [];
    private int _helpers;

    /// <summary>The observer for fits that may run on any thread. It reports only that they are alive.</summary>
    public ITrainingObserver Observer => new ActivityObserver(observer, _stop.Token);

    /// <summary>Adds a fit, and returns the function that waits for its result or throws its exception.</summary>
    /// <param name="run">The fit.</param>
    /// <param name="isThreadSafe">Whether it may run on another thread.</param>
    public Func<T> Add<T>(Func<T> run, bool isThreadSafe)
        where T : class
    {
        if (threads == 1 || !isThreadSafe)
            return run;

        var fit = new Fit(run);
        lock (_gate)
        {
            _waiting.Add(fit);
            _unclaimed.Add(fit);
            if (_helpers < threads - 1)
            {
                new Thread(Help) { IsBackground = true, Name = "fit" }.Start();
                _helpers++;
            }
        }
        return () => (T)Take(fit);
    }

    /// <summary>Runs a fit on the calling thread, and returns the function that hands over its result.</summary>
    public Func<T> RunNow<T>(Func<T> run)
        where T : class
    {
        var fit = new Fit(run) { Result = run(), IsDone = true };
        _unclaimed.Add(fit);
        return () => (T)Take(fit);
    }

    /// <summary>Stops the fits that are still running, and disposes the results that were not taken.</summary>
    public void Dispose()
    {
        _stop.Cancel();
        lock (_gate)
        {
            _waiting.Clear();
            while (_helpers > 0)
                Monitor.Wait(_gate);
        }

        foreach (var fit in _unclaimed)
            (fit.Result as IDisposable)?.Dispose();
        _stop.Dispose();
    }

    private object Take(Fit wanted)
    {
        while (NextUntilDone(wanted) is { } next)
            Run(next);

        wanted.Error?.Throw();
        _unclaimed.Remove(wanted);
        return wanted.Result!;
    }

    /// <summary>Returns a fit for the training thread to run instead of waiting; null once the wanted one is done.</summary>
    private Fit? NextUntilDone(Fit wanted)
    {
        lock (_gate)
        {
            while (!wanted.IsDone && _waiting.Count == 0)
                Monitor.Wait(_gate);
            return wanted.IsDone ? null : Dequeue();
        }
    }

    private void Help()
    {
        while (NextOrLeave() is { } next)
            Run(next);
    }

    private Fit? NextOrLeave()
    {
        lock (_gate)
        {
            if (_waiting.Count > 0)
                return Dequeue();

            _helpers--;
            Monitor.PulseAll(_gate);
            return null;
        }
    }

    private Fit Dequeue()
    {
        var first = _waiting[0];
        _waiting.RemoveAt(0);
        return first;
    }

    private void Run(Fit fit)
    {
        try
        {
            fit.Result = fit.Work();
        }
        catch (Exception e)
        {
            fit.Error = ExceptionDispatchInfo.Capture(e);
        }

        lock (_gate)
        {
            fit.IsDone = true;
            Monitor.PulseAll(_gate);
        }
    }

    private sealed class Fit(Func<object> work)
    {
        public Func<object> Work => work;

        public object? Result { get; set; }

        public ExceptionDispatchInfo? Error { get; set; }

        public bool IsDone { get; set; }
    }

    private sealed class ActivityObserver(ITrainingObserver observer, CancellationToken stop)
        : ITrainingObserver
    {
        public CancellationToken Stop => stop;

        public bool HandOverRequested => false;

        public void OnProgress(TrainingProgress progress, IReadOnlyList<MetricPoint> points) =>
            observer.OnActivity();

        public void OnCheckpoint(string path, long step) => File.Delete(path);
    }
}
