namespace OrleansMl.Data.Datasets.Lakes;

/// <summary>Runs blocking work on a dedicated thread (invariant 4).</summary>
internal static class OffPool
{
    public static Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellationToken) =>
        Task.Factory.StartNew(
            work,
            cancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
}
