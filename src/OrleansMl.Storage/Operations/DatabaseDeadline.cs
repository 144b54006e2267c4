using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Operations;

/// <summary>Applies a request's <see cref="OutageDeadline"/> to its database work.</summary>
internal static class DatabaseDeadline
{
    /// <summary>Runs work. If the deadline expires, it throws at once and cancels the work, so that a transaction does not commit later.</summary>
    public static Task<T> RunAsync<T>(
        Func<CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    ) =>
        OutageDeadline.Current is null
            ? work(cancellationToken)
            : LimitAsync(work, cancellationToken);

    private static async Task<T> LimitAsync<T>(
        Func<CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    )
    {
        var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = work(abandon.Token);
        try
        {
            await OutageDeadline.LimitAsync(running);
            return await running;
        }
        finally
        {
            if (running.IsCompleted)
                abandon.Dispose();
            else
                CancelInBackground(abandon);
        }
    }

    // Npgsql cancels a command over a new connection, and blocks the canceling thread until that connection times out.
    private static void CancelInBackground(CancellationTokenSource abandon) =>
        _ = Task.Factory.StartNew(
            () =>
            {
                using (abandon)
                    abandon.Cancel();
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
}
