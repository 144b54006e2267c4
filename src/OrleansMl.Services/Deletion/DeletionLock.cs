using Microsoft.Extensions.Hosting;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Deletion;

/// <summary>Lets one change run at a time. Only the silo that hosts the deletion grain makes changes, so a local lock covers the cluster.</summary>
internal sealed class DeletionLock(IDiskReserve reserve, IHostApplicationLifetime lifetime)
    : IDisposable
{
    // Shorter than the timeout of a grain call, since the caller may be a grain that the running change waits for.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Runs a change. Once it has begun, only the silo's shutdown interrupts it.</summary>
    public async Task<T> RunAsync<T>(
        Func<CancellationToken, Task<T>> change,
        CancellationToken cancellationToken
    )
    {
        if (!await _turn.WaitAsync(MaxWait, cancellationToken))
            throw new UnavailableException("A large deletion is in progress; try again later.");

        try
        {
            reserve.ReleaseIfFull();
            return await change(lifetime.ApplicationStopping);
        }
        catch (OperationCanceledException error)
            when (lifetime.ApplicationStopping.IsCancellationRequested)
        {
            throw new UnavailableException("The silo is shutting down; try again.", error);
        }
        finally
        {
            _turn.Release();
        }
    }

    public Task RunAsync(
        Func<CancellationToken, Task> change,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            async token =>
            {
                await change(token);
                return true;
            },
            cancellationToken
        );

    public void Dispose() => _turn.Dispose();
}
