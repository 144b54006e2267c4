namespace OrleansMl.Core.Operations;

/// <summary>Runs blocking or CPU-bound work on a thread of its own, which keeps the thread pool free for grain calls (invariant 4).</summary>
public static class DedicatedThread
{
    private const TaskCreationOptions Options =
        TaskCreationOptions.LongRunning | TaskCreationOptions.DenyChildAttach;

    /// <summary>Runs a function. The token only prevents its start.</summary>
    public static Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellationToken) =>
        Task.Factory.StartNew(work, cancellationToken, Options, TaskScheduler.Default);

    /// <summary>Runs an action. The token only prevents its start.</summary>
    public static Task RunAsync(Action work, CancellationToken cancellationToken) =>
        Task.Factory.StartNew(work, cancellationToken, Options, TaskScheduler.Default);
}
