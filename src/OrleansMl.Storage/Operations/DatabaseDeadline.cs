using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Operations;

/// <summary>Applies a request's <see cref="OutageDeadline"/> to its database work, and abandons the work of a suspended silo.</summary>
internal static class DatabaseDeadline
{
    /// <summary>Runs work. If the deadline expires, it throws at once and cancels the work, so that a transaction does not commit later.</summary>
    public static Task<T> RunAsync<T>(
        ClusterLinks? links,
        Func<CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    ) =>
        OutageDeadline.Current is null && links is not { IsSuspendable: true }
            ? work(cancellationToken)
            : LimitAsync(links, work, cancellationToken);

    private static async Task<T> LimitAsync<T>(
        ClusterLinks? links,
        Func<CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    )
    {
        var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<T>? running = null;
        try
        {
            await (links?.UnlessSuspendedAsync(Start) ?? Start());
            return await running!;
        }
        finally
        {
            if (running is { IsCompleted: false })
                CancelInBackground(abandon);
            else
                abandon.Dispose();
        }

        Task Start()
        {
            running = work(abandon.Token);
            return OutageDeadline.LimitAsync(running);
        }
    }

    // Npgsql cancels a command over a new connection, and blocks the canceling thread until that connection times out.
    public static void CancelInBackground(CancellationTokenSource abandon) =>
        _ = DedicatedThread.RunAsync(
            () =>
            {
                using (abandon)
                    abandon.Cancel();
            },
            CancellationToken.None
        );
}
